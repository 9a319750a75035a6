/**
 * Shared parts of the handlers of all Kafka APIs: the dispatcher, the rights that each API needs, the cluster as a
 * client sees it, and responses that are collected from several partition loops.
 * The handlers are in the subpackages, each with its own register. They never block, and keep no state between requests
 * except fetch sessions, producer ids and pending topic creations. No subpackage uses another, and this package uses
 * none of them.
 */
package io.tidemark.broker.api;
