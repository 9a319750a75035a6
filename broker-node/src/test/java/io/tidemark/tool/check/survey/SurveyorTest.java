package io.tidemark.tool.check.survey;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.check.Finding;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.quorum.FreePorts;
import io.tidemark.quorum.ratis.QuorumHarness;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A report must not pass a part of the cluster for the whole. */
@Tag("cluster")
class SurveyorTest {
    @Test
    void brokerThatOnlyTheMetadataNamesCountsAsNotExamined(@TempDir Path root) throws InterruptedException {
        try (QuorumHarness quorum = QuorumHarness.withCore(root, 1, QuorumHarness.SESSION_MS)) {
            register(quorum, 1);
            register(quorum, 2);
            Target target = new Target(
                    quorum.voters(),
                    quorum.clusterId(),
                    quorum.rpc(),
                    Map.of(1, Target.State.RUNNING),
                    Map.of(),
                    new StandIns(List.of()));

            assertThat(new Surveyor(target).findings())
                    .filteredOn(finding -> finding.is(Finding.Level.UNKNOWN))
                    .filteredOn(finding -> finding.check().equals("profile"))
                    .extracting(Finding::subject)
                    .containsExactly("node 2");
        }
    }

    private static void register(QuorumHarness quorum, int id) {
        quorum.order(new QuorumCommand.RegisterBroker(
                quorum.clusterId(),
                id,
                "incarnation-" + id,
                List.of("directory-" + id),
                List.of(new Endpoint("PLAINTEXT", "127.0.0.1", FreePorts.next())),
                "",
                -1,
                "",
                false,
                MetadataLevel.OLDEST,
                MetadataLevel.LATEST,
                List.of()));
    }
}
