package io.tidemark.broker.sim;

import io.tidemark.broker.sim.Application.Course;
import io.tidemark.broker.sim.TransactionRequests.Target;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.EndTxnResponse;
import org.apache.kafka.common.requests.InitProducerIdResponse;

/**
 * One incarnation of a transactional producer, an old client or a new one. It runs one transaction after the other, of
 * one or two rounds of writes, and treats errors as the Java client does (T1.3). Each error must have a cause.
 */
final class TransactionalProducer {
    private static final Set<Errors> RETRIABLE = EnumSet.of(
            Errors.NETWORK_EXCEPTION,
            Errors.NOT_COORDINATOR,
            Errors.COORDINATOR_NOT_AVAILABLE,
            Errors.COORDINATOR_LOAD_IN_PROGRESS,
            Errors.CONCURRENT_TRANSACTIONS);
    private static final Set<Errors> FENCED =
            EnumSet.of(Errors.PRODUCER_FENCED, Errors.INVALID_PRODUCER_EPOCH, Errors.INVALID_PRODUCER_ID_MAPPING);
    private static final int ATTEMPTS = 12;

    private final Simulation sim;
    private final Application application;
    private final TransactionChecks checks;
    private final TransactionRequests requests;
    private final Chance chance;
    private final Route coordinator;
    private final Map<Target, TransactionalWriter> writers = new HashMap<>();
    private final int timeoutMs;
    private final long startedAt;
    private Identity identity = Identity.NONE;
    private long frozenUntil;

    /** The result of {@link TransactionChecks#initialized} for the last InitProducerId. */
    private int afterLosses;

    // The current transaction.
    private ClientTransaction transaction;
    private Course course;
    private final Set<Target> added = new HashSet<>();

    /** Counts down to the step at which the course interrupts the transaction. */
    private int calmSteps;

    TransactionalProducer(Simulation sim, Application application, boolean newClient, Chance chance) {
        this.sim = sim;
        this.application = application;
        this.checks = sim.transactions().checks();
        this.requests = new TransactionRequests(application.id, newClient);
        this.chance = chance;
        this.coordinator = new Route(
                sim,
                application.node,
                sim.transactions().coordinatorOf(application.id).id(),
                chance);
        this.timeoutMs = chance.oneIn(2) ? chance.between(500, 2_000) : chance.between(4_000, 6_000);
        this.startedAt = sim.queue().now();
    }

    void start() {
        init();
    }

    void freeze(long micros) {
        frozenUntil = sim.queue().now() + micros;
    }

    private void init() {
        transaction = null;
        ask(requests.init(identity, timeoutMs), response -> {
            InitProducerIdResponseData data = ((InitProducerIdResponse) response).data();
            Identity given = new Identity(data.producerId(), data.producerEpoch());
            afterLosses = checks.initialized(application.id, given);
            goOnAs(given);
        });
    }

    private void goOnAs(Identity next) {
        if (next.id() < 0 || next.epoch() < 0 || next.epoch() == Short.MAX_VALUE) {
            throw new Violation("epochs", application.id + " is told to go on as " + next);
        }
        identity = next;
        checks.goesOnAs(next);
        long think = course == Course.HURRY ? 0 : sim.transactions().profile().thinkMicros();
        sim.queue().after(chance.delay(0, 2 * think), this::begin);
    }

    private void begin() {
        course = application.nextCourse(this);
        if (course == null) {
            application.ended(this, 0);
            return;
        }
        transaction = checks.begin(application.id, identity, requests.newClient(), afterLosses);
        added.clear();
        int rounds = chance.between(1, 2);
        calmSteps = chance.between(1, 2 * rounds);
        round(rounds);
    }

    private void round(int left) {
        if (left == 0) {
            end(course != Course.ABORT, course == Course.NEW_EPOCH);
            return;
        }
        List<Target> all = sim.transactions().openTargets();
        List<Target> targets = course == Course.WIDE
                ? all
                : Stream.generate(() -> chance.of(all))
                        .limit(chance.between(1, 3))
                        .distinct()
                        .toList();
        List<Target> toAdd = targets.stream()
                .filter(target -> !requests.newClient() && !added.contains(target))
                // The first addition waits for the markers of the transaction before, which would take the batch in.
                .limit(course == Course.UNADDED ? 1 : targets.size())
                .toList();
        add(toAdd, () -> step(() -> write(targets, () -> step(() -> round(left - 1)))));
    }

    private void step(Runnable next) {
        boolean interrupted = --calmSteps == 0;
        if (interrupted && course == Course.VANISH) {
            application.ended(this, chance.between(1_000_000, 7_000_000));
        } else if (interrupted && course == Course.STALL) {
            sim.queue().after(timeoutMs * 1000L + chance.delay(0, 500_000) - 20_000, next);
        } else if (interrupted && course == Course.RIVAL) {
            application.start();
            sim.queue().after(chance.delay(0, 1_000_000), next);
        } else {
            sim.queue().after(chance.delay(0, course == Course.HURRY ? 0 : 150_000), next);
        }
    }

