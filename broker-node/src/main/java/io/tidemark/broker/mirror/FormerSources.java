package io.tidemark.broker.mirror;

import io.tidemark.model.metadata.Mirror;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Knows the clusters from which this one has taken over, so that their clients may connect (M34). It remembers a finished
 * mirror until the broker ends, because a switch between twins finishes its mirror before the clients move. Thread-safe.
 */
public final class FormerSources {
    private final Map<String, Mirror.Phase> lastPhases = new ConcurrentHashMap<>();

    public void follow(List<Mirror> mirrors) {
        mirrors.forEach(mirror -> lastPhases.put(mirror.settings().sourceClusterId(), mirror.phase()));
    }

    public boolean contains(String clusterId) {
        return lastPhases.getOrDefault(clusterId, Mirror.Phase.COPYING).switched();
    }
}
