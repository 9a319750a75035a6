package io.tidemark.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.config.QuorumVoter;
import io.tidemark.model.metadata.MetadataRecord.UserScramCredentialSet;
import io.tidemark.model.metadata.ScramKeys;
import io.tidemark.model.metadata.ScramUser;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("core")
class FormatMainTest {
    private static final String CLUSTER = "4L6g3nShT-eMCtK--X86sw";

    @TempDir
    Path parent;

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private Path config;

    @BeforeEach
    void writeConfig() throws IOException {
        config = parent.resolve("node.properties");
        Files.write(
                config,
                List.of(
                        "process.roles=broker,controller",
                        "node.id=3",
                        "controller.quorum.voters=3@localhost:9093",
                        "listeners=PLAINTEXT://localhost:9092",
                        "log.dirs=" + parent.resolve("data"),
                        "metadata.log.dir=" + parent.resolve("meta")));
    }

    @Test
    void everyDirectoryOfTheNodeIsFormattedForTheSameCluster() {
        assertThat(run("format", "--config", config.toString(), "--cluster-id", CLUSTER))
                .isZero();
        for (String name : List.of("data", "meta")) {
            DirectoryIdentity identity =
                    DirectoryIdentity.read(parent.resolve(name)).orElseThrow();
            assertThat(identity.clusterId()).isEqualTo(CLUSTER);
            assertThat(identity.nodeId()).isEqualTo(3);
        }
    }

    @Test
    void markIsWrittenBeforeTheIdentity() throws IOException {
        Path controller = parent.resolve("meta");
        run("format", "--awaiting-image", "--config", config.toString(), "--cluster-id", CLUSTER);
        assertThat(controller.resolve(NodeDirectory.AWAITING_IMAGE)).exists();
        assertThat(parent.resolve("data").resolve(NodeDirectory.AWAITING_IMAGE)).doesNotExist();
        // A crash between the two writes leaves this state. The mark stays, however the directory is formatted
        // afterwards.
        Files.delete(controller.resolve("meta.properties"));
        run("format", "--ignore-formatted", "--config", config.toString(), "--cluster-id", CLUSTER);
        assertThat(controller.resolve("meta.properties")).exists();
        assertThat(controller.resolve(NodeDirectory.AWAITING_IMAGE)).exists();
    }

    @Test
    void formattingTwiceIsRefusedInOneLine() {
        run("format", "--config", config.toString(), "--cluster-id", CLUSTER);
        assertThat(run("format", "--config", config.toString(), "--cluster-id", CLUSTER))
                .isEqualTo(1);
        assertThat(text(err)).contains("already formatted").hasLineCount(1);
        assertThat(run("format", "--ignore-formatted", "--config", config.toString(), "--cluster-id", CLUSTER))
                .isZero();
    }

    @Test
    void aBadConfigurationIsRefused() throws IOException {
        Files.write(config, List.of("process.roles=broker", "node.id=x"));
        assertThat(run("format", "--config", config.toString(), "--cluster-id", CLUSTER))
                .isEqualTo(1);
        assertThat(text(err)).contains("node.id = 'x'", "log.dirs is missing");
    }

