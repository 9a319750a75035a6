package io.tidemark.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.config.ConfigException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.AlgorithmParameters;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** U1.2, U1.4, U1.6, U4.1, U4.10. */
@Tag("cluster")
class CertificatesTest {
    private static final TestIssuer NODES = new TestIssuer("nodes");
    private static final TestIssuer OTHERS = new TestIssuer("others");

    @TempDir
    Path directory;

    private Path key;
    private Path trust;
    private Issued first;

    @BeforeEach
    void writeFiles() throws IOException {
        first = NODES.issue("broker-1", "localhost", "127.0.0.1");
        key = first.writePem(directory.resolve("key.pem"));
        trust = NODES.writePem(directory.resolve("trust.pem"));
    }

    private Certificates open(String... more) {
        Map<String, String> keys = TestIssuer.keys("", key, trust);
        for (int i = 0; i < more.length; i += 2) {
            keys.put(more[i], more[i + 1]);
        }
        return Certificates.open("INTERNAL", keys);
    }

    private static X509Certificate[] chain(Issued issued) {
        return new X509Certificate[] {issued.certificate()};
    }

    @ParameterizedTest
    @EnumSource(KeyKind.class)
    void keyOfEachKindIsReadFromEachKindOfStore(KeyKind kind) throws Exception {
        Issued issued = NODES.issue(kind, "broker-1");
        issued.writePem(key);
        assertThat(open().material().key()).isEqualTo(issued.key());

        Map<String, String> values = TestIssuer.keys("", null, trust);
        values.put("ssl.keystore.type", "PEM");
        values.put("ssl.keystore.key", issued.keyPem().replace('\n', ' '));
        values.put(
                "ssl.keystore.certificate.chain",
                Issued.pem(issued.certificate()).replace('\n', ' '));
        Certificates fromValues = Certificates.open("INTERNAL", values);
        assertThat(fromValues.own()).isEqualTo(issued.certificate());
        assertThat(fromValues.material().ownTrust()).isTrue();

        for (String type : List.of("PKCS12", "JKS")) {
            KeyStore store = KeyStore.getInstance(type);
            store.load(null, null);
            store.setKeyEntry("own", issued.key(), "secret".toCharArray(), chain(issued));
            try (OutputStream out = Files.newOutputStream(key)) {
                store.store(out, "secret".toCharArray());
            }
            assertThat(open("ssl.keystore.type", type, "ssl.keystore.password", "secret")
                            .own())
                    .isEqualTo(issued.certificate());
        }
    }

    @Test
    void folderOfAKubernetesSecretIsReadAndRenewed() throws Exception {
        key = directory.resolve("secret");
        SecretFile.write(key.resolve("tls.key"), first.keyPem());
        Files.writeString(key.resolve("tls.crt"), Issued.pem(first.certificate()));
        Certificates certificates = open();

        Issued second = NODES.issue("broker-1", "localhost", "127.0.0.1");
        SecretFile.write(key.resolve("tls.key"), second.keyPem());
        certificates.look();
        assertThat(certificates.own()).isEqualTo(first.certificate());
        SecretFile.write(key.resolve("tls.crt"), Issued.pem(second.certificate()));
        certificates.look();
        assertThat(certificates.own()).isEqualTo(second.certificate());

        SecretFile.write(key.resolve("tls.key"), second.keyPem().replace("PRIVATE", "EC PRIVATE"));
        assertThatThrownBy(this::open).hasMessageContaining("tls.key is not in PKCS#8");
    }

    @Test
    void encryptedEdwardsKeyNeedsItsPassword() throws Exception {
        Issued issued = NODES.issue(KeyKind.ED25519, "broker-1");
        String algorithm = "PBEWithHmacSHA256AndAES_256";
        Cipher cipher = Cipher.getInstance(algorithm);
        cipher.init(
                Cipher.ENCRYPT_MODE,
                SecretKeyFactory.getInstance(algorithm).generateSecret(new PBEKeySpec("secret".toCharArray())));
        AlgorithmParameters parameters = AlgorithmParameters.getInstance("PBES2");
        parameters.init(cipher.getParameters().getEncoded());
        byte[] encrypted = new EncryptedPrivateKeyInfo(
                        parameters, cipher.doFinal(issued.key().getEncoded()))
                .getEncoded();
        SecretFile.write(
                key,
                "-----BEGIN ENCRYPTED PRIVATE KEY-----\n"
                        + Base64.getMimeEncoder().encodeToString(encrypted) + "\n-----END ENCRYPTED PRIVATE KEY-----\n"
                        + Issued.pem(issued.certificate()));

        assertThat(open("ssl.key.password", "secret").material().key()).isEqualTo(issued.key());
        assertThatThrownBy(() -> open("ssl.key.password", "wrong")).hasMessageContaining(key.toString());
    }

    @ParameterizedTest
    @EnumSource(names = {"RSA_PSS", "ED25519"})
    void keyOfAnotherCertificateIsRefused(KeyKind kind) throws IOException {
        new Issued(kind.generate().getPrivate(), NODES.issue(kind, "broker-1").certificate()).writePem(key);

        assertThatThrownBy(this::open).hasMessageContaining("the private key does not belong to the certificate");
    }

    @Test
    void renewedFileIsUsedOnce() throws IOException {
        Certificates certificates = open();
        AtomicInteger changes = new AtomicInteger();
        certificates.onChange(changes::incrementAndGet);
        String oldAlias = certificates.keyManager().chooseServerAlias("EC", null, null);
        Issued renewed = NODES.issue("broker-1", "localhost", "127.0.0.1", "more");

        certificates.look();
        renewed.writePem(key);
        certificates.look();
        certificates.look();

        assertThat(changes).hasValue(1);
        assertThat(certificates.own()).isEqualTo(renewed.certificate());
        assertThat(certificates.keyManager().getPrivateKey(oldAlias))
                .as("a handshake that has begun keeps its key")
                .isEqualTo(first.key());
        assertThat(certificates.warnings()).isEmpty();
    }

