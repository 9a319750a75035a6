package io.tidemark.broker.sim;

import io.tidemark.broker.core.mirror.driver.SourceCluster;
import io.tidemark.common.client.TopicLayout;
import io.tidemark.model.PartitionId;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Consumer;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;

/** One of the two clusters of a seed with mirrors, as the other one and the tools reach it: a Tidemark, or the model of Kafka. */
interface Side {
    /** Stands for the controllers, where a broker's id is expected. */
    int CONTROLLERS = 0;

    /** One connection at a broker. The answer is null if the connection ends. */
    interface Server {
        void serve(AbstractRequest request, Consumer<AbstractResponse> answer);
    }

    String clusterId();

    int brokers();

    /** Returns the highest version of Fetch. */
    short fetchVersion();

    /** Returns null if the broker is down. */
    Server connect(int broker);

    /** Returns the mirrored topics as that broker knows them; null if it is down. */
    SortedMap<String, TopicLayout> topics(int broker);

    /** Returns the offsets of the one simulated group. The map stands in for its coordinator. */
    Map<PartitionId, SourceCluster.Offset> group();

    void create(String topic, int partitions);

    void delete(String topic);

    void grow(String topic, int partitions);

    /** Raises the leader epochs of a writable topic, as hundreds of elections would. */
    void raiseEpochs(String topic, int epoch);
}
