package io.tidemark.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumQuery.MembersAnswer;
import io.tidemark.node.DirectoryException;
import io.tidemark.node.NodeDirectory;
import io.tidemark.quorum.files.Folders;
import io.tidemark.quorum.ratis.guard.KnownCommit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An operator names more voters in the files of a quorum of one, and starts them like founders. */
@Tag("cluster")
class AddedVotersTest {
    private static final int FOUNDER = 101;

    private QuorumHarness quorum;

    @BeforeEach
    void startOne(@TempDir Path folder) {
        quorum = new QuorumHarness(folder, 1, id -> new ScriptedDecisions());
    }

    @AfterEach
    void stop() {
        quorum.close();
    }

    @Test
    void addedVoterIsToldHowToJoinAndCanThenJoin() {
        int added = quorum.another().id();

        assertThatThrownBy(() -> quorum.startNode(added))
                .isInstanceOf(DirectoryException.class)
                .hasMessageContainingAll("not a member", "quorum add " + added, "--no-initial-controllers");
        quorum.join(added);

        assertThat(quorum.leader().members().voters()).hasSize(2);
    }

    @Test
    void addedVoterThatStartsFirstIsToldWhenTheQuorumIsBack() {
        quorum.kill(FOUNDER);
        int added = quorum.another().id();
        quorum.startNode(added);

        quorum.startNode(FOUNDER);

        Awaitility.await()
                .atMost(QuorumHarness.PATIENCE)
                .until(() -> !quorum.failures().isEmpty());
        assertThat(quorum.failures()).singleElement().asString().contains("quorum add " + added);
        assertThat(quorum.directory(added).resolve("quorum.removed")).doesNotExist();
    }

    @Test
    void onlyMemberDoesNotFollowASecondQuorum() {
        QuorumServer founder = quorum.leader();
        long term = founder.status().term();
        AppendEntriesRequestProto foreign = AppendEntriesRequestProto.newBuilder()
                .setServerRequest(PreVote.header(
                        founder.division(), RatisProperties.peerId(102), RatisProperties.peerId(FOUNDER)))
                .setLeaderTerm(term + 1)
                .build();

        assertThatIOException().isThrownBy(() -> founder.peerCalls().append(foreign));
        assertThat(founder.status().term()).isEqualTo(term);
    }

    /** A founder that joins again receives the log from its beginning, where it was the only member. */
    @Test
    void joiningControllerWithOnlyThatBeginningDoesNotElectItself(@TempDir Path aside) throws IOException {
        quorum.kill(FOUNDER);
        Path beginning = aside.resolve("beginning");
        copy(quorum.directory(FOUNDER), beginning);
        quorum.startNode(FOUNDER);
        quorum.join(quorum.another().id());
        quorum.join(quorum.another().id());
        quorum.converged();
        quorum.kill(FOUNDER);
        quorum.wipe(FOUNDER);
        copy(beginning, quorum.directory(FOUNDER));
        Files.createFile(quorum.directory(FOUNDER).resolve(NodeDirectory.JOINING));
        try (QuorumAdmin admin = quorum.admin()) {
            admin.remove(FOUNDER, false);
            MembersAnswer left = admin.members();
            Path group = QuorumStorage.group(quorum.directory(FOUNDER), quorum.clusterId());
            KnownCommit.beforeJoining(group, left.term(), left.commitIndex());
        }

        quorum.startNode(FOUNDER);

        long index = quorum.order(new QuorumCommand.AllocateProducerIds(1, 1)).index();
        Awaitility.await()
                .atMost(QuorumHarness.PATIENCE)
                .until(() -> quorum.server(FOUNDER).image().index() >= index);
        assertThat(quorum.converged().nextProducerId())
                .isEqualTo(quorum.server(FOUNDER).image().nextProducerId());
        assertThat(quorum.failures()).isEmpty();
    }

    private static void copy(Path from, Path to) throws IOException {
        Files.copy(from, to);
        for (Path inner : Files.isDirectory(from) ? Folders.list(from) : List.<Path>of()) {
            copy(inner, to.resolve(inner.getFileName()));
        }
    }
}
