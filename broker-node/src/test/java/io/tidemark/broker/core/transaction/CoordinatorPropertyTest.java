package io.tidemark.broker.core.transaction;

import static io.tidemark.broker.core.transaction.Samples.A;
import static io.tidemark.broker.core.transaction.Samples.B;
import static io.tidemark.broker.core.transaction.Samples.TIMEOUT_MS;
import static io.tidemark.broker.core.transaction.Samples.add;
import static io.tidemark.broker.core.transaction.Samples.end;
import static io.tidemark.broker.core.transaction.Samples.epoch;
import static io.tidemark.broker.core.transaction.Samples.init;
import static io.tidemark.broker.core.transaction.Samples.inquire;
import static io.tidemark.broker.core.transaction.Samples.stored;
import static io.tidemark.broker.core.transaction.Samples.verify;
import static io.tidemark.model.metadata.ErrorCode.NONE;
import static io.tidemark.model.metadata.ErrorCode.REQUEST_TIMED_OUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.metadata.ErrorCode;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;

/** Runs random histories of requests, faults and time against a coordinator, also near the last producer epoch. */
@Tag("core")
class CoordinatorPropertyTest {
    private static final int STEPS = 80;
    private static final TransactionSettings SETTINGS = TransactionSettings.DEFAULTS;

    private static DrivenCoordinator history(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        DrivenCoordinator coordinator = new DrivenCoordinator(stored(epoch(random.nextBoolean() ? 0 : 32_763)));
        for (int step = 0; step < STEPS; step++) {
            switch (random.nextInt(16)) {
                case 0 -> coordinator.elect();
                case 1 -> coordinator.electWithoutTail();
                case 2 -> coordinator.writable(random.nextInt(4) > 0);
                case 3 -> coordinator.leader(A, random.nextInt(-1, 3), step);
                case 4 -> coordinator.pass(random.nextBoolean() ? 100 : TIMEOUT_MS);
                case 5, 6, 7 -> coordinator.replicate();
                case 8, 9 -> {
                    if (!coordinator.markers.isEmpty()) {
                        ErrorCode error = random.nextInt(4) > 0 ? NONE : REQUEST_TIMED_OUT;
                        coordinator.answerMarker(coordinator.markers.get(0).partition(), error);
                    }
                }
                default -> coordinator.send(request(random, coordinator.transaction()));
            }
        }
        return coordinator;
    }

    private static Request request(SplittableRandom random, Transaction known) {
        Producer producer = random.nextInt(4) > 0 ? known.holder() : known.previous();
        TransactionPartition partition = random.nextBoolean() ? A : B;
        return switch (random.nextInt(8)) {
            case 0 -> init(producer.epoch() < 0 ? Producer.NONE : producer);
            case 1 -> verify(producer, partition);
            case 2 -> inquire(producer, partition);
            case 3, 4, 5 -> add(random.nextBoolean(), producer, partition);
            default -> end(random.nextBoolean(), producer, random.nextBoolean());
        };
    }

    @Property(tries = 200)
    void tx20_everyRequestIsAnsweredAndEveryIdExpires(@ForAll long seed) {
        DrivenCoordinator coordinator = history(seed);
        coordinator.writable(true);
        coordinator.leader(A, 1, STEPS);
        for (int round = 0; round < 3; round++) {
            coordinator.settle();
            coordinator.pass(TIMEOUT_MS);
        }
        coordinator.settle();
        assertThat(coordinator.state().idle()).isTrue();
        assertThat(coordinator.unanswered()).isZero();
        coordinator.pass(SETTINGS.idExpirationMs() + SETTINGS.idExpirationCheckMs());
        assertThat(coordinator.transaction()).isNull();
    }

    @Property(tries = 200)
    void t0_1_logIsTheState(@ForAll long seed) {
        DrivenCoordinator coordinator = history(seed);
        Transaction before = coordinator.transaction();
        coordinator.elect();
        assertThat(coordinator.transaction()).isEqualTo(before);
    }

    @Property(tries = 200)
    void tx12_recordsFollowKafkasTransitionsAndEpochsNeverGoBack(@ForAll long seed) {
        List<Transaction> states = history(seed).log.stream()
                .map(StateRecord::transaction)
                .filter(Objects::nonNull)
                .toList();
        for (int index = 1; index < states.size(); index++) {
            Transaction before = states.get(index - 1);
            Transaction after = states.get(index);
            if (after.producer().id() == before.producer().id()) {
                assertThat(after.producer().epoch() - before.producer().epoch()).isBetween(0, 1);
            } else {
                assertThat(before.producer().exhausted()).isTrue();
                assertThat(after.producer().epoch()).isZero();
            }
            // Only here is there a transition that Kafka lacks: a new producer id after a timeout in the last epoch.
            if (before.producer().epoch() <= Producer.LAST_EPOCH || before.state() != after.state()) {
                assertThat(kafkas(after.state()).validPreviousStates()).contains(kafkas(before.state()));
            }
        }
    }

    /** Also checks the number and the name of the state (T2.20). */
    private static org.apache.kafka.coordinator.transaction.TransactionState kafkas(TransactionState state) {
        var theirs = org.apache.kafka.coordinator.transaction.TransactionState.fromId((byte) state.ordinal());
        assertThat(theirs.stateName()).isEqualTo(state.kafkaName());
        return theirs;
    }
}
