/**
 * Libraries that brokers, the console and the tools share: Kafka's clients with retries, object stores and their check, schemas, the defaults
 * of topics, and JSON. They use no other package of this module.
 */
package io.tidemark.common;
