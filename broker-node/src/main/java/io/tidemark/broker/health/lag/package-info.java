/** Measures how far the groups of this coordinator are behind, in records and in seconds. */
package io.tidemark.broker.health.lag;
