package io.tidemark.broker.sim;

import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.model.PartitionId;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Deletes segment files of one machine, and keeps their bytes for {@link LogContent}. The checks of a replica then go
 * on with the batches that its repair must bring back. No client is served from these bytes.
 */
final class SegmentLosses {
    /** The segments that a step can name. */
    static final List<String> PLACES = List.of("first", "middle", "last");

    private record Lost(PartitionId id, ByteBuffer bytes) {}

    private final Machine machine;
    /** The newest first. */
    private final Deque<Lost> lost = new ArrayDeque<>();

    SegmentLosses(Machine machine) {
        this.machine = machine;
    }

    /**
     * Notes the folders of the running broker's logs. The returned task deletes one segment, once that broker is down.
     */
    Runnable prepare(String place, Chance chance) {
        if (!PLACES.contains(place)) {
            throw new IllegalArgumentException("a lost segment is one of " + PLACES + ", not " + place);
        }
        Map<PartitionId, Path> folders = new TreeMap<>();
        for (PartitionHost host : machine.up() ? machine.process().hosts() : List.<PartitionHost>of()) {
            if (!host.failed()
                    && host.state() != null
                    && host.state().replicas().size() > 1) {
                folders.put(host.id(), Machine.ROOT.resolve(machine.folder(host)));
            }
        }
        return () -> {
            folders.values().removeIf(folder -> candidates(folder, place).isEmpty());
            if (!folders.isEmpty()) {
                PartitionId id = chance.of(List.copyOf(folders.keySet()));
                lose(id, chance.of(candidates(folders.get(id), place)), place);
            }
        };
    }

    private List<Path> candidates(Path folder, String place) {
        List<Path> all = machine.segments(folder);
        int count = all.size();
        return switch (place) {
            case "first" -> count < 2 ? List.of() : all.subList(0, 1);
            case "middle" -> count < 3 ? List.of() : all.subList(1, count - 1);
            default -> all.subList(Math.max(0, count - 1), count);
        };
    }

    private void lose(PartitionId id, Path file, String place) {
        ByteBuffer bytes = machine.file(file);
        lost.addFirst(new Lost(id, ByteBuffer.allocate(bytes.limit()).put(bytes).flip()));
        // A later loss of power must not take the note of the segments too, see needsNote.
        machine.volume(file).disk.keepNames(file.getParent());
        machine.volume(file).disk.lose(file);
        machine.damaged("lost " + place + " segment", file.toString());
    }

    /**
     * True if this file is a note of segments (G3.14) on a machine that has lost one. docs/reference/storage.md says
     * that the loss of both can go unnoticed.
     */
    boolean needsNote(String file) {
        return !lost.isEmpty() && file.endsWith(".segments.cleaned");
    }

    /**
     * True if this is the folder of a damaged log that has lost a segment here. A broker whose repair keeps failing
     * copies the partition again, and leaves that folder to the operator.
     */
    boolean explainsDamaged(String folder) {
        return lost.stream().anyMatch(one -> KeptFolders.isOf(one.id, folder, "-damaged"));
    }

    /** True if this machine has lost a segment of that partition. */
    boolean hasLost(PartitionId id) {
        return lost.stream().anyMatch(one -> one.id.equals(id));
    }

    static boolean lacksSegment(PartitionHost host) {
        return !host.failed()
                && host.replica() != null
                && !host.log().damage().lost().isEmpty();
    }

    /** Returns the lost batch that contains this offset; null if there is none. */
    ByteBuffer batchAt(PartitionId id, long offset) {
        for (Lost one : lost) {
            ByteBuffer file = one.bytes;
            for (int at = 0; one.id.equals(id) && file.limit() - at >= BatchHeader.SIZE; ) {
                BatchHeader header = BatchHeader.read(file, at);
                int size = header.sizeInBytes();
                if (size < BatchHeader.SIZE || size > file.limit() - at || header.baseOffset() > offset) {
                    break;
                } else if (header.nextOffset() > offset) {
                    return file.slice(at, size);
                }
                at += size;
            }
        }
        return null;
    }
}
