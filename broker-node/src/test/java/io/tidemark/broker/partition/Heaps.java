package io.tidemark.broker.partition;

import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.FileDefaults;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.NodeHeap;
import io.tidemark.model.metadata.QuorumReply;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Makes images for a {@link ClientHeap}, in which each broker has a heap of one megabyte. */
public final class Heaps {
    /** The bytes of clients at which such a broker is full. */
    public static final long FULL = 1 << 19;

    private Heaps() {}

    /** @param reported the bytes of the clients of the brokers 1, 2 and so on */
    public static ClusterImage with(boolean fenced, long... reported) {
        FileDefaults file = new FileDefaults(true, Map.of(NodeHeap.KEY, "1"));
        List<MetadataRecord> records = new ArrayList<>();
        for (int id = 1; id <= reported.length; id++) {
            records.add(new MetadataRecord.BrokerRegistered(
                    id, id, "run", List.of("dir"), List.of(), "", "", 1, 1, fenced, file));
            records.add(new MetadataRecord.ConfigSet(ConfigResource.HEAPS, "" + id, "" + reported[id - 1]));
        }
        MetadataEntry.Cause cause = new MetadataEntry.Cause("test", -1, -1, "", "");
        return ClusterImage.EMPTY.apply(0, new MetadataEntry(-1, 0, cause, records, new QuorumReply.Done()));
    }
}
