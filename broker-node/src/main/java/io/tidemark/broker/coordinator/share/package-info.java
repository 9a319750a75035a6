/**
 * Runs share groups. The leader of a partition hands out its records: {@code Queues} runs a {@code ShareHost} for each
 * group that fetches it. Kafka's share coordinator, often on another broker, stores their state; {@code ShareStates}
 * runs it and routes requests to it. The group coordinator keeps the members.
 */
package io.tidemark.broker.coordinator.share;
