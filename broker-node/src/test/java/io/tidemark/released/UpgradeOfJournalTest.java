package io.tidemark.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.drill.AckLedger;
import io.tidemark.drill.ReadBack;
import io.tidemark.drill.ReadRecord;
import io.tidemark.drill.SteadyWriter;
import io.tidemark.node.DirectoryIdentity;
import io.tidemark.server.ProcessCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The last release knows no journal, so it must open a directory only if all records are in the segments. There is one broker,
 * because another replica would hide a loss.
 */
@Tag("long")
class UpgradeOfJournalTest {
    private static final TopicPartition ORDERS = new TopicPartition(ProcessCluster.TOPIC, 0);
    private static final String WITH_JOURNAL = "tidemark.format.version=4";

    @TempDir
    Path data;

    private final List<ReadRecord> acked = new ArrayList<>();

    @Test
    void releaseOpensTheDirectoryAfterAnOrderlyStopAndRefusesItAfterAKill() throws Exception {
        Release release = Release.require(Release.LAST, data);
        try (ProcessCluster cluster = ProcessCluster.ofOneBroker(data, "set all min.insync.replicas=1")) {
            cluster.succeeds("format", release);
            cluster.succeeds("up", release);
            try (Admin admin = cluster.admin()) {
                admin.createTopics(List.of(new NewTopic(ORDERS.topic(), 1, (short) 1)))
                        .all()
                        .get();
            }
            cluster.succeeds("down", release);

            cluster.succeeds("up");
            endUnderLoad(cluster, "down");
            assertThat(directory().resolve("journal")).doesNotExist();
            cluster.succeeds("up", release);
            checkRecords(cluster);

            cluster.succeeds("stop 1 --force", release);
            cluster.succeeds("start 1");
            endUnderLoad(cluster, "kill 1");
            ProcessCluster.Run refused = cluster.run(release.script("cluster.sh"), "start 1", release.environment());
            assertThat(refused.status()).as(refused.output()).isNotZero();
            assertThat(refused.output()).contains(WITH_JOURNAL + ", but this version knows only");

            // The manual's remedy.
            cluster.succeeds("start 1");
            cluster.succeeds("stop 1 --force");
            cluster.succeeds("start 1", release);
            checkRecords(cluster);
        }
    }

    private Path directory() {
        return data.resolve("cluster/broker-1");
    }

    /** Runs the command while a producer writes, once the broker has acknowledged records beside its journal. */
    private void endUnderLoad(ProcessCluster cluster, String command) throws Exception {
        AckLedger ledger = new AckLedger();
        SteadyWriter writer = new SteadyWriter(ORDERS, ledger, 500, SteadyWriter.impatient(cluster.bootstrap()));
        writer.start();
        try {
            Awaitility.await("the journal")
                    .atMost(ProcessCluster.PATIENCE)
                    .until(() -> Files.readString(directory().resolve(DirectoryIdentity.FILE))
                            .contains(WITH_JOURNAL));
            long wanted = ledger.ackedCount() + 500;
            Awaitility.await("further acks").atMost(ProcessCluster.PATIENCE).until(() -> ledger.ackedCount() >= wanted);
            cluster.succeeds(command);
        } finally {
            writer.abandon();
        }
        ledger.acks().forEach((number, offset) -> acked.add(new ReadRecord(offset, number)));
    }

    private void checkRecords(ProcessCluster cluster) {
        assertThat(ReadBack.all(cluster.bootstrap(), ORDERS, acked.getLast().offset() + 1))
                .containsAll(acked);
    }
}
