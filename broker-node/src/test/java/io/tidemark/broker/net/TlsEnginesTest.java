package io.tidemark.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.handler.ssl.SslHandler;
import io.tidemark.tls.Certificates;
import io.tidemark.tls.KeyKind;
import io.tidemark.tls.TestIssuer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks which connections get BoringSSL (U1.3). */
@Tag("cluster")
class TlsEnginesTest {
    private static final TestIssuer NODES = new TestIssuer("nodes");

    @TempDir
    private Path directory;

    private TlsEngines engines(KeyKind kind, String auth, String engine) throws IOException {
        Map<String, String> keys = TestIssuer.keys(
                "",
                NODES.issue(kind, "broker-1", "localhost").writePem(directory.resolve("key.pem")),
                NODES.writePem(directory.resolve("trust.pem")));
        keys.put("ssl.client.auth", auth);
        keys.put("ssl.engine", engine);
        return new TlsEngines(Certificates.open("NODES", keys), keys);
    }

    @ParameterizedTest
    @CsvSource({
        "P256, required, auto,   true",
        "P521, required, auto,   false",
        "P521, none,     auto,   true",
        "P521, required, native, true",
        "P256, required, jdk,    false"
    })
    void serverUsesBoringSslUnlessTheCallersKeyMayNeedTheJdk(
            KeyKind caller, String auth, String engine, boolean expected) throws IOException {
        EmbeddedChannel out = new EmbeddedChannel();
        EmbeddedChannel in = new EmbeddedChannel();
        try (TlsEngines client = engines(caller, "none", "auto");
                TlsEngines server = engines(KeyKind.P256, auth, engine)) {
            out.pipeline().addLast(client.connect(out, "localhost", 1));
            ByteBuf hello = out.readOutbound();
            SslHandler accepted = server.accept(in, "localhost", 2, hello);
            hello.release();
            in.pipeline().addLast(accepted);

            assertThat(accepted.engine() instanceof ReferenceCountedOpenSslEngine)
                    .isEqualTo(expected);
        } finally {
            out.pipeline().removeFirst();
            in.pipeline().removeFirst();
            out.finishAndReleaseAll();
            in.finishAndReleaseAll();
        }
    }
}
