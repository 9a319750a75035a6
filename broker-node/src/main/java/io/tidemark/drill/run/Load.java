package io.tidemark.drill.run;

import com.google.common.collect.Maps;
import io.tidemark.drill.AckLedger;
import io.tidemark.drill.DrillException;
import io.tidemark.drill.QueueTopic;
import io.tidemark.drill.ReadBack;
import io.tidemark.drill.ReadRecord;
import io.tidemark.drill.SteadyWriter;
import io.tidemark.drill.Waiting;
import io.tidemark.drill.judge.Promises;
import io.tidemark.drill.judge.Promises.Ledger;
import io.tidemark.drill.judge.Promises.Reader;
import io.tidemark.drill.plan.WorkloadPlan;
import io.tidemark.drill.plan.WorkloadPlan.ConsumerPlan;
import io.tidemark.drill.plan.WorkloadPlan.ProducerPlan;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.TopicPartition;

/** Runs the producers and consumers of a drill, and records what was acknowledged to them or delivered to them. */
final class Load {
    private static final int FIRST_ACKS = 20;
    private static final int SOME_COMMITS = 3;
    private static final int LIMIT_S = 60;

    private final String bootstrap;
    private final List<TopicPartition> partitions;
    private final List<Writing> writings = new ArrayList<>();
    private final Map<String, List<Receiver>> readers = new TreeMap<>();
    private final Set<String> groups = new TreeSet<>();
    /** The names of the consumers that check their commits. */
    private final Set<String> checking = new TreeSet<>();

    private final Processors processors;
    private final Tables tables;
    private final HeldQueues queues;
    /** Offset from System.nanoTime, in ms, to the wall clock. */
    private final long wallMinusNanosMs = System.currentTimeMillis() - System.nanoTime() / 1_000_000;

    private volatile boolean started;

    private record Writing(
            int index, ProducerPlan plan, TopicPartition partition, AckLedger ledger, SteadyWriter writer) {}

    /** @param run prefix of the ids of the drill's groups, which makes them unique on a cluster that others use */
    Load(String bootstrap, List<TopicPartition> partitions, WorkloadPlan plan, String run) {
        this.bootstrap = bootstrap;
        this.partitions = List.copyOf(partitions);
        this.processors = new Processors(bootstrap, plan);
        this.tables = new Tables(bootstrap, plan);
        this.queues = new HeldQueues(bootstrap, plan);
        for (int index = 0; index < plan.producers().size(); index++) {
            for (TopicPartition partition : partitions) {
                writings.add(writing(index, plan.producers().get(index), partition));
            }
        }
        List<String> topics =
                partitions.stream().map(TopicPartition::topic).distinct().toList();
        for (ConsumerPlan consumer : plan.consumers()) {
            List<Receiver> members = new ArrayList<>();
            if (consumer.queue().isPresent()) {
                members.add(new QueueWorker(
                        new QueueTopic(bootstrap, consumer.queue().get())));
                groups.add(consumer.queue().get());
            } else if (consumer.members() == 0) {
                members.add(WatchedConsumer.assigned(bootstrap, consumer.name(), partitions));
            }
            String group = run + "-" + consumer.name();
            for (int number = 1; number <= consumer.members(); number++) {
                members.add(WatchedConsumer.member(bootstrap, group, consumer.name() + "-" + number, topics, consumer));
                groups.add(group);
            }
            readers.put(consumer.name(), members);
            if (consumer.checksCommits()) {
                checking.add(consumer.name());
            }
        }
        plan.processors().forEach(processor -> groups.add(processor.name()));
        plan.queues().forEach(queue -> groups.add(queue.name()));
    }

