package io.tidemark.quorum.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.MetadataRecord.ConfigSet;
import io.tidemark.model.metadata.MetadataRecord.LevelFinalized;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.RackSettings;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** R7.142. */
@Tag("core")
class MigrationTest {
    private final TestCluster c = new TestCluster();

    /** Stores a broker that reads no higher level. */
    private void storedAt(int level) {
        c.run(new QuorumCommand.Bootstrap(level, Map.of()));
        c.register(1, 1, level);
    }

    private static QuorumCommand raise(int level, int secondVoterReads) {
        return new QuorumCommand.FinalizeLevel(
                MetadataLevel.FEATURE, level, Map.of(101, MetadataLevel.LATEST, 102, secondVoterReads), false, "");
    }

    @ParameterizedTest
    @CsvSource({"1, true", "5, true", "6, false", "7, false"})
    void everyOtherCommandWaits(int level, boolean waits) {
        storedAt(level);

        for (QuorumCommand other :
                List.of(new QuorumCommand.NoOp(), c.returning(1, TestCluster.Return.CLEAN), raise(7, 7))) {
            assertThat(String.valueOf(Migration.refusal(c.image, other)).contains("tidemark cluster migrate"))
                    .isEqualTo(waits);
        }
        assertThat(Migration.refusal(c.image, raise(6, 7))).isNull();
    }

    @ParameterizedTest
    @CsvSource({"true, 7, broker 1 (reads 3)", "false, 5, controller 102 (reads 5)"})
    void oldNodeThatRunsIsInTheWay(boolean brokerRuns, int voterReads, String named) {
        storedAt(3);
        if (brokerRuns) {
            c.liveSessions.add(1);
        }

        assertThat(c.run(raise(6, voterReads)).toString()).contains(named);
        assertThat(c.image.level()).isEqualTo(3);
    }

    @Test
    void storedRegistrationIsNotInTheWay() {
        storedAt(3);

        c.run(raise(6, 7));

        assertThat(c.lastRecords).containsExactly(new LevelFinalized(6));
    }

    @ParameterizedTest
    @CsvSource({"2, true", "1, false", "many, false"})
    void defaultOfRacksIsDeletedIfATopicCannotMeetIt(String stored, boolean deleted) {
        c.run(new QuorumCommand.Bootstrap(5, Map.of()));
        c.start(1);
        c.start(2);
        c.createTopic("t", List.of(List.of(1, 2)), Map.of());
        ConfigSet unchecked = new ConfigSet(ConfigResource.CLUSTER_DEFAULT, RackSettings.MIN, stored);
        c.fold(new MetadataEntry(c.image.tip(), 0, c.lastCause, List.of(unchecked), new QuorumReply.Done()));

        assertThat(Migration.deletedDefault(c.image).isPresent()).isEqualTo(deleted);
        c.run(raise(6, 7));

        assertThat(c.image.level()).isEqualTo(6);
        assertThat(c.image.topicConfig("t", RackSettings.MIN)).isEqualTo(deleted ? null : stored);
    }
}
