package io.tidemark.drill;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.TopicId;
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
        ScriptsTest.Result result = script("cluster.sh", command);
        assertThat(result.status()).as("%s: %s", command, result).isEqualTo(status);
        return status == 0 ? result.out() : result.err();
    }

    private ScriptsTest.Result script(String name, String command) throws Exception {
        List<String> words = new ArrayList<>(
                List.of(SCRIPTS + "/" + name, "--inventory", root + "/test.conf", "--data", root.toString()));
        words.addAll(List.of(command.split(" ")));
        return ScriptsTest.run(
                words,
                Map.of(
                        "TIDEMARK_CLASSPATH",
                        System.getProperty("java.class.path"),
                        "TIDEMARK_SSH_CONTROL_DIR",
                        root + "/ssh",
                        "PATH",
                        root + "/bin:" + System.getenv("PATH")));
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
    private void standInForSsh() throws IOException {
        Path ssh = Files.createDirectory(root.resolve("bin")).resolve("ssh");
        Files.writeString(ssh, "#!/bin/bash\nexec sh -c \"${!#}\"\n");
        assertThat(ssh.toFile().setExecutable(true)).isTrue();
        Files.createSymbolicLink(Files.createDirectory(root.resolve("current")).resolve("bin"), SCRIPTS);
    }

    @Test
    void anotherMachineResolvesAndSearchesItsDisks() throws Exception {
        standInForSsh();
        inventory(
                "host all install=" + root + " data=" + root + "/far",
                "security none",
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
        assertThat(cluster(0, copy)).doesNotContain("journal");
        assertThat(root.resolve("copy/orders-0/segment")).hasContent("records");
        Files.createFile(Files.createDirectory(root.resolve("b/journal")).resolve("state"));
        assertThat(cluster(0, copy + "-after-crash")).contains("only in its journal", root + "/b");
        assertThat(root.resolve("copy-after-crash/orders-0/segment")).hasContent("records");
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

    /** Formats that disk for broker 1, and gives it an empty log. */
    private void diskWithLog(String disk, String log) throws IOException {
        Files.createFile(
                Files.createDirectories(root.resolve(disk).resolve(log)).resolve("0".repeat(20) + ".log"));
        Files.writeString(
                root.resolve(disk).resolve("meta.properties"),
                "tidemark.format.version=1\nversion=1\ncluster.id=c\nnode.id=1\ndirectory.id="
                        + new TopicId(1, disk.hashCode()));
    }

    @Test
    void logToolSearchesAllDisksAndNamesThoseThatItCannotRead() throws Exception {
        inventory("1 broker 127.0.0.1 5 empty,a,missing,b");
        Files.createDirectory(root.resolve("empty"));
        assertThat(script("log.sh", "inspect").status()).isOne();
        diskWithLog("a", "orders-0");
        diskWithLog("b", "orders-1");

        ScriptsTest.Result all = script("log.sh", "inspect");

        assertThat(all.status()).as("%s", all).isZero();
        assertThat(all.out()).contains("orders-0 of broker 1", "orders-1 of broker 1");
        assertThat(all.err()).contains(root + "/empty of broker 1", root + "/missing of broker 1");
        assertThat(script("log.sh", "--node 1 inspect orders 1").out())
                .contains("orders-1")
                .doesNotContain("orders-0");
    }

    @Test
    void logToolReadsTheOtherDisksBesideADamagedOne() throws Exception {
        inventory("1 broker 127.0.0.1 5 a,b");
        diskWithLog("a", "orders-0");
        diskWithLog("b", "orders-1");
        Files.write(root.resolve("a/meta.properties"), new byte[100]);

        ScriptsTest.Result result = script("log.sh", "inspect orders 1");

        assertThat(result.out()).as("%s", result).contains("orders-1 of broker 1");
    }

    @ParameterizedTest
    @CsvSource({"'a,missing', 1", "'a,empty', 1", "a, 0"})
    void verifyFailsIfItSkipsADiskOfThisMachine(String disks, int status) throws Exception {
        standInForSsh();
        inventory(
                "host 192.0.2.1 install=" + root + " data=" + root + "/far",
                "1 broker 127.0.0.1 5 " + root + "/" + disks.replace(",", "," + root + "/"),
                "2 broker 192.0.2.1 5 " + root + "/x," + root + "/y");
        Files.createDirectory(root.resolve("empty"));
        diskWithLog("a", "orders-0");

        ScriptsTest.Result result = script("log.sh", "verify");

        assertThat(result.out()).as("%s", result).contains("1 log verified");
        assertThat(result.status()).as("%s", result).isEqualTo(status);
    }

    @Test
    void verifyFailsIfTheOnlyDiskOfABrokerIsMissing() throws Exception {
        inventory("1 broker 127.0.0.1 5 a", "2 broker 127.0.0.1 6 missing");
        diskWithLog("a", "orders-0");

        ScriptsTest.Result result = script("log.sh", "verify");

        assertThat(result.status()).as("%s", result).isOne();
        assertThat(result.err()).contains(root + "/missing");
    }

    @Test
    void verifyReadsDisksThatAreMountedInEachOthersPlace() throws Exception {
        inventory("1 broker 127.0.0.1 5 a,b", "2 broker 127.0.0.1 6 c");
        diskWithLog("a", "orders-0");
        diskWithLog("b", "orders-0");
        diskWithLog("c", "orders-1");
        Path identity = root.resolve("b/meta.properties");
        Files.writeString(identity, Files.readString(identity).replace("node.id=1", "node.id=2"));

        ScriptsTest.Result result = script("log.sh", "verify");

        assertThat(result.out()).as("%s", result).contains("3 logs verified");
    }

    @ParameterizedTest
    @CsvSource({
        "node.id=1, node.id=2, holds a disk of broker 2",
        "cluster.id=c, cluster.id=d, different clusters",
        "directory.id=.*, directory.id=AAAAAAAAAAEAAAAAAAAAYQ, the same disk"
    })
    void verifyFailsIfAnotherDiskIsMountedInPlaceOfOneOfTheBroker(String own, String other, String words)
            throws Exception {
        inventory("1 broker 127.0.0.1 5 a,b", "2 broker 127.0.0.1 6 c");
        diskWithLog("a", "orders-0");
        diskWithLog("b", "orders-1");
        Path identity = root.resolve("b/meta.properties");
        Files.writeString(identity, Files.readString(identity).replaceAll(own, other));

        ScriptsTest.Result result = script("log.sh", "--node 1 verify");

        assertThat(result.status()).as("%s", result).isOne();
        assertThat(result.err()).contains("not read: a disk of broker 1", root + "/b", words);
        assertThat(result.out()).contains("2 logs verified", "not everything was read");
    }

    /** All machines have the same paths, as in config/several-disks.conf. */
    @Test
    void logToolDoesNotCompareALogWithItself() throws Exception {
        standInForSsh();
        String disks = root + "/a," + root + "/b";
        inventory(
                "host 192.0.2.1 install=" + root + " data=" + root + "/far",
                "1 broker 127.0.0.1 5 " + disks,
                "2 broker 192.0.2.1 5 " + disks);
        diskWithLog("a", "orders-0");
        diskWithLog("b", "orders-1");

        ScriptsTest.Result result = script("log.sh", "compare");

        assertThat(result.out()).as("%s", result).doesNotContain("replicas agree");
        assertThat(result.err()).contains("does not have their directories: 2");
    }
}
