/**
 * Quotas of clients on one broker (U5.1 to U5.9): finds the quota that applies to a request or a new connection,
 * charges it, and throttles the client. The values of the quotas come from the cluster's image.
 * {@link io.tidemark.broker.net.quota.ClientQuotas} is the entry point. The throttles of replication are in
 * {@code broker.partition.traffic}.
 */
package io.tidemark.broker.net.quota;
