package io.tidemark.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.partition.LogTier;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.model.TrustedTime;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.RepairOrder;
import io.tidemark.model.metadata.TopicState;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Upkeep, new settings, a deletion and a stop may all reach a new log before it has files (R5.26). */
@Tag("core")
class WorkBeforeFoldersTest extends PendingFolders {
    @Test
    void upkeepNeedsNoFile() throws IOException {
        TopicState topic = withoutFolders("t", 1);
        PartitionHost host = host(topic, 0);

        host.upkeep().applyRetention(TrustedTime.at(1_800_000_000_000L));
        host.upkeep().forgetSilentProducers(TrustedTime.at(1_800_000_000_000L));
        host.scrub().offerTo(null);
        host.scrub().carryOut(new RepairOrder(1, null, ""));
        var look = new CompletableFuture<LogTier.Look>();
        host.tier().look(0, TrustedTime.at(1_800_000_000_000L), look);
        directory.checkpointHighWatermarks(Map.of(host.id(), 0L));
        directory.checkpointRecoveryPoints();
        directory.checkpointLogStarts(() -> {});
        turn();

        assertThat(look.getNow(null)).isNotNull();
        assertThat(host.outOfService()).isNull();
        assertThat(folders("t-")).isEmpty();
        assertThat(produce(topic).errorCode()).isEqualTo(Errors.NONE.code());
    }

    @Test
    void topicThatAsksForSyncsMeanwhileGetsThem() {
        TopicState topic = withoutFolders("t", 1);
        quorum.apply(new MetadataRecord.ConfigSet(ConfigResource.topic("t"), "flush.messages", "1"));
        publishToLoop();

        assertThat(produce(topic).errorCode()).isEqualTo(Errors.NONE.code());
        assertThat(host(topic, 0).log().recoveryPoint()).isEqualTo(1);
    }

    @Test
    void stopRightAfterTheCreationOfALargeTopicClosesEveryLog() throws IOException {
        create("large", 101);
        publisher.publish(quorum.get());
        turn();
        assertThat(loop.hosts()).hasSize(101).allMatch(host -> host.log() == null);

        List<CompletableFuture<Boolean>> closed = loop.hosts().stream()
                .map(host -> {
                    CompletableFuture<Boolean> done = new CompletableFuture<>();
                    host.close(done);
                    return done;
                })
                .toList();
        workUntil(() -> closed.stream().allMatch(CompletableFuture::isDone));

        assertThat(closed).allMatch(CompletableFuture::join);
        assertThat(folders("large")).hasSize(101);
    }

    @Test
    void largeTopicThatIsDeletedBeforeItTakesUpItsRolesLeavesNothing() throws IOException {
        create("large", 101);
        publisher.publish(quorum.get());
        turn();
        delete("large");
        TopicState again = withoutFolders("large", 1);

        assertThat(produce(again).errorCode()).isEqualTo(Errors.NONE.code());
        assertThat(loop.leaving()).isEmpty();
        assertThat(folders("large")).containsExactly("large-0");
    }
}
