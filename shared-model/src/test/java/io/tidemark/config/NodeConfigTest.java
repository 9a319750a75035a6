package io.tidemark.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a node reads its properties file however it was saved, and one written for a secured Kafka. */
@Tag("core")
class NodeConfigTest {
    private static final String CLEAN = """
            process.roles=broker,controller
            # größer
            node.id=1
            broker.rack=süd
            controller.quorum.voters=1@127.0.0.1:9093
            controller.listener.names=CONTROLLER
            listeners=PLAINTEXT://127.0.0.1:9092,\\
               CONTROLLER://127.0.0.1:9093
            log.dirs=~/records
            """;
    private static final String ACLS = CLEAN + "authorizer.class.name=any.Authorizer\n";

    @TempDir
    private Path folder;

    private NodeConfig load(String text, Charset charset) throws IOException {
        return NodeConfig.load(Files.writeString(folder.resolve("my node.properties"), text, charset));
    }

    @Test
    void everyWayOfSavingGivesTheSameNode() throws IOException {
        NodeConfig clean = load(CLEAN, UTF_8);
        assertThat(clean.broker().orElseThrow().rack()).contains("süd");
        assertThat(clean.directories())
                .containsExactly(
                        Path.of(System.getenv().getOrDefault("HOME", System.getProperty("user.home")), "records"));
        assertThat(List.of(
                        load("\uFEFF" + CLEAN, UTF_8),
                        load(CLEAN.replace("\n", "\r\n"), UTF_8),
                        load(CLEAN, StandardCharsets.ISO_8859_1)))
                .containsOnly(clean);
        assertThatThrownBy(() -> load(CLEAN, StandardCharsets.UTF_16)).hasMessageContaining("save it as UTF-8");
    }

    @Test
    void noValueOfAPropertiesFileChangesInSilence() throws IOException {
        Path file = folder.resolve("f");

        assertThat(SavedText.properties(Files.writeString(file, "a=café", StandardCharsets.ISO_8859_1)))
                .isEqualTo(Map.of("a", "café"));
        assertThat(SavedText.properties(Files.writeString(file, "\uFEFFa=ü\n\uFEFFb=2\n")))
                .isEqualTo(Map.of("a", "ü", "b", "2"));
        Files.writeString(file, "# geändert\n", StandardCharsets.ISO_8859_1, StandardOpenOption.APPEND);
        assertThatThrownBy(() -> SavedText.properties(file)).hasMessageContaining("save all of it as UTF-8");
    }

    @Test
    void passwordFileGivesTheSamePasswordOrSaysWhyNot() throws IOException {
        Path file = folder.resolve("password");

        assertThat(SavedText.read(Files.writeString(file, "\uFEFFsüß\r\n")).strip())
                .isEqualTo("süß");
        for (Charset other : List.of(StandardCharsets.ISO_8859_1, StandardCharsets.UTF_16, StandardCharsets.UTF_16LE)) {
            assertThatThrownBy(() -> SavedText.read(Files.writeString(file, "süß", other)))
                    .hasMessage("password is not text in UTF-8; save it as UTF-8");
        }
    }

    @Test
    void writtenLineIsReadAsItWas() throws IOException {
        Path file = Files.writeString(folder.resolve("f"), SavedText.line("a =:b", "C:\\x\nä #"));
        assertThat(SavedText.properties(file)).isEqualTo(Map.of("a =:b", "C:\\x\nä #"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"super.users=User:a; User:ANONYMOUS", "allow.everyone.if.no.acl.found=true"})
    void plainControllersBesideAnAuthorizerStartWhereKafkaWouldWork(String line) throws IOException {
        assertThat(load(ACLS + line, UTF_8).security().gaps())
                .singleElement()
                .asString()
                .contains("plain port");
        assertThatThrownBy(() -> load(ACLS + line + "\nsecurity.strict=true", UTF_8))
                .hasMessageContaining("plain port");
        assertThatThrownBy(() -> load(ACLS + "super.users=User:a", UTF_8)).hasMessageContaining("User:ANONYMOUS");
    }

    @Test
    void problemsOfBothRolesComeInOneMessageWithTheCommandThatMendsSasl() {
        String file = ACLS
                + "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:SASL_SSL\nlog.segment.bytes=x\nquorum.election.timeout.min.ms=x";
        assertThatThrownBy(() -> load(file, UTF_8))
                .hasMessageContainingAll(
                        "3 problems",
                        "log.segment.bytes",
                        "quorum.election",
                        " certificates '" + folder + "/my node.properties'");
    }

    @Test
    void variableAndKeyTranslateBothWays() {
        assertThat(Variables.keyOf("KAFKA_A_B__C___D")).isEqualTo("a.b_c-d");
        assertThat(Variables.nameOf("a.b_c-d")).isEqualTo("KAFKA_A_B__C___D");
    }
}
