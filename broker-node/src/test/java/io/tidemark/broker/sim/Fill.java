package io.tidemark.broker.sim;

import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.storage.log.SimDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.Random;

/**
 * The size of a small disk that fills up with segments and with other files. Checks D13: no copy of a replica takes the disk
 * past its reserve. A broker cannot know what others have written since it measured, and a write may be under way for some
 * time, so a copy is judged by the best of the last measurements, less what copies have written since.
 */
final class Fill {
    private static final int MEASUREMENTS = 4;

    final long reserve;
    long capacity;

    private final Machine machine;
    private final Volume volume;
    /** The free bytes of each measurement, plus {@link #copied} at its time. */
    private final Deque<Long> measured = new ArrayDeque<>();

    private long copied;

    Fill(Machine machine, Volume volume, Random random) {
        this.machine = machine;
        this.volume = volume;
        this.capacity = (32L << 10) << random.nextInt(5);
        this.reserve = capacity / (4 + random.nextInt(12));
    }

    /** Returns the free bytes, and notes that the broker knows them. */
    long measure() {
        long free = Math.max(0, capacity - volume.ballast - segmentBytes());
        measured.addLast(free + copied);
        if (measured.size() > MEASUREMENTS) {
            measured.removeFirst();
        }
        return free;
    }

    /** Lets other files take all but that many bytes. */
    void leave(long free) {
        volume.ballast = Math.max(0, capacity - segmentBytes() - free);
    }

    private long segmentBytes() {
        SimDisk disk = volume.disk;
        long sum = 0;
        try {
            for (String name : disk.list(volume.root)) {
                Path folder = volume.root.resolve(name);
                if (disk.view(folder) == null) {
                    for (String file : disk.list(folder)) {
                        ByteBuffer content = file.endsWith(".log") ? disk.view(folder.resolve(file)) : null;
                        sum += content == null ? 0 : content.remaining();
                    }
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return sum;
    }

    void beforeWrite(Path path, int bytes) {
        long least = path.toString().endsWith(".log")
                ? mustStayFree(path.getParent().getFileName().toString())
                : -1;
        if (least < 0) {
            return;
        }
        copied += bytes;
        long free = Collections.max(measured) - copied;
        if (free < least) {
            machine.sim()
                    .checks()
                    .breached(new Violation(
                            "D13",
                            "broker " + machine.id() + " copies " + bytes + " bytes to " + volume.root
                                    + ", which leaves " + free + " free of a reserve of " + reserve));
        }
    }

    /** Returns -1 if a write to that folder is no copy. */
    private long mustStayFree(String folder) {
        if (folder.endsWith("-future")) {
            return reserve;
        } else if (machine.up()) {
            for (PartitionHost host : machine.process().hosts()) {
                if (host.name().toString().equals(folder)
                        && host.directory().path().equals(volume.root)
                        && !host.failed()
                        && !host.paused()
                        && host.replica() != null
                        && host.replica().fetchMayWait()) {
                    return host.replica().isBeingAdded() ? reserve : reserve / 2;
                }
            }
        }
        return -1;
    }
}
