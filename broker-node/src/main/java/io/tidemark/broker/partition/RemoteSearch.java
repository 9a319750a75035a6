package io.tidemark.broker.partition;

import io.tidemark.broker.partition.remote.NotLoaded;
import io.tidemark.broker.partition.remote.RemoteLog;
import io.tidemark.broker.storage.log.CachedBlock;
import io.tidemark.broker.storage.log.TimestampLookup.Found;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.TierPointer;
import java.io.IOException;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/**
 * Continues a search for a timestamp below the local start, after the local segments were searched. It fails rather than
 * answer with a later record, from which a consumer would skip the cold ones. The partition does not pause for it. Called on
 * the partition loop only.
 */
final class RemoteSearch {
    private final OpenPartition partition;
    private final boolean largest;
    private final long to;
    private final long deadlineMs;
    private final BiConsumer<Optional<Found>, ErrorCode> sink;

    private Optional<Found> best;

    /** The least timestamp with which a record from {@link #from} on takes the place of {@link #best}. */
    private long least;

    private long from;

    /** @param local the result of the search from the offset {@code to} on */
    RemoteSearch(
            OpenPartition partition,
            long timestamp,
            long to,
            Optional<Found> local,
            long deadlineMs,
            BiConsumer<Optional<Found>, ErrorCode> sink) {
        this.partition = partition;
        this.largest = timestamp == ListOffsetsRequest.MAX_TIMESTAMP;
        this.least = largest ? local.map(Found::timestamp).orElse(0L) : timestamp;
        this.to = to;
        this.best = local;
        this.deadlineMs = deadlineMs;
        this.sink = sink;
    }

    void proceed() {
        from = Math.max(from, partition.log().logStartOffset());
        try {
            RemoteLog.Place place = next();
            if (place == null) {
                sink.accept(best, ErrorCode.NONE);
            } else {
                CachedBlock block = partition.remote().log.load(place);
                partition.loop().ports().readers().execute(() -> scan(place, block));
            }
        } catch (NotLoaded missing) {
            await(missing);
        }
    }

    /** Returns null if no further block can have a better record. The pointer alone may show that. */
    private RemoteLog.Place next() throws NotLoaded {
        TierPointer pointer = partition.pointer();
        if (from >= to || pointer.remoteEnd() >= to && pointer.newestMs() < least) {
            return null;
        }
        RemoteLog log = partition.remote().log;
        return log.firstWith(largest ? Math.max(least, log.largestTimestamp(from, to)) : least, from, to);
    }

    /** Runs on a reader thread. */
    private void scan(RemoteLog.Place place, CachedBlock block) {
        try {
            Optional<Found> found = block.find(least, from, largest);
            partition.loop().post(() -> scanned(place, found));
        } catch (IOException | RuntimeException e) {
            partition.loop().post(() -> await(partition.remote().log.problemIn(place, e)));
        }
    }

    /** The timestamp of a block may be that of a deleted record, so the search may have to go on. */
    private void scanned(RemoteLog.Place place, Optional<Found> found) {
        partition.remote().log.finished(place);
        partition.remote().succeeded(from);
        from = place.block().end();
        if (found.isPresent()) {
            best = found;
            least = found.get().timestamp() + 1;
            from = largest && found.get().timestamp() < Long.MAX_VALUE ? from : to;
        }
        proceed();
    }

    private void await(NotLoaded missing) {
        boolean goesOn =
                missing.error == ErrorCode.NONE && partition.loop().now().ms() < deadlineMs;
        partition.remote().await(missing, from, goesOn ? this::proceed : () -> {});
        if (!goesOn) {
            sink.accept(
                    Optional.empty(), missing.error == ErrorCode.NONE ? ErrorCode.REQUEST_TIMED_OUT : missing.error);
        }
    }
}
