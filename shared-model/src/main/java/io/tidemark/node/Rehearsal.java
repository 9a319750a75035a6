package io.tidemark.node;

import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.codec.RecordCodec;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.LocalChanges;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumReply;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes, decodes and applies the creation of a made-up topic when a node starts, so that the JVM compiles that code.
 * Otherwise all nodes interpret and compile it at the first large change of the metadata, while clients wait.
 */
public final class Rehearsal {
    /** The JVM compiles a method after a few hundred calls, and later while its compiler is busy. */
    private static final int PARTITIONS = 1_000;

    private Rehearsal() {}

    /** Returns at once. */
    public static void begin() {
        Threads.daemon("rehearsal").newThread(Rehearsal::run).start();
    }

    /** Changes no state of the node. */
    static LocalChanges run() {
        TopicId topic = new TopicId(1, 1);
        List<Integer> replicas = List.of(1, 2, 3);
        List<MetadataRecord> records = new ArrayList<>();
        records.add(new MetadataRecord.TopicCreated("rehearsal", topic));
        records.add(new MetadataRecord.ConfigSet(ConfigResource.topic("rehearsal"), ClusterImage.MIN_ISR_KEY, "2"));
        for (int partition = 0; partition < PARTITIONS; partition++) {
            records.add(new MetadataRecord.PartitionCreated(
                    PartitionState.created(new PartitionId(topic, partition), replicas, replicas, 1)));
        }
        byte[] entry = RecordCodec.encode(new MetadataEntry(
                ClusterImage.EMPTY.tip(),
                0,
                new MetadataEntry.Cause("CreateTopics", -1, -1, "", ""),
                records,
                new QuorumReply.Topics(List.of())));
        // A broker keeps the hash of the last entry.
        HashCode unused = Hashing.sha256().hashBytes(entry);
        return LocalChanges.between(ClusterImage.EMPTY, ClusterImage.EMPTY.apply(0, RecordCodec.decode(entry)), 1);
    }
}
