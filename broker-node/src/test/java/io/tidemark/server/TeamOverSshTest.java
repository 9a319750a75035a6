package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.server.ProcessCluster.Run;
import io.tidemark.tls.Issued;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A team operates a secured cluster over ssh. Each member has an empty home and a fresh package (U7.6, U7.7). */
@Tag("long")
class TeamOverSshTest {
    @TempDir
    Path directory;

    private SshLab lab;
    private Path tarball;
    private Path inventory;

    @BeforeEach
    void start() throws Exception {
        lab = new SshLab(directory);
        lab.start();
    }

    @AfterEach
    void stop() throws Exception {
        lab.stop();
    }

    @Test
    void inventoryAndSecretAreAllThatAnOperatorNeeds() throws Exception {
        tarball = lab.tarball();
        List<String> lines = new ArrayList<>(lab.hostLines());
        lines.addAll(List.of(
                "101 controller 10.99.0.1 19101 controller",
                "1 broker 10.99.0.2 19092 broker",
                "2 broker 10.99.0.3 19092 broker",
                "set all default.replication.factor=2",
                "set all min.insync.replicas=1",
                "jvm all -XX:TieredStopAtLevel=1"));
        inventory = Files.write(Files.createDirectory(directory.resolve("git")).resolve("team.conf"), lines);

        Member first = new Member("first");
        first.succeeds("cluster deploy --start");
        first.succeeds("topic create orders");
        assertThat(first.shell("echo card-4711 | tidemark produce orders").status())
                .isZero();
        String secret = Files.readString(inventory).replaceAll("(?s).*\nsecret ~/(\\S+)\n.*", "$1");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(first.home.resolve(secret))))
                .isEqualTo("rw-------");

        Member second = new Member("second");
        assertThat(second.fails("cluster health")).contains("is missing; copy it from your vault");
        assertThat(second.fails("cluster secure")).contains("is missing; copy it from your vault");
        Files.createDirectories(second.home.resolve(secret).getParent());
        Files.copy(first.home.resolve(secret), second.home.resolve(secret), StandardCopyOption.COPY_ATTRIBUTES);
        operates(second);
        assertThat(second.home.resolve(secret)).hasSameTextualContentAs(first.home.resolve(secret));
        assertThat(first.succeeds("consume orders --until end"))
                .as("admin has kept its password")
                .contains("card-4711");

        colleagueComesAndGoes(first, second, secret);
        assertThat(inventory.getParent().toFile().list()).containsExactly("team.conf");
        assertThat(second.shell(
                                "cd package && grep -rlE 'BEGIN PRIVATE|nodes.key=' . --exclude-dir=docs --exclude-dir=bin")
                        .output())
                .isEmpty();
    }

    private void operates(Member second) throws Exception {
        assertThat(second.succeeds("cluster roll --only brokers")).contains("rolled 2 nodes");
        second.succeeds("cluster user add shop --consume orders");

        second.succeeds("cluster kill 2");
        Files.writeString(inventory, Files.readString(inventory).replace("broker 10.99.0.3", "broker 10.99.0.4"));
        second.succeeds("cluster start 2 --new");
        second.succeeds("cluster wait-healthy");

        List<X509Certificate> before = certificates();
        second.succeeds("cluster secure rotate");
        assertThat(certificates()).doesNotContainAnyElementsOf(before);
        assertThat(second.succeeds("cluster secure status")).contains("User:shop", "nothing is open");
        assertThat(second.succeeds("consume orders --until end")).contains("card-4711");
        assertThat(second.succeeds("consume orders --until end --command-config "
                        + second.home.resolve(".local/state/tidemark/data/team/security/users/shop/shop.properties")))
                .contains("card-4711");
    }

    private void colleagueComesAndGoes(Member first, Member second, String secret) throws Exception {
        Member ann = new Member("ann");
        second.succeeds("cluster operator add ann " + ann.home.resolve(secret));
        ann.succeeds("topic create of-ann");
        ann.succeeds("cluster user add billing");
        ann.succeeds("cluster wait-healthy");
        assertThat(ann.fails("cluster secure rotate")).contains("issues no certificate");
        assertThat(ann.succeeds("metadata dump")).containsPattern("CreateTopics +User:operator-ann");
        assertThat(Stream.concat(auditOf(2, 1).stream(), auditOf(4, 2).stream()))
                .anyMatch(line -> line.contains("User:operator-ann") && line.contains("topic:of-ann"));
        String token = Files.readString(keys(2, 1).resolve("health.token"));
        // A consumer that stays connected. It ends with the lab.
        ann.shell("(tidemark consume orders >seen 2>&1; echo ended >>seen) >/dev/null 2>&1 &");
        await().atMost(ProcessCluster.PATIENCE)
                .untilAsserted(
                        () -> assertThat(ann.home.resolve("seen")).content().contains("card-4711"));

        withdrawnWhileTheControllersMachineIsAway(first, ann);

        await().atMost(ProcessCluster.PATIENCE)
                .untilAsserted(
                        () -> assertThat(ann.home.resolve("seen")).content().endsWith("ended\n"));
        assertThat(second.succeeds("cluster operator remove ann")).contains("all nodes refuse operator-ann");
        assertThat(keys(1, 101).resolve("health.token")).content().isNotEqualTo(token);
        assertThat(ann.fails("cluster user list")).contains("has been withdrawn");
        assertThat(ann.fails("topic list")).doesNotContain("orders");
        assertThat(first.succeeds("cluster operator list")).doesNotContain("ann");
    }

    /** Only ssh misses the machine, so its controller keeps the old trust store and stays active. */
    private void withdrawnWhileTheControllersMachineIsAway(Member first, Member ann) throws Exception {
        String usual = Files.readString(inventory);
        Files.writeString(inventory, usual + "host 10.99.0.1 port=2223\n");
        assertThat(first.fails("cluster operator remove ann")).contains("has lost its rights", "controller-101");
        Files.writeString(inventory, usual);
        Path identity = ann.home.resolve(".local/state/tidemark/data/team/security/operator.properties");
        ann.shell("TIDEMARK_SECRET=none TIDEMARK_OPERATOR=" + identity + " tidemark cluster quorum members");
        assertThat(lab.data(1).resolve("logs/node-101/node.log")).content().contains("operator-ann has been removed");
    }

    private Path keys(int machine, int node) {
        return lab.data(machine).resolve("security/nodes/" + node);
    }

    private List<X509Certificate> certificates() throws Exception {
        List<X509Certificate> all = new ArrayList<>();
        for (Path folder : List.of(keys(1, 101), keys(2, 1), keys(4, 2))) {
            all.add(Issued.read(folder.resolve("node.pem")).certificate());
        }
        return all;
    }

    private List<String> auditOf(int machine, int node) throws Exception {
        return Files.readAllLines(lab.data(machine).resolve("logs/node-" + node + "/audit.log"));
    }

    /** A member of the team. */
    private final class Member {
        final Path home;

        Member(String name) throws Exception {
            home = Files.createDirectory(directory.resolve(name));
            Run unpacked = shell("mkdir package && tar -xzf " + tarball + " -C package --strip-components=1");
            assertThat(unpacked.status()).as(unpacked.output()).isZero();
        }

        Run shell(String line) throws Exception {
            return lab.run(
                    List.of("bash", "-c", "cd && unset XDG_STATE_HOME TIDEMARK_CLASSPATH && " + line),
                    Map.of(
                            "HOME", home.toString(),
                            "PATH", home.resolve("package/bin") + ":" + System.getenv("PATH"),
                            "JAVA_HOME", System.getProperty("java.home"),
                            "TIDEMARK_INVENTORY", inventory.toString()));
        }

        String succeeds(String command) throws Exception {
            Run run = shell("tidemark " + command);
            assertThat(run.status()).as(command + ": " + run.output()).isZero();
            return run.output();
        }

        String fails(String command) throws Exception {
            Run run = shell("tidemark " + command);
            assertThat(run.status()).as(command + ": " + run.output()).isEqualTo(1);
            return run.output();
        }
    }
}
