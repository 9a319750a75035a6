package io.tidemark.drill;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Clusters are deployed, secured and made anew, also after an interruption. Stand-ins for ssh and Java keep everything on
 * this machine, and no node starts.
 */
@Tag("long")
class ClusterBeginningsTest {
    private static final Path SCRIPTS = Path.of("../scripts").toAbsolutePath().normalize();
    private static final String LOCAL = "101 controller 127.0.0.1 1 c\n1 broker 127.0.0.1 2 b\n";

    /** Only the programs that the file "real" names run. */
    private static final String JAVA = """
            [[ $* != *"CliMain hold"* ]] || { while read -r _; do echo held; done; exit; }
            grep -qwf ROOT/real <<<"$*" || exit 1
            exec REAL/bin/java "$@"
            """;

    @TempDir
    private Path root;

    private Path inventory;
    private Path bin;
    private String far;

    @BeforeEach
    void aPackage() throws IOException {
        inventory = root.resolve("team.conf");
        far = "host all install=%1$s/install data=%1$s/far\n101 controller 192.0.2.1 1 c\n1 broker 192.0.2.1 2 b\n"
                .formatted(root);
        standIn("ssh", "exec sh -c \"${!#}\"");
        standIn("java", JAVA.replace("REAL", System.getProperty("java.home")).replace("ROOT", root.toString()));
        Files.writeString(root.resolve("release"), "JAVA_VERSION=\"25.0.1\"\n");
        Files.writeString(root.resolve("real"), "FormatMain\n");
        Path top = Files.createDirectory(root.resolve("package"));
        for (String folder : List.of("bin", "config", "docs", "lib", "broker-node", "metadata-quorum")) {
            Files.createDirectory(top.resolve(folder));
        }
        for (String file : List.of("LICENSE", "NOTICE", "VERSION", "COMMIT")) {
            Files.writeString(top.resolve(file), "1\n");
        }
        bin = top.resolve("bin");
        try (Stream<Path> scripts = Files.list(SCRIPTS)) {
            for (Path script : scripts.filter(Files::isRegularFile).toList()) {
                Files.copy(script, bin.resolve(script.getFileName()));
            }
        }
        Files.delete(bin.resolve("class-archives.sh"));
    }

    private void standIn(String name, String commands) throws IOException {
        Path file = Files.createDirectories(root.resolve("bin")).resolve(name);
        Files.writeString(file, "#!/bin/bash\n" + commands + "\n");
        assertThat(file.toFile().setExecutable(true)).isTrue();
    }

    /** Runs the command as this operator, and returns both of its streams. */
    private String as(String operator, int status, String command) throws Exception {
        ScriptsTest.Result result = ScriptsTest.run(
                List.of((bin.resolve("tidemark") + " cluster --inventory " + inventory + " " + command).split(" ")),
                Map.of(
                        "HOME",
                        Files.createDirectories(root.resolve(operator)).toString(),
                        "XDG_STATE_HOME",
                        "",
                        "JAVA_HOME",
                        root.toString(),
                        "TIDEMARK_CLASSPATH",
                        System.getProperty("java.class.path"),
                        "TIDEMARK_SSH_CONTROL_DIR",
                        root + "/ssh",
                        "TIDEMARK_NAMED",
                        "yes",
                        "PATH",
                        root + "/bin:" + System.getenv("PATH")));
        assertThat(result.status()).as("%s: %s", command, result).isEqualTo(status);
        return result.out() + result.err();
    }

    private Path folderOf(String operator) {
        return root.resolve(operator + "/.local/state/tidemark/data/team");
    }

    /** Lets the nodes get their keys, and ends {@code secure} before it starts them. */
    private void secureUntilTheStart() throws Exception {
        Files.writeString(root.resolve("real"), "FormatMain\ncreate\n");
        as("ann", 1, "secure");
    }

    @Test
    void trialOnThisMachineDoesNotDecideForOtherMachines() throws Exception {
        Files.writeString(inventory, LOCAL);
        as("ann", 0, "format");
        Files.writeString(inventory, far);

        assertThat(as("ann", 0, "deploy"))
                .contains(
                        "no machine has a node of the cluster", folderOf("ann").toString());
        assertThat(as("ann", 1, "format")).contains("no machine has a node of the cluster");
        assertThat(inventory).hasContent(far);
    }

    /** Snapshots or an image follow. */
    @Test
    void blankMachinesOfAKnownClusterGetTidemarkButNoNodes() throws Exception {
        Files.writeString(inventory, far + "security none\ncluster-id AAAAAAAAAAAAAAAAAAAAAg\n");

        as("ann", 0, "deploy");
        assertThat(as("ann", 1, "deploy --start")).contains("no machine has a node of the cluster");
        assertThat(root.resolve("far/c")).doesNotExist();
    }

    /** A CI job that is repeated has a new home and a new checkout. */
    @Test
    void interruptedDeployIsNotCompletedAsAnOpenCluster() throws Exception {
        Files.writeString(inventory, far);
        as("ann", 1, "deploy --start");
        assertThat(root.resolve("far/c/meta.properties")).exists();
        Files.writeString(inventory, far);

        as("bob", 0, "deploy");
        assertThat(inventory).content().endsWith("security tls\n");
    }

    @Test
    void keyOfALoginDoesNotExcuseAnOpenListener() throws Exception {
        String mechanisms = far + "set broker sasl.enabled.mechanisms=SCRAM-SHA-512\n";
        Files.writeString(inventory, mechanisms);
        assertThat(as("ann", 1, "deploy")).contains("broker 1", "security tls|own|none");

        Files.writeString(inventory, mechanisms + "set broker listeners=SASL_SSL://:2\n");
        as("ann", 0, "deploy");
    }

