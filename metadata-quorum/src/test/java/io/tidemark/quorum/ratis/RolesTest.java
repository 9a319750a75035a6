package io.tidemark.quorum.ratis;

import static org.apache.ratis.proto.grpc.AdminProtocolServiceGrpc.getGroupManagementMethod;
import static org.apache.ratis.proto.grpc.AdminProtocolServiceGrpc.getSetConfigurationMethod;
import static org.apache.ratis.proto.grpc.AdminProtocolServiceGrpc.getTransferLeadershipMethod;
import static org.apache.ratis.proto.grpc.RaftClientProtocolServiceGrpc.getUnorderedMethod;
import static org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc.getAppendEntriesMethod;
import static org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc.getInstallSnapshotMethod;
import static org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc.getReadIndexMethod;
import static org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc.getRequestVoteMethod;
import static org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc.getStartLeaderElectionMethod;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.config.QuorumVoter;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumCommand.BrokerRef;
import io.tidemark.model.metadata.QuorumQuery;
import io.tidemark.quorum.TestNodes;
import io.tidemark.tls.Certificates;
import io.tidemark.tls.TestIssuer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.GroupManagementRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftClientReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftClientRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.SetConfigurationRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.RaftProtos.TransferLeadershipRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Sends every kind of call with every kind of certificate to a real controller with TLS (U4.1, U4.3, X6, X17). */
@Tag("cluster")
class RolesTest {
    private static final String CONTROLLER = "controller-7";
    private static final String BROKER = "broker-7";
    private static final String OPERATOR = "operator-7";

    private static final Map<String, PortCaller> HOLDERS = new LinkedHashMap<>();
    private static final Map<String, PortCaller> STRANGERS = new LinkedHashMap<>();

