package io.tidemark.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.reflect.Reflection;
import io.tidemark.config.HistoryConfig;
import io.tidemark.config.QuorumVoter;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.node.NodeDirectory;
import io.tidemark.quorum.files.NodeFiles;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A controller that has lost entries which it acknowledged must not help to elect a controller that lacks them. */
@Tag("long")
class ForgottenEntriesTest {
    private static final int PLACED = 9;
    private static final int SECTOR_BYTES = 512;

    @TempDir
    private Path root;

    @Test
    void lostSectorWhileNoControllerIsActiveLosesNoCommand() throws Exception {
        try (QuorumHarness quorum = QuorumHarness.withCore(root, 3, QuorumHarness.SESSION_MS)) {
            int lagging = quorum.follower().nodeId();
            quorum.kill(lagging);
            for (int i = 0; i < 50; i++) {
                quorum.order(new QuorumCommand.PlaceController(PLACED, "rack" + i));
            }
            quorum.order(new QuorumCommand.PlaceController(PLACED, "east"));
            quorum.converged();
            int damaged = quorum.follower().nodeId();
            quorum.kill(quorum.leader().nodeId());
            quorum.kill(damaged);
            Path log = QuorumStorage.group(quorum.directory(damaged), quorum.clusterId())
                    .resolve(NodeFiles.CURRENT)
                    .resolve("log_inprogress_0");
            try (FileChannel file = FileChannel.open(log, StandardOpenOption.WRITE)) {
                file.write(ByteBuffer.allocate(SECTOR_BYTES), 4 * SECTOR_BYTES);
            }

            quorum.startNode(lagging);
            quorum.startNode(damaged);

            assertNobodyLeadsWithoutTheCommand(quorum);
        }
    }

    @Test
    void joinerWithTheBeginningOfTheLogElectsNoFormerMember() throws Exception {
        ExecutorService background = Executors.newSingleThreadExecutor();
        try (QuorumHarness quorum = QuorumHarness.withCore(root, 3, QuorumHarness.SESSION_MS)) {
            List<QuorumVoter> founders = quorum.voters();
            int former = quorum.follower().nodeId();
            quorum.kill(former);
            int joiner = quorum.follower().nodeId();
            quorum.order(new QuorumCommand.PlaceController(PLACED, "east"));
            quorum.join(quorum.another().id());
            try (QuorumAdmin admin = quorum.admin()) {
                admin.remove(former, false);
            }
            quorum.kill(joiner);
            quorum.wipe(joiner);
            Files.createFile(Files.createDirectories(quorum.directory(joiner)).resolve(NodeDirectory.JOINING));
            CompletableFuture<RaftServer> begun = new CompletableFuture<>();
            background.submit(() -> QuorumServer.start(
                    settings(quorum, joiner),
                    QuorumHarness.core(QuorumHarness.SESSION_MS).apply(quorum.clusterId()),
                    NodeClock.SYSTEM,
                    (what, cause) -> {},
                    server -> cutOffAfterOneEntry(server, former, begun)));
            Awaitility.await("the first entry").atMost(QuorumHarness.PATIENCE).until(begun::isDone);
            quorum.servers().forEach(server -> quorum.kill(server.nodeId()));

            quorum.startNode(former, founders);

            try {
                assertNobodyLeadsWithoutTheCommand(quorum);
            } finally {
                background.shutdownNow();
                begun.join().close();
            }
        } finally {
            background.shutdownNow();
        }
    }

    /** Passes on the first entry of the log, and after that only the appends of {@code reachable}. */
    private static RaftServer cutOffAfterOneEntry(
            RaftServer server, int reachable, CompletableFuture<RaftServer> begun) {
        return Reflection.newProxy(RaftServer.class, (proxy, method, arguments) -> {
            if (arguments != null
                    && arguments[0] instanceof AppendEntriesRequestProto append
                    && append.getEntriesCount() > 0
                    && !append.getServerRequest()
                            .getRequestorId()
                            .toStringUtf8()
                            .equals(Integer.toString(reachable))) {
                if (!append.hasPreviousLog() && !begun.isDone()) {
                    server.appendEntries(append.toBuilder()
                            .clearEntries()
                            .addEntries(append.getEntries(0))
                            .build());
                    begun.complete(server);
                }
                if (begun.isDone()) {
                    throw new IOException("the network is cut");
                }
            }
            try {
                return method.invoke(server, arguments);
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        });
    }

    private static QuorumSettings settings(QuorumHarness quorum, int id) {
        return new QuorumSettings(
                id,
                quorum.voters(),
                quorum.clusterId(),
                quorum.directory(id),
                quorum.rpc(),
                300,
                600,
                0,
                1L << 40,
                1 << 20,
                10_000,
                5_000,
                HistoryConfig.DEFAULT);
    }

    private static void assertNobodyLeadsWithoutTheCommand(QuorumHarness quorum) {
        Awaitility.await()
                .during(Duration.ofSeconds(8))
                .atMost(QuorumHarness.PATIENCE)
                .failFast(() -> quorum.servers().stream()
                        .filter(QuorumServer::leads)
                        .forEach(active -> assertThat(active.image().rackOfController(PLACED))
                                .as("the acknowledged rack on the active controller %d", active.nodeId())
                                .isEqualTo("east")))
                .until(() -> true);
    }
}
