package io.tidemark.backup.format;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.tidemark.backup.create.ScriptedCluster;
import io.tidemark.model.fuzz.Proportion;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Any catalog with right checksums is refused as damaged, or can be written and read again. An input has a line with the
 * JSON of the head, one with that of the contents, and then the pieces.
 */
@Tag("core")
class CatalogFuzzTest {
    private static final int BYTES_PER_BYTE = 1_000;
    private static final int PREFIX_BYTES = 40;
    private static final ScriptedCluster CLUSTER = new ScriptedCluster();

    private static String id;
    private static ByteBuffer sound;

    @BeforeAll
    static void backUp() throws IOException {
        CLUSTER.topic("orders").append(2);
        id = CLUSTER.backUp().id();
        sound = CLUSTER.store.get(Listing.catalog(id, true));
    }

    static Stream<byte[]> catalogs() throws IOException {
        int contentsAt = PREFIX_BYTES + sound.getInt(12);
        int piecesAt = contentsAt + sound.getInt(20);
        String head = unpacked(PREFIX_BYTES, contentsAt);
        String contents = unpacked(contentsAt, piecesAt);
        String pieces = new String(sound.array(), piecesAt, sound.getInt(28), ISO_8859_1);
        return Stream.of(
                        List.of(head, contents, pieces),
                        List.of("null", contents, pieces),
                        List.of(head, "null", pieces),
                        List.of(head.replace("[1]", "[null]"), contents, pieces),
                        List.of(head.replace("[1]", "null"), contents, pieces),
                        List.of(head, contents.replace("\"id\":\"", "\"id\":\"?"), pieces),
                        List.of(head, contents.replace("[{", "[null,{"), pieces))
                .map(sections -> String.join("\n", sections).getBytes(ISO_8859_1));
    }

    @MethodSource("catalogs")
    @FuzzTest(maxDuration = "1m")
    void aCatalog(byte[] input) throws Exception {
        String[] sections = new String(input, ISO_8859_1).split("\n", 3);
        if (sections.length < 3) {
            return;
        }
        ByteBuffer file = file(packed(sections[0]), packed(sections[1]), sections[2].getBytes(ISO_8859_1));
        Proportion.hold(input.length, BYTES_PER_BYTE, () -> {
            CLUSTER.store.put(Listing.catalog(id, true), file);
            Catalog catalog;
            try {
                catalog = CLUSTER.backups().load(id);
            } catch (BackupException refused) {
                return;
            }
            CLUSTER.backups().write(catalog, null);
            assertThat(CLUSTER.backups().load(id).contents().logs())
                    .isEqualTo(catalog.contents().logs());
        });
    }

    private static ByteBuffer file(byte[] head, byte[] contents, byte[] pieces) {
        ByteBuffer file = ByteBuffer.allocate(PREFIX_BYTES + head.length + contents.length + pieces.length);
        file.put(sound.slice(0, 12));
        for (byte[] section : List.of(head, contents, pieces)) {
            file.putInt(section.length).putInt(Block.checksum(ByteBuffer.wrap(section)));
        }
        file.putInt(Block.checksum(file.slice(0, file.position())));
        return file.put(head).put(contents).put(pieces).flip();
    }

    private static String unpacked(int from, int to) throws IOException {
        return new String(
                new GZIPInputStream(new ByteArrayInputStream(sound.array(), from, to - from)).readAllBytes(),
                ISO_8859_1);
    }

    private static byte[] packed(String json) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(bytes)) {
            out.write(json.getBytes(ISO_8859_1));
        }
        return bytes.toByteArray();
    }
}
