package io.tidemark.tool.watch.judge;

import com.google.common.collect.Iterables;
import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import io.tidemark.model.Quantities;
import java.util.Comparator;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Splits the gaps in the work of one client or group between the cluster and the client. A gap counts against the client only
 * if the client was at work until the cluster failed, so an idle one is never blamed.
 */
final class Waits {
    /** A broker that takes longer for an answer counts as unavailable meanwhile. */
    private static final long HELD_MS = 1_000;

    /** So many undisturbed gaps show the rhythm of a client. */
    private static final int RHYTHM = 3;

    private static final long SILENT_MS = 2_000;

    private final Evidence evidence;
    private final Scene scene;
    private final RangeSet<Long> trouble;
    private final RangeSet<Long> stopped;
    private final List<Absence> silent;

    /** @param brokers those that the client has used */
    Waits(Evidence evidence, Scene scene, RangeSet<Long> outages, Set<Integer> brokers) {
        this.silent = evidence.absences().stream()
                .filter(absence ->
                        brokers.contains(absence.broker()) && absence.goneMs() - absence.fromMs() > SILENT_MS)
                .toList();
        this.evidence = evidence;
        this.scene = scene;
        this.trouble = outages;
        this.stopped = TreeRangeSet.create(Iterables.concat(scene.stopped(), evidence.missed()));
    }

    /** Notes how long a request has waited. The client could have left a silent broker, so that time is its own. */
    void held(Seen<?> answer, long heldMs) {
        if (heldMs > HELD_MS) {
            RangeSet<Long> held = TreeRangeSet.create(List.of(Range.closedOpen(answer.atMs() - heldMs, answer.atMs())));
            held.removeAll(evidence.absent(answer.broker()));
            trouble.addAll(held);
        }
    }

    Wait split(long fromMs, long toMs) {
        Range<Long> gap = Range.closedOpen(fromMs, Math.max(fromMs, toMs));
        RangeSet<Long> excused = TreeRangeSet.create(trouble.subRangeSet(gap));
        long clusterMs = length(excused);
        excused.addAll(stopped.subRangeSet(gap));
        long excusedMs = length(excused);
        return new Wait(
                fromMs,
                gap.upperEndpoint(),
                clusterMs,
                excusedMs - clusterMs,
                gap.upperEndpoint() - fromMs - excusedMs);
    }

    static long length(RangeSet<Long> times) {
        return times.asRanges().stream()
                .mapToLong(one -> one.upperEndpoint() - one.lowerEndpoint())
                .sum();
    }

    /**
     * Returns those gaps of a client with a rhythm that began with a failure of the cluster. A program needs time to start, so
     * a gap with a stop counts only if it never ends.
     */
    List<Wait> interrupted(List<Wait> gaps) {
        LongSummaryStatistics calm = calm(gaps);
        return gaps.stream()
                .filter(gap -> calm.getCount() >= RHYTHM && (gap.stoppedMs() == 0 || gap.toMs() == scene.endMs()))
                .filter(gap -> isDisturbed(gap.fromMs(), Math.min(gap.toMs(), gap.fromMs() + calm.getMax() + HELD_MS)))
                .toList();
    }

    /** A client can still turn to a silent broker when others lead its partitions already. */
    private boolean isDisturbed(long fromMs, long toMs) {
        return trouble.intersects(Range.closedOpen(fromMs, toMs))
                || silent.stream().anyMatch(absence -> absence.fromMs() < toMs && fromMs < absence.goneMs());
    }

    /** Returns those of the {@link #interrupted} gaps to which the client has added too much beyond its rhythm. */
    List<Wait> excessive(List<Wait> gaps) {
        long usualMs = calm(gaps).getMax();
        return interrupted(gaps).stream()
                .filter(gap -> gap.clientMs() - usualMs > scene.maxWaitMs())
                .toList();
    }

    /** The last gap may be the end of the client's work, and so says nothing about its rhythm. */
    private LongSummaryStatistics calm(List<Wait> gaps) {
        return gaps.stream()
                .filter(gap ->
                        gap.stoppedMs() == 0 && !isDisturbed(gap.fromMs(), gap.toMs()) && gap.toMs() < scene.endMs())
                .mapToLong(Wait::lastedMs)
                .summaryStatistics();
    }

    /** Returns a broker that was silent during the wait, for long enough to be its cause. */
    Optional<Integer> silentBroker(Wait wait) {
        Range<Long> gap = Range.closedOpen(wait.fromMs(), wait.toMs());
        return silent.stream()
                .filter(absence ->
                        length(TreeRangeSet.create(List.of(absence.silence())).subRangeSet(gap))
                                > wait.clusterMs() + SILENT_MS)
                .map(Absence::broker)
                .findFirst();
    }

    /** Returns a note if the client has added much to a gap that does not count, because a program was stopped in it. */
    Optional<String> afterStop(String name, List<Wait> gaps, String hint) {
        return gaps.stream()
                .filter(gap -> gap.stoppedMs() > 0 && gap.toMs() < scene.endMs() && gap.clientMs() > scene.maxWaitMs())
                .max(Comparator.comparingLong(Wait::clientMs))
                .map(gap -> "After a program was stopped, " + name + " took " + Quantities.exactTime(gap.clientMs())
                        + " more. That is no finding, because it includes the program's start." + hint);
    }

    static Wait longest(Stream<Wait> waits) {
        return waits.max(Comparator.comparingLong(Wait::lastedMs)).orElse(Wait.NONE);
    }

    /** @param timeoutMs the client's request.timeout.ms; 0 if it is unknown */
    static Finding forSilence(String subject, String name, Wait wait, int broker, String software, int timeoutMs) {
        boolean librdkafka = software.contains("rdkafka") || software.contains("confluent");
        return new Finding(
                Finding.Kind.WAITED,
                subject,
                name + " waited " + Quantities.exactTime(wait.lastedMs()) + " for the silent broker " + broker
                        + (wait.clusterMs() == 0
                                ? ", although other brokers had taken over"
                                : ", although the cluster was unavailable for only "
                                        + Quantities.exactTime(wait.clusterMs())),
                librdkafka
                        ? "lower socket.timeout.ms and socket.connection.setup.timeout.ms to about 2000"
                        : "lower request.timeout.ms" + (timeoutMs > 0 ? ", which is " + timeoutMs + "," : "")
                                + " and socket.connection.setup.timeout.ms to about 2000");
    }
}
