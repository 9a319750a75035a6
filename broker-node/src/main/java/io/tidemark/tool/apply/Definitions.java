package io.tidemark.tool.apply;

import io.tidemark.model.metadata.Acl;
import io.tidemark.model.metadata.Ownership.Subject;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Holds the topics, users and settings that a set of files defines. A {@code place} is the file and the line of a definition, for messages.
 *
 * @param topics by name
 * @param users by the name that Kafka's requests use, such as alice or CN=alice
 * @param groups the settings of each group
 * @param defaults the cluster's defaults; null if no document has that field
 * @param spared these have a document that asks to leave them alone, so they are neither changed nor pruned
 */
public record Definitions(
        Map<String, Topic> topics,
        Map<String, User> users,
        Map<String, Settings> groups,
        Settings defaults,
        Set<Subject> spared) {
    /** @param partitions null leaves the number to the cluster; {@code replicas} likewise */
    public record Topic(
            String name, Integer partitions, Integer replicas, Map<String, String> settings, String place) {}

    /** The settings of a group, or the defaults of the cluster. */
    public record Settings(Map<String, String> values, String place) {}

    /** How a user logs in. */
    public enum Login {
        /** The files say nothing about it. */
        NONE,
        PASSWORD,
        CERTIFICATE,
        /** With a certificate that somebody else issues. */
        OUTSIDE_CERTIFICATE
    }

    /**
     * Names the value of a Kubernetes Secret.
     *
     * @param optional true if a password is generated when the value is missing
     */
    public record SecretKey(String name, String key, boolean optional) {}

    /**
     * @param name as the document has it, without CN=
     * @param password null unless the user logs in with a password
     * @param acls each with its place
     * @param quotas by Kafka's keys
     */
    public record User(
            String name,
            Login login,
            SecretKey password,
            Map<Acl, String> acls,
            Map<String, Double> quotas,
            String place) {
        /** Begins the name of a user who logs in with a certificate. */
        public static final String SUBJECT = "CN=";

        /** True if the cluster would have nothing of this user but its mark. */
        boolean leavesNoTrace() {
            return login != Login.PASSWORD && acls.isEmpty() && quotas.isEmpty();
        }

        static String kafkaName(String name, Login login) {
            return login == Login.CERTIFICATE || login == Login.OUTSIDE_CERTIFICATE ? SUBJECT + name : name;
        }
    }

    /** Returns where the files define this. */
    public Optional<String> placeOf(Subject subject) {
        return switch (subject.kind()) {
            case TOPIC -> Optional.ofNullable(topics.get(subject.name())).map(Topic::place);
            case USER -> Optional.ofNullable(users.get(subject.name())).map(User::place);
            case GROUP -> Optional.ofNullable(groups.get(subject.name())).map(Settings::place);
            case DEFAULT ->
                Optional.ofNullable(defaults)
                        .filter(all -> all.values.containsKey(subject.name()))
                        .map(Settings::place);
        };
    }

    /** True if a document names this. */
    boolean lists(Subject subject) {
        return spared.contains(subject) || placeOf(subject).isPresent();
    }
}
