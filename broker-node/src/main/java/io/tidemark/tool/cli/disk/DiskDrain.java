package io.tidemark.tool.cli.disk;

import com.google.common.util.concurrent.Uninterruptibles;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.tool.cli.common.Failure;
import io.tidemark.tool.cli.common.Progress;
import io.tidemark.tool.cli.common.Text;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.ReassignmentInProgressException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Runs {@code tidemark disk drain}: closes a log directory to new replicas (cordons it), and has the broker move its
 * replicas to its other directories. With {@code --wait} it polls until the directory is empty.
 */
@Command(name = "drain", description = "Cordons a disk, and moves its replicas to the broker's other disks.")
final class DiskDrain extends DiskOrder {
    /** The interval between polls. */
    private static final Duration LOOK = Duration.ofMillis(500);

    @Option(names = "--wait", description = "waits until it has no replica; the moves go on after Ctrl-C")
    private boolean await;

    /** The text of the progress line, which a timer thread reads. */
    private volatile String state = "";

    @Override
    void run(Directories directories) {
        String path = directories.path(typed);
        if (directories.all().size() == 1) {
            throw new Failure("broker " + broker + " has no other disk; 'tidemark retire " + broker + "' empties it");
        }
        boolean cordonedNow = directories.cordon(path, true);
        try {
            directories.order(OwnResource.DISK_DRAIN, path);
        } catch (KafkaException refused) {
            if (cordonedNow) {
                directories.cordon(path, false);
            }
            throw refused;
        }
        if (!await) {
            report(path, "draining", "; 'tidemark disk list " + broker + "' shows the progress");
            return;
        }
        try (Progress progress = new Progress(terminal, true, () -> state)) {
            while (!isEmpty(directories, path)) {
                Uninterruptibles.sleepUninterruptibly(LOOK);
            }
        }
        report(path, "drained", ", and takes no replicas until 'tidemark disk uncordon'");
    }

    private boolean isEmpty(Directories directories, String path) {
        Map<String, LogDirDescription> all = directories.all();
        LogDirDescription source = all.get(path);
        if (source == null || source.error() != null) {
            throw new Failure(
                    path + " went offline before it was empty; see 'tidemark disk online' and 'tidemark disk forget'");
        }
        int left = source.replicaInfos().size();
        state = Text.count(left, "replica") + " left";
        if (all.values().stream().allMatch(disk -> Directories.logs(disk, true) == 0)) {
            // The broker answers once the metadata has the finished moves. It retries failed ones, or says why it
            // cannot.
            directories.order(OwnResource.DISK_DRAIN, path);
        }
        return left == 0 && hasNoDeletedTopics(directories, path);
    }

    /** True if no log of a restorable deleted topic is left. DescribeLogDirs omits those logs. */
    private static boolean hasNoDeletedTopics(Directories directories, String path) {
        try {
            directories.order(OwnResource.DISK_EMPTY, path);
            return true;
        } catch (ReassignmentInProgressException e) {
            return false;
        }
    }
}
