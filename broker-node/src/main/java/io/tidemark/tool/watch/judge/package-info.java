/** Pure: turns what the brokers have seen of an application into figures and findings. Times are wall clock, in ms. */
package io.tidemark.tool.watch.judge;
