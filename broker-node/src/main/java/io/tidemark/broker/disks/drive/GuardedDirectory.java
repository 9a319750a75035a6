package io.tidemark.broker.disks.drive;

import io.tidemark.broker.storage.directory.DiskRoom;
import io.tidemark.broker.storage.directory.SpareFolder;
import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.io.DiskGuard;
import io.tidemark.broker.storage.io.Gate;
import io.tidemark.broker.storage.io.GuardedDisk;
import io.tidemark.broker.storage.io.OffsetIndex;
import io.tidemark.broker.storage.io.RoutedIndex;
import io.tidemark.node.DirectoryException;
import io.tidemark.node.DirectoryIdentity;
import io.tidemark.node.DiskSpace;
import io.tidemark.node.NodeDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An {@link OpenDirectory} of a broker that has several, and so outlives its failure. Every call to its disk passes a
 * {@link DiskGuard}, which finds calls that hang and refuses new ones after a failure. Its close also frees the open
 * files and the lock, so that the disk can be replaced while the broker runs.
 */
final class GuardedDirectory extends OpenDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(GuardedDirectory.class);

    GuardedDirectory(DrivePorts ports, Path root, DiskGuard guard) {
        super(ports, root, guard, guard);
    }

    @Override
    Disk guarded(Disk plain) {
        return new GuardedDisk(plain, guard);
    }

    @Override
    OffsetIndex guarded(OffsetIndex plain) {
        return new RoutedIndex(guard, () -> plain);
    }

    @Override
    void measure(DiskRoom room) throws IOException {
        room.measure(() -> gate.get(() -> DiskSpace.of(root)));
    }

    /** Nothing must be written to an empty mount point. */
    @Override
    void requireMounted() throws IOException {
        gate.run(() -> Files.size(root.resolve(DirectoryIdentity.FILE)));
    }

    @Override
    String logPrefix() {
        return root + ": ";
    }

    @Override
    List<SpareFolder> attach(Gate.Query<NodeDirectory> lock) throws IOException {
        super.attach(lock);
        return SpareFolder.list(disk, root);
    }

    @Override
    void judged(long brokerEpoch) throws IOException {
        // The directory writes the same file under this lock when its first log is tiered.
        synchronized (directory().files()) {
            gate.run(node::markAsOneOfSeveral);
        }
        super.judged(brokerEpoch);
    }

    @Override
    public synchronized void close() {
        super.close();
        if (disk instanceof GuardedDisk guarded) {
            guarded.closeFiles();
        }
        if (node != null && !(node == ports.node() && ports.sharesNode())) {
            try {
                node.close();
            } catch (DirectoryException e) {
                LOG.debug("the lock of {} went with its descriptor", root, e);
            }
        }
    }
}
