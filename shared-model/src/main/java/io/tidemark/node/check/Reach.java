package io.tidemark.node.check;

import io.tidemark.model.codec.Json;

/**
 * Tells whether a machine can connect to an address, and how long a round trip takes.
 *
 * @param roundTripMs the shortest time in which a connection was accepted; longer ones show only the machines' load
 * @param problem the reason why no connection came about; empty if one did
 */
public record Reach(String address, double roundTripMs, String problem) implements Json.Output {}
