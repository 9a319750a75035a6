package io.tidemark.server;

import io.tidemark.broker.api.ApiDispatcher;
import io.tidemark.broker.api.FakeQuorum;
import io.tidemark.broker.api.LoginApis;
import io.tidemark.broker.api.TestApis;
import io.tidemark.broker.net.Call;
import io.tidemark.broker.net.CallHandler;
import io.tidemark.broker.net.ConnectionSettings;
import io.tidemark.broker.net.ListenerSecurity;
import io.tidemark.broker.net.ListenerSettings;
import io.tidemark.broker.net.NetServer;
import io.tidemark.broker.net.NetSettings;
import io.tidemark.broker.net.RawClient;
import io.tidemark.broker.security.access.AuditLog;
import io.tidemark.config.Listener;
import io.tidemark.config.Listeners;
import io.tidemark.config.SecurityConfig;
import io.tidemark.config.SecurityProtocol;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.tls.Certificates;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.MetadataRequest;

/** A real secured listener named OUTER on a free port, in front of the admin APIs over metadata in memory. */
public final class OneListener implements AutoCloseable {
    public static final String NAME = "OUTER";
    static final String PREFIX = SecurityConfig.prefix(NAME);

    /** No test lasts this long. So a slow client is served, and a closed connection proves that it was refused. */
    static final ListenerSecurity.Deadlines NO_DEADLINES = new ListenerSecurity.Deadlines(3_600_000, 3_600_000);

    final FakeQuorum quorum = new FakeQuorum();
    public final NetServer server;
    final SecuredListeners secured;
    public final int port;

    /** The calls that have reached the APIs, without ApiVersions. */
    final List<Call> calls = new CopyOnWriteArrayList<>();

    /** Handles Produce and Fetch. */
    volatile CallHandler records = call -> {};

    private final SecurityProtocol protocol;
    private final List<Throwable> failures = new CopyOnWriteArrayList<>();

    public OneListener(SecurityProtocol protocol, Map<String, String> keys) throws IOException {
        this(protocol, keys, false, NO_DEADLINES);
    }

    public OneListener(
            SecurityProtocol protocol,
            Map<String, String> keys,
            boolean interBroker,
            ListenerSecurity.Deadlines deadlines)
            throws IOException {
        this.protocol = protocol;
        boolean quorumHasTls = keys.containsKey(SecurityConfig.prefix("CONTROLLER") + "ssl.truststore.location");
        List<Listener> bound = List.of(new Listener(NAME, protocol, "127.0.0.1", 0));
        SecurityConfig config = new SecurityConfig(keys, quorumHasTls ? Optional.of("CONTROLLER") : Optional.empty());
        Optional<Certificates> nodes = quorumHasTls
                ? Optional.of(Certificates.open("CONTROLLER", config.ofListener("CONTROLLER")))
                : Optional.empty();
        secured = new SecuredListeners(
                new Listeners(bound, bound, interBroker ? NAME : "OTHER"),
                config,
                nodes,
                quorum,
                deadlines,
                AuditLog.OFF);
        ApiDispatcher.Builder builder = TestApis.withoutPartitions(quorum, 1);
        LoginApis.register(builder);
        ApiDispatcher apis = builder.build();
        server = new NetServer(NetSettings.defaults(1), ConnectionSettings.UNLIMITED, failures::add);
        port = server.bind(new ListenerSettings(NAME, "127.0.0.1", 0, secured.of(NAME)), call -> {
            ApiKeys api = call.header().apiKey();
            if (api != ApiKeys.API_VERSIONS) {
                calls.add(call);
            }
            (api == ApiKeys.PRODUCE || api == ApiKeys.FETCH ? records : apis).handle(call);
        });
        quorum.register(1, "", new Endpoint(NAME, "127.0.0.1", port));
    }

    public static MetadataRequest metadata() {
        return new MetadataRequest(new MetadataRequestData(), ApiKeys.METADATA.latestVersion());
    }

    /** Sends a request, and returns it as the APIs have seen it. */
    public Call seen(RawClient client) throws IOException {
        client.call(metadata());
        return calls.getLast();
    }

    Admin admin(Map<String, String> keys) {
        Map<String, Object> all = new HashMap<>(keys);
        all.put("bootstrap.servers", "127.0.0.1:" + port);
        all.put("security.protocol", protocol.name());
        return Admin.create(all);
    }

    /** Asks with Kafka's own client, and returns the principal that the APIs have seen. */
    String principal(Map<String, String> keys) throws Exception {
        try (Admin admin = admin(keys)) {
            admin.describeCluster().clusterId().get();
        }
        return calls.getLast().principal().toString();
    }

    long metric(String name) {
        long[] value = {-1};
        secured.collect(metric ->
                value[0] = metric.name().name().equals(name) ? metric.value().longValue() : value[0]);
        return value[0];
    }

    @Override
    public void close() {
        server.close();
        secured.close();
        if (!failures.isEmpty()) {
            throw new AssertionError(failures.get(0));
        }
    }
}
