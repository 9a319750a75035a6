/** Shows the times of requests that {@code broker.latency} measures: as Kafka's metrics, and as sentences with a cause. */
package io.tidemark.broker.health.latency;
