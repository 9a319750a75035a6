package io.tidemark.backup.format;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.util.ByteBufferBackedInputStream;
import com.google.common.io.ByteSource;
import com.google.common.io.ByteStreams;
import io.tidemark.model.Check;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.store.Store;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * Encodes a catalog, and reads the sections of its file one by one: the head, the contents and the pieces. A
 * checksummed prefix has the length and the checksum of each, so no damaged length is ever believed.
 */
final class CatalogFile {
    private static final long MAGIC =
            ByteBuffer.wrap("TMBACKUP".getBytes(StandardCharsets.US_ASCII)).getLong();
    private static final int VERSION = 1;
    private static final int SECTIONS_AT = 12;
    private static final int CHECKSUM_AT = 36;
    private static final int PREFIX_BYTES = 40;
    private static final int ROW_BYTES = 48;
    private static final int HEAD = 0;
    private static final int CONTENTS = 1;
    private static final int PIECES = 2;
    /** The first read takes this much, which is enough for most heads. */
    private static final int FIRST_READ = 4096;

    /** A section that goes into a scratch file is read in parts of this size. */
    private static final int PART_BYTES = 8 << 20;

    private static final long MAX_JSON_BYTES = 1L << 30;
    private static final ObjectMapper JSON = JsonMapper.builder()
            .withConfigOverride(List.class, lists -> lists.setSetterInfo(JsonSetter.Value.forContentNulls(Nulls.FAIL)))
            .withConfigOverride(Map.class, maps -> maps.setSetterInfo(JsonSetter.Value.forContentNulls(Nulls.FAIL)))
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
            .build();

    private final Store store;
    private final String name;
    private final ByteBuffer beginning;

    /** Reads and checks the prefix. */
    CatalogFile(Store store, String name) throws IOException {
        this.store = store;
        this.name = name;
        this.beginning = Backups.get(store, name, 0, PREFIX_BYTES, FIRST_READ);
        require(
                beginning.getLong(0) == MAGIC
                        && beginning.getInt(CHECKSUM_AT) == PackBlock.checksum(beginning.slice(0, CHECKSUM_AT)),
                "it does not begin as a catalog does");
        int version = beginning.getInt(Long.BYTES);
        if (version != VERSION) {
            throw new BackupException(name + " in " + store.location() + " has version " + version
                    + " of the backup format, and this Tidemark reads version " + VERSION + "; use a newer Tidemark");
        }
    }

    /** @param parent null to list all pieces */
    static ByteSource encode(Catalog catalog, Catalog parent) throws IOException {
        Map<PartitionId, PackRanges> listed = new TreeMap<>();
        BitSet numbers = new BitSet();
        catalog.pieces().forEach((partition, all) -> {
            PackRanges own = parent == null ? all : all.from(all.sharedTo(parent.piecesOf(partition)));
            own.forEach(piece -> numbers.set(piece.pack()));
            if (!all.isEmpty()) {
                listed.put(partition, own);
            }
        });
        Map<String, IntStream.Builder> byRun = new HashMap<>();
        numbers.stream()
                .forEach(number -> byRun.computeIfAbsent(catalog.run(number), run -> IntStream.builder())
                        .add(number));
        Map<String, int[]> packs = new HashMap<>();
        byRun.forEach((run, own) -> packs.put(run, own.build().toArray()));
        List<ByteSource> rows = new ArrayList<>();
        listed.forEach((partition, own) -> {
            rows.add(row(partition, catalog.piecesOf(partition), own));
            rows.add(own.encoded.source());
        });
        return file(List.of(
                packed(new Head(
                        catalog.summary(),
                        parent == null ? "" : parent.summary().id(),
                        packs)),
                packed(catalog.contents()),
                ByteSource.concat(rows)));
    }

