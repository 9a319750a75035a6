package io.tidemark.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.api.FakeCall;
import io.tidemark.model.metadata.TopicState;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchMetadata;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** While a broker creates the logs of a large topic, no fetch waits for them. */
@Tag("core")
class ManyNewLogsTest extends HandDrivenBroker {
    @Test
    void fetchIsAskedToReturnUntilItsLogExists() {
        TopicState topic = create("large", 40);
        publisher.publish(quorum.get());
        turn();

        FakeCall early = fetch(topic, FetchMetadata.INITIAL, 39);
        turn();
        assertThat(row(early).errorCode()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER.code());

        settle();
        FakeCall later = fetch(topic, FetchMetadata.newIncremental(session(early)));
        send(topic, 39);
        settle();
        assertThat(row(later).records().sizeInBytes()).isPositive();
    }
}
