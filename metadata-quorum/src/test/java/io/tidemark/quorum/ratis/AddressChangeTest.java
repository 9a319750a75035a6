package io.tidemark.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.config.QuorumRpc;
import io.tidemark.config.QuorumVoter;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.node.NodeDirectory;
import io.tidemark.quorum.FreePorts;
import io.tidemark.quorum.TestNodes;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.core.Appender;
import org.apache.logging.log4j.core.Logger;
import org.apache.logging.log4j.core.LoggerContext;
import org.apache.logging.log4j.core.appender.WriterAppender;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Controllers keep their directories, and get other addresses in their files. */
@Tag("long")
class AddressChangeTest {
    private static final List<Integer> ALL = List.of(101, 102, 103);

    @TempDir
    private Path folder;

    private QuorumHarness quorum;

    private void start(int controllers, QuorumRpc rpc) {
        quorum = new QuorumHarness(
                folder, controllers, id -> new ScriptedDecisions(), rpc, NodeClock.SYSTEM, UnaryOperator.identity());
    }

    @AfterEach
    void stop() {
        quorum.close();
    }

    private static ConditionFactory await(String what) {
        return Awaitility.await(what).atMost(QuorumHarness.PATIENCE).ignoreExceptions();
    }

    /** Waits until all running controllers have these members in their logs, and receive a new entry. */
    private void serves(List<QuorumVoter> members) {
        await("the members " + members)
                .untilAsserted(() -> assertThat(quorum.servers())
                        .allSatisfy(server -> assertThat(
                                        server.machine().members().identity().members())
                                .containsExactlyElementsOf(
                                        members.stream().map(Object::toString).toList())));
        await("an entry on all controllers").until(() -> {
            long index = quorum.order(new QuorumCommand.NoOp()).index();
            return index > 0 && quorum.converged().index() >= index;
        });
    }

    private void move(int id) {
        quorum.stop(id);
        quorum.changePort(id);
        quorum.startNode(id);
    }

    private static List<QuorumVoter> with(List<QuorumVoter> file, QuorumVoter changed) {
        return file.stream()
                .map(voter -> voter.id() == changed.id() ? changed : voter)
                .toList();
    }

    private QuorumVoter voter(int id) {
        return quorum.voters().get(id - 101);
    }

    private static QuorumVoter elsewhere(int id) {
        return new QuorumVoter(id, "127.0.0.1", FreePorts.next());
    }

