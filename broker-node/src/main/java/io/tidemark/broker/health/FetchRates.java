package io.tidemark.broker.health;

import io.tidemark.broker.partition.traffic.FetchedFrom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Measures how many fetch requests per second this broker sends to each leader, over at least the last few seconds
 * (R9.11).
 */
final class FetchRates {
    /** Rates over a shorter time are too inaccurate. */
    private static final long LEAST_SPAN_NS = TimeUnit.SECONDS.toNanos(5);

    private record Look(long atNs, long requests) {}

    private final Map<Integer, Look> looks = new HashMap<>();
    private final Map<Integer, Double> rates = new HashMap<>();

    /** The sums over all loops, by leader. */
    static List<FetchedFrom> byLeader(List<FetchedFrom> parts) {
        Map<Integer, FetchedFrom> sums = new TreeMap<>();
        for (FetchedFrom part : parts) {
            sums.merge(
                    part.leader(),
                    part,
                    (left, right) -> new FetchedFrom(
                            left.leader(),
                            left.host().isEmpty() ? right.host() : left.host(),
                            Math.max(left.port(), right.port()),
                            left.requests() + right.requests(),
                            left.bytes() + right.bytes()));
        }
        return new ArrayList<>(sums.values());
    }

    /** The lowest rate of all leaders; 0 if this broker fetches from none. */
    synchronized double least(List<FetchedFrom> parts, long nowNs) {
        List<FetchedFrom> leaders = byLeader(parts);
        Map<Integer, FetchedFrom> present = new HashMap<>();
        leaders.forEach(leader -> present.put(leader.leader(), leader));
        looks.keySet().retainAll(present.keySet());
        rates.keySet().retainAll(present.keySet());
        double least = Double.MAX_VALUE;
        for (FetchedFrom leader : leaders) {
            Look before = looks.get(leader.leader());
            if (before == null || leader.requests() < before.requests()) {
                looks.put(leader.leader(), new Look(nowNs, leader.requests()));
            } else if (nowNs - before.atNs() >= LEAST_SPAN_NS) {
                rates.put(leader.leader(), (leader.requests() - before.requests()) * 1e9 / (nowNs - before.atNs()));
                looks.put(leader.leader(), new Look(nowNs, leader.requests()));
            }
            least = Math.min(least, rates.getOrDefault(leader.leader(), 0.0));
        }
        return leaders.isEmpty() ? 0 : least;
    }
}
