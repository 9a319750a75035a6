package io.tidemark.broker.health.latency;

import io.tidemark.broker.latency.Cause;
import io.tidemark.broker.latency.Culprit;
import io.tidemark.broker.latency.LatencyReport.Example;
import io.tidemark.broker.latency.LatencyReport.Spell;
import io.tidemark.model.Quantities;
import java.util.List;
import java.util.stream.Collectors;

/** Puts the causes and the stages of slow requests into words, which the command, the console and {@code why} share. */
final class CauseText {
    private CauseText() {}

    /** @param spells the stalls of that broker, or the waits of requests if the cause makes no stalls */
    static String of(int broker, Culprit culprit, List<Spell> spells) {
        String upTo = "up to " + Quantities.millis(longestMs(spells));
        long count = Math.max(1, spells.stream().mapToLong(Spell::count).sum());
        String pauses = Quantities.countWithCommas(count, "pause") + ", " + upTo;
        String detail = culprit.detail();
        return "broker " + broker
                + switch (culprit.cause()) {
                    case COLLECTION -> " stood still: garbage collection, " + pauses;
                    case NO_PROCESSOR -> " stood still: it got no processor, " + pauses;
                    case BUSY -> " was busy for " + upTo;
                    case WRITE -> ": writes to " + detail + " took " + upTo;
                    case ROLL -> ": new segments in " + detail + " took " + upTo;
                    case SYNC -> ": syncs of " + detail + " took " + upTo;
                    case JOURNAL -> ": the journal of " + detail + " took " + upTo;
                    case COLD_READ -> ": cold reads from " + detail + " took " + upTo;
                    case STORE ->
                        detail.isEmpty()
                                ? ": reads from the store of the cold tier took " + upTo
                                : ": its limit " + detail + " held readers of the cold tier for " + upTo;
                    case FOLLOWER -> " waited for followers";
                    case PARTITION ->
                        ": behind other work of the partition, such as its creation or a change of leader";
                    case COORDINATOR -> " waited for the coordinator of a group or transaction";
                    case EARLIER_REQUEST -> ": behind an earlier request of the same connection";
                    case CLIENT, QUOTA -> ": " + ofClient(culprit, spells);
                };
    }

    /** Describes a client that reads slowly or that a quota holds, and names no broker. */
    static String ofClient(Culprit culprit, List<Spell> waits) {
        String detail = culprit.detail();
        return culprit.cause() == Cause.CLIENT
                ? (detail.isEmpty() ? "a client" : "client " + detail)
                        + " did not read its responses, or its network is slow"
                : (detail.isEmpty() ? "a quota" : "the quota " + detail) + " held connections for up to "
                        + Quantities.millis(longestMs(waits));
    }

    /** Leaves out the stages that would show as 0.0 ms. */
    static String stages(Example slow) {
        return Quantities.millis(slow.ms()) + " = "
                + slow.stagesMs().entrySet().stream()
                        .filter(stage -> stage.getValue() >= 0.05)
                        .map(stage -> stage.getKey()
                                + (stage.getKey().startsWith("broker") ? ": " : " ")
                                + Quantities.millis(stage.getValue()))
                        .collect(Collectors.joining(", "))
                + (slow.firstFollower() < 0
                        ? ""
                        : " (broker " + slow.firstFollower() + " had it after "
                                + Quantities.millis(slow.firstFollowerMs()) + ")");
    }

    static double longestMs(List<Spell> spells) {
        return spells.stream().mapToDouble(Spell::longestMs).max().orElse(0);
    }
}
