package io.tidemark.broker.sim;

import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.model.PartitionId;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Reads the batches of one partition that the brokers have set aside (B27), directly from their files. */
final class SetAsideFiles {
    /** True if the history has other batches than the files. */
    private final boolean compacted;

    private final List<BatchHeader> batches = new ArrayList<>();
    private final List<String> directories = new ArrayList<>();

    SetAsideFiles(Simulation sim, String topic, PartitionId id) {
        this.compacted = sim.compacts(topic) || MirrorWork.covers(topic);
        for (int broker = 1; broker <= sim.profile().brokers(); broker++) {
            Machine machine = sim.machine(broker);
            for (Path directory : machine.volumes.stream()
                    .map(volume -> volume.root.resolve("set-aside"))
                    // The topic may have had another name when its records were set aside.
                    .flatMap(all -> machine.names(all).stream().map(all::resolve))
                    .flatMap(folder -> machine.names(folder).stream().map(folder::resolve))
                    .toList()) {
                String range = directory.getFileName().toString();
                if (range.startsWith(id.partition() + "." + id.topicId() + ".") && !range.endsWith(".tmp")) {

                    directories.add("broker " + broker + " " + directory);
                    machine.names(directory).forEach(name -> read(machine.file(directory.resolve(name))));
                }
            }
            machine.volumes.forEach(volume -> readKeptFolders(machine, volume.root, id));
        }
    }

    /** A disk that has no room for a copy keeps the whole log. */
    private void readKeptFolders(Machine machine, Path root, PartitionId id) {
        for (String name : machine.names(root)) {
            if (KeptFolders.isOf(id, name, "-unknown")) {
                Path folder = root.resolve(name);
                directories.add("broker " + machine.id() + " " + folder);
                machine.segments(folder).forEach(file -> read(wholeBatches(machine.file(file))));
            }
        }
    }

    /** A loss of power can tear the unsynced end of a kept log. */
    private static ByteBuffer wholeBatches(ByteBuffer file) {
        int at = 0;
        while (file.limit() - at >= BatchHeader.SIZE) {
            int size = BatchHeader.read(file, at).sizeInBytes();
            if (size < BatchHeader.SIZE || size > file.limit() - at || !BatchHeader.checksumMatches(file, at, size)) {
                break;
            }
            at += size;
        }
        return file.slice(0, at);
    }

    private void read(ByteBuffer file) {
        for (int at = 0; at < file.limit(); ) {
            BatchHeader header = BatchHeader.read(file, at);
            if (!BatchHeader.checksumMatches(file, at, header.sizeInBytes())) {
                throw new Violation("set aside", directories.getLast() + " is damaged at " + header);
            }
            batches.add(header);
            at += header.sizeInBytes();
        }
    }

    /** True if a file has this batch, or what compaction has made of it. */
    boolean have(PartitionHistory.Batch wanted) {
        return batches.stream()
                .anyMatch(batch -> batch.leaderEpoch() == wanted.epoch()
                        && batch.baseOffset() <= wanted.base()
                        && batch.nextOffset() >= wanted.next()
                        && (compacted || batch.crc() == wanted.checksum()));
    }

    @Override
    public String toString() {
        return directories.toString();
    }
}
