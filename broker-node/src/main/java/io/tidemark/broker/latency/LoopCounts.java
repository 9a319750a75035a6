package io.tidemark.broker.latency;

import static io.tidemark.broker.latency.RequestStamps.ANSWERED;
import static io.tidemark.broker.latency.RequestStamps.RECEIVED;
import static io.tidemark.broker.latency.RequestStamps.RELEASED;
import static io.tidemark.broker.latency.RequestStamps.RESUMED;
import static io.tidemark.broker.latency.RequestStamps.SENT;
import static io.tidemark.broker.latency.RequestStamps.STARTED;
import static io.tidemark.broker.latency.RequestStamps.UNREAD;
import static io.tidemark.broker.latency.RequestStamps.WORKED;

import java.util.function.Consumer;
import org.HdrHistogram.WriterReaderPhaser;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Counts the finished requests of one event loop, and passes the slow ones to the {@link SlowHistory}. The loop fills
 * one table while {@link RequestTimes} empties the other, so the loop never waits, and one that hangs can still be read.
 */
public final class LoopCounts {
    /** The tables have a place for each API, and this one for the fetches of followers. */
    private static final int FOLLOWERS = ApiKeys.values().length;

    private final LoopWatch watch;
    private final SlowHistory history;
    private final WriterReaderPhaser phaser = new WriterReaderPhaser();

    /** The timeline of the request that is being counted. */
    private final long[] at = new long[SENT + 1];

    private volatile RequestCounts[] filling = new RequestCounts[FOLLOWERS + 1];
    private RequestCounts[] spare = new RequestCounts[FOLLOWERS + 1];

    LoopCounts(ProcessClocks process, SlowHistory history) {
        this.watch = new LoopWatch(process, history::add);
        this.history = history;
    }

    public LoopWatch watch() {
        return watch;
    }

    /** Counts a request whose response has been sent or dropped. Called once for it, on the loop. */
    public void finished(RequestStamps request, long now) {
        watch.runs(now);
        request.timeline(at, now);
        long delay = at[SENT] - at[UNREAD] - (at[RESUMED] - at[WORKED]) + request.throttleMs * 1_000_000L;
        RequestCounts counts;
        long phase = phaser.writerCriticalSectionEnter();
        try {
            counts = countsOf(request);
            count(request, counts, delay);
        } finally {
            phaser.writerCriticalSectionExit(phase);
        }
        if (counts.explained != null && history.isSlow(delay)) {
            history.add(new SlowRequest(counts.explained, request, at.clone()));
        }
    }

    /** Explains the time so far of a response that the socket has not taken, since its client may never read it. */
    public void stillSending(RequestStamps request, long now) {
        watch.runs(now);
        request.timeline(at, now);
        Explained kind = kindOf(request);
        if (kind != null && history.isSlow(now - at[RELEASED])) {
            history.add(new SlowRequest(kind, request, at.clone()));
            request.explainedTo = now;
        }
    }

    private static Explained kindOf(RequestStamps request) {
        return request.fromFollower ? null : Explained.of(request.api);
    }

    private RequestCounts countsOf(RequestStamps request) {
        RequestCounts[] table = filling;
        int place = request.fromFollower ? FOLLOWERS : request.api.ordinal();
        if (table[place] == null) {
            table[place] = new RequestCounts(request.api, kindOf(request));
        }
        return table[place];
    }

    private void count(RequestStamps request, RequestCounts counts, long delay) {
        counts.of(RequestMeasure.QUEUE).recordValue(micros(RECEIVED, STARTED));
        counts.of(RequestMeasure.LOCAL).recordValue(micros(STARTED, WORKED));
        counts.of(RequestMeasure.REMOTE).recordValue(micros(WORKED, ANSWERED));
        counts.of(RequestMeasure.ORDER).recordValue(micros(ANSWERED, RELEASED));
        counts.of(RequestMeasure.SEND).recordValue(micros(RELEASED, SENT));
        counts.of(RequestMeasure.TOTAL).recordValue(micros(RECEIVED, SENT));
        counts.of(RequestMeasure.BYTES).recordValue(request.bytes);
        if (counts.explained != null) {
            counts.of(RequestMeasure.DELAY).recordValue(delay / 1_000);
        }
        if (request.throttleMs > 0) {
            counts.of(RequestMeasure.THROTTLE).recordValue(request.throttleMs * 1_000L);
        }
        counts.byVersion[request.version]++;
        if (request.errors == null) {
            counts.byError[Errors.NONE.ordinal()] += request.successes;
        } else {
            request.errors.forEach((error, number) -> counts.byError[error.ordinal()] += number);
        }
    }

    /** Rounds the moments and not their difference, so that the stages add up to the total. */
    private long micros(int from, int to) {
        return at[to] / 1_000 - at[from] / 1_000;
    }

    /** Passes on the counts since the last call, which the receiver must not keep. May be called on any thread. */
    void drain(Consumer<RequestCounts> receiver) {
        phaser.readerLock();
        try {
            RequestCounts[] filled = filling;
            filling = spare;
            spare = filled;
            phaser.flipPhase();
            for (RequestCounts counts : filled) {
                long requests =
                        counts == null ? 0 : counts.of(RequestMeasure.TOTAL).getTotalCount();
                if (requests > 0) {
                    long unthrottled =
                            requests - counts.of(RequestMeasure.THROTTLE).getTotalCount();
                    counts.of(RequestMeasure.THROTTLE).recordValueWithCount(0, unthrottled);
                    receiver.accept(counts);
                    counts.reset();
                }
            }
        } finally {
            phaser.readerUnlock();
        }
    }
}
