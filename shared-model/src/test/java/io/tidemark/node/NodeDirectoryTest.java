package io.tidemark.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
class NodeDirectoryTest {
    private static final String CLUSTER = "4L6g3nShT-eMCtK--X86sw";
    private static final String OTHER_CLUSTER = "AAAAAAAAAAAAAAAAAAAAAQ";

    @TempDir
    Path parent;

    @Test
    void aFormattedDirectoryOpensWithItsIdentity() throws IOException {
        Path path = formatted();
        assertThat(Files.readAllLines(path.resolve("meta.properties")))
                .contains("version=1", "cluster.id=" + CLUSTER, "node.id=1", "tidemark.format.version=1");
        try (NodeDirectory directory = NodeDirectory.open(path, 1, CLUSTER)) {
            assertThat(directory.clusterId()).isEqualTo(CLUSTER);
            assertThat(directory.nodeId()).isEqualTo(1);
            assertThat(Uuids.require(directory.directoryId())).hasSize(22);
        }
    }

    @Test
    void emptyDirectoryIsRefusedAndLeftEmpty() throws IOException {
        assertRefused(parent, "is not formatted", "tidemark cluster format");
        try (var entries = Files.list(parent)) {
            assertThat(entries).isEmpty();
        }
        assertRefused(parent.resolve("missing"), "is not formatted");
    }

    @Test
    void anotherNodesDirectoryIsRefused() {
        Path path = formatted();
        assertThatThrownBy(() -> NodeDirectory.open(path, 2))
                .isInstanceOf(DirectoryException.class)
                .hasMessageContainingAll(path.toString(), "belongs to node 1", "this is node 2");
    }

    @Test
    void anotherClustersDirectoryIsRefusedAndUnlocked() {
        Path path = formatted();
        assertThatThrownBy(() -> NodeDirectory.open(path, 1, OTHER_CLUSTER))
                .isInstanceOf(DirectoryException.class)
                .hasMessageContainingAll("belongs to cluster " + CLUSTER, "this is cluster " + OTHER_CLUSTER);
        NodeDirectory.open(path, 1, CLUSTER).close();
    }

    @Test
    void aDirectoryInUseByThisProcessIsRefused() {
        Path path = formatted();
        try (NodeDirectory held = NodeDirectory.open(path, 1)) {
            assertRefused(held.path(), "is already in use by this process");
        }
        NodeDirectory.open(path, 1).close();
    }

    @Test
    void aDirectoryInUseByAnotherProcessIsRefused() throws Exception {
        Path path = formatted();
        Process holder =
                holderOf(path).redirectError(ProcessBuilder.Redirect.INHERIT).start();
        try (BufferedReader out =
                new BufferedReader(new InputStreamReader(holder.getInputStream(), StandardCharsets.UTF_8))) {
            assertThat(out.readLine()).isEqualTo("held");
            assertRefused(path, "is in use by another process (process " + holder.pid() + ")");
            assertThat(NodeDirectory.isInUse(path)).isTrue();
        } finally {
            holder.destroyForcibly().waitFor();
        }
        assertThat(NodeDirectory.isInUse(path)).isFalse();
        NodeDirectory.open(path, 1).close();
    }

