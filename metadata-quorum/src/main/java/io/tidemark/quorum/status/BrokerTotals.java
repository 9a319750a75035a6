package io.tidemark.quorum.status;

import io.tidemark.config.QuorumVoter;
import io.tidemark.model.Quantities;
import io.tidemark.node.HttpProbe;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Sums up the state of partitions from the metrics of all brokers that answer, for the time when no controller does.
 * The numbers mean the same as in {@link PartitionCounts}. Partitions that none of these brokers leads are missing.
 */
final class BrokerTotals {
    private static final String BROKER = "kafka_server_replicamanager_";
    private static final String UNDER_REPLICATED = "kafka_cluster_partition_underreplicated{";
    private static final String AT_MIN_ISR = "kafka_cluster_partition_atminisr{";

    private final Map<String, Long> sums = new TreeMap<>();
    private final Set<String> underReplicated = new HashSet<>();
    private final Set<String> atMinIsr = new HashSet<>();
    /** Ids of nodes that may run a broker, and have not reported its partitions. */
    private final List<Integer> late = new ArrayList<>();

    private final List<Integer> guarded = new ArrayList<>();

    private int brokers;

    private BrokerTotals() {}

    /** Returns the totals in one line. */
    static String line(List<QuorumVoter> nodes, List<QuorumVoter> controllers, int patienceMs)
            throws InterruptedException {
        BrokerTotals totals = new BrokerTotals();
        for (HttpProbe.Reply reply : HttpProbe.ask(nodes, "/metrics", patienceMs)) {
            if (reply.status() == 200 && reply.body().contains(BROKER)) {
                totals.brokers++;
                reply.body().lines().forEach(totals::add);
            } else if (reply.denied()) {
                totals.guarded.add(reply.node().id());
            } else if (reply.late() || (reply.answered() && !isAmong(reply.node(), controllers))) {
                totals.late.add(reply.node().id());
            }
        }
        return totals.line();
    }

    private static boolean isAmong(QuorumVoter node, List<QuorumVoter> others) {
        return others.stream().anyMatch(other -> other.id() == node.id());
    }

    private String line() {
        List<String> gaps = new ArrayList<>();
        if (!late.isEmpty()) {
            gaps.add("the nodes " + late + " have not reported in time, and may be starting, overloaded or cut off");
        }
        if (!guarded.isEmpty()) {
            gaps.add("the nodes " + guarded + " do not show their metrics to this command");
        }
        if (gaps.isEmpty()) {
            return sums();
        }
        return (brokers == 0 ? "the state of the partitions is unknown: " : sums() + "; ") + String.join("; ", gaps);
    }

    private void add(String line) {
        if (line.startsWith(BROKER)) {
            int space = line.lastIndexOf(' ');
            sums.merge(line.substring(BROKER.length(), space), Long.parseLong(line.substring(space + 1)), Long::sum);
        } else if (line.endsWith("} 1")) {
            // Only the leader reports these. The number of partitions at min ISR that brokers report includes fully
            // replicated ones.
            partition(line, UNDER_REPLICATED, underReplicated);
            partition(line, AT_MIN_ISR, atMinIsr);
        }
    }

    private static void partition(String line, String metric, Set<String> found) {
        if (line.startsWith(metric)) {
            found.add(line.substring(metric.length()));
        }
    }

    private String sums() {
        String lacking = Stream.of(
                        count(of("underreplicatedpartitions"), "under-replicated"),
                        count(
                                atMinIsr.stream()
                                        .filter(underReplicated::contains)
                                        .count(),
                                "at min ISR"),
                        count(of("underminisrpartitioncount"), "under min ISR (acks=all refused)"),
                        count(of("offlinereplicacount"), "replicas out of service"))
                .filter(words -> !words.isEmpty())
                .collect(Collectors.joining(", "));
        return brokers
                + (brokers == 1 ? " broker answers and leads " : " brokers answer and lead ")
                + Quantities.count(of("leadercount"), "partition")
                + (lacking.isEmpty() ? "" : ": " + lacking);
    }

    private static String count(long number, String what) {
        return number == 0 ? "" : number + " " + what;
    }

    private long of(String name) {
        return sums.getOrDefault(name, 0L);
    }
}
