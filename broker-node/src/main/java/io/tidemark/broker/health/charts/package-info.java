/** Keeps the traffic and the lag of the last 24 hours in memory, for the charts of the console. */
package io.tidemark.broker.health.charts;
