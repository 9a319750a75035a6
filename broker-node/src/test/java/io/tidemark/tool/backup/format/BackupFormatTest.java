package io.tidemark.tool.backup.format;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.tidemark.common.store.MemoryStore;
import io.tidemark.tool.backup.create.ScriptedCluster;
import io.tidemark.tool.backup.upkeep.Pruner;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The files are as docs/reference/backup-format.md says, and every kind of damage in them is noticed. */
@Tag("core")
class BackupFormatTest {
    private final ScriptedCluster cluster = new ScriptedCluster();
    private final ScriptedCluster.Log log = cluster.topic("orders").append(2);
    private Summary backup;
    private String catalog;

    @BeforeEach
    void backUp() throws IOException {
        backup = cluster.backUp();
        catalog = cluster.files("catalogs/").get(0);
    }

    private static JsonNode json(ByteBuffer file, int length) throws IOException {
        byte[] packed = new byte[length];
        file.get(packed);
        return new ObjectMapper().readTree(new GZIPInputStream(new ByteArrayInputStream(packed)));
    }

    @Test
    void filesCanBeReadAsThePageSays() throws IOException {
        ByteBuffer file = cluster.store.get(catalog);
        assertThat(UTF_8.decode(file.slice(0, 12)).toString()).isEqualTo("TMBACKUP\0\0\0\1");
        JsonNode head = json(file.position(40), file.getInt(12));
        assertThat(catalog).isEqualTo("catalogs/" + head.at("/summary/id").asText() + ".full");
        assertThat(json(file, file.getInt(20)).at("/topics/0/partitions/0/end").asLong())
                .isEqualTo(4);
        byte[] row = new byte[file.getInt(28)];
        file.get(row);
        assertThat(page().replaceAll("(?m)  +[a-z].* .*$|\\s", ""))
                .contains(HexFormat.of().formatHex(row));

        ByteBuffer pack = cluster.store.get(
                "packs/000000001-" + head.get("packs").fieldNames().next() + ".pack");
        assertThat(pack.getInt(4)).isEqualTo(pack.limit());
        assertThat(pack.getLong(37)).isEqualTo(4);
        assertThat(pack.position(53)).isEqualTo(ByteBuffer.wrap(log.bytes()));
    }

    private static String page() throws IOException {
        return Files.readString(Path.of("../docs/reference/backup-format.md"));
    }

    @Test
    void pageNamesEveryStoredField() throws IOException {
        assertThat(page())
                .contains(Stream.concat(
                                Stream.of(Head.class, Summary.class, Contents.class),
                                Stream.of(Contents.class.getClasses()))
                        .flatMap(type -> Stream.of(type.getRecordComponents()))
                        .map(field -> "`" + field.getName() + "`")
                        .toList());
    }

    @Test
    void everyWrongByteAndEveryShortFileIsNoticed() throws IOException {
        for (String name : cluster.files("")) {
            ByteBuffer whole = cluster.store.get(name);
            for (int at = 0; at < whole.limit(); at++) {
                for (ByteBuffer damaged :
                        List.of(cluster.store.get(name).put(at, (byte) ~whole.get(at)), whole.slice(0, at))) {
                    cluster.store.put(name, damaged);
                    assertThat(cluster.damaged()).as("%s at %d", name, at).containsExactly(backup.id());
                }
                cluster.store.put(name, whole);
            }
        }
        assertThat(cluster.damaged()).isEmpty();
    }

    @Test
    void packOfOtherRecordsIsNoticed() throws IOException {
        log.append(2);
        Summary second = cluster.backUp();
        List<String> packs = cluster.files("packs/");
        cluster.store.put(packs.get(1), cluster.store.get(packs.get(0)));
        assertThatThrownBy(() -> cluster.read(second, log)).hasMessageContainingAll(packs.get(1), "other records");
    }

    @Test
    void newerFormatIsLeftAlone() throws IOException {
        ByteBuffer file = cluster.store.get(catalog).putInt(8, 3);
        cluster.store.put(catalog, file.putInt(36, PackBlock.checksum(file.slice(0, 36))));
        cluster.store.before((call, name) -> assertThat(call).isIn(MemoryStore.Call.GET, MemoryStore.Call.LIST));
        assertThatThrownBy(cluster::backUp).hasMessageContainingAll("version 3", "use a newer Tidemark");
        assertThatThrownBy(() -> new Pruner(cluster.backups(), cluster, cluster.notes::add).prune(0))
                .hasMessageContaining("version 3");
    }

    @Test
    void catalogCannotNameAFileOutsideOrLeaveAHole() throws IOException {
        Backups backups = cluster.backups();
        Catalog good = backups.load(backup.id());
        backups.write(
                new Catalog(backup, good.contents(), good.pieces(), new TreeMap<>(Map.of(1, "/../../x")), 0), null);
        assertThatThrownBy(() -> backups.load(backup.id())).hasMessageContaining("illegal file");
        backups.write(new Catalog(backup, good.contents(), Map.of(), good.runs(), 0), null);
        assertThatThrownBy(() -> backups.load(backup.id())).hasMessageContaining("hole");
    }
}
