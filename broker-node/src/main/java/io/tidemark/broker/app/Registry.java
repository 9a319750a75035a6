package io.tidemark.broker.app;

import io.tidemark.broker.api.ApiDispatcher;

/**
 * Collects the APIs, pages, metrics and jobs of the parts of a broker.
 *
 * @param health takes pages, metrics and lines of {@code /problems}
 */
record Registry(ApiDispatcher.Builder apis, BrokerHealth health, Jobs jobs) {}
