package io.tidemark.quorum.core;

import static io.tidemark.model.metadata.ErrorCode.DUPLICATE_BROKER_REGISTRATION;
import static io.tidemark.model.metadata.ErrorCode.NONE;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.MonoTime;
import io.tidemark.model.WallTime;
import io.tidemark.model.codec.CommandCodec;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumCommand.DirectoryState;
import io.tidemark.model.metadata.QuorumCommand.RegisterBroker;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.quorum.ratis.CoreDecisions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The request of a process that has ended can arrive after its successor's, but no answer reaches that process (R7.1). The successor
 * is cut off here, so the controller cannot tell from its answers that it lives.
 */
@Tag("core")
class DelayedRegistrationTest {
    private final TestCluster c = TestCluster.baseline(3, 2, false);
    private final CoreDecisions active = new CoreDecisions(TestCluster.SETTINGS, 2_000, 500);

    /** The answer that each process has received last. */
    private final Map<String, QuorumReply.Answer> received = new HashMap<>();

    @ParameterizedTest
    @CsvSource({"0, NONE", "1, DUPLICATE_BROKER_REGISTRATION"})
    void anOlderDirectoryTakesOverOnlyAtItsSecondRequest(int epochsBehind, ErrorCode first) {
        RegisterBroker request = request(2, "new", "dir-2", c.epoch(2) - epochsBehind);
        assertThat(List.of(living(request, 0), living(request, 100))).containsExactly(first, NONE);
    }

    @Test
    void noNumberOfDelayedRequestsEndsTheSuccessor() {
        assertThat(living(request(4, "second", "dir-4", -1, "first"), 0)).isEqualTo(NONE);
        RegisterBroker ended = request(4, "first", "dir-4", -1);
        assertThat(List.of(delayed(ended, 100), delayed(ended, 200), delayed(ended, 60_000)))
                .containsOnly(DUPLICATE_BROKER_REGISTRATION);
    }

    @Test
    void aRefusalBeforeTheSuccessorRegisteredDoesNotCount() {
        RegisterBroker first = request(2, "first", "dir-2", c.epoch(2) - 1);
        RegisterBroker second = request(2, "second", "dir-2", c.epoch(2) - 1, "first");
        assertThat(List.of(living(first, 0), living(second, 100), living(second, 200)))
                .containsExactly(DUPLICATE_BROKER_REGISTRATION, DUPLICATE_BROKER_REGISTRATION, NONE);
        RegisterBroker retry = first.after(received.get("first"));
        assertThat(List.of(delayed(retry, 300), delayed(retry, 400))).containsOnly(DUPLICATE_BROKER_REGISTRATION);
    }

    @Test
    void aReplacedDiskComesBackOnlyAtItsSecondRequest() {
        RegisterBroker replaced = request(2, "first", "dir-2", c.epoch(2));
        active.expired(1, c.image, new MonoTime(0));
        assertThat(living(request(2, "second", "new-disk", -1), 10_000)).isEqualTo(NONE);
        active.expired(1, c.image, new MonoTime(10_000));
        assertThat(List.of(living(replaced, 20_000), living(replaced, 20_100)))
                .containsExactly(DUPLICATE_BROKER_REGISTRATION, NONE);
    }

    @Test
    void aBrokerOfThePreviousReleaseGetsInWithoutNamingItsRefusal() {
        RegisterBroker plain = request(2, "old", "dir-2", c.epoch(2) - 1);
        c.force(new MetadataRecord.LevelFinalized(MetadataLevel.LOWEST));
        RegisterBroker old = new RegisterBroker(
                plain.clusterId(),
                2,
                "old",
                plain.directoryIds(),
                plain.endpoints(),
                "",
                -1,
                "",
                false,
                MetadataLevel.OLDEST,
                MetadataLevel.LOWEST,
                List.of(),
                plain.directory());
        assertThat(List.of(delayed(old, 0), delayed(old, 100))).containsExactly(DUPLICATE_BROKER_REGISTRATION, NONE);
    }

    private static RegisterBroker request(
            int broker, String process, String directory, long lastEpoch, String... ended) {
        return TestCluster.of(
                TestCluster.registration(broker, process, List.of(directory), -1, "", false),
                List.of(),
                new DirectoryState(lastEpoch, List.of(), List.of(ended)));
    }

    /** Sends the request of a process that receives its answers. */
    private ErrorCode living(RegisterBroker request, long ms) {
        QuorumReply.Answer last = received.get(request.incarnationId());
        QuorumReply.Answer answer = answer(last == null ? request : request.after(last), ms);
        received.put(request.incarnationId(), answer);
        return answer.error();
    }

    /** Delivers a request whose answer reaches nobody. */
    private ErrorCode delayed(RegisterBroker request, long ms) {
        return answer(request, ms).error();
    }

    private QuorumReply.Answer answer(RegisterBroker request, long ms) {
        QuorumCommand sent = CommandCodec.decodeCommand(CommandCodec.encode(request));
        Decision decision = active.decide(1, c.image, c.image, sent, new WallTime(ms), new MonoTime(ms), 0);
        c.fold(new MetadataEntry(
                c.image.tip(), c.image.index() + 1, decision.cause(), decision.records(), decision.reply()));
        return new QuorumReply.Answer(c.image.index(), decision.reply());
    }
}
