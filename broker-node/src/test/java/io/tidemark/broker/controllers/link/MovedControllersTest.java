package io.tidemark.broker.controllers.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.config.QuorumRpc;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.quorum.ratis.NodeClock;
import io.tidemark.quorum.ratis.QuorumHarness;
import io.tidemark.quorum.ratis.ScriptedDecisions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A broker's link finds controllers that have got other addresses. */
@Tag("cluster")
class MovedControllersTest implements MetadataListener {
    @TempDir
    private Path folder;

    private final List<String> problems = new CopyOnWriteArrayList<>();
    private volatile long followed = -1;
    private QuorumHarness quorum;
    private QuorumLink link;

    private void start(int controllers, QuorumRpc rpc) {
        quorum = new QuorumHarness(
                folder, controllers, id -> new ScriptedDecisions(), rpc, NodeClock.SYSTEM, UnaryOperator.identity());
    }

    private void connect() {
        link = new QuorumLink(new LinkSettings("broker-7", quorum.voters(), quorum.clusterId(), quorum.rpc(), 100));
        link.follow(this);
    }

    @AfterEach
    void stop() {
        link.close();
        quorum.close();
        assertThat(problems).isEmpty();
    }

    /** The controller still names its old address, so the link must come back to the address in the file. */
    @Test
    void brokerFindsTheOnlyControllerThatNamesItsOldAddress() throws IOException {
        try (ServerSocket silent = moveTheOnlyController()) {
            quorum.startNode(101);
            connect();
            Awaitility.await("the first image").atMost(QuorumHarness.PATIENCE).until(() -> followed >= 0);
            assertThat(quorum.leader().members().voters().get(0).address()).endsWith(":" + silent.getLocalPort());
        }
        commitsAndFollows();
        readsTheMembers();
    }

    /** A starting broker asks for the members and then for an entry, before it follows the log. */
    @Test
    void startingBrokerIsNotLedToTheOldAddress() throws Exception {
        try (ServerSocket silent = moveTheOnlyController()) {
            quorum.startNode(101);
            quorum.leader();
            link = new QuorumLink(new LinkSettings("broker-7", quorum.voters(), quorum.clusterId(), quorum.rpc(), 100));
            assertThat(link.members()
                            .toCompletableFuture()
                            .get()
                            .voters()
                            .get(0)
                            .address())
                    .endsWith(":" + silent.getLocalPort());
        }
        readsTheMembers();
    }

    @ParameterizedTest
    @EnumSource(QuorumRpc.class)
    void runningBrokerFollowsAllControllersOneByOne(QuorumRpc rpc) {
        start(3, rpc);
        connect();
        readsTheMembers();
        for (int id : List.of(101, 102, 103)) {
            quorum.stop(id);
            quorum.changePort(id);
            quorum.startNode(id);
            Awaitility.await("the move").atMost(QuorumHarness.PATIENCE).until(quorum.server(id)::follows);
            quorum.converged();
            commitsAndFollows();
        }
        readsTheMembers();
    }

    /**
     * Leaves the controller stopped, and returns a silent socket at its old address. While that is open, the controller
     * does not record the new address.
     */
    private ServerSocket moveTheOnlyController() throws IOException {
        start(1, QuorumRpc.GRPC);
        int oldPort = quorum.voters().get(0).port();
        quorum.stop(101);
        quorum.changePort(101);
        return new ServerSocket(oldPort, 50, InetAddress.getLoopbackAddress());
    }

    private void commitsAndFollows() {
        long index = Awaitility.await("an answer")
                .atMost(QuorumHarness.PATIENCE)
                .ignoreExceptions()
                .until(
                        () -> link.submit(new QuorumCommand.AllocateProducerIds(1, 1))
                                .toCompletableFuture()
                                .get()
                                .index(),
                        written -> written > 0);
        Awaitility.await("the entry").atMost(QuorumHarness.PATIENCE).until(() -> followed >= index);
    }

    private void readsTheMembers() {
        Awaitility.await("the members")
                .atMost(QuorumHarness.PATIENCE)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(
                                link.members().toCompletableFuture().get().voters())
                        .map(member -> member.id() + "@" + member.address())
                        .isEqualTo(
                                quorum.voters().stream().map(Object::toString).toList()));
    }

    @Override
    public void onImage(ClusterImage before, ClusterImage after, List<IndexedEntry> entries) {
        followed = after.index();
    }

    @Override
    public void onOtherHistory(long index) {
        problems.add("another history at " + index);
    }

    @Override
    public void onFailure(RuntimeException cause) {
        problems.add(cause.toString());
    }
}
