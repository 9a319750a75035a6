package io.tidemark.quorum.core;

import static io.tidemark.model.metadata.ErrorCode.DUPLICATE_BROKER_REGISTRATION;
import static io.tidemark.model.metadata.ErrorCode.NONE;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.MonoTime;
import io.tidemark.model.WallTime;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.QuorumCommand.DirectoryState;
import io.tidemark.model.metadata.QuorumCommand.RegisterBroker;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.quorum.ratis.CoreDecisions;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The request of a process that has ended can arrive after its successor's, but nobody repeats it (R7.1). The successor
 * is cut off here, so the controller cannot tell from its answers that it lives.
 */
@Tag("core")
class DelayedRegistrationTest {
    private final TestCluster c = TestCluster.baseline(3, 2, false);
    private final CoreDecisions active = new CoreDecisions(TestCluster.SETTINGS, 2_000, 500);

    @ParameterizedTest
    @CsvSource({"0, NONE", "1, DUPLICATE_BROKER_REGISTRATION"})
    void anOlderDirectoryTakesOverOnlyAtItsSecondRequest(int epochsBehind, ErrorCode first) {
        RegisterBroker request = request(2, "new", "dir-2", c.epoch(2) - epochsBehind);

        assertThat(List.of(answer(request, 0), answer(request, 100))).containsExactly(first, NONE);
    }

    @Test
    void theFirstRequestFromANewDirectoryDoesNotEndItsSuccessor() {
        assertThat(answer(request(4, "second", "dir-4", -1, "first"), 0)).isEqualTo(NONE);

        assertThat(answer(request(4, "first", "dir-4", -1), 100)).isEqualTo(DUPLICATE_BROKER_REGISTRATION);
    }

    @Test
    void aRefusalBeforeTheSuccessorRegisteredDoesNotCount() {
        RegisterBroker first = request(2, "first", "dir-2", c.epoch(2) - 1);
        RegisterBroker second = request(2, "second", "dir-2", c.epoch(2) - 1, "first");

        assertThat(List.of(answer(first, 0), answer(second, 100), answer(second, 200), answer(first, 300)))
                .containsExactly(
                        DUPLICATE_BROKER_REGISTRATION,
                        DUPLICATE_BROKER_REGISTRATION,
                        NONE,
                        DUPLICATE_BROKER_REGISTRATION);
    }

    @Test
    void aReplacedDiskComesBackOnlyAtItsSecondRequest() {
        RegisterBroker replaced = request(2, "first", "dir-2", c.epoch(2));
        active.expired(1, c.image, new MonoTime(0));
        assertThat(answer(request(2, "second", "new-disk", -1), 10_000)).isEqualTo(NONE);
        active.expired(1, c.image, new MonoTime(10_000));

        assertThat(List.of(answer(replaced, 20_000), answer(replaced, 20_100)))
                .containsExactly(DUPLICATE_BROKER_REGISTRATION, NONE);
    }

    private static RegisterBroker request(
            int broker, String process, String directory, long lastEpoch, String... ended) {
        return TestCluster.of(
                TestCluster.registration(broker, process, List.of(directory), -1, "", false),
                List.of(),
                new DirectoryState(lastEpoch, List.of(), List.of(ended)));
    }

    private ErrorCode answer(RegisterBroker request, long ms) {
        Decision decision = active.decide(1, c.image, c.image, request, new WallTime(ms), new MonoTime(ms), 0);
        c.fold(new MetadataEntry(
                c.image.tip(), c.image.index() + 1, decision.cause(), decision.records(), decision.reply()));
        return new QuorumReply.Answer(0, decision.reply()).error();
    }
}
