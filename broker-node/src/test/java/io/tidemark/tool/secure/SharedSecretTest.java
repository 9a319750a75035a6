package io.tidemark.tool.secure;

import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.tls.Issued;
import io.tidemark.tls.SecretFile;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two operators share a stopped cluster on other machines through its secret (U7.6 to U7.8). */
@Tag("cluster")
class SharedSecretTest {
    @TempDir
    private Path root;

    private Desk first;
    private Desk second;

    @BeforeEach
    void twoOperators() throws IOException {
        first = desk("first");
        assertThat(first.run("create")).isEmpty();
        second = desk("second");
        share();
    }

    private Desk desk(String name) throws IOException {
        Desk desk = new Desk(root, name);
        desk.machines = root.resolve("machines");
        return desk;
    }

    private void share() throws IOException {
        Files.copy(first.secret, second.secret, REPLACE_EXISTING, COPY_ATTRIBUTES);
    }

    private Map<Path, String> onMachines() throws IOException {
        Map<Path, String> files = new TreeMap<>();
        for (Path file : Desk.filesIn(first.machines)) {
            files.put(file, Files.readString(file));
        }
        return files;
    }

    private Path file(String name) {
        return first.machines.resolve(name);
    }

    private Instant end(int node) throws IOException {
        return Issued.read(file(node + "/node.pem")).certificate().getNotAfter().toInstant();
    }

    private boolean trusts(int node, Desk desk) throws IOException {
        X509Certificate own = Secret.read(desk.secret).identity().certificate();
        return Issued.certificates(file(node + "/nodes-ca.pem")).stream()
                .anyMatch(issuer -> Issuers.signed(issuer, own));
    }

    /** Adds an operator, whose rights would need a running broker. The port that it finds open serves nothing. */
    private Desk colleague(String name) throws IOException {
        Desk desk = desk(name);
        try (ServerSocket broker = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            first.nodes = List.of(
                    Desk.NODES.get(0),
                    Desk.NODES.get(1).replace("NODES://:3", "NODES://127.0.0.1:" + broker.getLocalPort()));
            assertThat(first.run("operator-add", name, desk.secret.toString())).isEmpty();
        }
        first.nodes = Desk.NODES;
        return desk;
    }

    @Test
    void renewalByOneOperatorIsNotUndoneByAnother() throws IOException {
        Map<Path, String> before = onMachines();
        assertThat(second.rotate("RENEW", "CONFIRM")).isEmpty();
        Map<Path, String> renewed = onMachines();
        assertThat(first.run("keys") + first.run("create")).isEmpty();
        assertThat(onMachines()).isEqualTo(renewed).isNotEqualTo(before);
        assertThat(second.secret).hasSameTextualContentAs(first.secret);
        assertThat(second.directory.resolve("health.token")).hasSameTextualContentAs(file("1/health.token"));
    }

    @Test
    void copyFromBeforeAStepOfTheIssuersIsRefused() throws IOException {
        for (List<String> steps : List.of(List.of("ADD"), List.of("TRUST", "SWITCH"), List.of("RETIRE"))) {
            assertThat(first.rotate(steps.toArray(String[]::new))).isEmpty();
            Map<Path, String> before = onMachines();
            assertThat(List.of(second.run("keys"), second.run("create"), second.rotate("RENEW"), second.rotate("ADD")))
                    .allMatch(error -> error.contains("is outdated"));
            assertThat(onMachines()).isEqualTo(before);
            share();
            assertThat(second.run("keys")).isEmpty();
        }
        assertThat(second.rotate("DELETE")).isEmpty();
        assertThat(second.out).contains("store it in your vault again");
    }

    /** The next step may fail, and the operator may then discard the file. */
    @Test
    void stepThatOutdatesTheVaultsCopySaysSo() throws IOException {
        for (List<String> steps : List.of(List.of("ADD"), List.of("TRUST", "SWITCH"), List.of("RETIRE"))) {
            assertThat(first.rotate(steps.toArray(String[]::new))).isEmpty();
            assertThat(first.out).as("%s", steps).contains("in your vault");
        }
    }

    @Test
    void machineThatIsAwayKeepsNoOtherFromStarting() throws IOException {
        Files.delete(file("1/node.pem"));
        second.away.add("101");
        assertThat(second.run("keys", "101", "1")).isEmpty();
        assertThat(file("1/node.pem")).exists();
        assertThat(second.run("keys", "101")).contains("their machines do not answer");
    }

