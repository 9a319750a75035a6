package io.tidemark.quorum.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.PartitionId;
import io.tidemark.model.codec.SnapshotCodec;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.DiskReport;
import io.tidemark.model.metadata.DiskState;
import io.tidemark.model.metadata.DiskState.Status;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.Site;
import io.tidemark.model.metadata.TopicState;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks how the tool for the metadata log shows disks. Broker 1 moves orders-1 from /a to /b. Then /a fails, and
 * orders-0 is rebuilt on /b.
 */
@Tag("core")
class DiskHistoryTest {
    @TempDir
    private Path root;

    private ClusterImage last;
    private long revision;
    private long calm;
    private long failed;

    @BeforeEach
    void write() throws Exception {
        try (FixtureLog log = new FixtureLog(root)) {
            log.run(new QuorumCommand.Bootstrap(MetadataLevel.LOWEST, Map.of()));
            for (int id = 1; id <= 2; id++) {
                long epoch = log.run(QuorumCommand.RegisterBroker.of(
                        FixtureLog.CLUSTER,
                        id,
                        "i" + id,
                        List.of(new Endpoint("PLAINTEXT", "127.0.0.1", 9000 + id)),
                        "",
                        new DiskReport.All(List.of(disk(id == 1 ? "a" : "c", Status.ONLINE, 900)), true)));
                log.append(new MetadataEntry(
                        log.image().tip(),
                        FixtureLog.NOON,
                        new MetadataEntry.Cause("UnfenceBroker", id, epoch, "", ""),
                        List.of(new MetadataRecord.BrokerUnfenced(id, epoch)),
                        new QuorumReply.Done()));
            }
            log.createTopic("orders", List.of(List.of(1, 2), List.of(1, 2)));
            TopicState topic = log.image().topic("orders");
            report(log, Status.ONLINE, Map.of(), "disk /b is online");
            calm = report(log, Status.ONLINE, Map.of(), "the free space");
            report(log, Status.ONLINE, Map.of(topic.partition(1).id(), new Site("a", "b", 0)), "a move");
            report(log, Status.ONLINE, Map.of(topic.partition(1).id(), Site.in("b")), "a move");
            failed = report(log, Status.OFFLINE, Map.of(), "disk /a is offline: EIO");
            log.run(new QuorumCommand.RebuildReplicas(
                    1, Map.of(topic.partition(0).id(), Site.in("b"))));
            log.snapshot();
            last = log.committed().image();
        }
    }

    private long report(FixtureLog log, Status first, Map<PartitionId, Site> sites, String reason) {
        revision++;
        return log.run(new QuorumCommand.ReportDisks(
                1,
                log.image().broker(1).epoch(),
                revision,
                List.of(disk("a", first, 900), disk("b", Status.ONLINE, 900 - revision)),
                sites,
                reason));
    }

    private static DiskReport disk(String id, Status status, long free) {
        return new DiskReport(new DiskState(id, "/" + id, status, false, 1_000, free, "boot"), List.of());
    }

    private String run(Object... words) {
        Tool tool = Tool.run(
                Stream.concat(Stream.of(words), Stream.of("--dir", root)).toArray());
        assertThat(tool.status()).as(tool.err() + tool.out()).isZero();
        return tool.out();
    }

    @Test
    void dumpHasAllFieldsAndFiltersPlacements() {
        assertThat(run("dump", "--broker", 1))
                .contains(
                        "DisksChanged broker=1 revision=5 first=a",
                        "id=a,path=/a,state=offline,cordoned=false,diskBytes=1000,diskFreeBytes=900,bootEvidence=boot",
                        "directory=a target=b placedMs=0 renewed=false partitions=[orders-1]",
                        "renewed=true");
        assertThat(run("dump", "--json", "--topic", "orders-0"))
                .contains("\"partitions\":[\"orders-0\"]")
                .doesNotContain("orders-1", "DisksChanged");
        assertThat(run("dump", "--broker", 2)).doesNotContain("ReplicasPlaced", "DisksChanged");
    }

    @Test
    void whyTellsCausesSitesAndRenewedEpochs() {
        assertThat(run("why", "orders-0"))
                .containsSubsequence(
                        "broker 1 reports: disk /a is offline: EIO; leader 1 -> 2",
                        "replica 1 is in /a, which is offline",
                        "broker 1 rebuilds the replicas of /a",
                        "leader 2 again, leader epoch 1 -> 2",
                        "replica 1 is in /b")
                .doesNotContain("free space", "a move");
        assertThat(run("why", "orders-1"))
                .contains("replica 1 moves from /a to /b")
                .doesNotContain("EIO");
        assertThat(List.of(run("why", "--entries"), run("why", "orders", "--entries")))
                .allSatisfy(story -> assertThat(story)
                        .contains("orders-1: replica 1 moves from /a to /b", "EIO", "orders-0: leader 2 again")
                        .doesNotContain("free space"));
    }

    @Test
    void showAndDiffHaveDisksAndSites() {
        assertThat(run("show", "--at", failed))
                .contains("disk /a id=a: offline, 10 % of", "replica 1 is in /a, which is offline")
                .doesNotContain("replica 2 is");
        assertThat(run("show", "--json", "--at", failed)).contains("\"state\":\"offline\"", "\"offlineDisk\":\"/a\"");
        assertThat(Tool.run("diff", calm, failed, "--dir", root).out())
                .contains(
                        "~ disk /a (a) of broker 1: state online -> offline",
                        "~ replica orders-1 on broker 1: directory /a -> /b");
    }

    @Test
    void verifiedLogExportsItsDisks(@TempDir Path out) throws Exception {
        assertThat(run("verify", "--json")).contains("\"sound\":true");
        run("export", out.resolve("image"));
        ClusterImage read = SnapshotCodec.decode(Files.readAllBytes(out.resolve("image")));
        assertThat(read.disks().of(1)).isEqualTo(last.disks().of(1));
        assertThat(read.digest()).isEqualTo(last.digest());
    }
}
