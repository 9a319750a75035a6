package io.tidemark.broker.storage.compaction;

import io.tidemark.broker.storage.directory.DiskRoom;
import io.tidemark.broker.storage.io.DamagedLogException;
import io.tidemark.broker.storage.io.LogChangedException;
import io.tidemark.broker.storage.log.NewSegment;
import io.tidemark.broker.storage.log.RoundResult;
import io.tidemark.broker.storage.log.SealedLog;
import java.io.IOException;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compacts the logs of a broker, one round at a time and the most urgent log first. Partitions {@link #offer} their logs
 * regularly; everything else runs on the one thread that the {@link Host} provides.
 */
public final class Cleaner {
    private static final Logger LOG = LoggerFactory.getLogger(Cleaner.class);
    private static final long URGENT_BYTES = 4L << 30;

    /** The offers of all partitions arrive within this time, and are compared before one is chosen. */
    private static final long GATHER_NANOS = 20_000_000;

    /**
     * One of so many rounds goes to the log that has been due for the longest time. A log that is due only for its
     * tombstones has no dirty bytes, and would never come first while busy logs keep the cleaner at work (G1.3).
     */
    private static final int ROUNDS_PER_OLDEST = 4;

    private static final Comparator<Offer> BY_URGENCY = Comparator.comparing(Offer::backlog, Backlog.BY_URGENCY);
    private static final Comparator<Offer> BY_WAIT =
            Comparator.comparingLong(Offer::dueSince).reversed().thenComparing(BY_URGENCY);

    /** The thread, the clocks and the limits of a cleaner. */
    public interface Host {
        /** Runs a task on the cleaner's thread, after a delay in nanoseconds. Any thread may call this. */
        void after(long nanos, Runnable task);

        /** Monotonic. */
        long nanoTime();

        long wallMs();

        /** True if a partition loop was late since the last call. */
        boolean loopsLate();

        Limits limits();
    }

    /**
     * @param sliceBytes read and written between two pauses
     * @param tableBytes most memory for the keys of a round
     */
    public record Limits(int sliceBytes, long tableBytes, double bytesPerSecond) {}

    /** @param dueSince the number of rounds that had begun when the log became due */
    private record Offer(Cleanable partition, SealedLog log, Backlog backlog, long dueSince) {}

    /** A step of a round. */
    private interface Step {
        void run() throws IOException;
    }

    private final Host host;
    private final DiskRoom room;
    private final RandomGenerator secrets;
    private final Pace pace = new Pace();

    /** The key is not the name of the log, which changes when its topic is deleted or restored. */
    private final Map<Cleanable, Offer> due = new LinkedHashMap<>();

    /** The log that is being compacted, and its round; both null between two rounds. */
    private Offer chosen;

    private Round round;
    private long beganMs;
    private long roundsBegun;
    /** The dirty bytes of all logs that were due when the round began. */
    private long dirtyBytes;

    /** @param secrets must be unpredictable for clients (G1.40) */
    public Cleaner(Host host, DiskRoom room, RandomGenerator secrets) {
        this.host = host;
        this.room = room;
        this.secrets = secrets;
    }

    /**
     * Offers the present state of a log, which is compacted if it is due. Any thread may call this.
     *
     * @param wallMs the time by which the age of records is judged, or {@code SegmentLog.NO_CLOCK}
     */
    public void offer(Cleanable partition, SealedLog log, long wallMs) {
        host.after(0, () -> consider(partition, log, wallMs));
    }

    /** Rounds over the objects of the tier use the same thread and limits (H21). */
    public Host host() {
        return host;
    }

    /** True during a round. Called on the cleaner's thread. */
    public boolean busy() {
        return chosen != null;
    }

    private void consider(Cleanable partition, SealedLog log, long wallMs) {
        CompactionStatus.Failure failure = partition.status().failure();
        if (chosen != null && chosen.partition == partition || failure != null && nowMs() < failure.retryAtMs()) {
            return;
        }
        Offer earlier = due.remove(partition);
        long dueSince = earlier == null ? roundsBegun : earlier.dueSince;
        try {
            Backlog backlog = Backlog.of(log, wallMs);
            partition.status(partition.status().with(backlog));
            if (backlog.due()) {
                due.put(partition, new Offer(partition, log, backlog, dueSince));
                host.after(GATHER_NANOS, this::choose);
            }
        } catch (IOException | RuntimeException e) {
            failed(partition, e);
        }
    }

    private void choose() {
        if (chosen != null || due.isEmpty()) {
            return;
        }
        roundsBegun++;
        chosen = Collections.max(due.values(), roundsBegun % ROUNDS_PER_OLDEST == 0 ? BY_WAIT : BY_URGENCY);
        dirtyBytes = due.values().stream()
                .mapToLong(offer -> offer.backlog.dirtyBytes())
                .sum();
        due.remove(chosen.partition);
        beganMs = nowMs();
        later(0, () -> {
            round = new Round(chosen.log, chosen.backlog, room, host.limits().tableBytes, secrets);
            slice();
        });
    }

    private void slice() throws IOException {
        Cleanable partition = chosen.partition;
        if (round.done()) {
            CompactionStatus.Done done = round.summary(host.wallMs(), nowMs() - beganMs);
            LOG.info("[{}] {}", partition.name(), done.words());
            RoundResult result = round.result();
            partition.status(partition.status().with(done).with(chosen.backlog.after(done, result)));
            partition.roundEnded(chosen.log, result, () -> host.after(0, this::end));
            return;
        }
        Limits limits = host.limits();
        long startNanos = host.nanoTime();
        long bytesBefore = round.ioBytes();
        NewSegment finished = round.work(limits.sliceBytes);
        long pause = pace.pauseAfter(host.nanoTime() - startNanos, host.loopsLate(), urgent(), (long)
                ((round.ioBytes() - bytesBefore) * 1e9 / limits.bytesPerSecond));
        partition.status(partition.status().with(round.progress()));
        if (finished == null) {
            later(pause, this::slice);
        } else {
            partition.swap(
                    finished,
                    round.completeFrom(),
                    swapped -> later(pause, swapped ? this::slice : () -> refused(finished)));
        }
    }

    /** True if compaction must not fall further behind, although clients may feel it. */
    private boolean urgent() {
        return chosen.backlog.overdueMs() > 0 || room.low() || dirtyBytes > URGENT_BYTES;
    }

    private void refused(NewSegment segment) throws IOException {
        segment.discard();
        end();
    }

    private void later(long nanos, Step step) {
        host.after(nanos, () -> {
            try {
                step.run();
            } catch (IOException | RuntimeException e) {
                if (round != null && e instanceof DamagedLogException) {
                    chosen.partition.damagedAt(round.readsAt());
                }
                failed(chosen.partition, e);
                end();
            }
        });
    }

    private void failed(Cleanable partition, Exception problem) {
        if (problem instanceof LogChangedException) {
            return;
        }
        CompactionStatus.Failure failure =
                CompactionStatus.Failure.after(partition.status().failure(), problem.toString(), nowMs());
        long pauseMs = failure.pauseMs();
        partition.status(partition.status().with(failure));
        if (problem instanceof IOException) {
            LOG.warn(
                    "[{}] compaction failed and is retried after {} ms: {}",
                    partition.name(),
                    pauseMs,
                    problem.toString());
        } else {
            LOG.error(
                    "[{}] compaction failed and is retried after {} ms; the log is unharmed",
                    partition.name(),
                    pauseMs,
                    problem);
        }
    }

    private void end() {
        close();
        choose();
    }

    /** Gives up the round in progress. Called on the cleaner's thread, or after that thread has ended. */
    public void close() {
        if (round != null) {
            chosen.partition.status(chosen.partition.status().with((CompactionStatus.Running) null));
            try {
                round.close();
            } catch (IOException e) {
                LOG.warn(
                        "[{}] cannot delete an unfinished segment, which the next start does: {}",
                        chosen.partition.name(),
                        e.toString());
            }
        }
        round = null;
        chosen = null;
    }

    private long nowMs() {
        return host.nanoTime() / 1_000_000;
    }
}
