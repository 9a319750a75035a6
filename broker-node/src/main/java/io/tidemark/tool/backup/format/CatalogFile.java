package io.tidemark.tool.backup.format;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.util.ByteBufferBackedInputStream;
import com.google.common.collect.Iterables;
import com.google.common.io.ByteSource;
import com.google.common.io.ByteStreams;
import io.tidemark.common.store.Store;
import io.tidemark.model.Check;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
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
 * checksummed prefix has the length and the checksum of each, so no damaged length is ever believed. Pieces that
 * do not fit into the file lie in <em>parts</em>, and their section then has the length and the checksum of each part.
 */
final class CatalogFile {
    private static final long MAGIC =
            ByteBuffer.wrap("TMBACKUP".getBytes(StandardCharsets.US_ASCII)).getLong();
    /** Releases up to 0.5 read only this version, so every catalog that fits into one file has it. */
    private static final int ONE_FILE = 1;

    private static final int WITH_PARTS = 2;
    private static final int SECTIONS_AT = 12;
    private static final int CHECKSUM_AT = 36;
    private static final int PREFIX_BYTES = 40;
    private static final int ENTRY_BYTES = 8;
    private static final int ROW_BYTES = 48;
    private static final int HEAD = 0;
    private static final int CONTENTS = 1;
    private static final int PIECES = 2;
    /** The first read takes this much, which is enough for most heads. */
    private static final int FIRST_READ = 4096;

    /** A section that goes into a scratch file is read in chunks of this size. */
    private static final int CHUNK_BYTES = 8 << 20;

    private static final long MAX_JSON_BYTES = 1L << 30;
    private static final ObjectMapper JSON = JsonMapper.builder()
            .withConfigOverride(List.class, lists -> lists.setSetterInfo(JsonSetter.Value.forContentNulls(Nulls.FAIL)))
            .withConfigOverride(Map.class, maps -> maps.setSetterInfo(JsonSetter.Value.forContentNulls(Nulls.FAIL)))
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
            .build();

    /** The content of a catalog's file, and that of its parts, which must be written first. */
    record Encoded(ByteSource file, List<ByteSource> parts) {}

    /** A section, or a whole part. */
    private record Range(String file, long position, int length, int checksum) {}

    private final Store store;
    private final String name;
    private final ByteBuffer beginning;
    private final int version;

    /** Reads and checks the prefix. */
    CatalogFile(Store store, String name) throws IOException {
        this.store = store;
        this.name = name;
        this.beginning = Backups.get(store, name, 0, PREFIX_BYTES, FIRST_READ);
        require(
                beginning.getLong(0) == MAGIC
                        && beginning.getInt(CHECKSUM_AT) == PackBlock.checksum(beginning.slice(0, CHECKSUM_AT)),
                "it does not begin as a catalog does");
        this.version = beginning.getInt(Long.BYTES);
        if (version != ONE_FILE && version != WITH_PARTS) {
            throw new BackupException(name + " in " + store.location() + " has version " + version
                    + " of the backup format, and this Tidemark reads up to version " + WITH_PARTS
                    + "; use a newer Tidemark");
        }
    }

    /**
     * Encodes a catalog without copying its pieces.
     *
     * @param parent null to list all pieces
     * @param fileBytes the size of the largest file. Only a part with a single row may exceed it
     */
    static Encoded encode(Catalog catalog, Catalog parent, int fileBytes) throws IOException {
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
        listed.forEach((partition, own) ->
                rows.add(ByteSource.concat(row(partition, catalog.piecesOf(partition), own), own.encoded.source())));
        ByteSource head = packed(new Head(
                catalog.summary(), parent == null ? "" : parent.summary().id(), packs));
        ByteSource contents = packed(catalog.contents());
        ByteSource pieces = ByteSource.concat(rows);
        if (PREFIX_BYTES + head.size() + contents.size() + pieces.size() <= fileBytes) {
            return new Encoded(file(ONE_FILE, List.of(head, contents, pieces)), List.of());
        }
        List<ByteSource> parts = split(rows, fileBytes);
        return new Encoded(file(WITH_PARTS, List.of(head, contents, ByteSource.wrap(table(parts)))), parts);
    }

    private static List<ByteSource> split(List<ByteSource> rows, int fileBytes) throws IOException {
        List<List<ByteSource>> parts = new ArrayList<>();
        long room = 0;
        for (ByteSource row : rows) {
            if (row.size() > room) {
                parts.add(new ArrayList<>());
                room = fileBytes;
            }
            Iterables.getLast(parts).add(row);
            room -= row.size();
        }
        return parts.stream().map(ByteSource::concat).toList();
    }

    private static ByteSource row(PartitionId partition, PackRanges all, PackRanges own) {
        ByteBuffer row = ByteBuffer.allocate(ROW_BYTES);
        row.putLong(partition.topicId().high())
                .putLong(partition.topicId().low())
                .putInt(partition.partition());
        row.putLong(all.first).putLong(own.isEmpty() ? all.end : own.first).putLong(all.end);
        return ByteSource.wrap(row.putInt(own.encoded.size()).array());
    }

    private static ByteSource file(int version, List<ByteSource> sections) throws IOException {
        ByteBuffer prefix =
                ByteBuffer.allocate(PREFIX_BYTES).putLong(MAGIC).putInt(version).put(table(sections));
        prefix.putInt(PackBlock.checksum(prefix.slice(0, CHECKSUM_AT)));
        return ByteSource.concat(ByteSource.wrap(prefix.array()), ByteSource.concat(sections));
    }

