package io.tidemark.broker.latency;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.stream.Stream;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.ApiKeys;

/** The kinds of request whose slow ones get an explanation. All others count only in Kafka's metrics. */
public enum Explained {
    PRODUCE(ApiKeys.PRODUCE, null),
    /** Only the fetches of consumers. */
    FETCH(ApiKeys.FETCH, null),
    SHARE_FETCH(ApiKeys.SHARE_FETCH, Topic.SHARE_GROUP_STATE_TOPIC_NAME),
    OFFSET_COMMIT(ApiKeys.OFFSET_COMMIT, Topic.GROUP_METADATA_TOPIC_NAME),
    END_TXN(ApiKeys.END_TXN, Topic.TRANSACTION_STATE_TOPIC_NAME);

    public final ApiKeys api;

    /** The internal topic whose commit such a request waits for; null if there is none. */
    final String stateTopic;

    Explained(ApiKeys api, String stateTopic) {
        this.api = api;
        this.stateTopic = stateTopic;
    }

    /** Returns null for an API without explanations. */
    static Explained of(ApiKeys api) {
        return Stream.of(values()).filter(kind -> kind.api == api).findAny().orElse(null);
    }

    @JsonValue
    public String label() {
        return api.name;
    }
}