    /** A tool holds a shared lock for a moment while it looks whether a node runs. */
    @Test
    void lookOfAToolDoesNotFailAStart() throws Exception {
        Path path = formatted();
        NodeDirectory.open(path, 1).close();
        Process tool = process(Look.class, path).start();
        try (BufferedReader out = tool.inputReader(StandardCharsets.UTF_8)) {
            assertThat(out.readLine()).isEqualTo("looking");
            assertThat(NodeDirectory.isInUse(path)).isFalse();
            CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS).execute(tool::destroyForcibly);

            NodeDirectory.open(path, 1).close();
        } finally {
            tool.destroyForcibly().waitFor();
        }
    }

    /** A process loses its lock when it closes any descriptor of the file. */
    @Test
    void refusalOfASecondNameKeepsTheLock() throws Exception {
        Path path = formatted();
        try (NodeDirectory held = NodeDirectory.open(path, 1)) {
            assertRefused(Files.createSymbolicLink(path.resolve("link"), held.path()), "in use by this process");
            assertThat(NodeDirectory.isInUse(path.resolve("link"))).isTrue();
            Process other = holderOf(path).redirectErrorStream(true).start();
            try (BufferedReader out = other.inputReader(StandardCharsets.UTF_8)) {
                assertThat(out.lines()
                                .filter(line -> line.equals("held") || line.contains("in use"))
                                .findFirst())
                        .hasValueSatisfying(line -> assertThat(line).contains("is in use by another process"));
            } finally {
                other.destroyForcibly().waitFor();
            }
        }
    }

    private static ProcessBuilder holderOf(Path path) {
        return process(Holder.class, path);
    }

    private static ProcessBuilder process(Class<?> main, Path path) {
        return new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                main.getName(),
                path.toString());
    }

    @Test
    void lockFileOfADeadProcessIsIgnored() throws IOException {
        Path path = formatted();
        Files.writeString(path.resolve(".lock"), "12345");
        NodeDirectory.open(path, 1).close();
    }

    @Test
    void formattingTwiceIsRefusedByDefault() {
        Path path = formatted();
        DirectoryIdentity before = DirectoryIdentity.read(path).orElseThrow();
        assertThatThrownBy(() -> NodeDirectory.format(path, CLUSTER, 1, false))
                .isInstanceOf(DirectoryException.class)
                .hasMessageContaining("already formatted");
        assertThat(NodeDirectory.format(path, CLUSTER, 1, true)).isFalse();
        assertThat(DirectoryIdentity.read(path)).contains(before);
    }

    @Test
    void aForeignDirectoryIsNeverFormatted() {
        Path path = formatted();
        assertThatThrownBy(() -> NodeDirectory.format(path, OTHER_CLUSTER, 1, true))
                .hasMessageContaining("belongs to cluster");
        assertThatThrownBy(() -> NodeDirectory.format(path, CLUSTER, 2, true)).hasMessageContaining("belongs to node");
    }

    @Test
    void aDirectoryWithDataButNoIdentityIsNeverFormatted() throws IOException {
        Files.createDirectory(parent.resolve("topic-0"));
        assertThatThrownBy(() -> NodeDirectory.format(parent, CLUSTER, 1, true))
                .isInstanceOf(DirectoryException.class)
                .hasMessageContainingAll("is not empty", "topic-0");
    }

    @Test
    void foreignOrNewerDirectoryFormatIsRefused() throws IOException {
        Path meta = parent.resolve("meta.properties");
        String known = "version=1\ncluster.id=" + CLUSTER + "\nnode.id=1\ndirectory.id=" + OTHER_CLUSTER + "\n";
        Files.writeString(meta, known);
        assertRefused(parent, "is not a data directory of Tidemark");
        Files.writeString(meta, known + "tidemark.format.version=5\n");
        assertRefused(parent, "tidemark.format.version=5, but this version knows only 1 to 4");
        Files.writeString(meta, known.replace(CLUSTER, "two words") + "tidemark.format.version=1\n");
        assertRefused(parent, "is damaged");
    }

    @Test
    void damagedIdentityIsRefused() throws IOException {
        Path path = formatted();
        Path meta = path.resolve("meta.properties");
        byte[] whole = Files.readAllBytes(meta);
        byte[] garbage = new byte[whole.length];
        new Random(1).nextBytes(garbage);
        for (byte[] damaged :
                List.of(new byte[0], Arrays.copyOf(whole, whole.length / 2), new byte[whole.length], garbage)) {
            Files.write(meta, damaged);
            assertRefused(path, meta + " ", "damaged", "docs/operating/storage.md explains how to write it again");
        }
    }

    private Path formatted() {
        Path path = parent.resolve("data");
        assertThat(NodeDirectory.format(path, CLUSTER, 1, false)).isTrue();
        return path;
    }

    private static void assertRefused(Path path, String... message) {
        assertThatThrownBy(() -> NodeDirectory.open(path, 1))
                .isInstanceOf(DirectoryException.class)
                .hasMessageContaining(path.toString())
                .hasMessageContainingAll(message);
    }

    /** Another process that holds a directory until it is killed. */
    static final class Holder {
        public static void main(String[] arguments) throws InterruptedException {
            ProcessStart.begin();
            try (NodeDirectory directory = NodeDirectory.open(Path.of(arguments[0]), 1)) {
                System.out.println("held");
                Thread.currentThread().join();
            }
        }
    }

    /** Another process that stands still in its look at a directory, until it is killed. */
    static final class Look {
        public static void main(String[] arguments) throws IOException, InterruptedException {
            ProcessStart.begin();
            try (FileChannel file = FileChannel.open(Path.of(arguments[0], DirectoryLock.FILE))) {
                System.out.println(file.lock(0, Long.MAX_VALUE, true).isShared() ? "looking" : "exclusive");
                Thread.currentThread().join();
            }
        }
    }

    /** A link to itself stands for the I/O error. */
    @Test
    void fileThatCannotBeLookedUpIsNotTakenForMissing(@TempDir Path disk) throws IOException {
        for (String name : List.of(DirectoryIdentity.FILE, FirstUsers.FILE)) {
            Files.createSymbolicLink(disk.resolve(name), disk.resolve(name));
        }

        assertThatThrownBy(() -> DirectoryIdentity.read(disk)).hasMessageContaining("cannot be read");
        assertThatThrownBy(() -> FirstUsers.read(disk)).hasMessageContaining("cannot be read");
    }
}