    private Writing writing(int index, ProducerPlan plan, TopicPartition partition) {
        Map<String, Object> settings = new HashMap<>(
                plan.defaultTimeouts()
                        ? Map.of(ProducerConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrap)
                        : SteadyWriter.impatient(bootstrap));
        settings.put(ProducerConfig.CLIENT_ID_CONFIG, plan.name() + "-" + partition);
        settings.put(ProducerConfig.ACKS_CONFIG, plan.acks());
        settings.put(ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG, plan.idempotent());
        AckLedger ledger = new AckLedger();
        SteadyWriter writer = new SteadyWriter(
                partition, ledger, plan.perSecond(), index * Promises.NUMBERS_PER_PRODUCER, plan.count(), settings);
        return new Writing(index, plan, partition, ledger, writer);
    }

    Processors processors() {
        return processors;
    }

    HeldQueues queues() {
        return queues;
    }

    Tables tables() {
        return tables;
    }

    /** Starts the producers and consumers, and returns when all have their first acks or their first records. */
    void start() {
        started = true;
        tables.start();
        queues.start();
        writings.forEach(writing -> writing.writer.start());
        readers.values().forEach(members -> members.forEach(Receiver::start));
        for (Writing writing : writings) {
            long first = Math.min(FIRST_ACKS, writing.plan.count());
            Waiting.until(
                    "the first acks of " + writing.plan.name(), LIMIT_S, () -> writing.ledger.ackedCount() >= first);
        }
        for (TopicPartition partition : partitions) {
            readersOf(partition)
                    .forEach((name, members) -> Waiting.until(
                            "the first records for " + name,
                            LIMIT_S,
                            () -> members.stream()
                                    .anyMatch(member -> !member.reads(partition).isEmpty())));
        }
    }

    private Map<String, List<Receiver>> readersOf(TopicPartition partition) {
        return Maps.filterValues(readers, members -> members.getFirst().covers(partition));
    }

    /** Returns the number of records acknowledged with acks=all so far. */
    long promised(TopicPartition partition) {
        return writings.stream()
                .filter(writing -> writing.partition.equals(partition) && writing.plan.promises())
                .mapToLong(writing -> writing.ledger.ackedCount())
                .sum();
    }

    /** Returns the delays of all acknowledgements with acks=all. */
    List<AckLedger.Delay> delays() {
        return delaysOf(writings.stream());
    }

    List<AckLedger.Delay> delays(TopicPartition partition) {
        return delaysOf(writings.stream().filter(writing -> writing.partition.equals(partition)));
    }

    private static List<AckLedger.Delay> delaysOf(Stream<Writing> some) {
        return some.filter(writing -> writing.plan.promises())
                .flatMap(writing -> writing.ledger.delays().stream())
                .toList();
    }

    /** True if a producer with acks=all still writes to the partition; one with a count may have finished. */
    boolean writes(TopicPartition partition) {
        return writings.stream()
                .anyMatch(writing -> writing.partition.equals(partition)
                        && writing.plan.promises()
                        && writing.writer.sentCount() < writing.plan.count());
    }

    /** Lets producers and processors finish what they have begun, and write nothing more until {@link #resume}. */
    void pause() {
        // A processor needs input for its last transaction.
        processors.pause();
        writings.forEach(writing -> writing.writer.pause());
    }

    void resume() {
        writings.forEach(writing -> writing.writer.resume());
        processors.resume();
    }

    /** Stops the producers, and waits until every record sent was acknowledged or has failed: a minute at most. */
    void finishWriting() {
        writings.forEach(writing -> writing.writer.stop());
        writings.forEach(writing -> writing.writer.finish());
    }

    /** Closes all clients without waiting for acks, after a failed drill. */
    void abandon() {
        writings.forEach(writing -> writing.writer.abandon());
        stopReading();
    }

    /** Stops the consumers, processors, tables and queues; repeated calls have no effect. */
    void stopReading() {
        processors.stop();
        tables.stop();
        queues.stop();
        readers.values().forEach(members -> members.forEach(Receiver::stop));
    }

    /** Returns the ids of the drill's groups; none before the start, when the groups do not exist yet. */
    Set<String> groups() {
        return started ? new TreeSet<>(groups) : Set.of();
    }

