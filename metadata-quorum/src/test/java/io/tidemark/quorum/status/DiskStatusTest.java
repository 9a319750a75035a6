package io.tidemark.quorum.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.DiskState;
import io.tidemark.model.metadata.DiskState.Status;
import io.tidemark.model.metadata.Floor;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.Site;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks how the status and health reports treat disks. Broker 1 has orders-0 in /a, and a second disk /b. The min ISR
 * is 1.
 */
@Tag("core")
class DiskStatusTest {
    private static final PartitionId ID = new PartitionId(new TopicId(1, 1), 0);

    private static ClusterStatus status(Status first, String target, Integer... isr) {
        List<MetadataRecord> records = new ArrayList<>();
        for (int id = 1; id <= 2; id++) {
            records.add(new MetadataRecord.BrokerRegistered(
                    id, 1, "i" + id, List.of("d" + id), List.of(), "", "", 1, 4, true));
            records.add(new MetadataRecord.BrokerUnfenced(id, 1));
        }
        PartitionState state = new PartitionState(
                ID,
                List.of(1, 2),
                List.of(isr),
                isr.length == 0 ? List.of(1) : List.of(),
                List.of(),
                isr.length == 0 ? -1 : isr[0],
                0,
                0,
                false,
                List.of(),
                List.of(),
                Floor.NONE,
                List.of(),
                1);
        records.add(new MetadataRecord.TopicCreated("orders", ID.topicId()));
        records.add(new MetadataRecord.PartitionCreated(state));
        records.add(new MetadataRecord.DisksChanged(
                1,
                1,
                "a",
                List.of(
                        new DiskState("a", "/a", first, false, 1_000, 250, ""),
                        new DiskState("b", "/b", Status.ONLINE, false, 1_000, 100, ""))));
        records.add(new MetadataRecord.ReplicasPlaced(1, new Site("a", target, 0), List.of(ID), false));
        ClusterImage image = ClusterImage.EMPTY.apply(
                1,
                new MetadataEntry(
                        -1, 0, new MetadataEntry.Cause("test", -1, -1, "", ""), records, new QuorumReply.Done()));
        return new ClusterStatus(
                List.of(), 101, image, List.of(new ClusterStatus.Partition("orders", state)), List.of());
    }

    @Test
    void statusShowsDisksAndMoves() {
        ClusterStatus status = status(Status.ONLINE, "b", 1, 2);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        new StatusText(new PrintStream(out, true, StandardCharsets.UTF_8)).print(status);
        assertThat(out.toString(StandardCharsets.UTF_8))
                .containsSubsequence(
                        "disk /a: online, 75 % of",
                        "1 replica, 1 moving out",
                        "disk /b: online, 90 % of",
                        "0 replicas, 1 moving in",
                        "orders-0: replica 1 moves from /a to /b");
        assertThat(StatusJson.of(status)).containsOnlyOnce("\"disks\"").contains("\"movesOut\":1");
        assertThat(status.problems()).isEmpty();
    }

    @Test
    void healthNamesWhatWaitsForAnOfflineDisk() {
        assertThat(status(Status.OFFLINE, "", 2).problems().toString())
                .contains("'tidemark disk online 1 /a'")
                .doesNotContain("last copy", "not rebuilt");
        assertThat(status(Status.GIVEN_UP, "", 2).problems().toString())
                .contains("not rebuilt since /a was given up: orders-0", "85 %");
        assertThat(status(Status.GIVEN_UP, "").problems().toString())
                .contains("last copy of orders-0", "when the disk of broker 1 is back")
                .doesNotContain("not rebuilt", "restart");
    }

    @Test
    void offlineReplicaIsNoCopy() {
        assertThat(SafeToStop.brokers(status(Status.ONLINE, "", 2, 1), List.of(2))
                        .safe())
                .isTrue();
        assertThat(SafeToStop.brokers(status(Status.OFFLINE, "", 2, 1), List.of(2))
                        .safe())
                .isFalse();
        assertThat(SafeToStop.brokers(status(Status.OFFLINE, "", 2), List.of(1, 2))
                        .safe())
                .isFalse();
    }

    @Test
    void offlineReplicaDoesNotKeepItsBrokerRunning() {
        SafeToStop answer = SafeToStop.brokers(status(Status.OFFLINE, ""), List.of(1));
        assertThat(answer.safe()).isTrue();
        assertThat(answer.notes()).singleElement().asString().contains("orders-0 on an offline disk");
        assertThat(SafeToStop.brokers(status(Status.ONLINE, ""), List.of(1)).safe())
                .isFalse();
    }
}