    @Test
    void secretOfAnotherClusterIsRefused() throws IOException {
        Map<Path, String> before = onMachines();
        Desk other = new Desk(root, "other");
        other.cluster = "AAAAAAAAAAAAAAAAAAAAAg";
        assertThat(other.run("create")).isEmpty();
        Files.copy(other.secret, second.secret, REPLACE_EXISTING, COPY_ATTRIBUTES);
        assertThat(second.run("create")).contains("belongs to the cluster " + other.cluster);

        Files.writeString(second.secret, Files.readString(other.secret).replace(other.cluster, Desk.CLUSTER));
        assertThat(second.run("create")).contains("belongs to a copy of this cluster");
        assertThat(onMachines()).isEqualTo(before);
    }

    @Test
    void newMachineAloneCannotShowThatTheSecretIsCurrent() throws IOException {
        for (Path file : Desk.filesIn(file("1"))) {
            Files.delete(file);
        }
        second.away.add("101");
        assertThat(second.run("keys", "1")).contains("nothing shows that the secret is current");
        second.away.clear();
        assertThat(second.run("keys", "1")).isEmpty();
        assertThat(file("1/health.token")).hasSameTextualContentAs(file("101/health.token"));
    }

    @Test
    void missingSecretLeadsToNewIssuersOnlyByTheStepsForALostOne() throws IOException {
        Map<Path, String> before = onMachines();
        Files.delete(second.secret);
        assertThat(second.run("keys")).as("the nodes have all that they need").isEmpty();
        assertThat(List.of(second.run("open"), second.run("create"), second.rotate("ADD")))
                .allMatch(error -> error.contains(second.secret + " is missing"));
        second.named = false;
        try (ServerSocket running = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            second.nodes = List.of(
                    "controller-101@127.0.0.1,CONTROLLER://127.0.0.1:" + running.getLocalPort(), Desk.NODES.get(1));
            assertThat(second.run("create")).contains("is missing");
        }
        assertThat(onMachines()).isEqualTo(before);
        assertThat(second.directory.resolve(SetUp.RENEW_ADMIN)).doesNotExist();

        second.nodes = Desk.NODES;
        assertThat(second.run("create")).isEmpty();
        assertThat(onMachines()).allSatisfy((file, text) -> assertThat(text).isNotEqualTo(before.get(file)));
        assertThat(first.run("create")).contains("is outdated");
    }

    @Test
    void eachMissingFileOfTheOperatorIsMadeAgain() throws IOException {
        SecretFile.write(first.directory.resolve("users/shop/password"), "sesame\n");
        Files.delete(first.directory.resolve(SetUp.RENEW_ADMIN));
        assertThat(first.run("open")).isEmpty();
        Map<Path, String> before = onMachines();
        List<Path> files = Desk.filesIn(first.directory);
        assertThat(files).contains(first.directory.resolve("users/shop/shop.properties"));
        for (Path file : files) {
            if (!file.endsWith("password")) {
                Files.delete(file);
                assertThat(first.run("keys")).isEmpty();
                assertThat(file).isNotEmptyFile();
            }
        }
        assertThat(onMachines()).isEqualTo(before);
    }

    @Test
    void folderOfTheLastReleaseGivesTheSecret() throws IOException {
        Issuers.Generation issuers = Secret.read(first.secret).issuers().newest();
        Path old = second.directory.resolve("issuers/1");
        issuers.nodes().own().writePem(old.resolve("nodes.pem"));
        issuers.clients().own().writePem(old.resolve("clients.pem"));
        SecretFile.write(old.resolve("stage"), "SIGNING\n");
        Files.delete(second.secret);
        assertThat(second.run("--adopt", "open")).contains("Store it in your vault");
        assertThat(second.secret).hasSameTextualContentAs(first.secret);
    }

    @Test
    void secretIsReadAsPeopleSaveIt() throws IOException {
        String text = Files.readString(first.secret);
        Files.writeString(second.secret, "\uFEFF" + text.strip().replace("\n", "\r\n"));
        assertThat(second.run("open")).isEmpty();
        Files.writeString(second.secret, text.substring(0, text.length() - 40));
        assertThat(second.run("open")).contains("cannot use the secret", "from your vault again");
        Files.setPosixFilePermissions(second.secret, PosixFilePermissions.fromString("rw-r--r--"));
        assertThat(second.run("open")).contains("chmod 600 " + second.secret);
    }

