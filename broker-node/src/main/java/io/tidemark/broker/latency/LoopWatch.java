package io.tidemark.broker.latency;

import io.tidemark.broker.storage.log.LogName;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Notices when one event loop stands still, and finds the reason. The loop reports each reading of its clock. A long
 * gap within a turn is a {@link Stall}. A gap between turns is one only if the loop has missed its {@link #probe}, since
 * it may just have had no work. Used on that loop only, except {@link #ended} and {@link #allWriteNanos}.
 */
public final class LoopWatch {
    /** The time between two probes. With it, each stall of 50 ms is noticed. */
    public static final long PROBE_NANOS = 40_000_000;

    /** The loop takes about this long after a stall to read the requests that have piled up. */
    private static final long RIGHT_AFTER_NANOS = 5_000_000;

    private final ProcessClocks process;
    private final Consumer<Stall> stalls;
    private final AtomicLong allWriteNanos = new AtomicLong();

    /** The last moment at which the loop is known to have run. */
    private long seen = Stamps.NOT_YET;

    private long probeDue = Stamps.NOT_YET;
    private boolean inTurn;

    // The process's clocks at the last probe or stall.
    private long sampledAt;
    private long processorNanos;
    private long collectionNanos;

    // The writes since the loop was last seen.
    private long writeNanos;
    private long longestWrite;
    private Path slowestDirectory;

    // The newest run of stalls without a request between them, as far as it is certain.
    private long stoodFrom;
    private long stoodTo = Stamps.AT_ONCE;
    private boolean readSince;

    private long allStallNanos;

    LoopWatch(ProcessClocks process, Consumer<Stall> stalls) {
        this.process = process;
        this.stalls = stalls;
    }

    /** Returns a watch that keeps nothing, for a loop that no network thread runs. */
    public static LoopWatch none() {
        return new LoopWatch(null, stall -> {});
    }

    /** Called by a timer of the loop, {@link #PROBE_NANOS} after the last call. The first call starts the watch. */
    public void probe(long now) {
        runs(now);
        sample(now);
        probeDue = now + PROBE_NANOS;
    }

    public void turnBegins(long now) {
        runs(now);
        inTurn = true;
    }

    public void turnEnds(long now) {
        runs(now);
        inTurn = false;
    }

    public void wrote(Path directory, long nanos) {
        writeNanos += nanos;
        if (nanos > 0) {
            allWriteNanos.lazySet(allWriteNanos.get() + nanos);
        }
        if (nanos > longestWrite) {
            longestWrite = nanos;
            slowestDirectory = directory;
        }
    }

    /** Returns the time of all writes so far. May be called on any thread. */
    public long allWriteNanos() {
        return allWriteNanos.get();
    }

    /** Returns the time for which the loop has stood still so far. */
    public long allStallNanos() {
        return allStallNanos;
    }

    /**
     * Returns the moment since which a request that is read now may have waited in the socket's buffer.
     *
     * @param answeredAt when its connection last sent a response, after which most clients send their next request
     */
    public long unreadSince(long answeredAt, long now) {
        runs(now);
        readSince = true;
        return answeredAt < stoodTo && now < stoodTo + RIGHT_AFTER_NANOS ? stoodFrom : now;
    }

    /** Reports work that one partition has waited for. May be called on any thread. */
    public void ended(Cause cause, LogName partition, Path directory, long from, long now) {
        if (now - from >= Stall.LEAST_NANOS) {
            stalls.accept(new Stall(new Culprit(cause, directory.toString()), partition, from, now, now - from));
        }
    }

    /** Reports that a follower has held back the high watermark of a coordinator's partition. */
    void awaited(int follower, LogName partition, long nanos, long now) {
        stalls.accept(new Stall(new Culprit(Cause.FOLLOWER, follower, ""), partition, now - nanos, now, nanos));
    }

    /** Notes that the loop runs at this moment. */
    void runs(long now) {
        long certainNanos = Math.max(writeNanos, now - (inTurn ? seen : Math.max(seen, probeDue)));
        if (probeDue != Stamps.NOT_YET && certainNanos >= Stall.LEAST_NANOS) {
            stood(certainNanos, now);
        }
        seen = now;
        writeNanos = 0;
        longestWrite = 0;
    }

    private void stood(long certainNanos, long now) {
        long collected = Math.min(process.collectionNanos() - collectionNanos, now - seen);
        boolean computed = 2 * (process.processorNanos() - processorNanos) >= now - sampledAt;
        Culprit culprit = new Culprit(computed ? Cause.BUSY : Cause.NO_PROCESSOR, "");
        long longest = certainNanos;
        if (2 * collected >= certainNanos) {
            culprit = new Culprit(Cause.COLLECTION, "");
            longest = collected;
        } else if (2 * writeNanos >= certainNanos && !computed && !process.stoodStill(seen, now)) {
            culprit = new Culprit(Cause.WRITE, slowestDirectory.toString());
            longest = longestWrite;
        }
        stalls.accept(new Stall(culprit, null, seen, now, longest));
        allStallNanos += certainNanos;
        long from = now - Math.max(certainNanos, collected);
        stoodFrom = readSince || from > stoodTo + RIGHT_AFTER_NANOS ? from : stoodFrom;
        stoodTo = now;
        readSince = false;
        sample(now);
    }

    private void sample(long now) {
        sampledAt = now;
        processorNanos = process.processorNanos();
        collectionNanos = process.collectionNanos();
    }
}
