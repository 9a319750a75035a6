/**
 * Consumer groups: connects Kafka's group coordinator to the partitions of {@code __consumer_offsets} that this broker
 * leads. The coordinator of a partition exists for one leader epoch. It is loaded from the log, answers only after
 * everything that it was loaded from is committed, and writes in that leader epoch only. Requests are parsed elsewhere.
 */
package io.tidemark.broker.coordinator.group;
