package io.tidemark.server;

import io.tidemark.broker.api.CallContext;
import io.tidemark.broker.net.Call;
import io.tidemark.broker.net.CallHandler;
import io.tidemark.broker.net.quota.ClientQuotas;
import io.tidemark.broker.security.access.Authorization;
import io.tidemark.broker.storage.directory.Removal;
import io.tidemark.config.BrokerConfig;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.node.FindingKind;
import java.util.Optional;
import org.apache.kafka.common.acl.AclOperation;

/** Connects the quotas of clients to the listeners, the handlers and the metrics of a broker. */
final class QuotaWiring implements Part {
    private final BrokerConfig config;
    private final AccessWiring access;
    private final ClientQuotas quotas;

    QuotaWiring(BrokerContext broker, NetworkWiring network, AccessWiring access) {
        this.config = broker.config();
        this.access = access;
        this.quotas = new ClientQuotas(config.network().quotaWindows(), System::nanoTime);
        network.server().throttleAddresses(quotas::connectionThrottleMs);
    }

    @Override
    public void register(Registry registry) {
        registry.health().add(quotas);
        registry.health().findings().warnings(FindingKind.QUOTA_HOLDS_CLIENT, quotas::warnings);
    }

    @Override
    public void onImage(ClusterImage image, Removal unknownTopics) {
        quotas.set(image.access().quotas());
    }

    CallHandler around(CallHandler apis) {
        return around(apis, quotas, config, access.authorization());
    }

    /** Returns a handler that charges the requests of clients, but not those of other brokers (U5.6). */
    static CallHandler around(
            CallHandler apis, ClientQuotas quotas, BrokerConfig config, Optional<Authorization> access) {
        String interBroker = config.listeners().interBrokerName();
        return quotas.around(
                apis,
                call -> call.listenerName().equals(interBroker)
                        && (access.isEmpty() || hasClusterAction(access.get(), call)));
    }

    /** The call has no rights yet: the dispatcher grants them. */
    private static boolean hasClusterAction(Authorization authorization, Call call) {
        return authorization
                .rightsOf(new CallContext(call), call.peerBroker() >= 0, call.decisions())
                .hasOnCluster(AclOperation.CLUSTER_ACTION);
    }
}
