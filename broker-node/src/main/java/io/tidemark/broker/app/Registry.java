package io.tidemark.broker.app;

import io.tidemark.broker.api.ApiDispatcher;
import io.tidemark.broker.net.relay.Reception;

/**
 * Collects the APIs, pages, metrics and jobs of a broker. Each part adds its own in {@link Part#register}.
 *
 * @param health takes pages, metrics and lines of {@code /problems}
 * @param questions takes the handlers for internal queries between brokers
 */
record Registry(ApiDispatcher.Builder apis, BrokerHealth health, Jobs jobs, Reception questions) {}
