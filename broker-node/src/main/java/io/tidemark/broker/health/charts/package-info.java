/**
 * Keeps a day of traffic, latency, load and lag for the charts of the console. Every five seconds a broker measures one
 * {@code ChartFrame}. {@code Charts} holds the frames in memory, {@code ChartCopies} sends them to two other brokers,
 * and {@code ChartFile} stores them for the next start. All of it is dispensable: a failure costs only points of a
 * chart.
 */
package io.tidemark.broker.health.charts;