    @ParameterizedTest
    @EnumSource(QuorumRpc.class)
    void onlyControllerMovesTwice(QuorumRpc rpc) {
        start(1, rpc);
        for (int i = 0; i < 2; i++) {
            move(101);
            serves(quorum.voters());
        }
        assertThat(quorum.failures()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(QuorumRpc.class)
    void controllersMoveOneByOneWhileTheOthersKeepTheirFiles(QuorumRpc rpc) throws IOException {
        start(3, rpc);
        List<QuorumVoter> old = quorum.voters();
        for (int id : ALL) {
            quorum.stop(id);
            quorum.changePort(id);
            // The last one knows the others' addresses only from its log.
            quorum.startNode(id, with(old, voter(id)));
            serves(quorum.voters());
        }
        try (QuorumAdmin admin = quorum.admin()) {
            for (int id : ALL) {
                assertThat(admin.transfer(id).leaderId()).isEqualTo(id);
            }
        }
        assertThat(quorum.failures()).isEmpty();
    }

    @Test
    void fileThatIsAheadMovesNobodyElse() {
        start(3, QuorumHarness.RPC);
        List<QuorumVoter> members = quorum.voters();
        ALL.forEach(quorum::changePort);
        for (int id : ALL) {
            quorum.stop(id);
            quorum.startNode(id);
            members = with(members, voter(id));
            serves(members);
        }
    }

    @Test
    void allMoveAtOnceWithTls() throws IOException {
        try (TestNodes nodes = new TestNodes(folder)) {
            quorum = QuorumHarness.secured(folder, 3, nodes, Map.of());
            ALL.forEach(quorum::kill);
            ALL.forEach(quorum::changePort);
            ALL.forEach(quorum::startNode);
            serves(quorum.voters());
            move(quorum.follower().nodeId());
            serves(quorum.voters());
            assertThat(quorum.failures()).isEmpty();
        }
    }

    @Test
    void allMoveAtOnceWithAddressesWithoutIds() {
        start(3, QuorumHarness.RPC);
        ALL.forEach(quorum::kill);
        ALL.forEach(quorum::changePort);
        for (int id : ALL) {
            quorum.startNode(
                    id,
                    quorum.voters().stream()
                            .map(voter ->
                                    voter.id() == id ? voter : new QuorumVoter(-voter.id(), voter.host(), voter.port()))
                            .toList());
        }
        serves(quorum.voters());
    }

    @Test
    void controllersExchangeTheirPorts() {
        start(3, QuorumHarness.RPC);
        ALL.forEach(quorum::kill);
        List<QuorumVoter> rotated = ALL.stream()
                .map(id -> new QuorumVoter(
                        id, "127.0.0.1", voter(101 + (id - 100) % 3).port()))
                .toList();
        assertThat(rotated).doesNotContainAnyElementsOf(quorum.voters());
        ALL.forEach(id -> quorum.startNode(id, rotated));
        serves(rotated);
        assertThat(quorum.failures()).isEmpty();
    }

    @Test
    void movedControllerCompletesTheMajority() {
        start(3, QuorumHarness.RPC);
        quorum.kill(101);
        move(102);
        serves(quorum.voters());
        quorum.startNode(101);
        serves(quorum.voters());
    }

    @Test
    void controllerThatMissedItsMoveMovesBack() throws IOException {
        start(3, QuorumHarness.RPC);
        List<QuorumVoter> old = quorum.voters();
        int id = quorum.follower().nodeId();
        quorum.kill(id);
        Path before = copyOf(id);
        quorum.changePort(id);
        quorum.startNode(id);
        serves(quorum.voters());
        quorum.kill(id);
        try (QuorumServer returned = quorum.startProcess(id, old, before)) {
            serves(old);
            await("its leader").until(returned::follows);
        }
    }

    @Test
    void staleFilesAndLaterChangesMoveNobodyBack() throws IOException {
        start(3, QuorumHarness.RPC);
        List<QuorumVoter> old = quorum.voters();
        move(103);
        serves(quorum.voters());
        for (int id : List.of(101, 102)) {
            quorum.stop(id);
            quorum.startNode(id, old);
            serves(quorum.voters());
        }
        // The tool's file is stale too, and it has to follow the active controller to its new address.
        try (QuorumAdmin admin = new QuorumAdmin(
                old, quorum.clusterId(), quorum.rpc(), Optional.empty(), QuorumHarness.PATIENCE.toMillis())) {
            assertThat(admin.transfer(103).leaderId()).isEqualTo(103);
            quorum.join(quorum.another().id());
            serves(quorum.voters());
        }
        // A tool has read the members before the move, and sends its change only now.
        List<RaftPeer> read = Stream.concat(old.stream(), Stream.of(voter(104)))
                .map(RatisProperties::peer)
                .toList();
        quorum.kill(104);
        try (ActingController tool =
                new ActingController(old, quorum.clusterId(), quorum.rpc(), Optional.empty(), true)) {
            await("the change").until(() -> {
                if (QuorumAdmin.has(tool.members(0), 104)) {
                    tool.change(SetConfigurationRequest.Arguments.newBuilder()
                            .setServersInNewConf(read.subList(0, 3))
                            .build());
                }
                return true;
            });
            assertThat(tool.members(QuorumHarness.PATIENCE.toMillis())
                            .voters()
                            .get(2)
                            .address())
                    .isEqualTo(voter(103).address());
        }
    }

    @Test
    void memberWithAnEmptyDiskJoinsAtAnotherAddress() {
        start(3, QuorumHarness.RPC);
        int id = quorum.follower().nodeId();
        quorum.kill(id);
        quorum.wipe(id);
        quorum.changePort(id);
        quorum.join(id);
        serves(quorum.voters());
    }

    @Test
    void controllerAtAnotherOnesAddressIsNotCountedTwice() {
        start(3, QuorumRpc.GRPC);
        QuorumServer leader = quorum.leader();
        List<Integer> followers = new ArrayList<>(ALL);
        followers.remove(Integer.valueOf(leader.nodeId()));
        int gone = followers.get(0);
        int moved = followers.get(1);
        quorum.kill(gone);
        quorum.kill(moved);
        List<QuorumVoter> members = with(
                quorum.voters(), new QuorumVoter(moved, "127.0.0.1", voter(gone).port()));
        quorum.startNode(moved, members);
        serves(members);
        await("a quorum without a spare controller")
                .until(() -> QuorumAdmin.spare(quorum.leader().members()) == 0);
        await("the refusal")
                .untilAsserted(() -> assertThatThrownBy(() -> PreVote.ask(
                                leader.division(), RatisProperties.peerId(gone), TermIndexProto.getDefaultInstance()))
                        .hasMessageContaining("has received a call for controller " + gone));
    }

    @Test
    void copyOfALiveMemberEnds() throws IOException {
        start(3, QuorumHarness.RPC);
        quorum.kill(103);
        Path copy = copyOf(103);
        quorum.startNode(103);
        secondProcessEnds(with(quorum.voters(), elsewhere(103)), copy);
    }

    @Test
    void formerMachineOfAMovedMemberEnds() throws IOException {
        start(3, QuorumHarness.RPC);
        List<QuorumVoter> old = quorum.voters();
        quorum.kill(103);
        Path left = copyOf(103);
        quorum.changePort(103);
        quorum.startNode(103);
        serves(quorum.voters());
        secondProcessEnds(old, left);
    }

    private void secondProcessEnds(List<QuorumVoter> file, Path directory) throws IOException {
        try (QuorumServer second = quorum.startProcess(103, file, directory)) {
            await("its end").until(() -> !quorum.failures().isEmpty());
            assertThat(quorum.failures())
                    .singleElement()
                    .asString()
                    .contains("controller 103 already runs at " + voter(103).address());
            serves(quorum.voters());
            assertThat(second.follows()).isFalse();
        }
    }

    @Test
    void emptyProcessJoinsOnlyWhenTheMemberIsGone() throws Exception {
        start(3, QuorumHarness.RPC);
        List<QuorumVoter> file = with(quorum.voters(), elsewhere(103));
        Path empty = Files.createDirectories(folder.resolve("empty"));
        Files.createFile(empty.resolve(NodeDirectory.JOINING));
        StringWriter warnings = new StringWriter();
        Appender appender = WriterAppender.newBuilder()
                .setName("warnings")
                .setTarget(warnings)
                .build();
        Logger log = LoggerContext.getContext(false).getLogger(QuorumJoin.class.getName());
        Level usual = log.getLevel();
        appender.start();
        log.addAppender(appender);
        log.setLevel(Level.WARN);
        CompletableFuture<QuorumServer> joined =
                CompletableFuture.supplyAsync(() -> quorum.startProcess(103, file, empty));
        try {
            await("the refusal")
                    .until(() -> warnings.toString()
                            .contains("already runs at " + voter(103).address()));
        } finally {
            log.removeAppender(appender);
            log.setLevel(usual);
        }
        serves(quorum.voters());
        quorum.kill(103);
        try (QuorumServer member = joined.get(QuorumHarness.PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
            serves(file);
            await("its leader").until(() -> member.follows() || member.leads());
        }
    }

    private Path copyOf(int id) throws IOException {
        Path copy = folder.resolve("copy");
        try (Stream<Path> files = Files.walk(quorum.directory(id))) {
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve(quorum.directory(id).relativize(file)));
            }
        }
        return copy;
    }
}
