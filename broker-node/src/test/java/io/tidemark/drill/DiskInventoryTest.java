package io.tidemark.drill;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs cluster.sh for a broker with several disks. */
@Tag("long")
class DiskInventoryTest {
    private static final Path SCRIPTS = Path.of("../scripts").toAbsolutePath().normalize();

    @TempDir
    private Path root;

    private void inventory(String... lines) throws IOException {
        Files.write(root.resolve("test.conf"), List.of(lines));
    }

    private String cluster(int status, String command) throws Exception {
        List<String> words = new ArrayList<>(
                List.of(SCRIPTS + "/cluster.sh", "--inventory", root + "/test.conf", "--data", root.toString()));
        words.addAll(List.of(command.split(" ")));
        ScriptsTest.Result result = ScriptsTest.run(
                words,
                Map.of(
                        "TIDEMARK_CLASSPATH",
                        System.getProperty("java.class.path"),
                        "TIDEMARK_SSH_CONTROL_DIR",
                        root + "/ssh",
                        "PATH",
                        root + "/bin:" + System.getenv("PATH")));
        assertThat(result.status()).as("%s: %s", command, result).isEqualTo(status);
        return status == 0 ? result.out() : result.err();
    }

    private void unmount(String disk) throws IOException {
        Files.move(root.resolve(disk), root.resolve(disk + ".away"));
        Files.createDirectory(root.resolve(disk));
    }

    @Test
    void diskIsAddedAndNoEmptyMountPointIsFormatted() throws Exception {
        String nodes;
        try (ServerSocket one = new ServerSocket(0);
                ServerSocket other = new ServerSocket(0)) {
            nodes = "set all health.port=0\n101 controller 127.0.0.1 " + one.getLocalPort() + " c\n1 broker 127.0.0.1 "
                    + other.getLocalPort();
        }
        inventory(nodes + " a");
        cluster(0, "format");
        try {
            cluster(0, "up");
            inventory(nodes + " a,b");
            cluster(0, "restart 1 --force");
            assertThat(cluster(0, "disk list")).containsPattern("/b +offline");
            cluster(0, "disk format 1 b --yes");

            cluster(0, "kill 1");
            unmount("a");
            assertThat(cluster(0, "format --ignore-formatted")).contains("disk format 1 PATH");
            cluster(0, "start 1 --new");
            assertThat(cluster(0, "disk list 1")).containsPattern("/a +offline").containsPattern("/b +online");
            assertThat(root.resolve("a")).isEmptyDirectory();

            cluster(0, "kill 1");
            unmount("b");
            cluster(0, "format --ignore-formatted");
            assertThat(cluster(1, "up")).contains("start 1 --new");
            assertThat(root.resolve("b")).isEmptyDirectory();
            cluster(0, "start 1 --new");
            assertThat(cluster(0, "disk list")).contains("online").doesNotContain("offline");
        } finally {
            cluster(0, "down");
        }
    }

    /** A stand-in for ssh runs the commands here. */
    @Test
    void anotherMachineResolvesAndSearchesItsDisks() throws Exception {
        Path ssh = Files.createDirectory(root.resolve("bin")).resolve("ssh");
        Files.writeString(ssh, "#!/bin/bash\nexec sh -c \"${!#}\"\n");
        assertThat(ssh.toFile().setExecutable(true)).isTrue();
        Files.createSymbolicLink(Files.createDirectory(root.resolve("current")).resolve("bin"), SCRIPTS);
        inventory(
                "host all install=" + root + " data=" + root + "/far",
                "101 controller 192.0.2.1 19101 c",
                "1 broker 192.0.2.1 9092 a," + root + "/b");
        cluster(0, "format");
        assertThat(cluster(0, "directories 1").lines())
                .containsExactly(root + "/far/a", root + "/b")
                .allMatch(disk -> Files.exists(Path.of(disk, "meta.properties")));
        assertThat(cluster(0, "directory 1").lines()).containsExactly(root + "/far/a");
        assertThat(cluster(0, "directories 101").lines()).containsExactly(root + "/far/c");
        String copy = "copy-log 1 orders 0 " + root + "/copy";
        assertThat(cluster(1, copy)).contains("no readable disk");
        Files.writeString(Files.createDirectory(root.resolve("b/orders-0")).resolve("segment"), "records");
        cluster(0, copy);
        assertThat(root.resolve("copy/orders-0/segment")).hasContent("records");
    }

    @Test
    void unitWaitsForAllMountsAndRequiresNone() throws Exception {
        inventory("1 broker 127.0.0.1 5 /disks/a-1/,/b");
        assertThat(cluster(0, "unit 1"))
                .contains(" disks-a\\x2d1.mount", " disks.mount", " b.mount")
                .doesNotContain("Requires");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1 controller 127.0.0.1 5 a,b | a controller has one directory
            1 broker 127.0.0.1 5 a,,b    | a directory before each comma
            set broker log.dirs=/a,/b    | not in log.dirs
            """)
    void mistakeIsNamed(String line, String message) throws Exception {
        inventory(line);
        assertThat(cluster(1, "directories 1")).contains("line 1", message);
    }
}
