package io.tidemark.drill;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Operators share only an inventory. Each has a home of their own, and a stand-in for ssh runs the commands of the other
 * machine here. Directories are really formatted, but no node starts.
 */
@Tag("long")
class SharedInventoryTest {
    private static final Path SCRIPTS = Path.of("../scripts").toAbsolutePath().normalize();
    private static final String FAR = "101 controller 192.0.2.1 19101 c\n1 broker 192.0.2.1 9092 b\n";
    private static final String LOCAL =
            "101 controller 127.0.0.1 1 c\n1 broker 127.0.0.1 2 b\n2 broker 127.0.0.1 3 b2\n";

    @TempDir
    private Path root;

    private final Map<String, String> environment = new HashMap<>();
    private Path inventory;
    private Path program = SCRIPTS.resolve("cluster.sh");
    private String hostLine;

    @BeforeEach
    void anotherMachine() throws IOException {
        inventory = root.resolve("team.conf");
        hostLine = "host all install=" + root + " data=" + root + "/far\n";
        standIn("ssh", "exec sh -c \"${!#}\"");
        Files.createSymbolicLink(Files.createDirectory(root.resolve("current")).resolve("bin"), SCRIPTS);
        environment.putAll(Map.of(
                "TIDEMARK_CLASSPATH",
                System.getProperty("java.class.path"),
                "TIDEMARK_SSH_CONTROL_DIR",
                root + "/ssh",
                "TIDEMARK_NAMED",
                "yes",
                "XDG_STATE_HOME",
                "",
                "PATH",
                root + "/bin:" + System.getenv("PATH")));
    }

    private void standIn(String name, String commands) throws IOException {
        Path file = Files.createDirectories(root.resolve("bin")).resolve(name);
        Files.writeString(file, "#!/bin/bash\n" + commands + "\n");
        assertThat(file.toFile().setExecutable(true)).isTrue();
    }

    /** Runs the command as this operator, and returns both of its streams. */
    private String as(String operator, int status, String command) throws Exception {
        environment.put("HOME", Files.createDirectories(root.resolve(operator)).toString());
        List<String> words = new ArrayList<>(List.of(program.toString(), "--inventory", inventory.toString()));
        words.addAll(List.of(command.split(" ")));
        ScriptsTest.Result result = ScriptsTest.run(words, environment);
        assertThat(result.status()).as("%s: %s", command, result).isEqualTo(status);
        return result.out() + result.err();
    }

    private Path folderOf(String operator) {
        return root.resolve(operator + "/.local/state/tidemark/data/team");
    }

    /** Formats an open cluster on the other machine, and returns its id. */
    private String formatted() throws Exception {
        Files.writeString(inventory, hostLine + FAR + "security none");
        as("ann", 0, "format");
        return as("ann", 0, "cluster-id").strip();
    }

    @Test
    void formatAddsTheIdToTheInventory() throws Exception {
        String id = formatted();

        assertThat(inventory).content().endsWith("\nsecurity none\ncluster-id " + id + "\n");
        standIn("ssh", "exit 255");
        assertThat(as("bob", 0, "cluster-id")).isEqualTo(id + "\n");
    }

    @Test
    void directoriesOfTheNodesKnowWhatTheInventoryLacks() throws Exception {
        String id = formatted();
        Files.writeString(inventory, hostLine + FAR);
        Files.delete(root.resolve("far/cluster.id"));
        Files.createFile(root.resolve("far/b/node.secured"));

        assertThat(as("bob", 0, "cluster-id")).isEqualTo(id + "\n");
        as("bob", 0, "format --ignore-formatted");
        assertThat(inventory).content().contains("\ncluster-id " + id + "\n", "\nsecurity tls\n");
    }

    /** An empty quorum would make the broker delete its partitions. */
    @Test
    void blankControllerBesideAUsedBrokerFoundsNoQuorum() throws Exception {
        formatted();
        Files.move(root.resolve("far/c"), root.resolve("unmounted"));
        Files.createDirectories(root.resolve("far/logs/node-1"));
        standIn("java", "exit 1");
        environment.put("JAVA_HOME", standInJdk().toString());

        assertThat(as("bob", 1, "format --ignore-formatted")).contains("this cluster has been started before");
        assertThat(root.resolve("far/c")).doesNotExist();
    }

