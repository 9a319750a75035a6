package io.tidemark.quorum.ratis.judge;

import io.tidemark.config.HistoryConfig;
import io.tidemark.config.QuorumRpc;
import io.tidemark.config.QuorumVoter;
import io.tidemark.node.Uuids;
import io.tidemark.quorum.FreePorts;
import io.tidemark.quorum.ratis.QuorumAdmin;
import io.tidemark.quorum.ratis.QuorumSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiFunction;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.FileUtils;

/** Holds the ports, directories and controllers of one run. */
final class Site {
    /** Small log files and no entries behind a snapshot make short runs roll and purge. */
    private static final int SEGMENT_BYTES = 4_096;

    private static final long ADMIN_MS = 2_000;

    private final Judge judge = new Judge();
    private final String clusterId = Uuids.random();
    private final Random random;
    private final Path folder;
    private final Map<Integer, QuorumVoter> voters = new ConcurrentHashMap<>();
    private final Map<Integer, Controller> controllers = new ConcurrentSkipListMap<>();

    /** @param seed of the torn writes and other small choices */
    Site(Path parent, long seed) throws IOException {
        this.random = new Random(seed);
        this.folder = Files.createTempDirectory(parent, "run");
    }

    Judge judge() {
        return judge;
    }

    Random random() {
        return random;
    }

    RaftGroupId group() {
        return RaftGroupId.valueOf(Uuids.quorumGroup(clusterId));
    }

    QuorumVoter voter(int id) {
        return voters.computeIfAbsent(id, absent -> new QuorumVoter(id, "127.0.0.1", FreePorts.next()));
    }

    /** Gives a controller another port. The files that name it stay as they are. */
    void move(int id) {
        voters.remove(id);
    }

    Map<Integer, Controller> controllers() {
        return controllers;
    }

    /** Adds a controller that has not started yet, and whose file names these voters. */
    Controller controller(
            int id, List<QuorumVoter> named, int electionMs, BiFunction<Controller.Life, RaftServer, RaftServer> tap) {
        Controller controller = new Controller(
                id,
                folder,
                (directory, inFile) -> new QuorumSettings(
                        id,
                        inFile,
                        clusterId,
                        directory,
                        QuorumRpc.GRPC,
                        electionMs,
                        2 * electionMs,
                        0,
                        Long.MAX_VALUE,
                        SEGMENT_BYTES,
                        1,
                        QuorumSettings.NO_OP_INTERVAL_MS,
                        HistoryConfig.DEFAULT),
                tap,
                judge,
                random);
        controller.name(named);
        controllers.put(id, controller);
        return controller;
    }

    QuorumAdmin admin() {
        List<QuorumVoter> all = controllers.keySet().stream().map(this::voter).toList();
        return new QuorumAdmin(all, clusterId, QuorumRpc.GRPC, Optional.empty(), ADMIN_MS);
    }

    /** Ends all controllers, and deletes their directories in the background. */
    CompletableFuture<?> close() {
        return CompletableFuture.allOf(
                        controllers.values().stream().map(Controller::close).toArray(CompletableFuture<?>[]::new))
                .thenRun(() -> {
                    try {
                        FileUtils.deleteFully(folder);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                });
    }
}
