package io.tidemark.junit.server;

import io.tidemark.broker.net.Allowance;
import io.tidemark.broker.net.Call;
import io.tidemark.broker.net.CallHandler;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ProduceRequest;

/**
 * Injects a test's faults into client requests: an error, or a lost response. It wraps the request handler of each
 * broker, and applies each queued fault to the next request of its API at any of them. Thread-safe.
 */
final class RequestFaults {
    /** For each API the errors to answer with; NONE loses the response. */
    private final Map<ApiKeys, Queue<Errors>> waiting = new ConcurrentHashMap<>();

    private final Consumer<String> journal;

    RequestFaults(Consumer<String> journal) {
        this.journal = journal;
    }

    void failNext(String api, String error) {
        add(
                api,
                Stream.of(Errors.values())
                        .filter(known -> known != Errors.NONE && known.name().equals(error))
                        .findFirst()
                        .orElseThrow(() -> new IllegalArgumentException(
                                error + " is no error of Kafka's protocol, such as NOT_ENOUGH_REPLICAS")));
    }

    void loseNextResponse(String api) {
        add(api, Errors.NONE);
    }

    private void add(String api, Errors fault) {
        waiting.computeIfAbsent(ApiKeys.valueOf(api), absent -> new ConcurrentLinkedQueue<>())
                .add(fault);
    }

    int count() {
        return waiting.values().stream().mapToInt(Queue::size).sum();
    }

    void clear() {
        waiting.clear();
    }

    CallHandler around(int broker, CallHandler apis) {
        return call -> {
            Queue<Errors> ofApi = waiting.get(call.header().apiKey());
            Errors fault = ofApi != null && call.listenerName().equals(Layout.CLIENTS) ? ofApi.poll() : null;
            if (fault == null) {
                apis.handle(call);
                return;
            }
            journal.accept(call.header().apiKey() + " of " + call.header().clientId() + " at broker " + broker
                    + (fault == Errors.NONE ? " is applied, and its response is lost" : " fails with " + fault));
            if (fault == Errors.NONE) {
                call.chargeTo(new Lost(call));
                apis.handle(call);
            } else if (call.body() instanceof ProduceRequest produce && produce.acks() == 0) {
                call.closeConnection("a test's fault");
            } else {
                call.respond(refusal(call.body(), fault));
            }
        };
    }

    /** A consumer only retries after an error of a whole fetch, so the partitions get it if the request names any. */
    private static AbstractResponse refusal(AbstractRequest request, Errors error) {
        if (!(request instanceof FetchRequest fetch) || fetch.data().topics().isEmpty()) {
            return request.getErrorResponse(0, error.exception());
        }
        FetchResponseData response = new FetchResponseData();
        fetch.data()
                .topics()
                .forEach(topic -> response.responses()
                        .add(new FetchResponseData.FetchableTopicResponse()
                                .setTopic(topic.topic())
                                .setTopicId(topic.topicId())
                                .setPartitions(topic.partitions().stream()
                                        .map(partition -> FetchResponse.partitionResponse(partition.partition(), error))
                                        .toList())));
        return FetchResponse.of(response);
    }

    /** Uses the last step before a response is encoded. A closed connection drops it. */
    private record Lost(Call call) implements Allowance {
        @Override
        public AbstractResponse settle(AbstractResponse response) {
            call.closeConnection("a test's fault");
            return response;
        }
    }
}
