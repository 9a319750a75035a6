package io.tidemark.broker.api.records;

import io.tidemark.broker.net.Call;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.model.PartitionId;
import io.tidemark.node.KafkaIds;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.FetchRequest;

/**
 * Chooses the loop for a follower's connection. A follower has a connection for each of its threads, and all brokers
 * assign partitions to loops alike. So with the right loop, no row of a fetch has to visit another thread.
 */
final class FollowerHome {
    private FollowerHome() {}

    /** Returns the present loop, unless the call opens a follower's session that has no partition there. */
    static int of(Call call, Partitions partitions) {
        int present = call.loopIndex();
        if (!(call.body() instanceof FetchRequest fetch)
                || fetch.data().sessionEpoch() != FetchMetadata.INITIAL_EPOCH
                || !fetch.isFromFollower()) {
            return present;
        }
        int lowest = Integer.MAX_VALUE;
        for (FetchRequestData.FetchTopic topic : fetch.data().topics()) {
            for (FetchRequestData.FetchPartition row : topic.partitions()) {
                PartitionId id = new PartitionId(KafkaIds.topicId(topic.topicId()), Math.max(0, row.partition()));
                int loop = partitions.loopOf(id).index();
                if (loop == present) {
                    return present;
                }
                lowest = Math.min(lowest, loop);
            }
        }
        return lowest == Integer.MAX_VALUE ? present : lowest;
    }
}
