package io.tidemark.model.metadata;

import java.util.List;
import java.util.Map;

/**
 * The facts for a plan of {@code tidemark apply} that Kafka's requests do not tell. It names only what the client may describe.
 *
 * @param brokers the number of those that take new replicas
 * @param marks the stored {@link Ownership} marks, by their keys
 * @param growing the replication factors that the controllers are still working towards, by topic
 * @param undeletable says for each marked topic that could not be deleted and restored, why that is so
 * @param withoutDelete the marked topics that this client has no right to delete
 * @param defaultsOfFiles the cluster's defaults that come from the nodes' files, and not from a request
 * @param room the number of further entries that each limit allows
 * @param seesEverything false if the client's lists of topics or groups lack some
 * @param mayAlter true if the client may change ACLs and passwords
 */
public record ApplyView(
        int level,
        int brokers,
        Map<String, String> marks,
        Map<String, Integer> growing,
        Map<String, String> undeletable,
        List<String> withoutDelete,
        List<String> defaultsOfFiles,
        Map<HeapLimit, Long> room,
        OwnResource.Standing standing,
        boolean seesEverything,
        boolean mayAlter) {
    /** Stands for a cluster that has no such view: Kafka, or a broker of release 0.5. */
    public static final ApplyView NONE = new ApplyView(
            0,
            0,
            Map.of(),
            Map.of(),
            Map.of(),
            List.of(),
            List.of(),
            Map.of(),
            OwnResource.Standing.NO_AUTHORIZER,
            true,
            false);

    /** With this parameter, the resource describes as a list of {@link Salt}. */
    public static final String SALTS = "salts";

    /** With parameters {@code proof0}, {@code proof1} and so on, each {@code USER:MECHANISM:FINGERPRINT}, it describes as the names
     * of the users who have another password. */
    public static final String PROOF = "proof";

    /** With parameters {@code principal0}, {@code principal1} and so on, it describes as their {@link Uses}. */
    public static final String PRINCIPAL = "principal";

    /** The public part of a SCRAM credential, with which a client can prove that it knows the password. */
    public record Salt(String user, byte mechanism, String base64, int iterations) {}

    /** A right that an open connection has used. The codes are those of an {@link Acl}. */
    public record Use(
            String principal, String client, String address, byte operation, byte resourceType, String name) {}

    /** @param gaps a sentence for each reason why the list may lack some */
    public record Uses(List<Use> uses, List<String> gaps) {}
}
