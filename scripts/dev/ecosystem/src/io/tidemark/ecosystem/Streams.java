package io.tidemark.ecosystem;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;

/**
 * Runs two instances of {@link SumApplication} with exactly_once_v2 while brokers are killed. Then the second instance
 * shuts down, and the first one is killed in a transaction and started again.
 */
final class Streams implements Program {
    private final boolean streamsGroup;
    private final String application;
    private final String inputTopic;
    private final String outputTopic;
    private final Map<String, Long> sums = new HashMap<>();

    /** @param streamsGroup true if the brokers assign the tasks; false for a classic group */
    Streams(boolean streamsGroup) {
        this.streamsGroup = streamsGroup;
        this.application = streamsGroup ? "streams-group" : "streams-application";
        this.inputTopic = application + SumApplication.INPUT;
        this.outputTopic = application + SumApplication.OUTPUT;
    }

    @Override
    public void run(Cluster cluster, Path work, Results results) throws Exception {
        cluster.create(inputTopic, 3);
        cluster.create(outputTopic, 3);
        try (KafkaProducer<String, Long> producer = Numbers.producer(cluster);
                CommittedReader output = new CommittedReader(cluster, outputTopic, this::added)) {
            Numbers numbers = Numbers.to(inputTopic, producer);
            long takenOver;
            try (Worker first = start(cluster, work, "first");
                    Worker second = start(cluster, work, "second")) {
                await("transactions of both instances")
                        .atMost(Cluster.PATIENCE)
                        .until(() -> cluster.transactionalIds(application).size() == 2);
                cluster.killLeader(outputTopic);
                cluster.killTransactionCoordinator(application);
                output.awaitAtLeast(numbers.sent());
                long before = restored(first);
                second.stop();
                output.awaitAtLeast(numbers.sent());
                takenOver = restored(first) - before;
                first.killInTransaction(cluster, outputTopic);
            }
            long written;
            long afterKill;
            try (Worker again = start(cluster, work, "first")) {
                long before = restored(again);
                cluster.killCoordinator(application);
                written = numbers.stop();
                output.awaitAtLeast(written);
                again.stop();
                afterKill = restored(again) - before;
            }
            String counts = output.verify(written);
            long expected = written * (written - 1) / 2;
            if (sums.values().stream().anyMatch(sum -> sum != expected)) {
                throw new IllegalStateException("the sums are " + sums + " where " + expected + " is right");
            }
            results.held("exactly_once_v2: every sum in the output is the sum of the input up to there", counts);
            results.held("an instance shuts down, and the other one restores its stores", told(takenOver));
            results.held("an instance is killed in a transaction, and restores its stores", told(afterKill));
        }
    }

    /** Returns the number that a sum has added to the previous sum of its key. */
    private long added(ConsumerRecord<String, byte[]> record) {
        long sum = CommittedReader.longValue(record);
        Long before = sums.put(record.key(), sum);
        return before == null ? sum : sum - before;
    }

    private Worker start(Cluster cluster, Path work, String name) throws IOException {
        List<String> settings = new ArrayList<>(List.of(
                "bootstrap.servers=" + cluster.bootstrap(),
                "application.id=" + application,
                "processing.guarantee=exactly_once_v2",
                "state.dir=" + work.resolve(name),
                // Without a cache, each record of the input has its own sum in the output.
                "statestore.cache.max.bytes=0",
                // By default the producer keeps its records until just before the commit, and a kill rarely finds any.
                "producer.linger.ms=0",
                "commit.interval.ms=500"));
        // The tasks of a killed instance wait until its session has expired. A streams group has that of the brokers.
        settings.addAll(streamsGroup ? List.of("group.protocol=streams") : List.of("session.timeout.ms=6000", "heartbeat.interval.ms=1000"));
        return new Worker(SumApplication.class, work.resolve(name + ".properties"), settings);
    }

    /** Returns the number of records that the instances with this one's name have restored so far. */
    private static long restored(Worker instance) throws IOException {
        return instance.log().stream()
                .filter(line -> line.startsWith(SumApplication.RESTORED))
                .mapToLong(line -> Long.parseLong(line.substring(SumApplication.RESTORED.length())))
                .sum();
    }

    private static String told(long restored) {
        if (restored == 0) {
            throw new IllegalStateException("no record was restored from the changelog");
        }
        return String.format("%,d records of the changelog", restored);
    }
}
