package io.tidemark.broker.core.transaction;

import static io.tidemark.broker.core.transaction.Samples.A;
import static io.tidemark.broker.core.transaction.Samples.ABORT;
import static io.tidemark.broker.core.transaction.Samples.B;
import static io.tidemark.broker.core.transaction.Samples.COMMIT;
import static io.tidemark.broker.core.transaction.Samples.NEW;
import static io.tidemark.broker.core.transaction.Samples.OLD;
import static io.tidemark.broker.core.transaction.Samples.TIMEOUT_MS;
import static io.tidemark.broker.core.transaction.Samples.add;
import static io.tidemark.broker.core.transaction.Samples.end;
import static io.tidemark.broker.core.transaction.Samples.epoch;
import static io.tidemark.broker.core.transaction.Samples.stored;
import static io.tidemark.model.metadata.ErrorCode.NONE;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.metadata.ErrorCode;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the times and the refusals of a hold (W4, W5). The explorer checks that it keeps transactions whole. */
@Tag("core")
class CommitHoldTest {
    private final DrivenCoordinator coordinator = new DrivenCoordinator(stored(epoch(5)));

    private void decide(boolean commit) {
        coordinator.call(add(epoch(5), A, B));
        coordinator.call(end(OLD, epoch(5), commit));
    }

    @ParameterizedTest
    @ValueSource(booleans = {OLD, NEW})
    void heldCommitSucceedsAlthoughItsTimeoutPassesAndNoReleaseComes(boolean newClient) {
        coordinator.call(add(newClient, epoch(5), A));
        coordinator.pass(TIMEOUT_MS - 1);
        coordinator.hold(1);
        long commit = coordinator.send(end(newClient, epoch(5), COMMIT));
        coordinator.pass(CommitHold.LONGEST_MS - 1);
        assertThat(coordinator.state()).isEqualTo(TransactionState.ONGOING);

        coordinator.pass(1);
        coordinator.settle();

        assertThat(coordinator.answer(commit).error()).isEqualTo(NONE);
        assertThat(coordinator.state()).isEqualTo(TransactionState.COMPLETE_COMMIT);
        assertThat(coordinator.release(1)).isFalse();
    }

    @Test
    void overlappingCutsDoNotProlongAHold() {
        coordinator.hold(1);
        coordinator.pass(CommitHold.LONGEST_MS - 1);
        coordinator.hold(2);
        assertThat(coordinator.release(1)).isTrue();
        assertThat(coordinator.core.holdsCommits()).isTrue();

        coordinator.pass(1);

        assertThat(coordinator.core.holdsCommits()).isFalse();
        assertThat(coordinator.release(2)).isFalse();
    }

    @Test
    void abortIsNeitherHeldNorAwaited() {
        coordinator.hold(1);
        coordinator.leader(B, -1, 1);
        decide(ABORT);

        assertThat(coordinator.state()).isEqualTo(TransactionState.PREPARE_ABORT);
        assertThat(coordinator.answer(coordinator.hold(2)).error()).isEqualTo(NONE);
    }

    static Stream<Consumer<DrivenCoordinator>> obstacles() {
        return Stream.of(
                one -> one.leader(B, -1, 1),
                one -> one.answerMarker(B, ErrorCode.NOT_ENOUGH_REPLICAS),
                one -> one.writable(false));
    }

    @ParameterizedTest
    @MethodSource("obstacles")
    void stuckCommitEndsTheHoldAndPreventsTheNext(Consumer<DrivenCoordinator> obstacle) {
        decide(COMMIT);
        long first = coordinator.hold(1);
        assertThat(coordinator.answer(first)).isNull();

        obstacle.accept(coordinator);

        assertThat(coordinator.answer(first).error()).isNotEqualTo(NONE);
        assertThat(coordinator.answer(coordinator.hold(2)).error()).isNotEqualTo(NONE);
        assertThat(coordinator.core.holdsCommits()).isFalse();
    }
}
