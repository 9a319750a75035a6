package io.tidemark.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.CreateTopicsRequest;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.ProduceRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks which requests of a connection wait for each other (R4.60). */
@Tag("core")
class RequestOrderTest {
    @ParameterizedTest
    @CsvSource({
        "OFFSET_COMMIT, OFFSET_FETCH",
        "OFFSET_DELETE, OFFSET_FETCH",
        "DELETE_GROUPS, OFFSET_FETCH",
        "DELETE_GROUPS, OFFSET_COMMIT",
        "TXN_OFFSET_COMMIT, OFFSET_FETCH",
        "TXN_OFFSET_COMMIT, END_TXN",
        "OFFSET_COMMIT, LIST_GROUPS",
        "SYNC_GROUP, OFFSET_COMMIT",
        "LEAVE_GROUP, DESCRIBE_GROUPS",
        "CONSUMER_GROUP_HEARTBEAT, CONSUMER_GROUP_DESCRIBE",
        "STREAMS_GROUP_HEARTBEAT, STREAMS_GROUP_DESCRIBE",
        "SHARE_GROUP_HEARTBEAT, SHARE_GROUP_DESCRIBE",
        "ALTER_SHARE_GROUP_OFFSETS, DESCRIBE_SHARE_GROUP_OFFSETS",
        "FETCH, LIST_OFFSETS",
        "PRODUCE, FETCH",
        "PRODUCE, LIST_OFFSETS",
        "PRODUCE, DELETE_RECORDS",
        "PRODUCE, END_TXN",
        "DELETE_RECORDS, LIST_OFFSETS",
        "ADD_OFFSETS_TO_TXN, TXN_OFFSET_COMMIT",
        "END_TXN, PRODUCE",
        "END_TXN, DESCRIBE_TRANSACTIONS",
        "CREATE_TOPICS, METADATA",
        "CREATE_TOPICS, PRODUCE",
        "CREATE_TOPICS, CREATE_PARTITIONS",
        "DELETE_TOPICS, CREATE_TOPICS",
        "INCREMENTAL_ALTER_CONFIGS, DESCRIBE_CONFIGS",
        "ALTER_PARTITION_REASSIGNMENTS, LIST_PARTITION_REASSIGNMENTS",
        "CREATE_ACLS, DESCRIBE_ACLS",
        "DELETE_ACLS, PRODUCE",
        "ALTER_CLIENT_QUOTAS, DESCRIBE_CLIENT_QUOTAS",
        "ALTER_USER_SCRAM_CREDENTIALS, DESCRIBE_USER_SCRAM_CREDENTIALS"
    })
    void requestWaitsForAChangeThatItReads(ApiKeys earlier, ApiKeys later) {
        assertThat(waits(sample(earlier), sample(later))).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "PRODUCE, PRODUCE",
        "PRODUCE, METADATA",
        "PRODUCE, OFFSET_COMMIT",
        "PRODUCE, HEARTBEAT",
        "OFFSET_COMMIT, OFFSET_COMMIT",
        "OFFSET_COMMIT, HEARTBEAT",
        "OFFSET_COMMIT, FETCH",
        "JOIN_GROUP, LEAVE_GROUP",
        "JOIN_GROUP, OFFSET_FETCH",
        "JOIN_GROUP, PRODUCE",
        "CREATE_TOPICS, HEARTBEAT",
        "WRITE_TXN_MARKERS, WRITE_TXN_MARKERS",
        "WRITE_TXN_MARKERS, ADD_PARTITIONS_TO_TXN",
        "ADD_PARTITIONS_TO_TXN, WRITE_TXN_MARKERS",
        "ADD_PARTITIONS_TO_TXN, ADD_PARTITIONS_TO_TXN"
    })
    void requestDoesNotWaitForAnAnswerThatCannotMatter(ApiKeys earlier, ApiKeys later) {
        assertThat(waits(sample(earlier), sample(later))).isFalse();
    }

    @Test
    void nothingWaitsForAFetch() {
        assertThat(List.of(ApiKeys.FETCH, ApiKeys.PRODUCE, ApiKeys.DELETE_TOPICS, ApiKeys.END_TXN))
                .noneMatch(later -> waits(fetch(1, "a"), sample(later)));
    }

    @Test
    void followerDoesNotWaitForTheProduceThatWaitsForIt() {
        FetchRequest ofFollower = new FetchRequest(fetch(0, "a").data().setReplicaId(2), (short) 12);
        assertThat(waits(produce("a"), ofFollower)).isFalse();
    }

    @Test
    void requestsForOtherTopicsOrGroupsDoNotWait() {
        assertThat(waits(produce("a"), fetch(0, "b", "a"))).isTrue();
        assertThat(waits(produce("a"), fetch(0, "b"))).isFalse();
        assertThat(waits(create("a"), produce("a"))).isTrue();
        assertThat(waits(create("a"), produce("b"))).isFalse();
        assertThat(waits(create("a"), create("b"))).isFalse();
        assertThat(waits(sample(ApiKeys.OFFSET_COMMIT), parsed(new OffsetFetchRequestData().setGroupId("other"), (short)
                        5)))
                .isFalse();
    }

    @Test
    void requestWaitsIfItsTopicsAreNotKnownByName() {
        ProduceRequestData byId = new ProduceRequestData();
        byId.topicData().add(new ProduceRequestData.TopicProduceData().setTopicId(new Uuid(1, 2)));
        assertThat(waits(new ProduceRequest(byId, (short) 13), fetch(0, "b"))).isTrue();
        assertThat(waits(produce("a"), fetch(1, "b"))).as("in a session").isTrue();
        String[] many = IntStream.range(0, 9_000).mapToObj(i -> "t" + i).toArray(String[]::new);
        assertThat(waits(produce("t8999"), fetch(0, many))).isTrue();
    }

    private static boolean waits(AbstractRequest earlier, AbstractRequest later) {
        return new RequestOrder(later).dependsOn(new RequestOrder(earlier));
    }

    /** Returns a consumer's request in which all topics, groups and transactions have one name. */
    private static AbstractRequest sample(ApiKeys api) {
        if (api == ApiKeys.FETCH) {
            return fetch(0, "sample");
        }
        short version = api.latestVersion(false);
        return parsed(SampleRequests.filled(api, version), version);
    }

    private static AbstractRequest parsed(ApiMessage body, short version) {
        ApiKeys api = ApiKeys.forId(body.apiKey());
        return AbstractRequest.parseRequest(api, version, MessageUtil.toByteBufferAccessor(body, version)).request;
    }

    private static ProduceRequest produce(String topic) {
        ProduceRequestData data = new ProduceRequestData();
        data.topicData().add(new ProduceRequestData.TopicProduceData().setName(topic));
        return new ProduceRequest(data, (short) 9);
    }

    private static FetchRequest fetch(int sessionEpoch, String... topics) {
        FetchRequestData data = new FetchRequestData().setSessionEpoch(sessionEpoch);
        for (String topic : topics) {
            data.topics().add(new FetchRequestData.FetchTopic().setTopic(topic));
        }
        return new FetchRequest(data, (short) 12);
    }

    private static CreateTopicsRequest create(String topic) {
        CreateTopicsRequestData data = new CreateTopicsRequestData();
        data.topics().add(new CreateTopicsRequestData.CreatableTopic().setName(topic));
        return new CreateTopicsRequest(data, (short) 7);
    }
}
