package io.tidemark.node.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node's evidence keeps what explains an incident, and has no secret. Each planted secret contains "s3cr". */
@Tag("core")
class EvidenceTest {
    @TempDir
    Path folder;

    private Evidence evidence;

    @BeforeEach
    void plant() throws IOException {
        Files.writeString(folder.resolve("token"), "s3cr-token\n");
        Files.writeString(
                Files.createDirectory(folder.resolve("sources")).resolve("old.properties"),
                "sasl.jaas.config=Module required username=\"mirror\" password='s3cr mirror';\n");
        Files.write(folder.resolve("sources/damaged.properties"), new byte[] {(byte) 0xff, '\\', 'u', 'z', 1, 2, 3});
        Path file = Files.writeString(folder.resolve("node.properties"), """
                # the old one was s3cr-comment
                node.id=1
                log.retention.hours=12
                ssl.keystore.password=s3cr-store
                ssl.key.password=x,s3cr-tail
                listener.name.nodes.plain.sasl.jaas.config=Module required user_eve="x\\\\"s3cr-quote";
                listener.name.clients.plain.sasl.jaas.config=Module required user_ann="s3cr-ann" user_bob=s3cr-bob;
                ssl.keystore.key=-----BEGIN PRIVATE KEY-----\\ns3crFirstLine\\ns3crSecondLine\\n-----END PRIVATE KEY-----
                sasl.oauthbearer.jwks.endpoint.url=https://me:s3cr-url@login.example/keys?api_key=s3cr-query
                config.providers.vault.param.login=s3cr-provider
                plug.in.login=s3cr-unknown
                health.token.file=%s/token
                mirror.sources.dir=%<s/sources
                """.formatted(folder));
        evidence = new Evidence(Optional.of(file), folder);
    }

    @Test
    void settingsKeepAllKeysButNoSecret() throws IOException {
        assertThat(evidence.read(Evidence.SETTINGS))
                .contains("log.retention.hours=12", "plug.in.login=[hidden]", "@login.example/keys")
                .doesNotContain("s3cr");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "s3cr-store",
                "s3cr-ann and s3cr-bob",
                "s3cr-token",
                "ssl.key.password=x,s3cr-tail",
                "x\"s3cr-quote",
                "me:s3cr-url",
                "PlainLoginModule required user_old=\"s3cr-other\";",
                "password: s3cr-other",
                "-----BEGIN RSA PRIVATE KEY-----\nProc-Type: 4,ENCRYPTED\n\ns3crOther\n-----END RSA PRIVATE KEY-----",
                "-----BEGIN PRIVATE KEY-----\ns3crOtherKeyWhoseEndWasCutOffByTheLoggerAfterOneLine",
                "s3cr mirror",
                "s3crSecondLine",
                "s3cr-provider",
                "s3cr-unknown",
                "https://you:s3cr-other@registry.example",
                "Picked up JAVA_TOOL_OPTIONS: -Djavax.net.ssl.trustStorePassword=s3cr-other",
                "sasl.jaas.config = Module required password=\"s3cr other\";",
                "{\"client_secret\": \"s3cr-other\"}",
                "AWS_SECRET_ACCESS_KEY=s3cr-other",
                "Authorization: Bearer s3cr-other",
                "eyJhbGciOiJSUzI1NiJ9.s3cr.s3cr",
                "-----BEGIN EC PRIVATE KEY-----\ns3crOther\n-----END EC PRIVATE KEY-----"
            })
    void logLosesTheSecretAndKeepsItsLine(String secret) throws IOException {
        Files.writeString(folder.resolve("node.log"), "WARN before " + secret + " after\n");
        assertThat(evidence.read("node.log"))
                .startsWith("WARN before ")
                .endsWith(" after\n")
                .doesNotContain("s3cr");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ERROR expected -----BEGIN PRIVATE KEY-----\n\tat a.Cause.of(It.java)\n",
                "WARN the health port accepts no token: its file is empty\n",
                "WARN client eyJ-eyJ-eyJ-eyJ-eyJ at https://host/path\n"
            })
    void textWithoutASecretStays(String text) {
        assertThat(Secrets.UNKNOWN.removeFrom(text)).isEqualTo(text);
    }

    @Test
    void logThatHasJustRolledBeginsInThePreviousFileAndHasWholeLinesWithinTheLimit() throws IOException {
        String line = "[2027-01-01] INFO an old line\n";
        Files.writeString(folder.resolve("node-1.log"), line.repeat(Evidence.LOG_BYTES / line.length() + 100));
        Files.writeString(folder.resolve("node.log"), "the new line\nan unfinished s3cr-st");
        assertThat(evidence.read("node.log"))
                .startsWith(line)
                .endsWith(line + "the new line\n")
                .hasSizeBetween(Evidence.LOG_BYTES - 100, Evidence.LOG_BYTES);
    }

    @ParameterizedTest
    @ValueSource(strings = {"token", "../token", "audit.log", ""})
    void otherFilesAreRefused(String name) {
        assertThatIOException().isThrownBy(() -> evidence.read(name)).withMessageContaining("no such evidence");
    }

    @Test
    void threadsHaveTheirWholeStacks() throws IOException {
        assertThat(evidence.read(Evidence.THREADS)).contains("threadsHaveTheirWholeStacks", "org.junit.platform");
    }
}
