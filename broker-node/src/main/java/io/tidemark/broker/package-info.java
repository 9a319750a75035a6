/**
 * The parts of a broker: its logs, replication, coordinators, network and the handlers of Kafka's requests. The package
 * {@code server} assembles them. They use only {@code common}.
 */
package io.tidemark.broker;
