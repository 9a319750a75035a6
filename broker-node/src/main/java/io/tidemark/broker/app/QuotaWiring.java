package io.tidemark.broker.app;

import io.tidemark.broker.api.CallContext;
import io.tidemark.broker.net.Call;
import io.tidemark.broker.net.CallHandler;
import io.tidemark.broker.net.NetServer;
import io.tidemark.broker.net.quota.ClientQuotas;
import io.tidemark.broker.security.access.Authorization;
import io.tidemark.config.BrokerConfig;
import java.util.Optional;
import org.apache.kafka.common.acl.AclOperation;

/** Connects the quotas of clients to the listeners, the handlers and the metrics of a broker. */
final class QuotaWiring {
    private QuotaWiring() {}

    static ClientQuotas open(BrokerConfig config, NetServer server, BrokerHealth health) {
        ClientQuotas quotas = new ClientQuotas(config.network().quotaWindows(), System::nanoTime);
        server.throttleAddresses(quotas::connectionThrottleMs);
        health.add(quotas);
        return quotas;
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
