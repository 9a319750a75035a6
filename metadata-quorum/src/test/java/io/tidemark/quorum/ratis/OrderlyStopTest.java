package io.tidemark.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.config.QuorumRpc;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.core.LogEvent;
import org.apache.logging.log4j.core.LoggerContext;
import org.apache.logging.log4j.core.appender.AbstractAppender;
import org.apache.logging.log4j.core.config.LoggerConfig;
import org.apache.logging.log4j.core.config.Property;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Controllers that stop in order log no error. */
@Tag("cluster")
class OrderlyStopTest {
    private static final String RATIS = "org.apache.ratis";

    @TempDir
    private Path folder;

    private final LoggerContext logs = LoggerContext.getContext(false);

    @AfterEach
    void stopListening() {
        logs.getConfiguration().removeLogger(RATIS);
        logs.updateLoggers();
    }

    @Test
    void followerThatStopsSlowlyLogsNoErrorForTheLeadersHeartbeats() {
        try (QuorumHarness quorum = new QuorumHarness(
                folder,
                3,
                QuorumHarness.core(QuorumHarness.SESSION_MS),
                QuorumRpc.GRPC,
                NodeClock.SYSTEM,
                QuorumHarness.patience(2_000))) {
            QuorumServer stopping = quorum.follower();
            String follower = Integer.toString(stopping.nodeId());
            List<String> errors = new CopyOnWriteArrayList<>();
            AtomicBoolean held = new AtomicBoolean();
            listen(event -> {
                String line = event.getMessage().getFormattedMessage();
                boolean own =
                        quorum.voters().stream().anyMatch(voter -> line.startsWith(voter.id() + "@" + groupOf(quorum)));
                if (own && event.getLevel().isMoreSpecificThan(Level.ERROR)) {
                    errors.add(line);
                } else if (line.equals(follower + ": close") && !held.getAndSet(true)) {
                    // Ratis closes the division and then the port. On a busy machine, heartbeats arrive in between.
                    stopping.division().close();
                    Awaitility.await()
                            .atMost(QuorumHarness.PATIENCE)
                            .until(() -> !errors.isEmpty() || missesHeartbeats(quorum.leader(), follower));
                }
            });
            quorum.stop(stopping.nodeId());
            assertThat(held).isTrue();
            quorum.servers().forEach(server -> quorum.stop(server.nodeId()));
            assertThat(errors).isEmpty();
        }
    }

    private static String groupOf(QuorumHarness quorum) {
        return RatisProperties.group(quorum.clusterId(), quorum.voters())
                .getGroupId()
                .toString();
    }

    /** The leader sends a heartbeat every second. */
    private static boolean missesHeartbeats(QuorumServer leader, String follower) {
        return leader.division().getInfo().getRoleInfoProto().getLeaderInfo().getFollowerInfoList().stream()
                .anyMatch(info ->
                        info.getId().getId().toStringUtf8().equals(follower) && info.getLastRpcElapsedTimeMs() > 2_500);
    }

    private void listen(Consumer<LogEvent> listener) {
        AbstractAppender appender = new AbstractAppender("listener", null, null, true, Property.EMPTY_ARRAY) {
            @Override
            public void append(LogEvent event) {
                listener.accept(event);
            }
        };
        appender.start();
        LoggerConfig ratis = new LoggerConfig(RATIS, Level.INFO, false);
        ratis.addAppender(appender, null, null);
        logs.getConfiguration().addLogger(RATIS, ratis);
        logs.updateLoggers();
    }
}
