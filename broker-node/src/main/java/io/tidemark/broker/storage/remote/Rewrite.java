package io.tidemark.broker.storage.remote;

import io.tidemark.broker.storage.io.AbortedTransaction;
import io.tidemark.model.Check;
import io.tidemark.model.Settlement;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * A new object that compaction writes to replace neighbouring objects. It gets its name last, because other commits go
 * on while it is written (H6). One thread at a time.
 */
public final class Rewrite {
    private final ObjectWriter writer;
    private final NavigableMap<Long, AbortedTransaction> abortedByMarker = new TreeMap<>();
    private long originalsEnd;
    private long originalsMs = -1;

    public Rewrite(RemoteSizes sizes, RemoteObject first) {
        this.writer = new ObjectWriter(sizes, first.first(), first.bytes());
        this.originalsEnd = first.first();
    }

    /**
     * Adds the next of the objects that this one replaces. Only its footer counts for the markers from its first offset on. An
     * earlier footer may name a marker that an unclean election has lost (H8), and would abort the producer's later
     * transactions up to that offset. The records that it has aborted are removed by now.
     */
    public void replaces(RemoteObject original, List<AbortedTransaction> aborted) {
        Check.that(original.first() == originalsEnd, "replaced objects are neighbours", original.first(), originalsEnd);
        writer.arrivedAt(original.arrivedMs());
        originalsEnd = original.end();
        originalsMs = Math.max(originalsMs, original.agesFromMs());
        abortedByMarker.tailMap(original.first()).clear();
        aborted.forEach(one -> abortedByMarker.put(one.markerOffset(), one));
    }

    public ObjectWriter writer() {
        return writer;
    }

    /** The end offset of the originals. */
    public long end() {
        return originalsEnd;
    }

    /**
     * Ends the object, once. Its footer leaves out the transactions whose markers may be gone: a consumer would drop the
     * producer's later records (G1.13).
     */
    public ObjectWriter.Written finish(RemoteName name, Settlement settlement) {
        Check.that(
                writer.end() == originalsEnd, "an object has all offsets of its originals", writer.end(), originalsEnd);
        return writer.finish(
                name,
                List.copyOf(abortedByMarker.tailMap(settlement.forgottenBelow()).values()),
                originalsMs);
    }
}