    /** Returns a JDK whose program fails, so that nothing calls the other machine's address. */
    private Path standInJdk() throws IOException {
        Path jdk = Files.createDirectories(root.resolve("jdk/bin")).getParent();
        Files.move(root.resolve("bin/java"), jdk.resolve("bin/java"));
        Files.writeString(jdk.resolve("release"), "JAVA_VERSION=\"25.0.1\"\n");
        return jdk;
    }

    @Test
    void idOfTheInventoryIsNotGivenToAnEmptyCluster() throws Exception {
        String id = formatted();
        Files.move(root.resolve("far"), root.resolve("unmounted"));

        assertThat(as("bob", 1, "format")).contains("no machine has a node of the cluster " + id);
        assertThat(root.resolve("far")).doesNotExist();
    }

    @Test
    void inventoryOfAnotherClusterReachesNoNode() throws Exception {
        String id = formatted();
        String stored = Files.readString(root.resolve("far/inventory.conf"));
        Files.writeString(inventory, hostLine + FAR + "cluster-id other\n");

        assertThat(as("ann", 1, "nodes")).contains(id, "cluster-id other");
        assertThat(as("bob", 1, "nodes")).contains(id, "cluster-id other");
        assertThat(as("bob", 1, "start 1")).contains(id, "cluster-id other");
        assertThat(root.resolve("far/inventory.conf")).hasContent(stored);
    }

    @Test
    void commandThatOnlyLooksLeavesTheInventoryOfTheUnits() throws Exception {
        formatted();
        Files.writeString(inventory, Files.readString(inventory) + "set all log.retention.ms=1\n");

        as("bob", 0, "nodes");
        as("bob", 0, "directory 1");
        assertThat(root.resolve("far/inventory.conf")).content().doesNotContain("retention");
    }

    @Test
    void machinesGetTheNewLinesAsComments() throws Exception {
        Files.writeString(inventory, "\uFEFFheap all 1g\r\n" + hostLine + FAR + "  security none\r\n");
        as("ann", 0, "format");

        assertThat(root.resolve("far/inventory.conf")).content().contains("#: heap all 1g", "#: security none");
        inventory = root.resolve("far/inventory.conf");
        environment.put("TIDEMARK_LAUNCHER", "launcher");
        assertThat(as("ann", 0, "--dry-run run 1")).contains(" -Xmx1g ");
    }

    @Test
    void newClusterBeyondLoopbackIsNotFormattedOpen() throws Exception {
        Files.writeString(inventory, hostLine + FAR);

        assertThat(as("ann", 1, "format")).contains(" secure.", "security none");
        assertThat(inventory).content().endsWith("security tls\n");
        assertThat(root.resolve("far")).doesNotExist();
    }