    @Test
    void movedSymbolicLinkCountsAsAChange() throws IOException {
        Path target = key;
        key = Files.createSymbolicLink(directory.resolve("link"), target);
        Certificates certificates = open();
        Issued renewed = NODES.issue("broker-1", "localhost", "127.0.0.1");

        Files.delete(key);
        Files.createSymbolicLink(key, renewed.writePem(directory.resolve("second.pem")));
        certificates.look();

        assertThat(certificates.own()).isEqualTo(renewed.certificate());
    }

    @ParameterizedTest
    @CsvSource({
        "garbage, cannot be used",
        "missing, does not exist",
        "other key, does not belong",
        "expired, is valid only from",
        "fewer names, ssl.allow.san.changes",
        "other subject, ssl.allow.dn.changes",
        "other issuer, CN=others",
        "readable, chmod 600"
    })
    void badFileChangesNothingButAWarning(String fault, String words) throws IOException {
        Certificates certificates = open();
        certificates.requireOwnTrust();
        Issued good = NODES.issue("broker-1", "localhost", "127.0.0.1");
        switch (fault) {
            case "garbage" -> SecretFile.write(key, "garbage");
            case "missing" -> Files.delete(key);
            case "other key" -> new Issued(first.key(), good.certificate()).writePem(key);
            case "expired" ->
                NODES.issue("broker-1", Instant.now().minusSeconds(5), "localhost", "127.0.0.1")
                        .writePem(key);
            case "fewer names" -> NODES.issue("broker-1", "localhost").writePem(key);
            case "other subject" ->
                NODES.issue("broker-2", "localhost", "127.0.0.1").writePem(key);
            case "other issuer" ->
                OTHERS.issue("broker-1", "localhost", "127.0.0.1").writePem(key);
            default -> Files.setPosixFilePermissions(good.writePem(key), PosixFilePermissions.fromString("rw-r--r--"));
        }

        certificates.look();
        assertThat(certificates.own()).isEqualTo(first.certificate());
        assertThat(certificates.warnings()).singleElement().asString().contains("INTERNAL", words);

        good.writePem(key);
        certificates.look();
        assertThat(certificates.own()).isEqualTo(good.certificate());
        assertThat(certificates.warnings()).isEmpty();
    }

    @Test
    void trustFollowsTheStoreAndTheClock() throws IOException {
        Certificates certificates = open();
        Issued foreign = OTHERS.issue("alice");
        assertThat(certificates.trusts(chain(first))).isTrue();
        assertThat(certificates.trusts(chain(NODES.issue("old", Instant.now().minusSeconds(5)))))
                .isFalse();
        assertThatThrownBy(() -> certificates.trustManager().checkClientTrusted(chain(foreign), "EC"))
                .hasMessageContaining("CN=alice of the issuer CN=others");

        OTHERS.writePem(trust);
        certificates.look();

        assertThat(certificates.trusts(chain(first))).isFalse();
        assertThat(certificates.trusts(chain(foreign))).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"29, 30", "6, 7"})
    void expiryIsAnnounced(int daysLeft, int announced) throws IOException {
        NODES.issue("broker-1", Instant.now().plus(Duration.ofDays(daysLeft))).writePem(key);

        assertThat(open().warnings()).singleElement().asString().contains("expires within " + announced + " days");
    }

    @ParameterizedTest
    @ValueSource(strings = {"JKS", "PKCS12"})
    void keyStoresOfJavaAreRead(String type) throws Exception {
        KeyStore store = KeyStore.getInstance(type);
        store.load(null, null);
        store.setKeyEntry("own", first.key(), "secret".toCharArray(), chain(first));
        try (OutputStream out = Files.newOutputStream(key)) {
            store.store(out, "secret".toCharArray());
        }

        assertThat(open("ssl.keystore.type", type, "ssl.keystore.password", "secret")
                        .own())
                .isEqualTo(first.certificate());
        assertThatThrownBy(() -> open("ssl.keystore.type", type, "ssl.keystore.password", "hunter2"))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("password")
                .hasMessageNotContaining("hunter2");
    }

    @Test
    void oldVersionsAndUnknownSuitesAreRefusedByName() {
        assertThatThrownBy(() -> open("ssl.enabled.protocols", "TLSv1.2, TLSv1.1"))
                .hasMessageContaining("ssl.enabled.protocols: TLSv1.1");
        assertThatThrownBy(() -> open("ssl.cipher.suites", "TLS_ROT13")).hasMessageContaining("TLS_ROT13");
        assertThat(open().parameters().getCipherSuites()).noneMatch(suite -> suite.contains("CBC"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "broker-3 | | broker-3",
                "controller-101 | DEFAULT | controller-101",
                "operator-ann | | operator-ann",
                "node3 | RULE:^CN=node(.*)$/broker-$1/ | broker-3",
                "broker-3 | RULE:^CN=node(.*)$/broker-$1/ |",
                "broker-03 | |",
                "broker-9999999999 | |",
                "broker-3,O=other | |",
                "alice | |"
            })
    void subjectNamesARoleOrNone(String commonName, String rules, String expected) {
        assertThat(NodeName.of(NODES.issue(commonName).certificate(), rules).map(NodeName::toString))
                .isEqualTo(Optional.ofNullable(expected));
    }
}
