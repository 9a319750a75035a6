package io.tidemark.model.metadata;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Says what clients cannot do with a partition at present, which broker's loss caused it, and what will end it. The text
 * does not name the partition, so that partitions with the same trouble can share a line.
 */
public record ClientImpact(Kind kind, String why) {
    /** The requests that fail. */
    public enum Kind {
        READS_AND_WRITES("reads and writes refused"),
        ACKS_ALL("acks=all refused");

        private final String words;

        Kind(String words) {
            this.words = words;
        }
    }

    /** Returns nothing if clients can use the partition without restrictions. */
    public static Optional<ClientImpact> of(PartitionState state, Absences absences) {
        if (!state.hasLeader()) {
            String cause = cause(state, state.replicas(), absences);
            return Optional.of(new ClientImpact(
                    Kind.READS_AND_WRITES,
                    "no leader; " + (cause.isEmpty() ? "" : cause + "; ") + end(state, absences)));
        }
        return state.underMinIsr()
                ? Optional.of(new ClientImpact(Kind.ACKS_ALL, RackText.lack(state) + "; " + missing(state, absences)))
                : Optional.empty();
    }

    /** Describes the impact on one partition or several, such as {@code acks=all refused on 6 partitions: ...}. */
    public String on(String partitions) {
        return kind.words + " on " + partitions + ": " + why;
    }

    /** Describes the impact where the partition has been named. */
    public String words() {
        return kind.words + ": " + why;
    }

    private static String missing(PartitionState state, Absences absences) {
        List<Integer> missing = state.replicas().stream()
                .filter(replica -> !state.isr().contains(replica))
                .toList();
        String cause = cause(state, missing, absences);
        return cause.isEmpty() ? list("replica", missing, "and") + " not caught up" : cause;
    }

    /** Names no path, because every user of the topic may read it. */
    private static String cause(PartitionState state, List<Integer> brokers, Absences absences) {
        String left = absences.latest(brokers);
        List<Integer> offline = absences.withoutDisk(brokers, state.id());
        return offline.isEmpty()
                ? left
                : left + (left.isEmpty() ? "" : "; ") + list("replica", offline, "and") + " on an offline disk";
    }

    /** Says when there will be a leader again. */
    private static String end(PartitionState state, Absences absences) {
        // These have every acknowledged record, so the first of them that is live becomes the leader.
        List<Integer> able = state.isr().isEmpty() ? state.eligible() : state.isr();
        List<Integer> absent = absent(able.stream(), absences);
        List<Integer> offline = absences.withoutDisk(able, state.id());
        if (!offline.isEmpty()) {
            List<Integer> others =
                    absent.stream().filter(broker -> !offline.contains(broker)).toList();
            return "a leader is elected when the disk of " + list("broker", offline, "or") + " back"
                    + (others.isEmpty() ? "" : ", or " + list("broker", others, "or"));
        } else if (!absent.isEmpty()) {
            return "a leader is elected when " + list("broker", absent, "or") + " back";
        } else if (!able.isEmpty()) {
            return "its replica on " + list("broker", able, "or") + " out of service: restart the broker";
        }
        // Any replica that has not reported may have the last copy of a record, so the election waits for it (R7.73).
        List<Integer> last = absent(state.replicas().stream().filter(absences::isRegistered), absences);
        List<Integer> disks = absences.withoutDisk(state.replicas(), state.id());
        String unproven = "no live replica is known to have every acknowledged record";
        if (!state.dependsOnReports() || last.isEmpty() && disks.isEmpty()) {
            return unproven + ": unclean.recovery.strategy decides whether another one may lead";
        }
        return unproven + ", and a leader is elected when "
                + (last.isEmpty() ? "the disk of " + list("broker", disks, "and") : list("broker", last, "and"))
                + " back, or by an unclean election that you request";
    }

    private static List<Integer> absent(Stream<Integer> brokers, Absences absences) {
        return brokers.distinct().filter(absences::isAbsent).sorted().toList();
    }

    /** {@code broker 1 is}, {@code broker 1 or 3 is}, {@code replica 1 and 3 are}. */
    private static String list(String noun, List<Integer> ids, String between) {
        String verb = ids.size() > 1 && between.equals("and") ? " are" : " is";
        return noun + " " + ids.stream().map(String::valueOf).collect(Collectors.joining(" " + between + " ")) + verb;
    }
}
