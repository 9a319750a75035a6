package io.tidemark.broker.sim;

import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.broker.storage.log.SimDisk;
import io.tidemark.model.PartitionId;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The segment files of one replica as they are on its machine, whether its broker runs or not.
 *
 * @param segments in the order of their offsets; none if the machine has no such log on a sound disk
 */
record StoredLog(Machine machine, List<Path> segments) {
    /** So many bytes of a batch are left by a cut: its offset and its length. */
    private static final int TORN_BYTES = 12;

    /** A whole batch, and its place in the files. */
    record Entry(Path file, int position, int bytes, long base, long next, int epoch) {}

    static StoredLog of(Machine machine, PartitionId id) {
        PartitionHost host = machine.serving(id);
        Optional<Path> folder = host != null
                ? Optional.of(Machine.ROOT.resolve(machine.folder(host)))
                        .filter(path -> isSound(machine, machine.volume(path)))
                : machine.volumes.stream()
                        .filter(volume -> isSound(machine, volume))
                        .flatMap(volume -> machine.folder(volume.root, id, "-" + id.partition()).stream())
                        .findFirst();
        return new StoredLog(
                machine,
                folder.stream().flatMap(path -> machine.segments(path).stream()).toList());
    }

    private static boolean isSound(Machine machine, Volume volume) {
        return !machine.sim().hasDisks() || !volume.broken();
    }

    /** Returns the batches of each file up to the first one that is torn or damaged. */
    List<Entry> batches() {
        List<Entry> batches = new ArrayList<>();
        for (Path segment : segments) {
            ByteBuffer file = machine.file(segment);
            for (int at = 0; file.limit() - at >= BatchHeader.SIZE; ) {
                BatchHeader header = BatchHeader.read(file, at);
                int size = header.sizeInBytes();
                if (size < BatchHeader.SIZE
                        || size > file.limit() - at
                        || !BatchHeader.checksumMatches(file, at, size)) {
                    break;
                }
                batches.add(
                        new Entry(segment, at, size, header.baseOffset(), header.nextOffset(), header.leaderEpoch()));
                at += size;
            }
        }
        return batches;
    }

    /** Returns the batches before the first gap. A recovery need not keep the others. */
    List<Entry> unbroken() {
        List<Entry> batches = batches();
        int count = Math.min(1, batches.size());
        while (count < batches.size() && batches.get(count).base == batches.get(count - 1).next) {
            count++;
        }
        return batches.subList(0, count);
    }

    long end() {
        return batches().stream().mapToLong(Entry::next).max().orElse(0);
    }

    /** Returns the end of the last batch that no loss of power can take. */
    long syncedEnd() {
        return batches().stream()
                .filter(batch ->
                        batch.position + batch.bytes <= disk(batch.file).syncedSize(batch.file))
                .mapToLong(Entry::next)
                .max()
                .orElse(0);
    }

    /** Takes all unsynced bytes, as the worst loss of power does. */
    void loseUnsynced() {
        segments.forEach(file -> disk(file).cut(file, disk(file).syncedSize(file)));
    }

    /** Ends the log within the first batch that ends behind that offset. No process may run. */
    void cutAt(long offset) {
        batches().stream().filter(batch -> batch.next > offset).findFirst().ifPresent(torn -> {
            disk(torn.file).cut(torn.file, torn.position + TORN_BYTES);
            segments.stream().filter(file -> file.compareTo(torn.file) > 0).forEach(disk(torn.file)::lose);
            machine.damaged("cut copy", torn.file + " at " + torn.base);
        });
    }

    private SimDisk disk(Path file) {
        return machine.volume(file).disk;
    }
}