    /** Returns the length and the checksum of each section or part. */
    private static byte[] table(List<ByteSource> ranges) throws IOException {
        ByteBuffer table = ByteBuffer.allocate(ranges.size() * ENTRY_BYTES);
        for (ByteSource range : ranges) {
            CRC32C checksum = new CRC32C();
            long length = range.copyTo(new CheckedOutputStream(OutputStream.nullOutputStream(), checksum));
            table.putInt(Math.toIntExact(length)).putInt((int) checksum.getValue());
        }
        return table.array();
    }

    private static ByteSource packed(Object value) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        JSON.writeValue(new GZIPOutputStream(bytes), value);
        return ByteSource.wrap(bytes.toByteArray());
    }

    /** Fails if the sections and the parts do not fit into the files with these sizes. */
    CatalogFile within(Map<String, Long> sizes) throws IOException {
        for (Range range : Iterables.concat(List.of(section(PIECES)), rows())) {
            if (range.position + range.length > sizes.getOrDefault(range.file, 0L)) {
                throw damaged(range.file, sizes.containsKey(range.file) ? "it is too short" : "it is missing");
            }
        }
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

    /** Returns the size of the rows with the pieces. */
    long piecesBytes() throws IOException {
        return rows().stream().mapToLong(Range::length).sum();
    }

    /** Returns the places of the rows: the last section, or the parts that it lists. */
    private List<Range> rows() throws IOException {
        if (version == ONE_FILE) {
            return List.of(section(PIECES));
        }
        ByteBuffer table = read(section(PIECES));
        require(table.remaining() % ENTRY_BYTES == 0, "its list of parts has a wrong length");
        List<Range> parts = new ArrayList<>();
        while (table.hasRemaining()) {
            Range part = new Range(BackupListing.part(name, parts.size() + 1), 0, table.getInt(), table.getInt());
            require(part.length > 0, "a part has a wrong length");
            parts.add(part);
        }
        return parts;
    }

    /**
     * Returns all pieces of this catalog. Empties {@code ofParent} on the way, so that no list is held twice.
     *
     * @param scratch an empty file for the pieces; null to keep them on the heap
     */
    Map<PartitionId, PackRanges> pieces(
            Map<PartitionId, PackRanges> ofParent, NavigableMap<Integer, String> runs, ScratchFile scratch)
            throws IOException {
        int firstPack = runs.isEmpty() ? Integer.MAX_VALUE : runs.firstKey();
        Map<PartitionId, PackRanges> all = new HashMap<>();
        for (Range range : rows()) {
            parse(scratch == null ? PieceBytes.of(read(range)) : copy(range, scratch), firstPack, ofParent, all);
        }
        all.values().removeIf(PackRanges::isEmpty);
        return all;
    }

    private void parse(
            PieceBytes rows, int firstPack, Map<PartitionId, PackRanges> ofParent, Map<PartitionId, PackRanges> all)
            throws BackupException {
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
        InputStream packed = new ByteBufferBackedInputStream(read(section(section)));
        T value;
        try (InputStream text = new GZIPInputStream(packed)) {
            value = JSON.readValue(ByteStreams.limit(text, MAX_JSON_BYTES), type);
        } catch (IOException e) {
            throw damaged("its JSON cannot be read");
        }
        require(value != null, "a section is empty");
        return value;
    }

    private PieceBytes copy(Range range, ScratchFile scratch) throws IOException {
        long start = scratch.size();
        CRC32C checksum = new CRC32C();
        for (int done = 0; done < range.length; ) {
            int length = Math.min(CHUNK_BYTES, range.length - done);
            ByteBuffer chunk = Backups.get(store, range.file, range.position + done, length, length);
            checksum.update(chunk.duplicate());
            scratch.append(chunk);
            done += length;
        }
        requireChecksum(range, (int) checksum.getValue());
        return PieceBytes.in(scratch, start, range.length);
    }

    private Range section(int index) throws BackupException {
        Range range = new Range(name, PREFIX_BYTES, 0, 0);
        for (int i = 0; i <= index; i++) {
            int at = SECTIONS_AT + i * ENTRY_BYTES;
            range = new Range(
                    name, range.position + range.length, beginning.getInt(at), beginning.getInt(at + Integer.BYTES));
            require(range.length >= 0, "a section has a wrong length");
        }
        return range;
    }

    private ByteBuffer read(Range range) throws IOException {
        if (range.length == 0) {
            return ByteBuffer.allocate(0);
        }
        ByteBuffer bytes = range.file.equals(name) && range.position + range.length <= beginning.limit()
                ? beginning.slice((int) range.position, range.length)
                : Backups.get(store, range.file, range.position, range.length, range.length);
        requireChecksum(range, PackBlock.checksum(bytes));
        return bytes;
    }

    private static void requireChecksum(Range range, int checksum) throws BackupException {
        if (checksum != range.checksum) {
            throw damaged(range.file, "a section has a wrong checksum");
        }
    }

    private void require(boolean condition, String otherwise) throws BackupException {
        if (!condition) {
            throw damaged(otherwise);
        }
    }

    private BackupException damaged(String reason) {
        return damaged(name, reason);
    }

    private static BackupException damaged(String file, String reason) {
        return new BackupException.Damaged(file, "is damaged: " + reason);
    }
}