    private static TestNodes nodes;
    private static QuorumHarness quorum;
    private static PortMessages here;
    /** Names another Raft group, so that a call which passes the guard changes nothing. */
    private static PortMessages elsewhere;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        nodes = new TestNodes(folder);
        quorum = QuorumHarness.secured(folder, 1, nodes, Map.of());
        QuorumVoter voter = quorum.voters().get(0);
        here = PortMessages.to(quorum, quorum.leader().nodeId());
        elsewhere = new PortMessages(RaftGroupId.randomId(), voter.id());
        for (String name : List.of(CONTROLLER, BROKER, OPERATOR)) {
            HOLDERS.put(name, new PortCaller(voter, nodes.certificates(name)));
        }
        STRANGERS.put("plain", new PortCaller(voter, null));
        STRANGERS.put(
                "without a certificate",
                new PortCaller(voter, Certificates.open("nobody", TestIssuer.keys("", null, nodes.trustStore()))));
        STRANGERS.put("without a role", new PortCaller(voter, nodes.certificates("alice")));
        STRANGERS.put(
                "of the clients' issuer",
                new PortCaller(voter, nodes.certificates(new TestIssuer("clients").issue(CONTROLLER))));
    }

    @AfterAll
    static void stop() {
        HOLDERS.values().forEach(PortCaller::close);
        STRANGERS.values().forEach(PortCaller::close);
        quorum.close();
        nodes.close();
        assertThat(quorum.failures()).isEmpty();
    }

    private record Row<Q>(String name, MethodDescriptor<Q, ?> method, Q message, List<String> allowed) {
        Status sendAs(PortCaller caller) throws InterruptedException {
            return caller.send(method, message);
        }

        @Override
        public String toString() {
            return name;
        }
    }

    private static <Q> Row<Q> row(String name, MethodDescriptor<Q, ?> method, Q message, String... allowed) {
        return new Row<>(name, method, message, List.of(allowed));
    }

    /** The messages have the term 0, so a controller that accepts them does not follow their sender. */
    private static Stream<Row<?>> raft(int id, String... allowed) {
        var from = elsewhere.fromController(id);
        var snapshot = InstallSnapshotRequestProto.newBuilder().setServerRequest(from);
        snapshot.getSnapshotChunkBuilder()
                .setRequestId(UUID.randomUUID().toString())
                .addFileChunksBuilder()
                .setData(ByteString.copyFromUtf8("part"));
        return Stream.of(
                row(
                        "entries of " + id,
                        getAppendEntriesMethod(),
                        AppendEntriesRequestProto.newBuilder()
                                .setServerRequest(here.fromController(id))
                                .build(),
                        allowed),
                row(
                        "vote for " + id,
                        getRequestVoteMethod(),
                        RequestVoteRequestProto.newBuilder()
                                .setServerRequest(from)
                                .build(),
                        allowed),
                row(
                        "election ordered by " + id,
                        getStartLeaderElectionMethod(),
                        StartLeaderElectionRequestProto.newBuilder()
                                .setServerRequest(from)
                                .build(),
                        allowed),
                row(
                        "read index for " + id,
                        getReadIndexMethod(),
                        ReadIndexRequestProto.newBuilder()
                                .setServerRequest(from)
                                .build(),
                        allowed),
                row("snapshot of " + id, getInstallSnapshotMethod(), snapshot.build(), allowed));
    }

    private static Stream<Row<?>> asBroker(int id, String... allowed) {
        QuorumQuery heartbeat = new QuorumQuery.Heartbeat(id, 1, 0, true, false);
        List<Endpoint> endpoints = List.of(new Endpoint("NODES", TestNodes.HOST, 1));
        Stream<QuorumCommand> commands = Stream.of(
                new QuorumCommand.RegisterBroker(
                        "other", id, "first", List.of("a"), endpoints, "", -1, "", false, 1, 1, List.of()),
                new QuorumCommand.AlterPartition(id, 1, List.of()),
                new QuorumCommand.AllocateProducerIds(id, 1),
                new QuorumCommand.ReportOutOfService(id, 1, 1, List.of()),
                new QuorumCommand.ReportLogs(id, 1, List.of()),
                new QuorumCommand.ReportHeap(id, 1, 0),
                new QuorumCommand.RenewReplica(id, 1, new PartitionId(new TopicId(1, 2), 0), 9, "damaged"));
        return Stream.concat(
                commands.map(command -> row(command.toString(), getUnorderedMethod(), here.write(command), allowed)),
                Stream.of(
                        row("heartbeat of " + id, getUnorderedMethod(), here.read(heartbeat), allowed),
                        row("stale heartbeat of " + id, getUnorderedMethod(), here.staleRead(heartbeat), allowed)));
    }

    private static Stream<Row<?>> others() {
        String[] all = {CONTROLLER, BROKER, OPERATOR};
        var from = elsewhere.fromClient();
        var removal = GroupManagementRequestProto.newBuilder().setRpcRequest(here.fromClient());
        removal.getGroupRemoveBuilder()
                .setDeleteDirectory(true)
                .setGroupId(here.fromClient().getRaftGroupId());
        return Stream.of(
                row("members", getUnorderedMethod(), here.read(new QuorumQuery.Members()), all),
                row("the log", getUnorderedMethod(), here.staleRead(new QuorumQuery.Poll(0, 0, 1_000)), all),
                row(
                        "a client's command",
                        getUnorderedMethod(),
                        here.write(new QuorumCommand.UnregisterBroker(8, "admin")),
                        all),
                row(
                        "new members",
                        getSetConfigurationMethod(),
                        SetConfigurationRequestProto.newBuilder()
                                .setRpcRequest(from)
                                .build(),
                        CONTROLLER,
                        OPERATOR),
                row(
                        "another leader",
                        getTransferLeadershipMethod(),
                        TransferLeadershipRequestProto.newBuilder()
                                .setRpcRequest(from)
                                .build(),
                        CONTROLLER,
                        OPERATOR),
                row("group management", getGroupManagementMethod(), removal.build()));
    }

    static Stream<Row<?>> table() {
        return Stream.of(raft(7, CONTROLLER), raft(8), asBroker(7, CONTROLLER, BROKER), asBroker(0), others())
                .flatMap(rows -> rows);
    }

    @ParameterizedTest
    @MethodSource("table")
    void eachRoleMaySendOnlyItsCalls(Row<?> row) throws InterruptedException {
        for (Map.Entry<String, PortCaller> holder : HOLDERS.entrySet()) {
            Status status = row.sendAs(holder.getValue());
            if (row.allowed.contains(holder.getKey())) {
                // Ratis itself answers INTERNAL to a message for another group.
                assertThat(status.getCode()).as(holder.getKey()).isIn(Status.Code.OK, Status.Code.INTERNAL);
            } else {
                assertThat(status.getCode()).as(holder.getKey()).isEqualTo(Status.Code.PERMISSION_DENIED);
                assertThat(status.getDescription()).contains(" of " + holder.getKey() + ": ");
            }
        }
    }

    /** X6, X7, X17: a client's certificate fails at the issuer, and at the name. */
    @Test
    void strangersGetNoConnection() throws InterruptedException {
        List<Row<?>> calls = Stream.concat(raft(7).limit(2), others().skip(3)).toList();
        for (Map.Entry<String, PortCaller> stranger : STRANGERS.entrySet()) {
            for (Row<?> call : calls) {
                assertThat(call.sendAs(stranger.getValue()).getCode())
                        .as("%s from a caller %s", call, stranger.getKey())
                        .isIn(Status.Code.UNAVAILABLE, Status.Code.UNKNOWN);
            }
        }
    }

    /** X6. */
    @Test
    void noRoleMayGiveTheControllersOwnCommands() throws IOException {
        for (String name : HOLDERS.keySet()) {
            try (HarnessClient client = new HarnessClient(quorum, Optional.of(nodes.identity(name)))) {
                for (QuorumCommand command : List.of(
                        new QuorumCommand.FenceBrokers(List.of(new BrokerRef(7, 1)), "for no reason"),
                        new QuorumCommand.Bootstrap(1, Map.of()))) {
                    assertThat(client.submit(command).error()).isEqualTo(ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
                }
            }
        }
    }

    @Test
    void everyMessageOfAStreamIsChecked() throws InterruptedException {
        var stream = HOLDERS.get(BROKER).open(getUnorderedMethod());
        assertThat(stream.send(here.read(new QuorumQuery.Heartbeat(7, 1, 0, false, false))))
                .isEqualTo(Status.OK);
        assertThat(stream.send(here.read(new QuorumQuery.Heartbeat(8, 1, 0, true, false)))
                        .getDescription())
                .endsWith("only the certificate of node 8 may speak as that broker");
    }

    /** U1.6, X17. */
    @Test
    void openStreamEndsWhenItsIssuerLeavesTheTrustStore() throws Exception {
        TestIssuer old = new TestIssuer("old");
        nodes.issuer().writePem(nodes.trustStore(), old);
        nodes.look();
        try (PortCaller thief = new PortCaller(quorum.voters().get(0), nodes.certificates(old.issue("broker-1")))) {
            var stream = thief.open(getUnorderedMethod());
            assertThat(stream.send(status())).isEqualTo(Status.OK);
            nodes.issuer().writePem(nodes.trustStore());
            nodes.look();
            assertEnds(stream);
            assertThat(thief.send(getUnorderedMethod(), status()).isOk()).isFalse();
            assertThat(HOLDERS.get(BROKER).send(getUnorderedMethod(), status())).isEqualTo(Status.OK);
        }
    }

    /** U1.6: the caller must not be stuck with its old connection, nor resume its old session. */
    @Test
    void callerWhoseCertificateExpiresReturnsWithItsNewOne() throws Exception {
        Instant end = Instant.now().plusSeconds(5);
        Map<String, PortCaller> callers = new LinkedHashMap<>();
        Map<String, PortCaller.Call<RaftClientRequestProto, RaftClientReplyProto>> streams = new LinkedHashMap<>();
        for (String version : List.of("TLSv1.3", "TLSv1.2")) {
            String name = "operator-" + version;
            Map<String, String> keys = nodes.keys(nodes.issuer().issue(name, end));
            keys.put("ssl.enabled.protocols", version);
            Certificates certificates = Certificates.open(name, keys);
            PortCaller caller = new PortCaller(quorum.voters().get(0), certificates);
            callers.put(version, caller);
            streams.put(version, caller.open(getUnorderedMethod()));
            assertThat(streams.get(version).send(status())).isEqualTo(Status.OK);
            nodes.keys(name);
            certificates.look();
        }
        Awaitility.await().until(() -> Instant.now().isAfter(end));
        for (String version : streams.keySet()) {
            try (PortCaller caller = callers.get(version)) {
                assertEnds(streams.get(version));
                Awaitility.await(version)
                        .until(() -> caller.send(getUnorderedMethod(), status()).isOk());
            }
        }
    }

    private static RaftClientRequestProto status() {
        return here.staleRead(new QuorumQuery.Status());
    }

    private static void assertEnds(PortCaller.Call<RaftClientRequestProto, ?> stream) throws InterruptedException {
        assertThat(stream.send(status()).getCode()).isNotIn(Status.Code.OK, Status.Code.DEADLINE_EXCEEDED);
    }
}