    @Test
    void noKeyIsWrittenIntoThePackage() throws IOException {
        Path link = Files.createSymbolicLink(root.resolve("link"), first.installation);
        Secret secret = Secret.read(first.secret);
        SecretPlace place = first.keyring().place();
        assertThatThrownBy(() -> place.write(secret, link.resolve("new/secret")))
                .hasMessageContaining("inside Tidemark's own folder");
    }

    @Test
    void identityOperatesButIssuesNothing() throws IOException {
        Desk ann = colleague("ann");
        assertThat(trusts(1, ann) && trusts(101, ann)).isTrue();
        assertThat(ann.secret).content().containsOnlyOnce(".key=");
        assertThat(ann.run("keys") + ann.run("operator-list")).isEmpty();
        assertThat(ann.out).containsPattern("ann +valid until");
        assertThat(Issued.read(ann.directory.resolve("operator.pem"))).hasToString("CN=operator-ann");
        assertThat(ann.directory.resolve("users/admin/ca.pem")).content().containsOnlyOnce("BEGIN");
        Files.delete(file("1/node.pem"));
        assertThat(List.of(
                        ann.run("keys", "1"),
                        ann.run("create"),
                        ann.rotate("RENEW"),
                        ann.run("operator-add", "bob", root.resolve("bob").toString())))
                .allMatch(error -> error.contains("issues no certificate"));
        assertThat(first.run("operator-add", "bob", first.secret.toString())).contains("exists already");
        assertThat(first.run("operator-add", "admin", "x")).contains("cannot be an operator's name");
    }

    @Test
    void machineThatWasAwayDoesNotBringAnIdentityBack() throws IOException {
        Desk ann = colleague("ann");
        Desk bob = colleague("bob");
        String seen = Files.readString(file("1/health.token"));
        bob.away.add("101");
        assertThat(bob.run("operator-remove", "ann")).isEmpty();
        assertThat(List.of(trusts(1, ann), trusts(101, ann))).containsExactly(false, true);
        assertThat(second.keyring().nodes().outdated())
                .singleElement()
                .asString()
                .contains("controller-101");
        assertThat(ann.run("keys")).contains("ann has been withdrawn");

        assertThat(second.run("keys")).isEmpty();

        assertThat(trusts(1, ann) || trusts(101, ann)).isFalse();
        assertThat(trusts(1, bob) && trusts(101, bob)).isTrue();
        assertThat(Files.readString(file("101/health.token")))
                .isNotEqualTo(seen)
                .isEqualTo(Files.readString(file("1/health.token")));
    }

    @Test
    void identityEndsWithItsIssuers() throws IOException {
        Desk ann = colleague("ann");
        assertThat(first.rotate("ADD", "TRUST")).isEmpty();
        Desk bob = colleague("bob");
        assertThat(ann.run("keys")).contains("ask for a new identity");
        assertThat(first.rotate("SWITCH", "RETIRE", "DELETE")).isEmpty();
        Map<Path, String> before = onMachines();
        assertThat(bob.run("keys")).isEmpty();
        assertThat(onMachines()).isEqualTo(before);
        assertThat(List.of(trusts(1, ann), trusts(1, bob))).containsExactly(false, true);
    }

    @Test
    void certificatesEndOnDifferentDaysAndOnlyDueOnesAreRenewed() throws IOException {
        assertThat(Duration.between(end(1), end(101))).isGreaterThan(Duration.ofDays(7));
        assertThat(first.run("rotate", "RENEW", "1", "--valid", "59d")).isEmpty();
        String notDue = Files.readString(file("101/node.pem"));
        second.away.add("101");
        assertThat(second.rotate("DUE", "CONFIRM")).contains("their machines do not answer: controller-101");
        assertThat(end(1)).isAfter(Instant.now().plus(270, ChronoUnit.DAYS));
        assertThat(first.rotate("DUE", "CONFIRM")).isEmpty();
        assertThat(file("101/node.pem")).hasContent(notDue);
    }

    @Test
    void timerNamesTheSecretAndQuotesItsCommand() throws IOException {
        assertThat(first.run("timer", "--", "my prod", "/opt/tidemark", "--inventory", "/a b/$x%.conf"))
                .isEmpty();
        assertThat(first.out)
                .contains(
                        "# /etc/systemd/system/tidemark-my_prod-renew.timer\n",
                        "Environment=\"TIDEMARK_SECRET=" + first.secret + "\"\n",
                        "ExecStart=\"/opt/tidemark\" \"--inventory\" \"/a b/$$x%%.conf\" secure rotate --due\n");
    }
}
