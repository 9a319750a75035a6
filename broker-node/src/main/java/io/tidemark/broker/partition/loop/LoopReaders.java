package io.tidemark.broker.partition.loop;

import io.tidemark.model.PartitionId;
import java.util.HashMap;
import java.util.Map;

/** Keeps the waiting readers of one loop, which may watch partitions of any loop. Called on that loop only. */
public final class LoopReaders {
    private final PartitionLoop loop;
    private final Map<Long, Watcher> byToken = new HashMap<>();

    LoopReaders(PartitionLoop loop) {
        this.loop = loop;
    }

    /** Registers a reader and returns its token. */
    public long watch(Watcher watcher) {
        long token = loop.nextToken();
        byToken.put(token, watcher);
        return token;
    }

    public void unwatch(long token) {
        byToken.remove(token);
    }

    public int size() {
        return byToken.size();
    }

    /** Notifies one reader, on its own loop. Called on the loop {@code caller}. */
    void notify(PartitionLoop caller, long token, PartitionId id, boolean data) {
        if (caller.sharesThreadWith(loop)) {
            changed(token, id, data);
        } else {
            loop.post(() -> changed(token, id, data));
        }
    }

    private void changed(long token, PartitionId id, boolean data) {
        Watcher watcher = byToken.get(token);
        if (watcher != null) {
            watcher.changed(id, data);
        }
    }
}