    @Test
    void openListenerOfANewClusterNeedsTheLine() throws Exception {
        String text = hostLine + FAR + "set broker listeners=PLAINTEXT://:9092\n";
        Files.writeString(inventory, text);

        assertThat(as("ann", 1, "format")).contains("has the line: security none");
        assertThat(inventory).hasContent(text);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "security none\n"})
    void securedDirectoryNeverGetsAnOpenListener(String line) throws Exception {
        Files.writeString(inventory, LOCAL + line);
        as("ann", 0, "format");
        Files.createFile(folderOf("ann").resolve("c/node.secured"));

        as("ann", 0, "format --ignore-formatted");
        assertThat(folderOf("ann").resolve("config/node-1.properties"))
                .content()
                .contains("CLIENTS:SASL_SSL")
                .doesNotContain("PLAINTEXT");
    }

    @Test
    void returnToAnOpenClusterNeedsBothLines() throws Exception {
        Files.writeString(inventory, LOCAL + "security none\nset all security.waive=all\n");
        Path mark = Files.createFile(Files.createDirectories(folderOf("ann")).resolve("cluster.secured"));

        as("ann", 0, "format");
        assertThat(folderOf("ann").resolve("config/node-1.properties"))
                .content()
                .contains("PLAINTEXT");
        assertThat(mark).doesNotExist();
    }

    @Test
    void dataLiesOutsideThePackageUnlessItIsThereAlready() throws Exception {
        Path bin = Files.createDirectories(root.resolve("package/bin"));
        try (Stream<Path> scripts = Files.list(SCRIPTS)) {
            for (Path script : scripts.filter(Files::isRegularFile).toList()) {
                Files.copy(script, bin.resolve(script.getFileName()));
            }
        }
        program = bin.resolve("cluster.sh");
        Files.writeString(inventory, LOCAL);

        Files.createDirectories(root.resolve("package/data/another"));
        assertThat(as("ann", 0, "directory 1")).isEqualTo(folderOf("ann").resolve("b") + "\n");
        Files.createDirectories(root.resolve("package/data/team"));
        assertThat(as("ann", 0, "directory 1")).isEqualTo(root.toRealPath() + "/package/data/team/b\n");
    }

    @Test
    void foldersOfTheHostLineApplyToThisMachine() throws Exception {
        standIn("ssh", "exit 255");
        Files.writeString(inventory, hostLine + LOCAL);
        assertThat(as("ann", 0, "directory 1")).isEqualTo(root + "/far/b\n");

        Files.createDirectories(folderOf("bob").resolve("logs/node-2"));
        assertThat(as("bob", 0, "directory 1"))
                .as("nodes that have run from the operator's folder stay there")
                .isEqualTo(folderOf("bob").resolve("b") + "\n");
    }

    @Test
    void runningNodeIsFoundWithoutItsProcessId() throws Exception {
        Files.writeString(inventory, LOCAL);
        as("ann", 0, "format");
        Path properties = folderOf("ann").resolve("config/node-1.properties");
        Process node = new ProcessBuilder("sh", "-c", "read line", "app.BrokerMain", properties.toString()).start();
        try {
            assertThat(as("ann", 0, "nodes")).contains("1 broker 127.0.0.1 running", "2 broker 127.0.0.1 stopped");
            assertThat(as("bob", 1, "nodes")).contains("--data " + folderOf("ann"));
        } finally {
            node.destroyForcibly().waitFor();
        }
    }

    @Test
    void inventoryHasTheHeapsAndTheOptions() throws Exception {
        Files.writeString(
                inventory, LOCAL + "heap broker 2g\nheap 2 3G\njvm all -Da=1\njvm all -Db=2 # why\njvm 2 -Dc=3\n");
        environment.put("TIDEMARK_HEAP_OPTS", "-Xmx300m");

        assertThat(as("ann", 0, "--dry-run run 1"))
                .contains(" -Xmx2g ", " -Da=1 -Db=2 ", "UseG1GC")
                .doesNotContain("-Xmx300m", "-Dc=3");
        assertThat(as("ann", 0, "--dry-run run 2")).contains(" -Xmx3G ", " -Da=1 -Db=2 -Dc=3 ");
        assertThat(as("ann", 0, "--dry-run run 101")).contains(" -Xmx300m ");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "heap broker 2048   ; a size such as 512m",
                "heap brokers 2g    ; expected heap controller|broker|all|ID",
                "heap 2g            ; expected heap controller|broker|all|ID",
                "jvm all Xss1m      ; expected jvm",
                "security yes       ; expected security tls|own|none",
                "security tls       ; an earlier line says security none",
                "cluster-id         ; expected cluster-id ID",
                "secrets vault.pem  ; cluster-id, security, secret, heap, jvm"
            })
    void wrongLineIsNamed(String line, String message) throws Exception {
        Files.writeString(inventory, LOCAL + "security none\n" + line + "\n");
        assertThat(as("ann", 1, "bootstrap")).contains("line 5: ", message);
    }
}