    @Test
    void chosenIdDoesNotOpenANewCluster() throws Exception {
        Files.writeString(inventory, far);
        as("ann", 0, "deploy");
        Files.writeString(inventory, far);

        as("ann", 0, "format --cluster-id AAAAAAAAAAAAAAAAAAAAAg");
        assertThat(inventory).content().contains("security tls\n");
    }

    @Test
    void secureIsRepeatedAfterItCouldNotWriteTheSecret() throws Exception {
        Files.writeString(inventory, LOCAL + "secret vault/team.secret\n");
        as("ann", 0, "format");
        Files.createFile(folderOf("ann").resolve("cluster.started"));
        Files.createFile(root.resolve("vault"));
        secureUntilTheStart();

        Files.delete(root.resolve("vault"));
        secureUntilTheStart();
        assertThat(root.resolve("vault/team.secret")).exists();
    }

    @Test
    void deletedClusterIsMadeAgainFromItsInventory() throws Exception {
        Files.writeString(inventory, LOCAL);
        secureUntilTheStart();
        String first = as("ann", 0, "cluster-id").strip();
        MoreFiles.deleteRecursively(folderOf("ann"), RecursiveDeleteOption.ALLOW_INSECURE);

        secureUntilTheStart();
        assertThat(folderOf("ann").resolve("security/nodes/1/node.pem")).exists();
        assertThat(inventory)
                .content()
                .contains(as("ann", 0, "cluster-id").strip() + ".secret\n")
                .doesNotContain(first);
        assertThat(root.resolve("ann/.local/state/tidemark/secrets/team-" + first + ".secret"))
                .exists();
    }

    @Test
    void clusterThatAwaitsItsKeysIsChecked() throws Exception {
        Files.writeString(inventory, LOCAL + "security tls\n");
        standIn("java", "cat");

        assertThat(as("ann", 0, "stand-in 1 profile")).contains("node.id=1").doesNotContain("security/nodes");
    }

    @Test
    void restartThatCannotStartANodeDoesNotStopIt() throws Exception {
        Files.writeString(inventory, LOCAL);
        as("ann", 0, "format");
        Path properties = folderOf("ann").resolve("config/node-1.properties");
        Process node = new ProcessBuilder("sh", "-c", "read line", "app.BrokerMain", properties.toString()).start();
        try {
            Files.writeString(inventory, LOCAL + "security tls\n");
            assertThat(as("ann", 1, "restart 1 --force")).contains("is to be secured");
            assertThat(node.isAlive()).isTrue();

            // Java refuses, as it does with an outdated secret.
            Files.createFile(folderOf("ann").resolve("cluster.secured"));
            as("ann", 1, "restart 1 --force");
            assertThat(node.isAlive()).isTrue();
        } finally {
            node.destroyForcibly().waitFor();
        }
    }

    @Test
    void securedClusterOnAFullDiskIsOperated() throws Exception {
        Files.writeString(inventory, LOCAL);
        secureUntilTheStart();
        Files.writeString(root.resolve("real"), "keys\nopen\n");
        standIn("mktemp", "[[ $1 == -u ]] && PATH=${PATH#*:} exec mktemp \"$@\"");
        Files.createSymbolicLink(folderOf("ann").resolve("security.digest"), root.resolve("no/room"));

        assertThat(as("ann", 0, "brokers")).contains("1@127.0.0.1:2");
        assertThat(as("ann", 1, "start 1")).contains("node 1 did not start");
    }

    /** An upgrade moves the link, and removes the folder behind it. */
    @Test
    void timerKeepsTheLinkToThePackage() throws Exception {
        Files.writeString(inventory, LOCAL + "security tls\ncluster-id AAAAAAAAAAAAAAAAAAAAAg\n");
        standIn("java", "echo \"$*\"");
        bin = Files.createSymbolicLink(root.resolve("current"), bin.getParent()).resolve("bin");

        assertThat(as("ann", 0, "secure timer")).contains(" team " + bin + "/tidemark cluster ");
    }

    @Test
    void copiesOfAPackageAreOneVersion() throws Exception {
        Files.writeString(inventory, far);
        as("ann", 0, "deploy");
        Files.setLastModifiedTime(bin, FileTime.fromMillis(0));
        as("bob", 0, "deploy");
        assertThat(root.resolve("install/versions").toFile().list()).hasSize(1);

        Files.writeString(bin.resolveSibling("COMMIT"), "2\n");
        as("bob", 0, "deploy");
        assertThat(root.resolve("install/versions").toFile().list()).hasSize(2);
    }

    @Test
    void inventoryInThePackageIsToldItsLines() throws Exception {
        inventory = Files.writeString(bin.resolveSibling("config/team.conf"), far);

        assertThat(as("ann", 0, "deploy")).contains("put this line into it: security tls");
        assertThat(inventory).hasContent(far);
    }

    /** Commands of 0.5 leave that folder, also where there is no cluster. */
    @Test
    void logsAloneDrawNoDataIntoThePackage() throws Exception {
        Files.writeString(inventory, LOCAL);
        Files.createDirectories(bin.resolveSibling("data/team/logs"));

        assertThat(as("ann", 0, "directory 1")).isEqualTo(folderOf("ann").resolve("b") + "\n");
    }
}
