package io.tidemark.drill.plan;

import io.tidemark.common.yaml.YamlNode;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * A second cluster, on which the topics and clients of a drill begin. The drill's cluster mirrors it, and takes over.
 *
 * @param kafka the release of a real Kafka with one broker; empty for a Tidemark with the nodes of the drill's cluster
 * @param secure true if the mirror reaches that Kafka with TLS, a login and ACLs
 * @param ballastMb the size of a further topic, which is filled before the load begins; 0 for none
 * @param groups the number of further groups, which have an offset and no members
 */
public record SourcePlan(Optional<String> kafka, boolean secure, long ballastMb, int ballastPartitions, int groups) {
    /** The full version of each release of Kafka that can be a source. */
    public static final Map<String, String> RELEASES = Map.of("2.8", "2.8.2", "3.9", "3.9.1", "4.4", "4.4.0");

    static SourcePlan read(YamlNode node) {
        Map<String, YamlNode> fields =
                node.fields(Set.of("kafka", "secure", "ballast-mb", "ballast-partitions", "groups"));
        Optional<String> kafka = Optional.ofNullable(fields.get("kafka")).map(YamlNode::text);
        if (kafka.isPresent() && !RELEASES.containsKey(kafka.get())) {
            throw fields.get("kafka")
                    .wrong("it must be one of: " + String.join(", ", new TreeSet<>(RELEASES.keySet())));
        }
        boolean secure = fields.containsKey("secure") && fields.get("secure").flag();
        if (secure && kafka.isEmpty()) {
            throw node.wrong("only a source with kafka can be secured");
        }
        return new SourcePlan(
                kafka,
                secure,
                fields.containsKey("ballast-mb") ? fields.get("ballast-mb").number(1, 100_000) : 0,
                fields.containsKey("ballast-partitions")
                        ? (int) fields.get("ballast-partitions").number(1, 10_000)
                        : 1,
                fields.containsKey("groups") ? (int) fields.get("groups").number(0, 100_000) : 0);
    }

    /**
     * True if the source lets a transaction begin before it has applied the offsets of the last commit (KAFKA-17507). It
     * may then commit the new transaction's offsets instead, so that a processor skips its inputs if it aborts.
     */
    boolean appliesOffsetsLate() {
        return kafka.filter("2.8"::equals).isPresent();
    }

    /** Returns why the steps of a drill do not fit its source, or the lack of one; empty if they fit. */
    static Optional<String> problem(Drill drill) {
        List<Action> actions = drill.steps().stream()
                .map(Step::action)
                .filter(Action::isForMirror)
                .toList();
        if (drill.source().isEmpty()) {
            return actions.stream().findFirst().map(action -> action.key() + " needs a source");
        }
        if (drill.cutsNetworks()
                || drill.needsSecurity()
                || !drill.workload().tables().isEmpty()
                || !drill.workload().queues().isEmpty()) {
            return Optional.of(
                    "a drill with a source has no tables or queues, and changes no cables, certificates or ACLs");
        }
        int planned = Collections.frequency(actions, Action.SWITCH);
        if ((planned + Collections.frequency(actions, Action.FORCE_SWITCH)) % 2 == 0) {
            return Optional.of("the clients must end on the drill's cluster, so it needs an odd number of switches");
        }
        if (drill.source().get().kafka().isPresent()
                && (planned > 1
                        || !Collections.disjoint(
                                actions, List.of(Action.CUT_LINK, Action.KILL_SOURCE, Action.REJOIN)))) {
            return Optional.of("cut-link, kill-source, rejoin and a switch back need a source without kafka");
        }
        return Optional.empty();
    }
}
