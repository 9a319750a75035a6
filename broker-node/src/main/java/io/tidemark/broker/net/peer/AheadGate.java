package io.tidemark.broker.net.peer;

import io.tidemark.broker.core.replica.FetchAhead;
import io.tidemark.broker.partition.FollowingPartition;
import io.tidemark.broker.storage.directory.LogDirectory;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.MetadataLevel;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * Lets a partition fetch ahead if its syncs are slow or its leader is far, and if all leaders can serve that (B50). A leader of an earlier
 * release would ignore the written end, and send the same records without pause.
 *
 * @param syncMicros returns the usual time of a small sync in a directory; 0 if that is unknown
 */
record AheadGate(Supplier<ClusterImage> image, ToLongFunction<LogDirectory> syncMicros) {
    boolean isOpenFor(FollowingPartition partition) {
        return partition.syncsEachWrite()
                && FetchAhead.pays(syncMicros.applyAsLong(partition.directory()), partition.roundTripMs())
                && image.get().level() >= MetadataLevel.FETCH_AHEAD;
    }
}
