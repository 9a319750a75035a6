/** Plans the moves of replicas and leaders, and the purges of deleted topics (R7.87, R7.110-R7.113). */
package io.tidemark.quorum.core.balance;
