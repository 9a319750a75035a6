package io.tidemark.tool.backup.format;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import com.google.common.collect.Lists;
import io.tidemark.common.store.MemoryStore;
import io.tidemark.model.fuzz.Proportion;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.tool.backup.create.ScriptedCluster;
import io.tidemark.tool.backup.restore.RestoredTopic;
import io.tidemark.tool.backup.restore.TopicBackup;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Any catalog with right checksums is refused as damaged, or can be written and read again, verified, and made into the plan
 * of a restore. An input has a line with the JSON of the head, one with that of the contents, and then the pieces. It stands
 * for the second of two backups, and may build on the first.
 */
@Tag("core")
class CatalogFuzzTest {
    private static final int BYTES_PER_BYTE = 1_000;
    private static final int PREFIX_BYTES = 40;
    private static final ScriptedCluster CLUSTER = new ScriptedCluster();

    private static Catalog first;
    private static Catalog second;

    @BeforeAll
    static void backUp() throws IOException {
        ScriptedCluster.Log orders = CLUSTER.topic("orders").append(2);
        CLUSTER.topic("empty");
        first = CLUSTER.backups().load(CLUSTER.backUp().id());
        orders.append(2).deleteBelow(2);
        second = CLUSTER.backups().load(CLUSTER.backUp().id());
    }

    /** Returns the second backup with one entry of each kind. */
    private static Catalog filled() {
        Contents contents = new Contents(
                second.contents().topicDefaults(),
                Lists.transform(
                        second.contents().topics(),
                        topic -> new Contents.Topic(
                                topic.name(),
                                topic.id(),
                                false,
                                3,
                                Map.of("retention.bytes", "7"),
                                topic.partitions(),
                                List.of(new Contents.GroupOffset("group", false, 0, 0, -1, "")))),
                List.of(new Contents.User("ann", (byte) 1, 4096, "c2FsdA==", "b25l", "dHdv")),
                List.of(new Contents.AclEntry((byte) 2, "orders", (byte) 3, "User:ann", "*", (byte) 3, (byte) 3)),
                List.of(new Contents.Quota(Collections.singletonMap("user", null), Map.of("producer_byte_rate", 1e6))),
                List.of(new Contents.Settings("GROUP", "group", Map.of("share.isolation.level", "read_committed"))));
        return new Catalog(second.summary(), contents, second.pieces(), second.runs(), 0);
    }

    /** The fuzz test accepts any refusal, so it would not notice a check that refuses sound contents. */
    @Test
    void soundContentsWithADefaultQuotaAreRead() throws IOException {
        Backups backups = new Backups(new MemoryStore());
        backups.write(filled(), null);

        assertThat(backups.load(second.summary().id()).contents()).isEqualTo(filled().contents());
    }

    private static String input(ByteBuffer file) throws IOException {
        int contentsAt = PREFIX_BYTES + file.getInt(12);
        int piecesAt = contentsAt + file.getInt(20);
        return String.join(
                "\n",
                unpacked(file, PREFIX_BYTES, contentsAt),
                unpacked(file, contentsAt, piecesAt),
                new String(file.array(), piecesAt, file.getInt(28), ISO_8859_1));
    }

    static Stream<byte[]> catalogs() throws IOException {
        String full = input(ByteBuffer.wrap(
                CatalogFile.encode(filled(), null, Integer.MAX_VALUE).file().read()));
        return Stream.of(
                        full,
                        input(ByteBuffer.wrap(CatalogFile.encode(second, first, Integer.MAX_VALUE)
                                .file()
                                .read())),
                        full.replaceFirst(".*", "null"),
                        full.replaceFirst("\n.*", "\nnull"),
                        full.replace("[1]", "[null]"),
                        full.replace("[1]", "null"),
                        full.replace("\"orders\",\"id\":\"", "\"orders\",\"id\":\"?"),
                        full.replace("[{", "[null,{"),
                        full.replace("\"7\"", "null"),
                        full.replace("\"1000\"", "null"),
                        full.replace("1000000.0", "null"))
                .map(input -> input.getBytes(ISO_8859_1));
    }

    @MethodSource("catalogs")
    @FuzzTest(maxDuration = "1m")
    void aCatalog(byte[] input) throws Exception {
        String[] sections = new String(input, ISO_8859_1).split("\n", 3);
        if (sections.length < 3) {
            return;
        }
        ByteBuffer file = file(packed(sections[0]), packed(sections[1]), sections[2].getBytes(ISO_8859_1));
        String id = second.summary().id();
        boolean full = sections[0].contains("\"parent\":\"\"");
        Proportion.hold(input.length, BYTES_PER_BYTE, () -> {
            CLUSTER.store.delete(BackupListing.catalog(id, !full));
            CLUSTER.store.put(BackupListing.catalog(id, full), file);
            Catalog catalog;
            try {
                catalog = CLUSTER.backups().load(id);
            } catch (BackupException refused) {
                return;
            }
            assertThat(CLUSTER.damaged()).isSubsetOf(id);
            planRestores(catalog);
            CLUSTER.backups().write(catalog, null);
            Catalog again = CLUSTER.backups().load(id);
            assertThat(again.summary()).isEqualTo(catalog.summary());
            assertThat(again.contents()).isEqualTo(catalog.contents());
            catalog.pieces()
                    .forEach((partition, pieces) ->
                            assertThat(again.piecesOf(partition)).containsExactlyElementsOf(pieces));
        });
    }

    /** Uses the catalog as {@code backup restore} does before it asks the cluster. */
    private static void planRestores(Catalog catalog) throws IOException {
        Contents contents = catalog.contents();
        contents.users().forEach(Contents.User::keys);
        contents.settings().forEach(settings -> ConfigResource.Type.valueOf(settings.type()));
        assertThat(contents.topicDefaults()).doesNotContainValue(null);
        List<TopicBackup> sources = new ArrayList<>(TopicBackup.of(catalog, name -> true));
        try {
            CLUSTER.backups().requireFiles(List.of(catalog), contents.logs().keySet());
            sources.addAll(TopicBackup.at(0, CLUSTER.backups(), first, catalog, name -> true, warning -> {}));
            sources.addAll(TopicBackup.at(0, CLUSTER.backups(), catalog, second, name -> true, warning -> {}));
        } catch (BackupException refused) {
            // The topics of the catalog alone remain to be checked.
        }
        for (TopicBackup source : sources) {
            Contents.Topic topic = source.topic();
            RestoredTopic restored =
                    new RestoredTopic(source, source.copy(topic.name(), 1, topic.settings()), topic.offsets());
            assertThat(restored.localBytes()).isNotNegative();
            assertThat(topic.partitions()).allMatch(log -> 0 <= log.start() && log.start() <= log.end());
        }
    }

    private static ByteBuffer file(byte[] head, byte[] contents, byte[] pieces) {
        ByteBuffer file = ByteBuffer.allocate(PREFIX_BYTES + head.length + contents.length + pieces.length);
        file.put("TMBACKUP".getBytes(ISO_8859_1)).putInt(1);
        for (byte[] section : List.of(head, contents, pieces)) {
            file.putInt(section.length).putInt(PackBlock.checksum(ByteBuffer.wrap(section)));
        }
        file.putInt(PackBlock.checksum(file.slice(0, file.position())));
        return file.put(head).put(contents).put(pieces).flip();
    }

    private static String unpacked(ByteBuffer file, int from, int to) throws IOException {
        return new String(
                new GZIPInputStream(new ByteArrayInputStream(file.array(), from, to - from)).readAllBytes(),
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
