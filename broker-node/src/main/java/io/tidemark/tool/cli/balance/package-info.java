/**
 * {@code tidemark balance} and {@code tidemark retire}, which show and direct the moves of replicas between brokers.
 */
package io.tidemark.tool.cli.balance;
