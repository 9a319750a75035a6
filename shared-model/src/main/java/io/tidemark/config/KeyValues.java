package io.tidemark.config;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The configuration of a node as its administrators see it, as text for each key.
 *
 * @param roles roles of the node
 * @param given values in the node's file, without keys that have no effect
 * @param computed defaults that this node has computed from its machine or from other keys
 */
public record KeyValues(Set<NodeRole> roles, Map<String, String> given, Map<String, String> computed) {
    public KeyValues {
        roles = Set.copyOf(roles);
        given = Map.copyOf(given);
        computed = Map.copyOf(computed);
    }

    /** Returns the keys of a node with these roles: those that it reads and those that requests can set. */
    public List<Key> keys() {
        return Keys.all().stream()
                .filter(key -> key.dynamic() || !Collections.disjoint(key.roles(), roles))
                .toList();
    }

    /** Returns the default of a key at this node; null if it has none. */
    public String standard(Key key) {
        return computed.getOrDefault(key.name(), key.standard());
    }

    /** Leaves out the values, which may be secrets. */
    @Override
    public String toString() {
        return "KeyValues" + given.keySet();
    }
}
