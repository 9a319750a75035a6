package io.tidemark.broker.core.replica;

import java.util.Arrays;

/** Holds the readers to notify of changes of one partition. Their ids are unique, and their order does not matter. */
final class Watchers {
    private static final long[] NOBODY = {};

    private long[] followers = NOBODY;
    private long[] consumers = NOBODY;

    void add(long watcher, boolean follower) {
        remove(watcher);
        if (follower) {
            followers = with(followers, watcher);
        } else {
            consumers = with(consumers, watcher);
        }
    }

    void remove(long watcher) {
        followers = without(followers, watcher);
        consumers = without(consumers, watcher);
    }

    /** The log end offset moved: followers have records to read. */
    void dataArrived(Effects effects) {
        if (followers.length > 0) {
            effects.add(new Effect.Notify(followers, true));
        }
    }

    /** The high watermark moved: consumers have records to read, and followers must learn the new value. */
    void markMoved(Effects effects) {
        if (consumers.length > 0) {
            effects.add(new Effect.Notify(consumers, true));
        }
        newsForFollowers(effects);
    }

    /** Followers must learn something that can wait for a moment (B8). */
    void newsForFollowers(Effects effects) {
        if (followers.length > 0) {
            effects.add(new Effect.Notify(followers, false));
        }
    }

    /**
     * The log start moved: followers must learn the new value. A read_committed consumer may wait below it, or at a
     * last stable offset that has moved with it (T3.9).
     */
    void startMoved(Effects effects) {
        markMoved(effects);
    }

    /** This leader no longer serves clients: waiting consumers must read again to be refused. */
    void clientsTurnedAway(Effects effects) {
        if (consumers.length > 0) {
            effects.add(new Effect.Notify(consumers, true));
        }
    }

    /** The leader or its epoch changed: all readers must read again. */
    void allChanged(Effects effects) {
        if (consumers.length > 0) {
            effects.add(new Effect.Notify(consumers, true));
        }
        if (followers.length > 0) {
            effects.add(new Effect.Notify(followers, true));
        }
    }

    private static long[] with(long[] array, long value) {
        long[] result = Arrays.copyOf(array, array.length + 1);
        result[array.length] = value;
        return result;
    }

    private static long[] without(long[] array, long value) {
        for (int i = 0; i < array.length; i++) {
            if (array[i] == value) {
                long[] result = new long[array.length - 1];
                System.arraycopy(array, 0, result, 0, i);
                System.arraycopy(array, i + 1, result, i, result.length - i);
                return result;
            }
        }
        return array;
    }
}