    private static ByteSource row(PartitionId partition, PackRanges all, PackRanges own) {
        ByteBuffer row = ByteBuffer.allocate(ROW_BYTES);
        row.putLong(partition.topicId().high())
                .putLong(partition.topicId().low())
                .putInt(partition.partition());
        row.putLong(all.first).putLong(own.isEmpty() ? all.end : own.first).putLong(all.end);
        return ByteSource.wrap(row.putInt(own.encoded.size()).array());
    }

    private static ByteSource file(List<ByteSource> sections) throws IOException {
        ByteBuffer prefix = ByteBuffer.allocate(PREFIX_BYTES).putLong(MAGIC).putInt(VERSION);
        long size = PREFIX_BYTES;
        for (ByteSource section : sections) {
            CRC32C checksum = new CRC32C();
            long length = section.copyTo(new CheckedOutputStream(OutputStream.nullOutputStream(), checksum));
            prefix.putInt((int) length).putInt((int) checksum.getValue());
            size += length;
        }
        if (size > Integer.MAX_VALUE) {
            throw new BackupException(
                    "the catalog would be larger than 2 GiB; begin a new folder, and back up less often");
        }
        prefix.putInt(PackBlock.checksum(prefix.slice(0, CHECKSUM_AT)));
        return ByteSource.concat(ByteSource.wrap(prefix.array()), ByteSource.concat(sections));
    }

