package io.tidemark.broker.mirror;

import io.tidemark.broker.net.TlsEngines;
import io.tidemark.broker.net.peer.PeerSecurity;
import io.tidemark.broker.net.peer.PeerSettings;
import io.tidemark.broker.security.login.Logins;
import io.tidemark.config.ConfigException;
import io.tidemark.config.HostPort;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.tls.Certificates;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.ClientDnsLookup;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.utils.Utils;

/**
 * The addresses, certificates and login with which a broker connects to one source. They come from the properties of a
 * Kafka client, so a file that works for a consumer works for a mirror. Key stores are read again when they change.
 */
record SourceLogin(List<Endpoint> bootstrap, PeerSettings settings) implements AutoCloseable {
    /**
     * The timeout of a connection attempt. It leaves time for one repeated SYN. A new attempt notices the return of a
     * link sooner than further SYNs would.
     */
    private static final int CONNECT_TIMEOUT_MS = 2_000;

    /**
     * The timeout of a request, which a large answer on a slow link may need. A connection without any bytes ends much
     * earlier.
     */
    private static final int REQUEST_TIMEOUT_MS = 120_000;

    /** The source decides how large a batch may be, so no local limit applies. */
    private static final int MAX_RESPONSE_BYTES = 1 << 30;

    /** Reads key stores and may fetch a token, so it blocks. Throws IOException with a sentence that has no secret. */
    static SourceLogin open(Path file, Map<String, String> properties) throws IOException {
        try {
            AbstractConfig config = new AbstractConfig(AdminClientConfig.configDef(), properties, false);
            List<Endpoint> bootstrap = config.getList("bootstrap.servers").stream()
                    .map(address -> HostPort.parse(address.replaceFirst(".*://", "")))
                    .map(address -> new Endpoint("", address.host(), address.port()))
                    .toList();
            if (bootstrap.isEmpty()) {
                throw new IllegalArgumentException("bootstrap.servers is missing");
            }
            return new SourceLogin(
                    wantsCanonicalNames(config) ? canonical(config) : bootstrap,
                    new PeerSettings(
                            config.getString("client.id"),
                            CONNECT_TIMEOUT_MS,
                            REQUEST_TIMEOUT_MS,
                            MAX_RESPONSE_BYTES,
                            security(file, config)));
        } catch (ConfigException e) {
            throw new IOException(file + ": " + String.join("; ", e.problems()), e);
        } catch (RuntimeException e) {
            throw new IOException(file + ": " + Logins.inWords(e), e);
        }
    }

    private static boolean wantsCanonicalNames(AbstractConfig config) {
        return ClientDnsLookup.forConfig(config.getString(AdminClientConfig.CLIENT_DNS_LOOKUP_CONFIG))
                == ClientDnsLookup.RESOLVE_CANONICAL_BOOTSTRAP_SERVERS_ONLY;
    }

    /** Replaces each alias by the names of its hosts, which are the ones that Kerberos and certificates know. */
    private static List<Endpoint> canonical(AbstractConfig config) {
        return ClientUtils.parseAndValidateAddresses(
                        config.getList("bootstrap.servers"), ClientDnsLookup.RESOLVE_CANONICAL_BOOTSTRAP_SERVERS_ONLY)
                .stream()
                .map(address -> new Endpoint("", address.getHostString(), address.getPort()))
                .distinct()
                .toList();
    }

    private static PeerSecurity security(Path file, AbstractConfig config) {
        SecurityProtocol protocol = SecurityProtocol.forName(config.getString("security.protocol"));
        Map<String, String> keys = config.originalsStrings();
        TlsEngines tls = protocol == SecurityProtocol.SSL || protocol == SecurityProtocol.SASL_SSL
                ? TlsEngines.ofClient(Certificates.open(file.toString(), keys), keys)
                : null;
        Map<String, Object> values = config.originals();
        values.putAll(config.values());
        Logins logins = protocol == SecurityProtocol.SASL_PLAINTEXT || protocol == SecurityProtocol.SASL_SSL
                ? Logins.atSource(values)
                : null;
        if (tls != null) {
            tls.certificates().watch();
        }
        return new PeerSecurity(tls, logins);
    }

    /** May block. Open connections go on until they have to log in again. */
    @Override
    public void close() {
        Utils.closeQuietly(settings.security().tls(), "certificates of a source");
        Utils.closeQuietly(settings.security().logins(), "login at a source");
    }
}
