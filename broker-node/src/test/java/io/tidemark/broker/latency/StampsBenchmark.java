package io.tidemark.broker.latency;

import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures all stamps and counts of one replicated Produce request, with the real clock. It reuses its two sets of
 * stamps, which in a broker are fields of objects that a request has anyway.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 3, time = 2)
@Measurement(iterations = 5, time = 2)
@Fork(1)
public class StampsBenchmark {
    private final LoopCounts loop = new RequestTimes(new ProcessClocks(), System.nanoTime()).addLoop();
    private final BatchStamper stamper = new BatchStamper();
    private final RequestStamps request = new RequestStamps();
    private final Stamps batch = new Stamps();
    private final RequestHeader header = new RequestHeader(ApiKeys.PRODUCE, (short) 13, "billing", 1);
    private final ProduceRequest body = new ProduceRequest(new ProduceRequestData(), (short) 13);
    private final ProduceResponse response = new ProduceResponse(new ProduceResponseData());

    @Benchmark
    public void produce() {
        long now = System.nanoTime();
        request.received(loop.watch().unreadSince(0, now), now);
        request.parsed(header, body, 1_000);
        stamper.begins(batch, TimedBroker.ORDERS, TimedBroker.DISK, System.nanoTime());
        stamper.staged(batch, 1);
        loop.watch().wrote(TimedBroker.DISK, 0);
        stamper.wrote(System::nanoTime);
        stamper.written(batch);
        for (int follower = 2; follower <= 3; follower++) {
            stamper.awaited(Cause.FOLLOWER, follower, 0);
            stamper.fetched(follower, 1, System::nanoTime);
        }
        stamper.released(batch);
        stamper.answered(batch);
        request.decidedBy(batch);
        request.succeeded(1);
        request.answered(System.nanoTime());
        request.outcome(response);
        request.released(System.nanoTime());
        loop.finished(request, System.nanoTime());
    }
}