    /** Returns all records of the partitions. Waits for up to 30 s for each consumer or group to receive them too. */
    Map<TopicPartition, List<ReadRecord>> readBack() {
        Map<TopicPartition, List<ReadRecord>> records = new HashMap<>();
        for (TopicPartition partition : partitions) {
            records.put(partition, ReadBack.all(bootstrap, partition, told(partition)));
        }
        for (Map.Entry<String, List<Receiver>> reader : readers.entrySet()) {
            try {
                Waiting.until(
                        reader.getKey() + " to receive everything", 30, () -> hasSeen(reader.getValue(), records));
            } catch (DrillException e) {
                // The records that it did not receive are counted later.
                continue;
            }
        }
        stopReading();
        return records;
    }

    /** Returns one past the highest offset that was acknowledged to a producer or delivered to a consumer. */
    private long told(TopicPartition partition) {
        long acked = writings.stream()
                .filter(writing -> writing.partition.equals(partition) && writing.plan.promises())
                .mapToLong(writing -> writing.ledger.end())
                .max()
                .orElse(0);
        long given = readers.values().stream()
                .flatMap(members -> members.stream().flatMap(member -> member.reads(partition).stream()))
                .mapToLong(ReadRecord::offset)
                .max()
                .orElse(-1);
        return Math.max(acked, given + 1);
    }

    private boolean hasSeen(List<Receiver> members, Map<TopicPartition, List<ReadRecord>> records) {
        for (TopicPartition partition : partitions) {
            Set<ReadRecord> seen = new HashSet<>();
            members.forEach(member -> seen.addAll(member.reads(partition)));
            if (members.getFirst().covers(partition) && !seen.containsAll(records.get(partition))) {
                return false;
            }
        }
        return true;
    }

    /** Returns a condition that holds once each processor, and each consumer that checks them, has new commits. */
    BooleanSupplier commits() {
        BooleanSupplier ofProcessors = processors.commits();
        Map<String, Long> before = Maps.toMap(checking, this::checkedCommits);
        return () -> ofProcessors.getAsBoolean()
                && checking.stream().allMatch(name -> checkedCommits(name) >= before.get(name) + SOME_COMMITS);
    }

    private long checkedCommits(String consumer) {
        return readers.get(consumer).stream()
                .mapToLong(Receiver::checkedCommits)
                .sum();
    }

    /** Returns a line for each confirmed commit or acknowledgement that a consumer found lost. */
    List<String> lostCommits() {
        return readers.values().stream()
                .flatMap(List::stream)
                .flatMap(member -> member.lostCommits().stream())
                .toList();
    }

    /** Returns the consumers that ended early, with their errors. */
    List<String> failures() {
        List<String> failures = new ArrayList<>();
        readers.forEach((name, members) -> members.forEach(member -> {
            if (member.failure() != null) {
                failures.add("consumer " + name + " ended: " + member.failure());
            }
        }));
        failures.addAll(processors.failures());
        return failures;
    }

    /** @param records all records of the partition */
    Promises promises(TopicPartition partition, List<ReadRecord> records) {
        List<Ledger> ledgers = writings.stream()
                .filter(writing -> writing.partition.equals(partition))
                .map(writing -> new Ledger(
                        writing.index,
                        writing.plan,
                        writing.ledger.acks(),
                        wall(writing.ledger.ackNanos()),
                        writing.ledger.failedCount()))
                .toList();
        List<Reader> all = new ArrayList<>();
        readersOf(partition).forEach((name, members) -> {
            List<ReadRecord> reads = new ArrayList<>();
            members.forEach(member -> reads.addAll(member.reads(partition)));
            all.add(new Reader(name, reads));
        });
        return new Promises(partition, ledgers, all, records);
    }

    private TreeMap<Long, Long> wall(TreeMap<Long, Long> nanos) {
        TreeMap<Long, Long> wall = new TreeMap<>();
        nanos.forEach((number, at) -> wall.put(number, at / 1_000_000 + wallMinusNanosMs));
        return wall;
    }
}
