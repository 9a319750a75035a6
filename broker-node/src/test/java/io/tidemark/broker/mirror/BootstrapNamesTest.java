package io.tidemark.broker.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.metadata.Endpoint;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A mirror treats the names in {@code bootstrap.servers} as a client of Kafka does. */
@Tag("core")
class BootstrapNamesTest {
    @ParameterizedTest
    @CsvSource({"use_all_dns_ips, false", "resolve_canonical_bootstrap_servers_only, true"})
    void fileChoosesTheLookup(String lookup, boolean canonical) throws IOException {
        String host = canonical ? InetAddress.getByName("127.0.0.1").getCanonicalHostName() : "127.0.0.1";
        Map<String, String> file = Map.of("bootstrap.servers", "127.0.0.1:1", "client.dns.lookup", lookup);
        try (SourceLogin login = SourceLogin.open(Path.of("old.properties"), file)) {
            assertThat(login.bootstrap()).containsExactly(new Endpoint("", host, 1));
        }
    }
}
