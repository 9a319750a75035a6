package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.config.NodeConfig;
import io.tidemark.node.DirectoryIdentity;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks which of its two disks a container formats, above all at its second start (D6). */
@Tag("core")
class ContainerFormatTest {
    @TempDir
    private Path root;

    @BeforeEach
    void firstStartFormatsAll() throws Exception {
        start(Map.of("CLUSTER_ID", "shop"));
        assertThat(List.of("a", "b"))
                .allSatisfy(disk -> assertThat(identity(disk)).content().contains("cluster.id=shop"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b"})
    void emptyMountPointStaysEmpty(String disk) throws Exception {
        Files.delete(identity(disk));
        start(Map.of());
        assertThat(root.resolve(disk)).isEmptyDirectory();
    }

    @Test
    void damagedDiskStopsTheStartOnlyIfNoOtherIsFormatted() throws Exception {
        Files.writeString(identity("b"), "garbage");
        start(Map.of());
        Files.delete(identity("a"));
        assertThatThrownBy(() -> start(Map.of())).hasMessageContaining("damaged");
        assertThat(root.resolve("a")).isEmptyDirectory();
    }

    @Test
    void anotherClusterIsRefusedAlsoIfTheFirstDiskIsDamaged() throws Exception {
        Files.writeString(identity("a"), "garbage");
        assertThatThrownBy(() -> start(Map.of("CLUSTER_ID", "other"))).hasMessageContaining("belong to cluster shop");
    }

    @Test
    void bitnamisIdFormatsOnlyABlankNode() throws Exception {
        Map<String, String> environment = Map.of("KAFKA_KRAFT_CLUSTER_ID", "other");
        start(environment);
        Files.delete(identity("a"));
        assertThat(identity("b")).content().contains("cluster.id=shop");
        Files.delete(identity("b"));
        start(environment);
        assertThat(identity("a")).content().contains("cluster.id=other");
    }

    @Test
    void foundingControllerNeedsThePasswordThatAVariableNames() throws Exception {
        Path file = controllerFile("c");
        Path password = root.resolve("password");
        Map<String, String> environment = Map.of("TIDEMARK_ADMIN_PASSWORD_FILE", password.toString());
        assertThatThrownBy(() -> ContainerMain.format(file, NodeConfig.load(file), environment))
                .hasMessageContaining("must name a readable file");
        assertThat(identity("c")).doesNotExist();

        Files.writeString(password, "a\",b]\n");
        ContainerMain.format(file, NodeConfig.load(file), environment);
        assertThat(root.resolve("c").resolve("quorum.first-users")).isNotEmptyFile();
    }

    @Test
    void newClustersGetDifferentIdsAndKeepThem() throws Exception {
        Map<String, String> ofTheChart = Map.of("KAFKA_KRAFT_CLUSTER_ID", "old", "TIDEMARK_FORMER_CLUSTER_ID", "old");
        List<String> ids = List.of(
                startAlone("c", Map.of()),
                startAlone("d", Map.of()),
                startAlone("e", ofTheChart),
                startAlone("f", ofTheChart));
        assertThat(ids).doesNotHaveDuplicates().allMatch(id -> id.length() == 22);
        assertThat(startAlone("c", Map.of())).isEqualTo(ids.get(0));
        assertThat(startAlone("e", ofTheChart)).isEqualTo(ids.get(2));
        startAlone("g", Map.of("CLUSTER_ID", "tidemark"));
        assertThat(startAlone("g", ofTheChart)).isEqualTo("tidemark");
    }

    /** Prepares the only controller of a cluster, and returns the cluster's id. */
    private String startAlone(String disk, Map<String, String> environment) throws Exception {
        Path file = controllerFile(disk);
        ContainerMain.format(file, NodeConfig.load(file), environment);
        return DirectoryIdentity.read(root.resolve(disk)).orElseThrow().clusterId();
    }

    private Path controllerFile(String disk) throws Exception {
        return Files.write(
                root.resolve("controller.properties"),
                List.of(
                        "process.roles=controller",
                        "node.id=101",
                        "controller.quorum.voters=101@localhost:9093",
                        "log.dirs=" + root.resolve(disk)));
    }

    private Path identity(String disk) {
        return root.resolve(disk).resolve(DirectoryIdentity.FILE);
    }

    private void start(Map<String, String> environment) throws Exception {
        Path file = Files.write(
                root.resolve("node.properties"),
                List.of(
                        "process.roles=broker",
                        "node.id=1",
                        "listeners=PLAINTEXT://localhost:9092",
                        "controller.quorum.voters=101@localhost:9093",
                        "log.dirs=" + root.resolve("a") + "," + root.resolve("b")));
        ContainerMain.format(file, NodeConfig.load(file), environment);
    }
}
