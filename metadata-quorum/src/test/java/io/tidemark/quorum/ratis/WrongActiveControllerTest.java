package io.tidemark.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumReply;
import java.nio.file.Path;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A command must survive the repair of the active controller that has acknowledged it. */
@Tag("long")
class WrongActiveControllerTest {
    @Test
    void commandThatIsAcknowledgedInADisputeTakesEffectOnTheMajority(@TempDir Path root) {
        try (QuorumHarness quorum = QuorumHarness.withCore(root, 3, QuorumHarness.SESSION_MS)) {
            int away = quorum.follower().nodeId();
            quorum.kill(away);
            QuorumServer wrong = quorum.leader();
            QuorumServer right = quorum.follower();
            WrongRecords.OTHER_TIP.plantIn(wrong);
            Awaitility.await("the dispute").atMost(QuorumHarness.PATIENCE).until(() -> {
                WrongRecords.nudge(quorum.servers());
                return wrong.difference().isPresent();
            });

            QuorumReply.Answer answer = WrongRecords.order(wrong, new QuorumCommand.PlaceController(9, "east"));

            if (answer != null && !(answer.reply() instanceof QuorumReply.Refused)) {
                quorum.startNode(away);
                Awaitility.await("the verdict").atMost(QuorumHarness.PATIENCE).until(() -> {
                    WrongRecords.nudge(quorum.servers());
                    return wrong.difference().filter(Difference::outvoted).isPresent();
                });
                assertThat(right.image().rackOfController(9))
                        .as("the rack that %s has acknowledged", answer)
                        .isEqualTo("east");
            }
        }
    }
}
