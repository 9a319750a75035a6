package io.tidemark.broker.sim;

import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.ToLongBiFunction;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Decides which messages arrive, and when. Nodes are numbers: brokers from 1, controllers from 101, clients from 201. A
 * cut affects one direction; messages that were sent before it still arrive.
 */
final class Network {
    /** What happens to a message. */
    enum Fate {
        DELIVERED,
        LOST,
        /** The message is processed, but the response is lost. */
        ANSWER_LOST,
        /** The message arrives long after the sender's timeout. */
        LATE,
        /** The message arrives twice; on a connection that numbers its messages it arrives once. */
        TWICE,
        /** The response to a broker is held up. Only a plot leads to this. */
        ANSWER_LATE
    }

    /** The longest delay of a late message. */
    static final long LATEST_MICROS = 3_000_000;

    private record LateChanges(int count, long micros) {}

    private record Way(int from, int to) {}

    private final Chance chance;
    /** Gives the microseconds that the distance between two nodes adds to a message. */
    private final ToLongBiFunction<Integer, Integer> distance;

    private final Set<Way> cuts = new HashSet<>();
    /** The cuts that outlast {@link #heal}. */
    private final Set<Way> severed = new HashSet<>();

    private final Map<Way, Integer> troubled = new HashMap<>();
    private final Map<Integer, LateChanges> lateChanges = new HashMap<>();
    private final Map<Way, Long> slow = new HashMap<>();
    private final Map<ApiKeys, Fate> doomed = new EnumMap<>(ApiKeys.class);

    Network(Chance chance, ToLongBiFunction<Integer, Integer> distance) {
        this.distance = distance;
        this.chance = chance;
    }

    void cut(int from, int to) {
        cuts.add(new Way(from, to));
    }

    void mend(int from, int to) {
        cuts.remove(new Way(from, to));
    }

    /** Cuts this way until {@link #rejoin}. */
    void sever(int from, int to) {
        severed.add(new Way(from, to));
    }

    void rejoin() {
        severed.clear();
    }

    /** Makes one in {@code oneIn} messages fail to arrive normally. */
    void trouble(int from, int to, int oneIn) {
        troubled.put(new Way(from, to), oneIn);
    }

    void slow(int from, int to, long micros) {
        slow.put(new Way(from, to), micros);
    }

    /** Delays the next ISR changes that this broker requests, until after the broker's timeout. */
    void lateChanges(int from, int count, long micros) {
        if (count == 0) {
            lateChanges.remove(from);
        } else {
            lateChanges.put(from, new LateChanges(count, micros));
        }
    }

    /** Returns the delay of the next ISR change in microseconds; 0 for none. */
    long takeLateChange(int from) {
        LateChanges late = lateChanges.remove(from);
        if (late == null) {
            return 0;
        }
        if (late.count() > 1) {
            lateChanges.put(from, new LateChanges(late.count() - 1, late.micros()));
        }
        return late.micros();
    }

    void heal() {
        cuts.clear();
        doomed.clear();
        lateChanges.clear();
        troubled.clear();
        slow.clear();
    }

    void heal(int from, int to) {
        Way way = new Way(from, to);
        cuts.remove(way);
        troubled.remove(way);
        slow.remove(way);
    }

    boolean reaches(int from, int to) {
        Way way = new Way(from, to);
        return !cuts.contains(way) && !severed.contains(way);
    }

    /** Sets the fate of the next request of this kind. */
    void doom(ApiKeys api, Fate fate) {
        doomed.put(api, fate);
    }

    /** Returns what happens to a request of this kind; called when it is sent. */
    Fate fate(int from, int to, ApiKeys api) {
        Fate planned = doomed.get(api);
        boolean applies = planned != null && (planned != Fate.ANSWER_LATE || from < Controllers.FIRST_ID);
        return applies && reaches(from, to) ? doomed.remove(api) : fate(from, to);
    }

    /** Returns what happens to a request; called when it is sent. */
    Fate fate(int from, int to) {
        if (!reaches(from, to)) {
            return Fate.LOST;
        }
        Integer oneIn = troubled.get(new Way(from, to));
        if (oneIn == null || !chance.oneIn(oneIn)) {
            return Fate.DELIVERED;
        }
        return Fate.values()[chance.between(1, Fate.TWICE.ordinal())];
    }

    /** Returns the time that a message takes, in microseconds. */
    long delay(int from, int to) {
        long extra = slow.getOrDefault(new Way(from, to), 0L);
        return chance.delay(150, 3_000)
                + distance.applyAsLong(from, to)
                + (extra == 0 ? 0 : chance.delay(extra / 4, extra));
    }

    /** Returns how long after the sender's timeout a late message arrives, in microseconds. */
    long lateness() {
        return chance.delay(20_000, LATEST_MICROS);
    }
}
