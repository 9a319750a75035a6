package io.tidemark.broker.latency;

import io.tidemark.broker.storage.log.LogName;
import java.nio.file.Path;
import org.apache.kafka.common.protocol.ApiKeys;

/** The measuring side of a broker with one loop, on a clock that the test moves. Requests are stamped as a real broker does. */
public final class TimedBroker extends ProcessClocks {
    public static final Path DISK = Path.of("/data/2");
    public static final LogName ORDERS = new LogName("orders", 3);

    /** Below zero, as {@code System.nanoTime} may be. */
    public long now = -7_000_000_123L;

    public final RequestTimes times = new RequestTimes(this, now - RequestTimes.KEPT_NANOS);
    public final LoopCounts loop = times.addLoop();
    public final LoopWatch watch = loop.watch();
    final BatchStamper stamper = new BatchStamper();
    private long processor;
    private long collections;

    public TimedBroker() {
        times.history().slowMs(50);
        watch.probe(now);
    }

    @Override
    long processorNanos() {
        return processor;
    }

    @Override
    long collectionNanos() {
        return collections;
    }

    /** Lets time pass in which the loop is punctual. */
    public void pass(double ms) {
        for (long end = now + (long) (ms * 1e6); now < end; ) {
            now = Math.min(end, now + LoopWatch.PROBE_NANOS);
            watch.probe(now);
            beat(250_000_000, now);
            times.tick(now);
        }
    }

    /** Makes one turn of the loop take that long. */
    public void stand(Cause why, long ms) {
        watch.turnBegins(now);
        now += ms * 1_000_000;
        processor += why == Cause.BUSY ? ms * 1_000_000 : 0;
        collections += why == Cause.COLLECTION ? ms * 1_000_000 : 0;
        if (why == Cause.WRITE) {
            beat(250_000_000, now - 40_000_000);
            watch.wrote(DISK, ms * 1_000_000);
        }
        watch.turnEnds(now);
    }

    /** Lets a partition wait for work on another thread. */
    public void block(Cause why, LogName partition, long ms) {
        long from = now;
        pass(ms);
        watch.ended(why, partition, DISK, from, now);
    }

    public RequestStamps receive(ApiKeys api, String client) {
        RequestStamps request = new RequestStamps();
        request.received(watch.unreadSince(Long.MIN_VALUE, now), now);
        request.api = api;
        request.client = client;
        return request;
    }

    /** Runs a write that broker 2 has at once, and that waits for broker 3 meanwhile. */
    public void produce(String client, LogName partition, Runnable meanwhile) {
        produce(client, partition, Cause.FOLLOWER, meanwhile);
    }

    /** Runs such a write, which waits for that cause instead. */
    public void produce(String client, LogName partition, Cause awaited, Runnable meanwhile) {
        RequestStamps request = receive(ApiKeys.PRODUCE, client);
        Stamps batch = new Stamps();
        pass(0.1);
        stamper.begins(batch, partition, DISK, now);
        stamper.staged(batch, 1);
        pass(0.2);
        stamper.wrote(() -> now);
        stamper.written(batch);
        pass(0.4);
        stamper.fetched(2, 1, () -> now);
        stamper.awaited(awaited, awaited == Cause.FOLLOWER ? 3 : -1, 0);
        meanwhile.run();
        stamper.released(batch);
        stamper.answered(batch);
        request.decidedBy(batch);
        respond(request);
    }

    public void respond(RequestStamps request) {
        request.answered(now);
        request.released(now);
        loop.finished(request, now);
    }
}
