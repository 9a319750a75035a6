package io.tidemark.drill.run;

import io.tidemark.drill.Waiting;
import io.tidemark.drill.judge.AllowedLoss;
import io.tidemark.drill.judge.Findings;
import io.tidemark.drill.judge.Promises;
import io.tidemark.drill.plan.Measure;
import io.tidemark.drill.plan.Step;
import io.tidemark.drill.plan.WorkloadPlan;
import io.tidemark.drill.plan.WorkloadPlan.ProcessorPlan;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;

/** Runs the processors of a drill, if it has any, and carries out the steps that apply to them. */
final class Processors {
    /** How many new commits show that a processor works again. */
    private static final int SOME_COMMITS = 5;
    /** How long the markers of the last transactions may take. Far below the timeout of a transaction, 60 s. */
    private static final int MARKERS_S = 10;

    private static final Set<TransactionState> AT_REST =
            Set.of(TransactionState.EMPTY, TransactionState.COMPLETE_COMMIT, TransactionState.COMPLETE_ABORT);

    private final Map<String, Processor> byName = new LinkedHashMap<>();

    Processors(String bootstrap, WorkloadPlan workload) {
        long index = workload.producers().size();
        for (ProcessorPlan plan : workload.processors()) {
            byName.put(plan.name(), new Processor(bootstrap, plan, index++ * Promises.NUMBERS_PER_PRODUCER));
        }
    }

    void start() {
        byName.values().forEach(Processor::start);
    }

    /** Carries out a step, and returns the work that undoes it: none. */
    Runnable run(Step step, Consumer<String> tell) {
        tell.accept(step.words());
        Processor processor = byName.get(step.argument("processor"));
        switch (step.action()) {
            case HOLD_TRANSACTION -> processor.hold();
            case COMMIT_TRANSACTION -> processor.commit();
            case ABORT_TRANSACTION -> processor.abort();
            case CRASH_PROCESSOR -> processor.crash();
            default -> throw new IllegalStateException(step.words() + " does not apply to a processor");
        }
        tell.accept("done: " + step.action().key());
        return () -> {};
    }

    /** Returns a condition that holds once every processor has some new commits, counted from now. */
    BooleanSupplier commits() {
        Map<Processor, Long> wanted = new HashMap<>();
        byName.values().forEach(processor -> wanted.put(processor, processor.commits() + SOME_COMMITS));
        return () -> byName.values().stream().allMatch(processor -> processor.commits() >= wanted.get(processor));
    }

    /** Lets the processors continue that steps have stopped. */
    void release() {
        byName.values().forEach(Processor::release);
    }

    /** Stops each processor between two transactions. */
    void pause() {
        byName.values().forEach(Processor::hold);
        byName.values().forEach(Processor::commit);
    }

    /** Starts a new incarnation of each processor, as the restart of an application would. */
    void resume() {
        byName.values().forEach(Processor::crash);
    }

    void finish() {
        byName.values().forEach(Processor::finish);
    }

    /** Takes all measures of transactions; none if the drill has no processor. */
    Findings judge(Admins admins, AllowedLoss allowed) {
        Findings findings = new Findings();
        byName.forEach((id, processor) -> {
            Waiting.atMost(MARKERS_S, () -> open(admins, id).isEmpty());
            findings.addAll(Measure.HANGING, open(admins, id));
            processor.judge(allowed, findings);
        });
        return findings;
    }

    void judgeRestored(String bootstrap, Admins admins, Findings findings) {
        byName.values().forEach(processor -> processor.judgeRestored(bootstrap, admins, findings));
    }

    /** Returns where a transaction is open. It asks what {@code kafka-transactions find-hanging} asks. */
    private List<String> open(Admins admins, String id) {
        List<String> open = new ArrayList<>();
        TransactionDescription transaction = admins.transaction(id);
        if (!AT_REST.contains(transaction.state())) {
            open.add(id + " is in the state " + transaction.state() + " at its coordinator");
        }
        List<TopicPartition> partitions = new ArrayList<>(byName.get(id).outputs());
        partitions.addAll(
                admins.insistOnLook(List.of(Topic.GROUP_METADATA_TOPIC_NAME)).keySet());
        for (TopicPartition partition : partitions) {
            for (ProducerState producer : admins.producers(partition)) {
                // Other processors, and the applications of a running cluster, have transactions of their own.
                if (producer.producerId() == transaction.producerId()) {
                    producer.currentTransactionStartOffset()
                            .ifPresent(offset -> open.add(partition + ": a transaction of producer "
                                    + producer.producerId() + " is open from offset " + offset));
                }
            }
        }
        return open;
    }

    /** Returns the consumers that ended early, with their errors. */
    List<String> failures() {
        return byName.values().stream()
                .flatMap(processor -> processor.failure().stream())
                .toList();
    }

    /** Closes all clients; repeated calls have no effect. */
    void stop() {
        byName.values().forEach(Processor::stop);
    }
}
