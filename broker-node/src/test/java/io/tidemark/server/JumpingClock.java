package io.tidemark.server;

import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.ApiVersions;
import org.apache.kafka.clients.KafkaClient;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.internals.ProducerInterceptors;
import org.apache.kafka.clients.producer.internals.ProducerMetadata;
import org.apache.kafka.common.serialization.Serializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Time;

/** A clock for Kafka's producer that a test can set forward, so that a long timeout ends when the test wants it. */
final class JumpingClock implements Time {
    private final AtomicLong aheadMs = new AtomicLong();

    void jump(long ms) {
        aheadMs.addAndGet(ms);
    }

    /** Returns a producer with this clock. Kafka hides the constructor that takes a clock. */
    @SuppressWarnings("unchecked")
    KafkaProducer<String, String> producer(Properties settings) throws ReflectiveOperationException {
        Properties all = new Properties();
        all.putAll(settings);
        all.put(ProducerConfig.KEY_SERIALIZER_CLASS_CONFIG, StringSerializer.class);
        all.put(ProducerConfig.VALUE_SERIALIZER_CLASS_CONFIG, StringSerializer.class);
        var constructor = KafkaProducer.class.getDeclaredConstructor(
                ProducerConfig.class,
                Serializer.class,
                Serializer.class,
                ProducerMetadata.class,
                KafkaClient.class,
                ProducerInterceptors.class,
                ApiVersions.class,
                Time.class);
        constructor.setAccessible(true);
        return constructor.newInstance(new ProducerConfig(all), null, null, null, null, null, new ApiVersions(), this);
    }

    @Override
    public long milliseconds() {
        return Time.SYSTEM.milliseconds() + aheadMs.get();
    }

    @Override
    public long nanoseconds() {
        return Time.SYSTEM.nanoseconds() + TimeUnit.MILLISECONDS.toNanos(aheadMs.get());
    }

    @Override
    public void sleep(long ms) {
        Time.SYSTEM.sleep(ms);
    }
}
