/** Finds the clients that use a right, on all brokers. */
package io.tidemark.broker.health.rights;
