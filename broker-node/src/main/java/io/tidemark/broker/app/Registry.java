package io.tidemark.broker.app;

import io.tidemark.broker.api.ApiDispatcher;
import io.tidemark.broker.net.relay.Reception;

/**
 * Collects the APIs, pages, metrics and jobs of the parts of a broker.
 *
 * @param health takes pages, metrics and lines of {@code /problems}
 * @param questions takes the answers to the questions of other brokers
 */
record Registry(ApiDispatcher.Builder apis, BrokerHealth health, Jobs jobs, Reception questions) {}
