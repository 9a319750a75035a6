/**
 * Measures where the time of requests goes.
 *
 * <pre>
 *   on each event loop                                   on other threads
 *   RequestStamps --> LoopCounts --- histograms -------> RequestTimes --> metrics, charts
 *                         '--------- SlowRequest ---.
 *   LoopWatch ---------------------- Stall ---------+--> SlowHistory ---> LatencyReport
 * </pre>
 *
 * The network layer and the partitions stamp each request. Only a slow request or a stall makes an object. All times
 * are readings of {@code System.nanoTime} that the callers pass in. {@code health.latency} puts the results into words.
 */
package io.tidemark.broker.latency;
