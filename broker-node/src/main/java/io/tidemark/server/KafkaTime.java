package io.tidemark.server;

import io.tidemark.node.ClusterClock;
import java.util.function.Supplier;
import org.apache.kafka.common.utils.Time;

/** Lets Kafka's classes date records and offsets by the cluster's time (R3.18). */
record KafkaTime(ClusterClock clock) implements Time {
    @Override
    public long milliseconds() {
        return clock.wallMs();
    }

    @Override
    public long nanoseconds() {
        return System.nanoTime();
    }

    @Override
    public void sleep(long ms) {
        Time.SYSTEM.sleep(ms);
    }

    @Override
    public void waitObject(Object monitor, Supplier<Boolean> condition, long deadlineMs) throws InterruptedException {
        Time.SYSTEM.waitObject(monitor, condition, deadlineMs - milliseconds() + Time.SYSTEM.milliseconds());
    }
}
