package io.tidemark.server;

import com.google.common.util.concurrent.RateLimiter;
import io.tidemark.broker.controllers.link.QuorumLink;
import io.tidemark.broker.disks.drive.DataDrive;
import io.tidemark.broker.storage.directory.DataDirectory;
import io.tidemark.broker.storage.log.Segment;
import io.tidemark.node.ClockFile;
import io.tidemark.node.ClusterClock;
import io.tidemark.node.FindingKind;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The {@link Part} that keeps the broker's {@link ClusterClock} going, and its memory in every data directory (R3.18). */
final class ClockWiring implements Part {
    private static final Logger LOG = LoggerFactory.getLogger(ClockWiring.class);

    private final BrokerContext broker;
    private final List<DataDrive> drives;
    private final QuorumLink link;
    /** A clock stays wrong until an operator sets it, so the warning is logged only every ten minutes. */
    private final RateLimiter complaints = RateLimiter.create(1.0 / 600);

    /** Until most controllers have answered, the broker may have heard only the one that shares its wrong clock. */
    private volatile boolean heard;

    ClockWiring(BrokerContext broker, List<DataDrive> drives, QuorumLink link) {
        this.broker = broker;
        this.drives = drives;
        this.link = link;
        List<DataDrive> usable = drives.stream().filter(DataDrive::usable).toList();
        usable.stream()
                .flatMap(drive -> file(drive).read().stream())
                .max(Comparator.comparingLong(memory -> memory.time().nowMs()))
                .ifPresentOrElse(
                        broker.clock()::recall,
                        () -> broker.clock().recallWrites(usable.stream().flatMapToLong(ClockWiring::writesIn)));
    }

    /** Other files, such as the lock, may have been written since the broker last ran. */
    private static LongStream writesIn(DataDrive drive) {
        return ClockFile.writesIn(
                drive.path(), name -> name.equals(DataDirectory.HIGH_WATERMARKS) || Segment.baseOf(name) >= 0);
    }

    private static ClockFile file(DataDrive drive) {
        return new ClockFile(drive.path().resolve(ClockFile.OF_BROKER));
    }

    @Override
    public void register(Registry registry) {
        ClusterClock clock = broker.clock();
        registry.health()
                .findings()
                .warnings(
                        FindingKind.CLOCK_WRONG, () -> clock.warning().stream().toList());
        registry.jobs().every(ClusterClock.COMPARE_MS, "compare the clocks", () -> {
            compare();
            clock.warning().filter(warning -> complaints.tryAcquire()).ifPresent(LOG::warn);
        });
        for (DataDrive drive : drives) {
            ClockFile file = file(drive);
            registry.jobs().lookEvery(drive, ClockFile.WRITE_MS, "note the time", () -> file.write(clock.memory()));
        }
    }

    /** Does not block. The result completes once most controllers have answered, or all have failed to. */
    CompletableFuture<Void> compare() {
        return link.compareClocks(broker.id(), broker.clock())
                .thenAccept(mostAnswered -> {
                    if (mostAnswered || heard) {
                        heard = true;
                        broker.clock().judge();
                    }
                })
                .toCompletableFuture();
    }
}
