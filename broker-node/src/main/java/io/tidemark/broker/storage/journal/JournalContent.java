package io.tidemark.broker.storage.journal;

import com.google.common.primitives.ImmutableLongArray;
import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.io.UnreadableException;
import io.tidemark.model.PartitionId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The entries that a run has left in its journal, by log. Only their places are kept in memory. All methods block, and several
 * threads may read entries at the same time.
 *
 * <p>One frame is written at a time. So a bad frame is the torn end only if no frame with a higher number follows anywhere.
 * Otherwise it is damage, and so is a file that is missing, short or unreadable (J8).
 */
public final class JournalContent implements AutoCloseable {
    /** The content of a directory without a journal. */
    public static final JournalContent NONE = new JournalContent();

    /** Whole batches with the offsets from {@code from} to {@code to}, which were appended to that segment. */
    public record Entry(long segmentBase, long from, long to, ByteBuffer batches) {}

    /** Receives entries in their order, until it returns false. */
    public interface Visitor {
        boolean accept(Entry entry) throws IOException;
    }

    /** The entries of one log under one stamp. */
    private static final class Entries {
        /** Each has the index of its file in the upper half, and its position in the lower one. */
        private final ImmutableLongArray.Builder places = ImmutableLongArray.builder();

        private long end;
        private boolean fromZero;
    }

    private final List<Disk.File> files = new ArrayList<>();
    private final Map<PartitionId, Map<Long, Entries>> logs = new HashMap<>();
    private ByteBuffer frame = ByteBuffer.allocate(Frame.HEADER_BYTES);
    private long nextFrame;
    private long bytes;
    private String damage;

    private JournalContent() {}

    /** Reads the journal of a data directory whose format says that it has one. */
    public static JournalContent read(Disk disk, Path root) throws IOException {
        JournalContent content = new JournalContent();
        Optional<JournalState> state = JournalState.read(disk, root);
        if (state.isEmpty()) {
            content.damaged(JournalState.pathIn(root) + " is missing or damaged");
            return content;
        }
        content.nextFrame = state.get().firstFrame();
        try {
            for (int file : state.get().files()) {
                content.scan(disk, JournalState.pathOf(root, file), state.get());
            }
        } catch (IOException | RuntimeException e) {
            content.close();
            throw e;
        }
        return content;
    }

    /** Reads through the page cache. If that has more than the device, the replay only saves more records. */
    private void scan(Disk disk, Path path, JournalState state) throws IOException {
        try {
            files.add(disk.open(path));
        } catch (NoSuchFileException e) {
            damaged(path + " is missing");
            return;
        }
        long size = Math.min(files.getLast().size(), state.fileBytes());
        if (size < state.fileBytes()) {
            damaged(path + " is too short");
        }
        for (int at = 0; at < size; ) {
            int length = 0;
            try {
                length = take(path, at, state);
            } catch (UnreadableException e) {
                damaged(path + " cannot be read at position " + at);
            }
            at += Frame.padded(Math.max(1, length), state.blockBytes());
        }
    }

    /** Returns the length of the frame at this position of the last file; 0 unless a whole and needed one begins there. */
    private int take(Path path, int at, JournalState state) throws IOException {
        Disk.File file = files.getLast();
        if (file.read(frame.clear().limit(Frame.HEADER_BYTES), at) < Frame.HEADER_BYTES) {
            return 0;
        }
        int length = Frame.lengthOf(frame, state.id());
        if (length < 0 || length > state.fileBytes() - at || Frame.numberOf(frame) < nextFrame) {
            return 0;
        }
        frame = frame.capacity() < length ? ByteBuffer.allocate(length) : frame;
        if (file.read(frame.clear().limit(length), at) < length || !Frame.isWhole(frame, length)) {
            return 0;
        }
        if (Frame.numberOf(frame) > nextFrame) {
            damaged("frames are missing or damaged before position " + at + " of " + path);
        }
        nextFrame = Frame.numberOf(frame) + 1;
        for (frame.position(Frame.HEADER_BYTES); frame.hasRemaining(); ) {
            long place = (long) (files.size() - 1) << Integer.SIZE | (at + frame.position());
            Frame.Entry entry = Frame.getEntryHeader(frame);
            Entries entries = logs.computeIfAbsent(entry.id(), _ -> new HashMap<>())
                    .computeIfAbsent(entry.stamp(), _ -> new Entries());
            entries.places.add(place);
            entries.end = entry.to();
            entries.fromZero |= entry.from() == 0;
            bytes += entry.length();
            frame.position(frame.position() + entry.length());
        }
        return length;
    }

    private void damaged(String what) {
        damage = damage == null ? what : damage;
    }

    /** Describes the first damage; empty if the journal has all that its run has acknowledged. */
    public Optional<String> damage() {
        return Optional.ofNullable(damage);
    }

    /** The bytes of the batches in all entries. */
    public long bytes() {
        return bytes;
    }

    /** Returns the end offset of the last entry of a log with this stamp; 0 if it has none. */
    public long end(PartitionId id, long stamp) {
        Entries entries = logs.getOrDefault(id, Map.of()).get(stamp);
        return entries == null ? 0 : entries.end;
    }

    /** True if the entries of a log with this stamp begin at offset 0. */
    public boolean hasFirstBatch(PartitionId id, long stamp) {
        Entries entries = logs.getOrDefault(id, Map.of()).get(stamp);
        return entries != null && entries.fromZero;
    }

    /** Returns the highest end offset of the partition's entries under any stamp; 0 if it has none. */
    public long end(PartitionId id) {
        return logs.getOrDefault(id, Map.of()).values().stream()
                .mapToLong(entries -> entries.end)
                .max()
                .orElse(0);
    }

    /** Visits the entries of a log with this stamp that end above {@code offset}. */
    public void visit(PartitionId id, long stamp, long offset, Visitor visitor) throws IOException {
        if (end(id, stamp) <= offset) {
            return;
        }
        ImmutableLongArray places = logs.get(id).get(stamp).places.build();
        int first = places.length() - 1;
        while (first > 0 && headerAt(places.get(first - 1)).to() > offset) {
            first--;
        }
        for (int i = first; i < places.length(); i++) {
            Frame.Entry header = headerAt(places.get(i));
            ByteBuffer batches = read(places.get(i) + Frame.ENTRY_HEADER_BYTES, header.length());
            if (!visitor.accept(new Entry(header.segmentBase(), header.from(), header.to(), batches))) {
                return;
            }
        }
    }

    private Frame.Entry headerAt(long place) throws IOException {
        return Frame.getEntryHeader(read(place, Frame.ENTRY_HEADER_BYTES));
    }

    private ByteBuffer read(long place, int length) throws IOException {
        ByteBuffer content = ByteBuffer.allocate(length);
        if (files.get((int) (place >> Integer.SIZE)).read(content, (int) place) < length) {
            throw new IOException("a file of the journal has become shorter while it was read");
        }
        return content.flip();
    }

    @Override
    public void close() {
        for (Disk.File file : files) {
            try {
                file.close();
            } catch (IOException e) {
                // The file was only read, and its descriptor is free all the same.
            }
        }
    }
}
