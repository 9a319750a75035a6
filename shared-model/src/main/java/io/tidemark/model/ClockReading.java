package io.tidemark.model;

/**
 * The clocks of one node, as they stood when the message with this reading was sent.
 *
 * @param machine equal for nodes that share a kernel, and so a clock
 * @param ageMs the time since the node itself read its clocks; others have counted on from there
 */
public record ClockReading(int node, String machine, long wallMs, long monoMs, long ageMs) {}
