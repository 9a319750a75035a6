package io.tidemark.tool.watch.judge;

import io.tidemark.common.watch.Sighting;

/** A sighting with its broker, and its time on the clock of the watching machine. */
public record Seen<T extends Sighting>(int broker, long atMs, T what) {}
