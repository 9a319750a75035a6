/**
 * Share groups. The leader of a partition hands out its records: {@code Queues} runs a {@code ShareHost} for each group
 * that fetches it. Their durable state is with Kafka's share coordinator, often on another broker: {@code ShareStates}
 * runs that and leads there. The members of a group are with the group coordinator.
 */
package io.tidemark.broker.coordinator.share;
