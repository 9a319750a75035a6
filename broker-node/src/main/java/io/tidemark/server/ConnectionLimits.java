package io.tidemark.server;

import io.tidemark.broker.net.ConnectionSettings;
import io.tidemark.broker.storage.directory.Removal;
import io.tidemark.config.AddressCounts;
import io.tidemark.model.metadata.BrokerKeys;
import io.tidemark.model.metadata.ClusterImage;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the connection limits of a broker. Values in the metadata ({@link BrokerKeys}) override those in the broker's
 * file.
 */
final class ConnectionLimits implements Part {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionLimits.class);

    private final int brokerId;
    private final ConnectionSettings file;
    private final Supplier<ClusterImage> image;
    private final Executor lookups;
    private final Consumer<ConnectionSettings> server;
    /** The configuration in the image that was published last. Used only by the thread that follows the metadata. */
    private Object seen;
    /** Written under the lock of this. */
    private volatile ConnectionSettings current;

    /**
     * @param lookups resolves host names, which may block
     * @param server receives each change of the limits
     */
    ConnectionLimits(BrokerContext broker, Executor lookups, Consumer<ConnectionSettings> server) {
        this.brokerId = broker.id();
        this.file = BrokerSettings.connections(broker.config());
        this.image = broker.image();
        this.lookups = lookups;
        this.server = server;
        this.current = file;
    }

    /** The parts that start later find the limits of the first image. */
    @Override
    public void start() {
        apply();
    }

    /** False if the address may have no connection at all. Does not block. */
    boolean allows(InetAddress address) {
        return current.maxFrom(address) > 0;
    }

    @Override
    public void onImage(ClusterImage newer, Removal unknownTopics) {
        if (newer.configs() != seen) {
            seen = newer.configs();
            lookups.execute(this::apply);
        }
    }

    /**
     * Applies the limits of the newest image rather than of the one that caused this call, since two calls may overtake
     * each other.
     */
    private synchronized void apply() {
        ConnectionSettings newer = of(image.get());
        if (!newer.equals(current)) {
            LOG.info("connection limits: {}", newer);
            current = newer;
            server.accept(newer);
        }
    }

    private ConnectionSettings of(ClusterImage now) {
        String overrides = BrokerKeys.value(now, brokerId, BrokerKeys.CONNECTIONS_PER_IP_OVERRIDES);
        return new ConnectionSettings(
                number(now, BrokerKeys.CONNECTIONS, file.max()),
                number(now, BrokerKeys.CONNECTIONS_PER_IP, file.maxPerAddress()),
                overrides == null ? file.perAddress() : addresses(overrides),
                number(now, BrokerKeys.CONNECTION_RATE, file.creationsPerSecond()),
                file.perListener(),
                file.creationsPerListener(),
                file.maxIdleMs(),
                file.protectedListener());
    }

    private int number(ClusterImage now, String key, int otherwise) {
        String value = BrokerKeys.value(now, brokerId, key);
        return value == null ? otherwise : Integer.parseInt(value);
    }

    private static Map<InetAddress, Integer> addresses(String overrides) {
        Map<InetAddress, Integer> addresses = new HashMap<>();
        AddressCounts.parse(overrides).forEach((host, count) -> {
            try {
                addresses.put(InetAddress.getByName(host), count);
            } catch (UnknownHostException e) {
                LOG.warn(
                        "{}: ignoring the host {}: its name cannot be resolved",
                        BrokerKeys.CONNECTIONS_PER_IP_OVERRIDES,
                        host);
            }
        });
        return addresses;
    }
}
