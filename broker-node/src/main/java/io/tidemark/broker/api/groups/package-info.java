/**
 * Handlers of the consumer group APIs. They translate between requests and the group coordinator of
 * {@code broker.coordinator.group}, and name topics by id or by name as the client does. All decisions about groups are
 * made by the coordinator.
 */
package io.tidemark.broker.api.groups;
