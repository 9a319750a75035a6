package io.tidemark.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.api.FakeCall;
import io.tidemark.broker.net.Allowance;
import io.tidemark.broker.net.RegionRecords;
import io.tidemark.broker.net.RegionsOf;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.node.KafkaIds;
import java.nio.channels.FileChannel;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.FetchRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A fetch whose client has exceeded its quota is answered without records (U5.5). */
@Tag("core")
class ThrottledFetchTest extends HandDrivenBroker {
    private FakeCall throttled(FetchMetadata session, Map<TopicPartition, FetchRequest.PartitionData> rows) {
        FakeCall call = new FakeCall(FetchRequest.Builder.forConsumer(FETCH_VERSION, FOR_EVER_MS, 1, rows)
                .metadata(session)
                .build(FETCH_VERSION));
        call.chargeTo(new Allowance() {
            @Override
            public boolean takeFetched(int bytes) {
                return false;
            }
        });
        fetch.handle(call);
        turn();
        return call;
    }

    @Test
    void sessionFindsTheWithheldRecordsAgainAndNoFileStaysOpen() {
        TopicState topic = open("t");
        produce(topic);
        FakeCall opening = throttled(
                FetchMetadata.INITIAL,
                Map.of(
                        new TopicPartition("t", 0),
                        new FetchRequest.PartitionData(KafkaIds.uuid(topic.id()), 0, 0, 1 << 20, Optional.empty())));
        assertThat(row(opening).records().sizeInBytes()).isZero();
        assertThat(row(opening).highWatermark()).isEqualTo(1);

        FakeCall second = throttled(new FetchMetadata(session(opening), 1), Map.of());
        assertThat(response(second).data().responses()).isEmpty();
        assertThat(session(second)).isEqualTo(session(opening));

        FakeCall third = fetch(topic, new FetchMetadata(session(opening), 2));
        turn();
        RegionRecords records = (RegionRecords) row(third).records();
        FileChannel segment = RegionsOf.records(records).get(0).channel();
        records.release();
        assertThat(segment.isOpen()).isTrue();
        delete("t");
        publisher.publish(quorum.get());
        settle();
        assertThat(segment.isOpen()).isFalse();
    }
}
