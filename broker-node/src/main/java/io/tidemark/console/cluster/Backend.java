package io.tidemark.console.cluster;

import io.tidemark.broker.controllers.link.LinkSettings;
import io.tidemark.broker.controllers.link.QuorumLink;
import io.tidemark.broker.net.relay.Relay;
import io.tidemark.broker.security.access.AuditLog;
import io.tidemark.broker.security.access.Authorization;
import io.tidemark.common.schema.SchemaRegistry;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Departures;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The parts of its broker that the console uses to reach the cluster. The broker supplies them when it creates the
 * console.
 *
 * @param image returns the broker's current metadata
 * @param departures knows how and when brokers have left the service
 * @param authorization empty without an authorizer
 * @param requests carries the requests of users to any broker
 * @param questions carries the console's own queries, so that they do not wait behind those requests
 * @param schemas empty without a schema registry
 */
public record Backend(
        int brokerId,
        Supplier<ClusterImage> image,
        Departures departures,
        Optional<Authorization> authorization,
        AuditLog audit,
        Relay requests,
        Relay questions,
        QuorumLink quorum,
        LinkSettings link,
        Optional<SchemaRegistry> schemas) {
    /** The time that a search waits for one schema. */
    public static final Duration REGISTRY_PATIENCE = Duration.ofSeconds(2);

    /** The ids of the brokers that are not fenced, and of this one. */
    public List<Integer> reachable() {
        return image.get().brokers().values().stream()
                .filter(broker -> !broker.fenced() || broker.id() == brokerId)
                .map(BrokerState::id)
                .sorted()
                .toList();
    }
}
