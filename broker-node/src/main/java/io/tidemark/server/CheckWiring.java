package io.tidemark.server;

import io.tidemark.common.check.StoreCheck;
import io.tidemark.node.check.CheckPages;

/** Adds the pages with which {@code tidemark cluster check} and {@code bundle} examine this broker, its machine and its store. */
record CheckWiring(BrokerContext broker) implements Part {
    @Override
    public void register(Registry registry) {
        registry.health().withServer((server, node) -> {
            CheckPages.add(server, node, broker.image());
            StoreCheck.addPage(server, node);
        });
    }
}
