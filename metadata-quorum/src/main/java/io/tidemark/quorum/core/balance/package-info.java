/**
 * Plans the moves of replicas and leaders, and the purges of deleted topics (R7.87, R7.110-R7.113). Start with {@code
 * Balancer}, which runs on the active controller. Each of its rounds, a pass, lets a {@code Planner} try moves on a
 * {@code Layout}, a model of the cluster.
 */
package io.tidemark.quorum.core.balance;