    private void add(List<Target> targets, Runnable then) {
        if (targets.isEmpty()) {
            then.run();
            return;
        }
        List<Target> topics =
                targets.stream().filter(target -> !target.holdsOffsets()).toList();
        ask(topics.isEmpty() ? requests.addOffsets(identity) : requests.addPartitions(identity, topics), response -> {
            checks.added(transaction);
            added.addAll(topics.isEmpty() ? targets : topics);
            add(targets.stream().filter(target -> !added.contains(target)).toList(), then);
        });
    }

    private void write(List<Target> targets, Runnable then) {
        List<Errors> outcomes = new ArrayList<>();
        long since = sim.queue().now();
        for (Target target : targets) {
            int count = course == Course.WIDE || chance.oneIn(4) ? chance.between(2, 3) : 1;
            writers.computeIfAbsent(
                            target, key -> new TransactionalWriter(sim, application.node, requests, key, chance))
                    .write(transaction, count, course == Course.IMPATIENT ? 1 : ATTEMPTS, error -> {
                        sim.transactions().waitedSince(since);
                        checkCause(target, error);
                        outcomes.add(error);
                        if (outcomes.size() < targets.size()) {
                            return;
                        }
                        if (outcomes.stream().allMatch(Errors.NONE::equals)) {
                            then.run();
                        } else {
                            // Only a new epoch keeps a batch that is under way out of the next transaction.
                            end(false, !requests.newClient());
                        }
                    });
        }
    }

    private void checkCause(Target target, Errors error) {
        boolean unadded = !requests.newClient() && !added.contains(target);
        if (error == Errors.NONE
                || error == Errors.REQUEST_TIMED_OUT
                || sim.transactions().mayBeReplaced(target)) {
            return;
        } else if (error == Errors.TRANSACTION_ABORTABLE && unadded) {
            sim.transactions().situations().reached(Situation.TX4_BATCH_WITHOUT_ADDITION);
            return;
        }
        TransactionScan scan = checks.scan(target.id());
        // R5.31: a replica does not know the sequences of deleted batches, and lets an old client begin with any.
        boolean forgotten = scan.highestStart() > 0 || !requests.newClient();
        if (!checks.isExcused(transaction, target.id())
                && !sim.checks().restores().mayBeTooLate(scan.history.id())
                && !(error == Errors.OUT_OF_ORDER_SEQUENCE_NUMBER && forgotten)) {
            checkFenced(error);
        }
    }

    private void checkFenced(Errors error) {
        boolean mayBeFenced = application.contested || checks.states().of(application.id).imposedAt >= startedAt;
        boolean inDoubt = !identity.equals(Identity.NONE) && checks.isInDoubt(application.id, afterLosses);
        if (!inDoubt && !(FENCED.contains(error) && mayBeFenced)) {
            throw new Violation("unexpected error", application.id + " " + identity + " is told " + error);
        }
    }

    private void end(boolean commit, boolean newEpoch) {
        transaction.asked = commit;
        transaction.judged.asksFor(commit);
        ask(requests.end(identity, commit), response -> {
            transaction.judged.told();
            checks.told(transaction);
            if (commit) {
                application.committed();
            }
            EndTxnResponseData data = ((EndTxnResponse) response).data();
            identity = requests.newClient() ? new Identity(data.producerId(), data.producerEpoch()) : identity;
            if (newEpoch) {
                init();
            } else {
                goOnAs(identity);
            }
        });
    }

    /** Repeats a request to the coordinator until it succeeds, or until this producer must end. */
    private void ask(AbstractRequest request, Consumer<AbstractResponse> then) {
        ask(request, sim.queue().now(), then);
    }

    private void ask(AbstractRequest request, long since, Consumer<AbstractResponse> then) {
        if (sim.queue().now() < frozenUntil) {
            sim.queue().at(frozenUntil, () -> ask(request, then));
            return;
        }
        ClientTransaction current = transaction;
        int broker = coordinator.leader();
        Runnable arrives = () -> sim.transactions().situations().arrives(broker, request, current);
        coordinator.connection().send(request, arrives, response -> {
            Errors error = TransactionRequests.errorOf(response);
            sim.trace()
                    .note(request.apiKey().name, application.id, identity.id(), identity.epoch(), broker, error.name());
            sim.transactions().waitedSince(since);
            application.contested |= response == null && identity.equals(Identity.NONE);
            if (error == Errors.NONE) {
                then.accept(response);
            } else if (RETRIABLE.contains(error)) {
                sim.transactions().situations().refused(error);
                coordinator.retry(() -> ask(request, since, then));
            } else if (error == Errors.UNKNOWN_TOPIC_OR_PARTITION) {
                // An earlier attempt may have added the partitions. A new epoch ends the transaction either way.
                coordinator.retry(this::init);
            } else {
                checkFenced(error);
                application.ended(this, chance.delay(10_000, 500_000));
            }
        });
    }
}
