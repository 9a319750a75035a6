package io.tidemark.backup.format;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.util.ByteBufferBackedInputStream;
import com.google.common.io.ByteStreams;
import io.tidemark.model.Check;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.store.Store;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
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
    static ByteBuffer encode(Catalog catalog, Catalog parent) throws IOException {
        Map<PartitionId, PackRanges> listed = new TreeMap<>();
        Set<Integer> numbers = new HashSet<>();
        catalog.pieces().forEach((partition, all) -> {
            PackRanges own = parent == null ? all : all.from(all.sharedTo(parent.piecesOf(partition)));
            own.forEach(piece -> numbers.add(piece.pack()));
            if (!all.isEmpty()) {
                listed.put(partition, own);
            }
        });
        Map<String, List<Integer>> packs = numbers.stream().sorted().collect(Collectors.groupingBy(catalog::run));
        byte[] head = packed(new Head(
                catalog.summary(), parent == null ? "" : parent.summary().id(), packs));
        byte[] contents = packed(catalog.contents());
        int rows = listed.values().stream()
                .mapToInt(own -> ROW_BYTES + own.encoded.length)
                .reduce(0, Math::addExact);

        ByteBuffer file = ByteBuffer.allocate(PREFIX_BYTES + head.length + contents.length + rows);
        file.position(PREFIX_BYTES).put(head).put(contents);
        listed.forEach((partition, own) -> {
            PackRanges all = catalog.piecesOf(partition);
            file.putLong(partition.topicId().high())
                    .putLong(partition.topicId().low())
                    .putInt(partition.partition());
            file.putLong(all.first).putLong(own.isEmpty() ? all.end : own.first).putLong(all.end);
            file.putInt(own.encoded.length).put(own.encoded);
        });
        file.rewind().putLong(MAGIC).putInt(VERSION);
        int at = PREFIX_BYTES;
        for (int length : List.of(head.length, contents.length, rows)) {
            file.putInt(length).putInt(PackBlock.checksum(file.slice(at, length)));
            at += length;
        }
        return file.putInt(PackBlock.checksum(file.slice(0, CHECKSUM_AT))).rewind();
    }

    private static byte[] packed(Object value) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        JSON.writeValue(new GZIPOutputStream(bytes), value);
        return bytes.toByteArray();
    }

    /** Fails if the sections do not fit into a file of this size. */
    CatalogFile within(long size) throws BackupException {
        long end = PREFIX_BYTES;
        for (int i = HEAD; i <= PIECES; i++) {
            end += beginning.getInt(SECTIONS_AT + i * Long.BYTES);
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
        require(head.packs().values().stream().allMatch(numbers -> !numbers.contains(null)), "a pack has no number");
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

    /** Returns all pieces of this catalog. Empties {@code ofParent} on the way, so that no list is held twice. */
    Map<PartitionId, PackRanges> pieces(Map<PartitionId, PackRanges> ofParent, NavigableMap<Integer, String> runs)
            throws IOException {
        ByteBuffer rows = section(PIECES);
        int firstPack = runs.isEmpty() ? Integer.MAX_VALUE : runs.firstKey();
        Map<PartitionId, PackRanges> all = new HashMap<>();
        try {
            while (rows.hasRemaining()) {
                PartitionId partition = new PartitionId(new TopicId(rows.getLong(), rows.getLong()), rows.getInt());
                long first = rows.getLong();
                long offset = rows.getLong();
                long end = rows.getLong();
                int length = rows.getInt();
                require(length >= 0 && length <= rows.remaining(), "a list of pieces has a wrong length");
                PackRanges own = new PackRanges(offset, end, new byte[length]);
                rows.get(own.encoded);
                for (PackRange piece : own) {
                    require(
                            piece.pack() >= firstPack
                                    && piece.position() >= 0
                                    && piece.length() > 0
                                    && piece.end() > offset,
                            "a piece is impossible");
                    offset = piece.end();
                }
                require(offset == end, "a list of pieces has a wrong end");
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

    private ByteBuffer section(int index) throws IOException {
        long position = PREFIX_BYTES;
        int length = 0;
        for (int i = 0; i <= index; i++) {
            position += length;
            length = beginning.getInt(SECTIONS_AT + i * Long.BYTES);
            require(length >= 0, "a section has a wrong length");
        }
        if (length == 0) {
            return ByteBuffer.allocate(0);
        }
        ByteBuffer bytes = position + length <= beginning.limit()
                ? beginning.slice((int) position, length)
                : Backups.get(store, name, position, length, length);
        require(
                PackBlock.checksum(bytes) == beginning.getInt(SECTIONS_AT + index * Long.BYTES + Integer.BYTES),
                "a section has a wrong checksum");
        return bytes;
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
