package io.tidemark.quorum.ratis;

import static io.tidemark.node.TestWaits.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.config.QuorumRpc;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumCommand.BrokerRef;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.retry.RetryPolicies;
import org.apache.ratis.rpc.CallId;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that a client which is not a node of the cluster cannot stop anything on a controller's port (R10.1, R10.2).
 */
@Tag("long")
class StrangersTest {
    @TempDir
    private Path folder;

    private QuorumHarness quorum;
    private RaftClient stranger;

    private void start(QuorumRpc rpc) {
        quorum = new QuorumHarness(
                folder, 1, id -> new ScriptedDecisions(), rpc, NodeClock.SYSTEM, settings -> settings);
        quorum.leader();
        stranger = RaftClient.newBuilder()
                .setRaftGroup(RatisProperties.group(quorum.clusterId(), quorum.voters()))
                .setProperties(RatisProperties.common(rpc))
                .setRetryPolicy(RetryPolicies.noRetry())
                .build();
    }

    @AfterEach
    void theControllerStillDecides() throws IOException {
        stranger.close();
        // Makes single attempts: a client that retries forever would never return if the controller was stopped.
        try (QuorumHarness closing = quorum;
                HarnessClient client = HarnessClient.ofOneAttempt(quorum)) {
            Awaitility.await().ignoreExceptions().until(() -> {
                QuorumCommand allocate = new QuorumCommand.AllocateProducerIds(1, 1);
                return client.submit(allocate).error() == ErrorCode.NONE;
            });
            assertThat(closing.failures()).isEmpty();
        }
    }

    private interface Call {
        RaftClientReply send(RaftClient client, RaftPeerId to) throws Exception;
    }

    /** All calls that the transport offers and Tidemark does not use. */
    static Stream<Call> unusedCalls() {
        return Stream.of(
                (client, to) -> client.getGroupManagementApi(to).remove(client.getGroupId(), true, false),
                (client, to) -> client.getGroupManagementApi(to).list(),
                (client, to) -> client.getGroupManagementApi(to).info(client.getGroupId()),
                (client, to) -> client.getLeaderElectionManagementApi(to).pause(),
                (client, to) -> client.getSnapshotManagementApi(to).create(1_000),
                (client, to) -> client.async().send(Message.EMPTY).get(PATIENCE.toSeconds(), TimeUnit.SECONDS),
                (client, to) -> request(client, to, RaftClientRequest.messageStreamRequestType(1, 0, false)),
                (client, to) -> request(client, to, RaftClientRequest.forwardRequestType()),
                (client, to) -> request(client, to, RaftClientRequest.watchRequestType()));
    }

    private static RaftClientReply request(RaftClient client, RaftPeerId to, RaftClientRequest.Type type)
            throws IOException {
        return client.getClientRpc()
                .sendRequest(RaftClientRequest.newBuilder()
                        .setClientId(client.getId())
                        .setServerId(to)
                        .setGroupId(client.getGroupId())
                        .setCallId(CallId.getAndIncrement())
                        .setMessage(Message.EMPTY)
                        .setType(type)
                        .build());
    }

    @ParameterizedTest
    @MethodSource("unusedCalls")
    void unusedCallsAreRefused(Call call) {
        start(QuorumRpc.GRPC);
        RaftPeerId controller = RatisProperties.peerId(quorum.leader().nodeId());
        assertThatThrownBy(() -> call.send(stranger, controller))
                .hasStackTraceContaining("PERMISSION_DENIED: controllers refuse ");
    }

    @ParameterizedTest
    @EnumSource(QuorumRpc.class)
    void internalCommandsFromOutsideAreRefused(QuorumRpc rpc) throws IOException {
        start(rpc);
        BrokerRef broker = new BrokerRef(1, 1);
        ClusterImage before = quorum.leader().image();
        try (HarnessClient client = HarnessClient.ofOneAttempt(quorum)) {
            for (QuorumCommand command : List.of(
                    new QuorumCommand.FenceBrokers(List.of(broker), "for no reason"),
                    new QuorumCommand.UnfenceBroker(broker),
                    new QuorumCommand.ShutDownBroker(broker),
                    new QuorumCommand.BalanceLeaders(QuorumCommand.BalanceLeaders.Balance.UNCLEAN),
                    new QuorumCommand.Bootstrap(1, Map.of("min.insync.replicas", "7")))) {
                assertThat(client.submit(command).error())
                        .as(command.toString())
                        .isEqualTo(ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
            }
        }
        assertThat(quorum.leader().image().configs()).isEqualTo(before.configs());
    }

    /** Submits the same command in the way that the controller's own duties do. */
    @Test
    void controllerMaySubmitInternalCommandsItself() {
        start(QuorumRpc.GRPC);
        QuorumCommand balance = new QuorumCommand.BalanceLeaders(QuorumCommand.BalanceLeaders.Balance.UNCLEAN);
        assertThat(quorum.order(balance).error()).isNotEqualTo(ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
    }
}
