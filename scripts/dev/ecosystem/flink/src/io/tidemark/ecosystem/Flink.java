package io.tidemark.ecosystem;

import static org.awaitility.Awaitility.await;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.typeinfo.TypeInformation;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.api.java.tuple.Tuple2;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.kafka.sink.KafkaSink;
import org.apache.flink.connector.kafka.source.KafkaSource;
import org.apache.flink.connector.kafka.source.reader.deserializer.KafkaRecordDeserializationSchema;
import org.apache.flink.core.execution.JobClient;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.util.Collector;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.LongSerializer;

/**
 * A Flink job in a mini cluster copies a topic with the exactly-once sink, and fails twice. After each failure a new
 * producer commits the transaction of the last checkpoint, with the producer id and epoch that are stored there. The
 * first time, that transaction is still open and its coordinator has been killed. The second time, it is committed.
 */
public final class Flink implements Program {
    private static final String INPUT = "flink-input";
    private static final String OUTPUT = "flink-output";
    private static final String PREFIX = "flink";

    private Flink() {}

    /** Takes the arguments of {@link Ecosystem}. */
    public static void main(String[] arguments) {
        Program.runAndExit(new Flink(), arguments);
    }

    @Override
    public void run(Cluster cluster, Path work, Results results) throws Exception {
        cluster.create(INPUT, 3);
        cluster.create(OUTPUT, 3);
        try (KafkaProducer<String, Long> producer = Numbers.producer(cluster);
                CommittedReader output = new CommittedReader(cluster, OUTPUT)) {
            Numbers numbers = Numbers.to(INPUT, producer);
            JobClient job = start(cluster, work);
            output.awaitAtLeast(100);

            Saboteur.Failure failure = Saboteur.request(Saboteur.Moment.BEFORE_COMMIT);
            long checkpoint = reached(failure);
            Path stored = work.resolve(job.getJobID() + "/chk-" + checkpoint + "/_metadata");
            await("checkpoint " + checkpoint).atMost(Cluster.PATIENCE).until(() -> Files.exists(stored));
            cluster.killTransactionCoordinator(transactionalId(checkpoint));
            cluster.awaitState(transactionalId(checkpoint), TransactionState.ONGOING);
            failure.released().complete(null);
            output.awaitAtLeast(numbers.sent());
            results.held(
                    "the job fails before a commit, and a new producer commits at a new coordinator",
                    "no record missing");

            failure = Saboteur.request(Saboteur.Moment.AFTER_COMMIT);
            cluster.awaitState(transactionalId(reached(failure)), TransactionState.COMPLETE_COMMIT);
            failure.released().complete(null);
            output.awaitAtLeast(numbers.sent());
            results.held("the job fails after a commit, and a new producer repeats the commit", "no record again");

            cluster.killLeader(OUTPUT);
            long written = numbers.stop();
            output.awaitAtLeast(written);
            job.cancel().get();
            results.held("EXACTLY_ONCE: the sink writes every record exactly once", output.verify(written));
        }
    }

    private static long reached(Saboteur.Failure failure) throws Exception {
        return failure.reached().get(Cluster.PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    /** The sink gives each subtask a new id for each checkpoint; this is the first subtask's. */
    private static String transactionalId(long checkpoint) {
        return PREFIX + "-0-" + checkpoint;
    }

    private static JobClient start(Cluster cluster, Path work) throws Exception {
        Configuration settings = Configuration.fromMap(Map.of(
                "execution.checkpointing.interval", "1 s",
                "execution.checkpointing.dir", work.toUri().toString(),
                // Any other failure than the two requested ones ends the job.
                "restart-strategy.type", "fixed-delay",
                "restart-strategy.fixed-delay.attempts", "2",
                "jobmanager.execution.failover-strategy", "full"));
        var environment = StreamExecutionEnvironment.createLocalEnvironment(2, settings);
        environment
                .fromSource(source(cluster), WatermarkStrategy.noWatermarks(), INPUT)
                .map(new Saboteur())
                .sinkTo(sink(cluster));
        return environment.executeAsync();
    }

    private static KafkaSource<Tuple2<String, Long>> source(Cluster cluster) {
        return KafkaSource.<Tuple2<String, Long>>builder()
                .setBootstrapServers(cluster.bootstrap())
                .setGroupId("flink-group")
                .setTopics(INPUT)
                .setDeserializer(new KeyAndNumber())
                .build();
    }

    private static KafkaSink<Tuple2<String, Long>> sink(Cluster cluster) {
        return KafkaSink.<Tuple2<String, Long>>builder()
                .setBootstrapServers(cluster.bootstrap())
                .setDeliveryGuarantee(DeliveryGuarantee.EXACTLY_ONCE)
                .setTransactionalIdPrefix(PREFIX)
                // Flink's default of an hour exceeds the default of transaction.max.timeout.ms, as it does with Kafka.
                .setProperty("transaction.timeout.ms", "900000")
                .setRecordSerializer((record, context, timestamp) -> new ProducerRecord<>(
                        OUTPUT,
                        record.f0.getBytes(StandardCharsets.UTF_8),
                        new LongSerializer().serialize(OUTPUT, record.f1)))
                .build();
    }

    private static final class KeyAndNumber implements KafkaRecordDeserializationSchema<Tuple2<String, Long>> {
        private static final long serialVersionUID = 1;

        @Override
        public void deserialize(ConsumerRecord<byte[], byte[]> record, Collector<Tuple2<String, Long>> out) {
            String key = new String(record.key(), StandardCharsets.UTF_8);
            out.collect(Tuple2.of(key, new LongDeserializer().deserialize(INPUT, record.value())));
        }

        @Override
        public TypeInformation<Tuple2<String, Long>> getProducedType() {
            return Types.TUPLE(Types.STRING, Types.LONG);
        }
    }
}
