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
import java.util.HashMap;
import java.util.Map;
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

    /**
     * The bytes that returning replicas, which may use half of the reserve, have written while a new replica had an answer
     * waiting for its write. The room for that answer was promised before, so those bytes do not count against it.
     */
    private final Map<Answer, Long> overtaken = new HashMap<>();

    /** The fetched records that a replica is writing, known by the offset at which they end. */
    private record Answer(PartitionHost host, long end) {
        Answer(PartitionHost host) {
            this(host, host.replica().stagedEnd());
        }
    }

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
        String folder = path.toString().endsWith(".log")
                ? path.getParent().getFileName().toString()
                : "";
        PartitionHost follower = followerWriting(folder);
        if (follower == null && !folder.endsWith("-future")) {
            return;
        }
        copied += bytes;
        long free = Collections.max(measured) - copied;
        long least = reserve;
        if (follower != null && follower.replica().isBeingAdded()) {
            least = Math.max(reserve / 2, reserve - overtaken.getOrDefault(new Answer(follower), 0L));
        } else if (follower != null) {
            least = reserve / 2;
            machine.process().hosts().stream()
                    .filter(host -> isCopying(host) && host.replica().isBeingAdded())
                    .forEach(host -> overtaken.merge(new Answer(host), (long) bytes, Long::sum));
        }
        if (free < least) {
            machine.sim()
                    .checks()
                    .breached(new Violation(
                            "D13",
                            "broker " + machine.id() + " copies " + bytes + " bytes to " + volume.root
                                    + ", which leaves " + free + " free of a reserve of " + reserve));
        }
    }

    /**
     * Returns null unless a follower outside the ISR is writing to that folder. The name alone does not tell: an open file
     * keeps its path when its topic is renamed, and another topic may have that path now.
     */
    private PartitionHost followerWriting(String folder) {
        if (machine.up() && !folder.isEmpty()) {
            for (PartitionHost host : machine.process().hosts()) {
                if (isCopying(host) && !host.paused() && host.name().toString().equals(folder)) {
                    return host;
                }
            }
        }
        return null;
    }

    /** True if the replica follows outside the ISR, and has fetched records that it has not written yet. */
    private boolean isCopying(PartitionHost host) {
        return !host.failed()
                && host.replica() != null
                && host.directory().path().equals(volume.root)
                && host.replica().role().fetchMayWait()
                && host.replica().role().fetchWaitsForSync();
    }
}
