package io.tidemark.tool.apply;

import io.tidemark.model.metadata.Acl;
import io.tidemark.model.metadata.ApplyView;
import io.tidemark.model.metadata.ClusterDefaults;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.stream.Collectors;

/**
 * The part of a cluster that a plan or an export looks at.
 *
 * @param groups the settings that requests have given each group
 * @param defaults those that count for all brokers; a value is null if the cluster hides it
 * @param topicDefaults the values that apply to a topic without settings
 * @param acls null if the cluster has no authorizer
 * @param quotas of single users
 * @param passwords the users who have one
 * @param otherPasswords those of them whose password is known to differ from the one that the files give
 */
public record ClusterState(
        Map<String, Topic> topics,
        Map<String, Map<String, String>> groups,
        Map<String, String> defaults,
        ClusterDefaults topicDefaults,
        Set<Acl> acls,
        Map<String, Map<String, Double>> quotas,
        Set<String> passwords,
        Set<String> otherPasswords,
        ApplyView view) {
    /** Begins the principal of a user. */
    public static final String USER = "User:";

    /**
     * @param replicas the replication factors of its partitions; mostly one
     * @param settings its own
     */
    public record Topic(String id, int partitions, SortedSet<Integer> replicas, Map<String, String> settings) {}

    /** Returns the ACLs by the name of their user. Leaves out those of other kinds of principals. */
    Map<String, List<Acl>> aclsByUser() {
        return acls == null
                ? Map.of()
                : acls.stream()
                        .filter(acl -> acl.principal().startsWith(USER))
                        .sorted(Comparator.comparing(Acl::resource).thenComparing(Acl::entry))
                        .collect(Collectors.groupingBy(acl -> acl.principal().substring(USER.length())));
    }
}
