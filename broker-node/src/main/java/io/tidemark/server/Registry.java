package io.tidemark.server;

import io.tidemark.broker.api.ApiDispatcher;
import io.tidemark.broker.api.OwnHandlers;
import io.tidemark.broker.net.relay.Reception;

/**
 * Collects the APIs, pages, metrics and jobs of a broker. Each part adds its own in {@link Part#register}.
 *
 * @param resources takes the handlers of Tidemark's own commands, for which Kafka has no API
 * @param health takes pages, metrics and lines of {@code /problems}
 * @param questions takes the handlers for internal queries between brokers
 */
record Registry(
        ApiDispatcher.Builder apis, OwnHandlers resources, BrokerHealth health, Jobs jobs, Reception questions) {}
