package io.tidemark.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.config.QuorumVoter;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.node.Threads;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftServer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Transfers and changes of the members outlast what is in their way for a while. */
@Tag("cluster")
class RetriedRequestsTest {
    @TempDir
    private Path folder;

    private final ExecutorService threads = Executors.newCachedThreadPool(Threads.daemon("operator"));
    private final List<String> waits = new CopyOnWriteArrayList<>();
    private QuorumHarness quorum;
    private QuorumAdmin admin;
    private volatile boolean stopped;

    @BeforeEach
    void start() {
        quorum = new QuorumHarness(folder, 3, id -> new ScriptedDecisions());
        admin = quorum.admin();
        admin.reportWaitsTo(waits::add);
    }

    @AfterEach
    void stop() throws IOException {
        stopped = true;
        threads.shutdownNow();
        admin.close();
        quorum.close();
    }

    /** Ratis refuses transfers while it adds a controller, and under load it waited for a dead one without end. */
    @Test
    void transferOutlastsAnInterruptedAdditionWhileClientsCommit() throws IOException {
        int successor = quorum.follower().nodeId();
        threads.execute(this::commitAllTheTime);
        QuorumVoter dead = quorum.another();
        threads.execute(() -> {
            try (QuorumAdmin once = quorum.admin(0)) {
                once.add(dead);
            } catch (IOException expected) {
                // The new controller never runs.
            }
        });
        QuorumServer leader = quorum.leader();
        Awaitility.await("the addition")
                .atMost(QuorumHarness.PATIENCE)
                .until(() -> leader.division().getInfo().getFollowerNextIndices().length == 3);

        assertThat(admin.transfer(successor).leaderId()).isEqualTo(successor);
        assertThat(admin.members().voters()).hasSize(3);
    }

    private void commitAllTheTime() {
        try (HarnessClient client = new HarnessClient(quorum)) {
            while (!stopped) {
                try {
                    client.submit(new QuorumCommand.NoOp());
                } catch (IOException refused) {
                    // The leadership is being transferred.
                }
            }
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void transferWaitsForItsSuccessorAndSaysSo() throws Exception {
        int successor = quorum.follower().nodeId();
        quorum.kill(successor);
        Future<Integer> active = threads.submit(() -> admin.transfer(successor).leaderId());
        Awaitility.await("a report").atMost(QuorumHarness.PATIENCE).until(() -> !waits.isEmpty());
        quorum.startNode(successor);
        assertThat(active.get(QuorumHarness.PATIENCE.toSeconds(), TimeUnit.SECONDS))
                .isEqualTo(successor);
    }

    /** Ratis leaves this state behind if the successor refuses the connection faster than the request returns. */
    @Test
    void transferThatWasAnsweredAtOnceBlocksNoCommand() throws Exception {
        int successor = quorum.follower().nodeId();
        quorum.kill(successor);
        QuorumServer leader = quorum.leader();
        // The successor now lacks an entry, so the transfer waits for it.
        quorum.order(new QuorumCommand.NoOp());
        RaftGroupId group = leader.machine().getGroupId();
        RaftServer ratis = leader.machine().getServer().join();
        TransferLeadershipRequest request = new TransferLeadershipRequest(
                ClientId.randomId(),
                ratis.getId(),
                group,
                1,
                RatisProperties.peerId(successor),
                TimeUnit.HOURS.toMillis(1));
        // Only the division hands out the future that it keeps.
        RaftServer.Division division = ratis.getDivision(group);
        Method transfer =
                division.getClass().getDeclaredMethod("transferLeadershipAsync", TransferLeadershipRequest.class);
        transfer.setAccessible(true);
        CompletableFuture<?> answer = (CompletableFuture<?>) transfer.invoke(division, request);
        assertThat(answer.cancel(false)).isTrue();
        Awaitility.await("a command")
                .atMost(QuorumHarness.PATIENCE)
                .ignoreExceptions()
                .until(() ->
                        leader.commands().send(new QuorumCommand.NoOp()).join().isSuccess());
    }

    @Test
    void impossibleRequestsAreNotRetried() throws IOException {
        assertThatThrownBy(() -> admin.transfer(999))
                .isInstanceOf(Attempts.Refused.class)
                .hasMessageContaining("not a member");
        for (int id : List.of(102, 103)) {
            assertThat(admin.remove(id, false)).isTrue();
            assertThat(admin.remove(id, false)).isFalse();
        }
        assertThatThrownBy(() -> admin.remove(101, true)).isInstanceOf(Attempts.Refused.class);
        assertThatThrownBy(() -> admin.transfer(-1)).isInstanceOf(Attempts.Refused.class);
    }
}
