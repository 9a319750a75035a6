package io.tidemark.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.api.FakeCall;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.node.KafkaIds;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** X8 on a broker without an authorizer. */
@Tag("core")
class ReplicaIdsTest extends HandDrivenBroker {
    @Test
    void certificateOfOneBrokerCannotFetchAsAnother() {
        TopicState topic = open("t");
        assertThat(fetchAsReplicaTwo(topic, 3)).isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED);
        assertThat(fetchAsReplicaTwo(topic, 2)).isNotEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED);
    }

    private Errors fetchAsReplicaTwo(TopicState topic, int certificate) {
        FetchRequest.PartitionData position =
                new FetchRequest.PartitionData(KafkaIds.uuid(topic.id()), 0, 0, 1, Optional.empty());
        FakeCall call = new FakeCall(
                FetchRequest.Builder.forReplica(FETCH_VERSION, 2, 1, 0, 1, Map.of(new TopicPartition("t", 0), position))
                        .build(FETCH_VERSION));
        call.peerBroker = certificate;
        fetch.handle(call);
        settle();
        return Errors.forCode(row(call).errorCode());
    }
}