    @ParameterizedTest
    @ValueSource(strings = {"-c", "-S", "-t", "--"})
    void idMayBeginLikeAnOption(String beginning) {
        assertThat(run("format", "-c", config.toString(), "-t", beginning + "U3OEVBNTcwNTJENDM2Qg"))
                .as(text(err))
                .isZero();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "-t --add-scram=SCRAM-SHA-256=[name=a,password=hunter2]",
                "-r --add-scram=SCRAM-SHA-256=[name=a,password=hunter2]",
                "-t id -S SCRAM-SHA-256=[name=a,password=my hunter2]"
            })
    void mistakeShowsNoPassword(String words) {
        assertThat(run(("format -c none " + words).split(" "))).isEqualTo(2);
        assertThat(text(err)).isNotEmpty().doesNotContain("hunter2");
    }

    @Test
    void wrongArgumentsAreRefusedInOneLine() {
        assertThat(run("format", "--config", config.toString(), "--cluster-id", "two words"))
                .isEqualTo(2);
        assertThat(text(err)).contains("'two words' is no id").hasLineCount(1);
        assertThat(run("format")).isEqualTo(2);
        assertThat(run("format", "--shrt")).isEqualTo(2);
        assertThat(text(err))
                .contains("unknown option --shrt (format --help explains")
                .hasLineCount(3);
        assertThat(run()).isEqualTo(2);
        assertThat(text(err)).contains("usage:");
        assertThat(run("format", "--help")).isZero();
        assertThat(text(out)).contains("usage:").doesNotContain("awaiting-image");
        assertThat(Files.exists(parent.resolve("data"))).isFalse();
    }

    @Test
    void theFirstMembersAreKeptWhereTheFileHasNone() throws IOException {
        Files.write(
                config,
                List.of(
                        "process.roles=controller",
                        "node.id=3",
                        "controller.quorum.bootstrap.servers=localhost:9093",
                        "controller.listener.names=CONTROLLER",
                        "listeners=CONTROLLER://localhost:9093",
                        "log.dirs=" + parent.resolve("data")));
        String members = "3@localhost:9093:JEXY6aqzQY-32P5TStzaFg,4@localhost:9094:MvDxzVmcRsaTz33bUuRU6A";
        assertThat(run("format", "-c", config.toString(), "-t", CLUSTER)).isEqualTo(2);
        assertThat(run("format", "-c", config.toString(), "-t", CLUSTER, "-I", "4@localhost:9094"))
                .isEqualTo(2);
        assertThat(run("format", "-c", config.toString(), "-t", CLUSTER, "-s", "-N"))
                .isEqualTo(2);
        assertThat(text(err))
                .contains(
                        "the first members must be given: --standalone",
                        "--initial-controllers does not have this controller, which the others reach as"
                                + " 3@localhost:9093",
                        "--standalone and --no-initial-controllers exclude each other");
        assertThat(parent.resolve("data")).doesNotExist();
        assertThat(run("format", "-c", config.toString(), "-t", CLUSTER, "-I", members))
                .isZero();
        assertThat(Founders.read(parent.resolve("data")))
                .extracting(QuorumVoter::toString)
                .containsExactly("3@localhost:9093", "4@localhost:9094");
    }

    /** As the scripts of container images write them. */
    @Test
    void optionsMayHaveTheirValueBehindAnEqualsSign() {
        String id = "MkU3OEVBNTcwNTJENDM2Qk";
        assertThat(run("format", "-t=" + id, "--release-version=4.4", "-g", "--config=" + config))
                .isZero();
        assertThat(DirectoryIdentity.read(parent.resolve("data")).orElseThrow().clusterId())
                .isEqualTo(id);
    }

    private int format(String... options) {
        List<String> all = new ArrayList<>(List.of("format", "-c", config.toString(), "-t", CLUSTER));
        all.addAll(List.of(options));
        return run(all.toArray(String[]::new));
    }

    /** U2.7. */
    @Test
    void firstUsersAreKeptAsKeysAlone() throws Exception {
        String salt = "W22ZaJ0SNY7soEsUEjb6gQ==";
        ScramFormatter kafka = new ScramFormatter(ScramMechanism.SCRAM_SHA_256);
        byte[] salted = kafka.saltedPassword("pen,cil", Base64.getDecoder().decode(salt), 8192);
        String saltedText = Base64.getEncoder().encodeToString(salted);
        Path file = Files.write(
                parent.resolve("users"),
                List.of(
                        "# two more",
                        "",
                        "SCRAM-SHA-256=[name=b c,iterations=8192,salt=\"" + salt + "\",saltedpassword=" + saltedText
                                + "]",
                        "SCRAM-SHA-512=[name=admin,password=pencil]"));
        assertThat(format(
                        "--add-scram=SCRAM-SHA-256=[name=a,password=\"pen,cil\",salt=" + salt + ",iterations=8192]",
                        "--add-scram-file",
                        file.toString()))
                .isZero();

        ScramCredential expected = kafka.generateCredential(Base64.getDecoder().decode(salt), salted, 8192);
        ScramKeys keys = new ScramKeys(expected.salt(), expected.storedKey(), expected.serverKey(), 8192);
        List<UserScramCredentialSet> users = FirstUsers.read(parent.resolve("meta"));
        assertThat(users)
                .hasSize(3)
                .startsWith(
                        new UserScramCredentialSet(new ScramUser("a", ScramUser.SHA_256), keys),
                        new UserScramCredentialSet(new ScramUser("b c", ScramUser.SHA_256), keys));
        assertThat(users.get(2).user()).isEqualTo(new ScramUser("admin", ScramUser.SHA_512));
        assertThat(users.get(2).keys().iterations()).isEqualTo(4096);
        Path kept = parent.resolve("meta").resolve(FirstUsers.FILE);
        assertThat(Files.readString(kept) + text(out)).doesNotContain("pencil", "pen,cil", saltedText);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(kept)))
                .isEqualTo("rw-------");
        assertThat(FirstUsers.read(parent.resolve("data"))).isEmpty();

        Files.writeString(kept, "");
        assertThatThrownBy(() -> FirstUsers.read(parent.resolve("meta"))).hasMessageContaining("is damaged");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "SCRAM-SHA-1=[name=a,password=hush]                   | expected SCRAM-SHA-512=",
                "SCRAM-SHA-256=[password=hush]                        | name is missing",
                "SCRAM-SHA-256=[name=a,password=]                     | password is empty",
                "SCRAM-SHA-256=[name=a,password=a,hush]               | double quotes",
                "SCRAM-SHA-256=[name=a,password=a,hush=1]             | double quotes",
                "SCRAM-SHA-256=[name=a,saltedpassword=hush]           | saltedpassword and salt",
                "SCRAM-SHA-256=[name=a,saltedpassword=hush!,salt=AA]  | saltedpassword must be in base64",
                "SCRAM-SHA-256=[name=a,password=hush,iterations=4095] | between 4096 and 16384",
                "SCRAM-SHA-256=[name=a,password=a,iterations=hush]    | between 4096 and 16384"
            })
    void malformedUserIsRefusedWithoutShowingThePassword(String value, String words) {
        assertThat(format("-S", value)).isEqualTo(2);
        assertThat(text(err)).contains(words).doesNotContain("hush");
        assertThat(parent.resolve("meta")).doesNotExist();
    }

    @Test
    void joiningControllerTakesNoUsers() {
        assertThat(format("-N", "-S", "SCRAM-SHA-256=[name=a,password=b]")).isZero();
        assertThat(text(out)).contains("--add-scram has no effect on node 3");
        assertThat(FirstUsers.read(parent.resolve("meta"))).isEmpty();
    }

    @Test
    void randomClusterIdIsValid() {
        assertThat(run("random-uuid")).isZero();
        assertThat(Uuids.require(text(out).strip())).hasSize(22);
    }

    private int run(String... arguments) {
        return FormatMain.run(
                List.of(arguments),
                new PrintStream(out, true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8));
    }

    private static String text(ByteArrayOutputStream bytes) {
        return bytes.toString(StandardCharsets.UTF_8);
    }
}
