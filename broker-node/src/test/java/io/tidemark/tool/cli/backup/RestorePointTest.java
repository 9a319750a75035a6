package io.tidemark.tool.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.tool.backup.create.ScriptedCluster;
import io.tidemark.tool.backup.format.Backups;
import io.tidemark.tool.backup.format.Summary;
import io.tidemark.tool.backup.restore.TopicBackup;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** Which backup the options of a restore choose (W11). */
@Tag("cluster")
class RestorePointTest {
    private final ScriptedCluster cluster = new ScriptedCluster();

    private Summary choose(String... options) throws IOException {
        RestorePoint point = CommandLine.populateCommand(new RestorePoint(), options);
        point.checkUsage();
        return point.choose(cluster.backups(), cluster.backups().list(cluster.notes::add))
                .backup();
    }

    @Test
    void backupThatMayTearTransactionsIsRestoredOnlyByItsId() throws IOException {
        cluster.backUp();
        cluster.problems = List.of("a hold has expired");
        Summary torn = cluster.backUp();
        assertThatThrownBy(this::choose)
                .hasMessageContainingAll("a hold has expired", "--id 2", "--id 1 is the complete one");
        assertThat(choose("--id", "2")).isEqualTo(torn);
    }

    @Test
    void laterBackupFromASlowClockIsNotTakenForAnEarlierOne() throws IOException {
        cluster.sleep(30_000);
        Summary wanted = cluster.backUp();
        cluster.sleep(60_000);
        cluster.backUp();
        cluster.sleep(-90_000);
        Summary newest = cluster.backUp();
        assertThat(choose("--at", "1970-01-01T00:01:00Z")).isEqualTo(wanted);
        assertThat(choose()).isEqualTo(newest);
    }

    @Test
    void partitionThatWasEmptiedAfterTheExactTimeComesFromTheEarlierBackup() throws IOException {
        ScriptedCluster.Log log = cluster.topic("orders").append(1);
        byte[] batch = log.bytes();
        Summary earlier = cluster.backUp();
        log.append(1).deleteBelow(4);
        Backups backups = cluster.backups();
        TopicBackup source = new RestorePoint.Choice(earlier, cluster.backUp(), earlier.timeMs() + 1)
                .sources(backups, backups.load(earlier.id()), name -> true, cluster.notes::add)
                .get(0);
        assertThat(source.topic().partitions().get(0).start()).isZero();
        assertThat(backups.read(source.catalog(), log.id, 0).next().batches()).isEqualTo(ByteBuffer.wrap(batch));
        assertThat(cluster.notes).last().asString().contains("orders", "end as in the earlier one");
    }
}
