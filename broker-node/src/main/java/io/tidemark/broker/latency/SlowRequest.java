package io.tidemark.broker.latency;

import static io.tidemark.broker.latency.RequestStamps.ADMITTED;
import static io.tidemark.broker.latency.RequestStamps.ANSWERED;
import static io.tidemark.broker.latency.RequestStamps.HANDED_OVER;
import static io.tidemark.broker.latency.RequestStamps.RECEIVED;
import static io.tidemark.broker.latency.RequestStamps.RELEASED;
import static io.tidemark.broker.latency.RequestStamps.RESUMED;
import static io.tidemark.broker.latency.RequestStamps.SENT;
import static io.tidemark.broker.latency.RequestStamps.STARTED;
import static io.tidemark.broker.latency.RequestStamps.UNREAD;
import static io.tidemark.broker.latency.RequestStamps.WORKED;

import com.google.common.base.Ascii;
import com.google.common.collect.Range;
import com.google.common.collect.RangeMap;
import com.google.common.collect.TreeRangeMap;
import io.tidemark.broker.storage.log.LogName;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A request that took {@code request.slow.ms} or longer. It divides its time among culprits: a {@link Stall} gets the time
 * that it overlaps, and the rest of each stage goes to the cause that the stamps name. Immutable.
 */
final class SlowRequest {
    /** A client id may have 32,767 bytes. Only this many characters are kept. */
    private static final int LONGEST_CLIENT = 255;

    final Explained kind;
    final String client;

    /** Null if the request concerns no partition. */
    final LogName partition;

    /** The end of the time that an earlier entry for the same request has explained. */
    final long explainedTo;

    private final long[] at;
    private final Stamps stamps = new Stamps();
    private final long throttleNanos;
    private final String quota;
    private final String coldLimit;
    private final boolean socketWasFull;

    /** Copies the facts, since the stamps of a request keep its connection in memory. */
    SlowRequest(Explained kind, RequestStamps request, long[] timeline) {
        this.kind = kind;
        this.client = shortened(request.client == null ? "" : request.client);
        this.partition = request.topic == null ? null : new LogName(request.topic, request.partition);
        this.explainedTo = request.explainedTo;
        this.at = timeline;
        this.socketWasFull = request.socketWasFull;
        this.throttleNanos = request.throttleMs * 1_000_000L;
        this.quota = request.quota;
        this.coldLimit = request.coldLimit;
        stamps.decidedBy(request);
        stamps.workCause = request.workCause;
    }

    static String shortened(String text) {
        return Ascii.truncate(text, LONGEST_CLIENT, "...");
    }

    long from() {
        return at[UNREAD];
    }

    long sent() {
        return at[SENT];
    }

    /** Lies in the future while the connection is muted. */
    long to() {
        return at[SENT] + throttleNanos;
    }

    long nanos() {
        return to() - from() - (at[RESUMED] - at[WORKED]);
    }

    /** Returns the nanoseconds of each culprit. Stalls of loops take precedence over those of partitions. */
    Map<Culprit, Long> blame(Collection<Stall> ofPartitions, Collection<Stall> ofLoops) {
        RangeMap<Long, Culprit> owners = TreeRangeMap.create();
        for (int stage = UNREAD; stage < SENT; stage++) {
            owners.put(Range.closedOpen(at[stage], at[stage + 1]), culpritOf(stage));
        }
        for (Stall stall : ofPartitions) {
            if (stall.to() > from() && delays(stall)) {
                overlay(owners, stall, at[HANDED_OVER], at[ANSWERED]);
            }
        }
        ofLoops.forEach(stall -> overlay(owners, stall, from(), sent()));
        owners.remove(Range.closedOpen(at[WORKED], at[RESUMED]));
        owners.remove(Range.lessThan(explainedTo));
        Map<Culprit, Long> nanos = new HashMap<>();
        owners.asMapOfRanges()
                .forEach((span, culprit) ->
                        nanos.merge(culprit, span.upperEndpoint() - span.lowerEndpoint(), Long::sum));
        if (throttleNanos > 0 && explainedTo == Stamps.AT_ONCE) {
            nanos.put(new Culprit(Cause.QUOTA, quota), throttleNanos);
        }
        return nanos;
    }

    private static void overlay(RangeMap<Long, Culprit> owners, Stall stall, long from, long to) {
        if (stall.from() < to && stall.to() > from) {
            owners.put(Range.closedOpen(Math.max(from, stall.from()), Math.min(to, stall.to())), stall.culprit());
        }
    }

    /** True if that stall of a partition can have held this request. The stamps of a batch say if its own sync did. */
    private boolean delays(Stall stall) {
        boolean own = stall.partition().equals(partition);
        return switch (stall.culprit().cause()) {
            case COLD_READ -> own && kind != Explained.PRODUCE;
            case ROLL -> own || stall.partition().topic().equals(kind.stateTopic);
            default -> stall.partition().topic().equals(kind.stateTopic);
        };
    }

    private Culprit culpritOf(int stage) {
        Cause cause = switch (stage) {
            case RECEIVED, ANSWERED -> Cause.EARLIER_REQUEST;
            case HANDED_OVER -> Cause.PARTITION;
            case STARTED -> Cause.COORDINATOR;
            case ADMITTED -> stamps.workCause;
            case RESUMED -> stamps.waitCause;
            case RELEASED -> socketWasFull ? Cause.CLIENT : Cause.BUSY;
            default -> Cause.BUSY;
        };
        return switch (cause) {
            case FOLLOWER -> new Culprit(cause, stamps.lastFollower, "");
            case SYNC, JOURNAL, COLD_READ -> new Culprit(cause, stamps.directory.toString());
            case STORE -> new Culprit(cause, coldLimit);
            default -> new Culprit(cause, cause == Cause.CLIENT ? client : "");
        };
    }

    LatencyReport.Example example(long now) {
        Map<String, Double> stages = new LinkedHashMap<>();
        for (int stage = UNREAD; stage < SENT; stage++) {
            if (stage != WORKED && at[stage + 1] > at[stage]) {
                stages.merge(nameOf(stage), (at[stage + 1] - at[stage]) / 1e6, Double::sum);
            }
        }
        if (throttleNanos > 0) {
            stages.put("throttle", throttleNanos / 1e6);
        }
        boolean overtaken = stamps.firstFollower >= 0 && stamps.firstFollower != stamps.lastFollower;
        return new LatencyReport.Example(
                (now - at[RECEIVED]) / 1e6,
                client,
                stamps.topic,
                partition == null ? -1 : stamps.partition,
                nanos() / 1e6,
                stages,
                overtaken ? stamps.firstFollower : -1,
                overtaken ? (stamps.firstFollowerAt - at[WORKED]) / 1e6 : 0);
    }

    private String nameOf(int stage) {
        return switch (stage) {
            case UNREAD -> "unread up to";
            case RECEIVED, HANDED_OVER -> "queue";
            case ANSWERED -> "order";
            case RELEASED -> "send";
            default ->
                switch (culpritOf(stage).cause()) {
                    case FOLLOWER -> stamps.lastFollower < 0 ? "followers" : "broker " + stamps.lastFollower;
                    case SYNC -> "sync";
                    case JOURNAL -> "journal";
                    case STORE -> coldLimit.isEmpty() ? "store" : coldLimit;
                    case COORDINATOR -> "coordinator";
                    default -> kind == Explained.FETCH || kind == Explained.SHARE_FETCH ? "read" : "write";
                };
        };
    }
}
