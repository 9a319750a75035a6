package io.tidemark.quorum.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.MetadataRecord.LevelFinalized;
import io.tidemark.model.metadata.QuorumCommand.Bootstrap;
import io.tidemark.model.metadata.QuorumCommand.FinalizeLevel;
import io.tidemark.model.metadata.QuorumReply;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("core")
class FeatureLevelsTest {
    private static final Map<Integer, Integer> ALL_READ_7 = Map.of(101, 7, 102, 7, 103, 7);

    /** A cluster with two fenced brokers: one reads up to {@code levels}, the other every level of this version. */
    private static TestCluster atLevel6(int levels) {
        TestCluster cluster = new TestCluster();
        cluster.run(new Bootstrap(6, Map.of()));
        cluster.register(1, 1, levels);
        cluster.register(2, 1, MetadataLevel.LATEST);
        return cluster;
    }

    private static FinalizeLevel raise(int level, Map<Integer, Integer> voters) {
        return new FinalizeLevel(MetadataLevel.FEATURE, level, voters, false, "admin");
    }

    private static void refused(TestCluster cluster, FinalizeLevel command, String... words) {
        QuorumReply reply = cluster.run(command);
        assertThat(reply).isInstanceOfSatisfying(QuorumReply.Refused.class, refusal -> {
            assertThat(refusal.error()).isEqualTo(ErrorCode.INVALID_UPDATE_VERSION);
            assertThat(refusal.message()).contains(words);
        });
        assertThat(cluster.lastRecords).isEmpty();
    }

    @Test
    void theLevelRisesWhenEveryNodeReadsIt() {
        TestCluster cluster = atLevel6(7);
        assertThat(cluster.run(raise(7, ALL_READ_7))).isEqualTo(new QuorumReply.Done());
        assertThat(cluster.lastRecords).containsExactly(new LevelFinalized(7));
        assertThat(cluster.image.level()).isEqualTo(7);

        assertThat(cluster.run(raise(7, ALL_READ_7))).isEqualTo(new QuorumReply.Done());
        assertThat(cluster.lastRecords).as("it is there already").isEmpty();
    }

    @Test
    void oneNodeThatDoesNotReadItHoldsTheLevelDown() {
        refused(atLevel6(6), raise(7, ALL_READ_7), "broker 1 (reads 6)");
        refused(atLevel6(7), raise(7, Map.of(101, 7, 102, 6, 103, 7)), "controller 102 (reads 6)");
        refused(atLevel6(7), raise(7, Map.of(101, 7, 102, 7, 103, 0)), "controller 103 (reads 0)");
    }

    @Test
    void lowerAndUnknownLevelsAreRefused() {
        TestCluster cluster = atLevel6(7);
        refused(cluster, raise(MetadataLevel.LATEST + 1, Map.of(101, 99)), "reads 1 to");
        refused(cluster, new FinalizeLevel("metadata.version", 2, ALL_READ_7, false, "admin"), "no feature");
        cluster.run(raise(7, ALL_READ_7));
        refused(cluster, raise(6, ALL_READ_7), "cannot be lowered");
    }

    @Test
    void validateOnlyChangesNothing() {
        TestCluster cluster = atLevel6(7);
        assertThat(cluster.run(new FinalizeLevel(MetadataLevel.FEATURE, 7, ALL_READ_7, true, "admin")))
                .isEqualTo(new QuorumReply.Done());
        assertThat(cluster.image.level()).isEqualTo(6);
        refused(cluster, new FinalizeLevel(MetadataLevel.FEATURE, 7, Map.of(101, 6), true, "admin"), "controller 101");
    }
}
