package io.tidemark.drill.run;

import io.tidemark.drill.DrillException;
import io.tidemark.drill.ReadBack;
import io.tidemark.drill.ReadRecord;
import io.tidemark.drill.Waiting;
import io.tidemark.drill.judge.AllowedLoss;
import io.tidemark.drill.judge.Attempt.Input;
import io.tidemark.drill.judge.ExactlyOnce;
import io.tidemark.drill.judge.Findings;
import io.tidemark.drill.plan.ClusterPlan.TopicPlan;
import io.tidemark.drill.plan.Measure;
import io.tidemark.drill.plan.WorkloadPlan.ProcessorPlan;
import io.tidemark.drill.run.Incarnation.Mode;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/**
 * Runs the incarnations of one processor, and a read_committed consumer that watches its results during the faults.
 * Methods that wait throw DrillException after a minute.
 */
final class Processor {
    private static final int LIMIT_S = 60;
    private static final int READER_LIMIT_S = 30;

    private final String bootstrap;
    private final ProcessorPlan plan;
    private final AttemptLog log;
    private final List<TopicPartition> outputs;
    private final WatchedConsumer reader;
    private final Deque<Incarnation> incarnations = new ConcurrentLinkedDeque<>();

    /** @param firstNumber key of the first result */
    Processor(String bootstrap, ProcessorPlan plan, long firstNumber) {
        this.bootstrap = bootstrap;
        this.plan = plan;
        this.log = new AttemptLog(firstNumber);
        this.outputs =
                plan.to().stream().flatMap(topic -> partitions(topic).stream()).toList();
        this.reader = WatchedConsumer.ofCommitted(bootstrap, plan.name() + "-results", outputs);
    }

    static List<TopicPartition> partitions(TopicPlan topic) {
        return IntStream.range(0, topic.assignment().size())
                .mapToObj(number -> new TopicPartition(topic.name(), number))
                .toList();
    }

    List<TopicPartition> outputs() {
        return outputs;
    }

    long commits() {
        return log.commits();
    }

    void start() {
        reader.start();
        incarnate();
        Waiting.until("the start of " + plan.name(), LIMIT_S, current()::isReady);
    }

    private void incarnate() {
        incarnations.add(new Incarnation(bootstrap, plan, log));
        current().start();
    }

    private Incarnation current() {
        return incarnations.getLast();
    }

    /** Replaces the incarnation without waiting for the new one, which may have no coordinator. */
    void crash() {
        current().vanish();
        incarnate();
    }

    /** Returns when the processor has an open transaction. */
    void hold() {
        if (current().mode() != Mode.HOLDING) {
            current().set(Mode.HOLD);
        }
        Waiting.until(
                "an open transaction of " + plan.name(),
                LIMIT_S,
                () -> current().mode() == Mode.HOLDING);
    }

    void commit() {
        long before = log.commits();
        end(Mode.COMMIT);
        if (log.commits() == before) {
            throw new DrillException("the commit of " + plan.name() + " failed; see processor-errors");
        }
    }

    void abort() {
        end(Mode.ABORT);
    }

    private void end(Mode order) {
        if (current().mode() != Mode.HOLDING) {
            throw new DrillException(plan.name() + " holds no transaction: hold-transaction must come first");
        }
        current().set(order);
        Waiting.until(
                "the end of the transaction of " + plan.name(),
                LIMIT_S,
                () -> current().mode() == Mode.IDLE);
    }

    void release() {
        current().set(Mode.FREE);
    }

    /** Waits until all inputs are processed, and ends the work. The producers must have finished. */
    void finish() {
        List<Input> inputs = inputs();
        try {
            Waiting.until(
                    plan.name() + " to process everything",
                    LIMIT_S,
                    () -> inputs.stream().allMatch(current()::hasProcessed));
        } finally {
            current().vanish();
        }
    }

    private List<Input> inputs() {
        List<Input> inputs = new ArrayList<>();
        for (TopicPartition partition : partitions(plan.from())) {
            ReadBack.all(bootstrap, partition, 0).forEach(record -> inputs.add(new Input(partition, record.offset())));
        }
        return inputs;
    }

    /** Judges what the watching consumer has received, and what a new consumer receives now. */
    void judge(AllowedLoss allowed, Findings findings) {
        findings.addAll(Measure.PROCESSOR_ERRORS, log.errors());
        Map<TopicPartition, List<ReadRecord>> readBack = new HashMap<>();
        outputs.forEach(partition -> readBack.put(partition, ReadBack.committed(bootstrap, partition)));
        Waiting.atMost(
                READER_LIMIT_S,
                () -> outputs.stream()
                        .allMatch(output -> new HashSet<>(reader.reads(output)).containsAll(readBack.get(output))));
        List<String> topics = plan.to().stream().map(TopicPlan::name).toList();
        new ExactlyOnce(plan.name(), topics, inputs(), log.attempts())
                .judge(
                        List.of(numbers(readBack::get), numbers(reader::reads)),
                        allowed.transactions(log.beginMs()),
                        findings);
    }

    /** Judges the results and the group's offsets in a cluster that was restored from a backup. */
    void judgeRestored(String restored, Admins admins, Findings findings) {
        String name = plan.name() + " after the restore";
        List<Input> consumed = new ArrayList<>();
        admins.ask(admin -> admin.listConsumerGroupOffsets(plan.name()).partitionsToOffsetAndMetadata())
                .forEach((partition, next) -> {
                    long end = admins.ask(admin -> admin.listOffsets(Map.of(partition, OffsetSpec.latest()))
                                    .partitionResult(partition))
                            .offset();
                    if (next.offset() > end) {
                        findings.addAll(
                                Measure.UNSEEN, List.of(name + ": its offset is beyond the end of " + partition));
                    }
                    ReadBack.all(restored, partition, 0).stream()
                            .filter(record -> record.offset() < next.offset())
                            .forEach(record -> consumed.add(new Input(partition, record.offset())));
                });
        findings.addAll(
                Measure.HANGING,
                outputs.stream()
                        .filter(output -> admins.producers(output).stream()
                                .anyMatch(producer ->
                                        producer.currentTransactionStartOffset().isPresent()))
                        .map(output -> name + ": " + output + " has an open transaction")
                        .toList());
        new ExactlyOnce(name, plan.to().stream().map(TopicPlan::name).toList(), consumed, log.attempts())
                .judgeRestored(numbers(output -> ReadBack.committed(restored, output)), findings);
    }

    private List<Long> numbers(Function<TopicPartition, List<ReadRecord>> reads) {
        return outputs.stream()
                .flatMap(partition -> reads.apply(partition).stream().distinct())
                .map(ReadRecord::number)
                .toList();
    }

    /** Returns the error that ended the watching consumer early, if there was one. */
    Optional<String> failure() {
        return Optional.ofNullable(reader.failure())
                .map(error -> "the consumer of the results of " + plan.name() + " ended: " + error);
    }

    void stop() {
        incarnations.forEach(Incarnation::close);
        reader.stop();
    }
}