    private static ByteSource packed(Object value) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        JSON.writeValue(new GZIPOutputStream(bytes), value);
        return ByteSource.wrap(bytes.toByteArray());
    }

    /** Fails if the sections do not fit into a file of this size. */
    CatalogFile within(long size) throws BackupException {
        long end = PREFIX_BYTES;
        for (int i = HEAD; i <= PIECES; i++) {
            end += length(i);
        }
        require(end <= size, "it is too short");
        return this;
    }

    Head head() throws IOException {
        Head head = unpacked(HEAD, Head.class);
        String id = head.summary().id();
        require(
                name.equals(BackupListing.catalog(id, head.parent().isEmpty()))
                        && head.parent().compareTo(id) < 0,
                "it holds another catalog than its name says");
        require(
                head.packs().keySet().stream().allMatch(run -> run.matches(BackupListing.RUN)),
                "it names an illegal file");

        return head;
    }

    /** Returns the contents, and checks that the pieces cover each of their logs. */
    Contents contents(Map<PartitionId, PackRanges> pieces) throws IOException {
        Contents contents = unpacked(CONTENTS, Contents.class);
        try {
            contents.check();
        } catch (IllegalArgumentException e) {
            throw damaged("its contents are impossible (" + e.getMessage() + ")");
        }
        for (Map.Entry<PartitionId, Contents.Log> entry : contents.logs().entrySet()) {
            Contents.Log log = entry.getValue();
            PackRanges own = pieces.getOrDefault(entry.getKey(), PackRanges.NONE);
            require(
                    own.isEmpty() ? log.start() == log.end() : own.first <= log.start() && own.end == log.end(),
                    "the pieces of a partition leave a hole");
        }
        return contents;
    }

    /** Returns the size of the section with the pieces. */
    int piecesBytes() {
        return length(PIECES);
    }

    private int length(int section) {
        return beginning.getInt(SECTIONS_AT + section * Long.BYTES);
    }

    /**
     * Returns all pieces of this catalog. Empties {@code ofParent} on the way, so that no list is held twice.
     *
     * @param scratch an empty file for the pieces; null to keep them on the heap
     */
    Map<PartitionId, PackRanges> pieces(
            Map<PartitionId, PackRanges> ofParent, NavigableMap<Integer, String> runs, ScratchFile scratch)
            throws IOException {
        PieceBytes rows = scratch == null ? PieceBytes.of(section(PIECES)) : copyPieces(scratch);
        int firstPack = runs.isEmpty() ? Integer.MAX_VALUE : runs.firstKey();
        Map<PartitionId, PackRanges> all = new HashMap<>();
        try {
            for (int at = 0; at < rows.size(); ) {
                require(ROW_BYTES <= rows.size() - at, "its pieces cannot be read");
                ByteBuffer row = rows.read(at, at + ROW_BYTES);
                at += ROW_BYTES;
                PartitionId partition = new PartitionId(new TopicId(row.getLong(), row.getLong()), row.getInt());
                long first = row.getLong();
                long offset = row.getLong();
                long end = row.getLong();
                int length = row.getInt();
                require(length >= 0 && length <= rows.size() - at, "a list of pieces has a wrong length");
                PackRanges own = checked(offset, end, rows.slice(at, at + length), firstPack);
                at += length;
                PackRanges earlier = ofParent.remove(partition);
                all.put(
                        partition,
                        earlier == null || own.first == first
                                ? own
                                : earlier.from(first).upTo(own.first).plus(own));
            }
        } catch (BufferUnderflowException | IllegalArgumentException | Check.Violation e) {
            throw damaged("its pieces cannot be read");
        }
        all.values().removeIf(PackRanges::isEmpty);
        return all;
    }

    private PackRanges checked(long first, long end, PieceBytes encoded, int firstPack) throws BackupException {
        long offset = first;
        long bytes = 0;
        int lastPack = 0;
        for (PackRange piece : new PackRanges(first, end, encoded, 0, 0)) {
            require(
                    piece.pack() >= firstPack && piece.position() >= 0 && piece.length() > 0 && piece.end() > offset,
                    "a piece is impossible");
            offset = piece.end();
            bytes += piece.length();
            lastPack = Math.max(lastPack, piece.pack());
        }
        require(offset == end, "a list of pieces has a wrong end");
        return new PackRanges(first, end, encoded, bytes, lastPack);
    }

    private <T> T unpacked(int section, Class<T> type) throws IOException {
        InputStream packed = new ByteBufferBackedInputStream(section(section));
        T value;
        try (InputStream text = new GZIPInputStream(packed)) {
            value = JSON.readValue(ByteStreams.limit(text, MAX_JSON_BYTES), type);
        } catch (IOException e) {
            throw damaged("its JSON cannot be read");
        }
        require(value != null, "a section is empty");
        return value;
    }

    private PieceBytes copyPieces(ScratchFile scratch) throws IOException {
        long position = position(PIECES);
        CRC32C checksum = new CRC32C();
        for (int done = 0; done < piecesBytes(); ) {
            int length = Math.min(PART_BYTES, piecesBytes() - done);
            ByteBuffer part = Backups.get(store, name, position + done, length, length);
            checksum.update(part.duplicate());
            scratch.append(part);
            done += length;
        }
        requireChecksum(PIECES, (int) checksum.getValue());
        return PieceBytes.in(scratch, piecesBytes());
    }

    private long position(int section) throws BackupException {
        long position = PREFIX_BYTES;
        for (int i = 0; i <= section; i++) {
            int length = length(i);
            require(length >= 0, "a section has a wrong length");
            position += i < section ? length : 0;
        }
        return position;
    }

    private ByteBuffer section(int index) throws IOException {
        long position = position(index);
        int length = length(index);
        if (length == 0) {
            return ByteBuffer.allocate(0);
        }
        ByteBuffer bytes = position + length <= beginning.limit()
                ? beginning.slice((int) position, length)
                : Backups.get(store, name, position, length, length);
        requireChecksum(index, PackBlock.checksum(bytes));
        return bytes;
    }

    private void requireChecksum(int section, int checksum) throws BackupException {
        require(
                checksum == beginning.getInt(SECTIONS_AT + section * Long.BYTES + Integer.BYTES),
                "a section has a wrong checksum");
    }

    private void require(boolean condition, String otherwise) throws BackupException {
        if (!condition) {
            throw damaged(otherwise);
        }
    }

    private BackupException damaged(String reason) {
        return new BackupException.Damaged(name, "is damaged: " + reason);
    }
}
