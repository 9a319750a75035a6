package io.tidemark.broker.app;

import io.tidemark.check.store.StoreCheck;
import io.tidemark.config.NodeConfig;
import io.tidemark.node.HealthServer;
import io.tidemark.node.check.CheckPages;

/** Adds the pages with which {@code tidemark cluster check} and {@code bundle} examine this broker, its machine and its store. */
record CheckWiring(BrokerContext broker) implements Part {
    @Override
    public void register(Registry registry) {
        registry.health().withServer((server, node) -> {
            CheckPages.add(server, node, broker.image());
            addStore(server, node);
        });
    }

    static void addStore(HealthServer server, NodeConfig node) {
        node.broker()
                .flatMap(config -> config.tier().url())
                .ifPresent(url -> server.addForOperator(CheckPages.STORE, StoreCheck.page(url)));
    }
}
