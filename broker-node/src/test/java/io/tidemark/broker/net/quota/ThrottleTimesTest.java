package io.tidemark.broker.net.quota;

import static io.tidemark.broker.net.quota.QuotaKind.CONNECTION;
import static io.tidemark.broker.net.quota.QuotaKind.FETCH;
import static io.tidemark.broker.net.quota.QuotaKind.MUTATION;
import static io.tidemark.broker.net.quota.QuotaKind.PRODUCE;
import static io.tidemark.broker.net.quota.QuotaKind.REQUEST;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.tidemark.broker.net.Allowance;
import io.tidemark.broker.net.Call;
import io.tidemark.broker.net.CallHandler;
import io.tidemark.broker.net.SampleRequests;
import java.net.InetAddress;
import java.util.Map;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When a client is throttled, and for how long (U5.4 to U5.8). */
@Tag("core")
class ThrottleTimesTest extends QuotaFixture {
    private static final short FETCH_VERSION = 17;

    private static Sent sent(AbstractRequest request) {
        return new Sent(request, "alice", "app", 0);
    }

    private static AbstractRequest empty(ApiKeys api, short version) {
        return AbstractRequest.parseRequest(
                        api, version, MessageUtil.toByteBufferAccessor(SampleRequests.empty(api), version))
                .request;
    }

    private static FetchRequest consumerFetch() {
        return FetchRequest.Builder.forConsumer(FETCH_VERSION, 500, 1 << 20, Map.of())
                .setMaxBytes(50 << 20)
                .build(FETCH_VERSION);
    }

    private CallHandler working(long ms, CallHandler then) {
        return call -> {
            pass(ms);
            then.handle(call);
        };
    }

    /** U5.1. */
    @Test
    void requestWithoutAQuotaIsNotCharged() {
        assertThat(handle(sent(produce(1)), ANSWERS).allowance()).isSameAs(Allowance.UNLIMITED);
        set("user=bob", PRODUCE, 1);
        set("user=alice", FETCH, 1);
        assertThat(handle(sent(produce(1)), ANSWERS).allowance()).isSameAs(Allowance.UNLIMITED);
        assertThat(metrics()).isEmpty();
    }

    /** U5.4: (observed - quota) / quota x the time of the samples, at 1000 bytes a second. */
    @ParameterizedTest
    @CsvSource({
        "0, 0, 10000, 0",
        "0, 0, 10001, 1",
        "0, 0, 25000, 15000",
        "10000, 500, 1000, 500",
        "10000, 5000, 1000, 1000",
        "10000, 10999, 1000, 1",
        "10000, 11000, 10000, 0",
        "0, 0, 2147483647, 2147473647"
    })
    void throttleBringsTheRateBackToTheQuota(int before, int pauseMs, int bytes, int throttleMs) {
        set("user=alice", PRODUCE, 1000);
        produced("alice", "app", before);
        pass(pauseMs);
        Sent call = handle(new Sent(produce(1), "alice", "app", bytes), ANSWERS);
        assertThat(call.response.throttleTimeMs()).isEqualTo(throttleMs);
        assertThat(call.mutedMs).isEqualTo(throttleMs);
    }

    /** U5.5: the requests behind one that waits for replicas must not pass in the meantime. */
    @Test
    void muteBeginsBeforeTheResponseWhichTellsTheRest() {
        set("user=alice", PRODUCE, 1000);
        Sent call = handle(new Sent(produce(-1), "alice", "app", 13_000), waiting -> {});
        assertThat(call.mutedMs).isEqualTo(3000);
        pass(1000);
        ANSWERS.handle(call);
        assertThat(call.response.throttleTimeMs()).isEqualTo(2000);
    }

    /** U5.4: 1 % allows 100 ms in ten samples. */
    @ParameterizedTest
    @CsvSource({"100, 0", "105, 500", "5000, 1000"})
    void requestTimeThrottlesForOneSampleAtMost(int workMs, int throttleMs) {
        set("user=alice", REQUEST, 1);
        Sent call = handle(sent(produce(1)), working(workMs, ANSWERS));
        assertThat(call.response.throttleTimeMs()).isEqualTo(throttleMs);
    }

    @Test
    void workAfterTheHandlerCountsButWaitingDoesNot() {
        set("user=alice", REQUEST, 1);
        Sent call = handle(sent(produce(1)), inHandler -> work(inHandler, 50));
        pass(2950);
        work(call, 56);
        ANSWERS.handle(call);
        assertThat(call.response.throttleTimeMs()).isEqualTo(10_600 - 10_006);
    }

    private void work(Call call, long ms) {
        long began = call.allowance().workBegins();
        pass(ms);
        call.allowance().workEnds(began);
    }

    /** U5.5. */
    @ParameterizedTest
    @CsvSource({"10500, 1000", "15000, 4800"})
    void largestThrottleCountsOnce(int bytes, int throttleMs) {
        set("user=alice", PRODUCE, 1000);
        set("user=alice", REQUEST, 1);
        Sent call = handle(new Sent(produce(1), "alice", "app", bytes), working(200, ANSWERS));
        assertThat(call.response.throttleTimeMs()).isEqualTo(throttleMs);
    }

    /** U5.5, U5.6. */
    @Test
    void produceWithoutAcksIsMutedForItsBytesOnly() {
        set("user=alice", PRODUCE, 1000);
        set("user=alice", REQUEST, 1);
        assertThat(handle(sent(produce(0)), working(5000, Call::respondEmpty)).mutedMs)
                .isZero();
        assertThat(handle(new Sent(produce(0), "alice", "app", 12_000), Call::respondEmpty).mutedMs)
                .isEqualTo(2000);
    }

    @Test
    void sharedResponseStaysUnthrottled() {
        set("user=alice", REQUEST, 1);
        ApiVersionsResponse shared = new ApiVersionsResponse(new ApiVersionsResponseData());
        Sent call = handle(sent(new ApiVersionsRequest.Builder().build()), working(200, any -> any.respond(shared)));
        assertThat(call.response.throttleTimeMs()).isEqualTo(1000);
        assertThat(shared.throttleTimeMs()).isZero();
    }

    /** Versions without the field must leave it out rather than fail. */
    @Test
    void everyVersionOfEveryResponseBearsAThrottle() {
        set("user=alice", REQUEST, 1);
        for (ApiKeys api : ApiKeys.brokerApis()) {
            for (short version : api.allVersions()) {
                Sent call = handle(sent(produce(1)), working(200, waiting -> {}));
                call.respond(AbstractResponse.parseResponse(
                        api, MessageUtil.toByteBufferAccessor(api.messageType.newResponse(), version), version));
                assertThat(call.mutedMs).isEqualTo(1000);
                assertThat(MessageUtil.toByteBufferAccessor(call.response.data(), version))
                        .isNotNull();
            }
        }
    }

    /** Returns the throttle time of a fetch that has found those bytes; negative if they are withheld. */
    private int fetched(int bytes) {
        Sent call = handle(sent(consumerFetch()), waiting -> {});
        boolean given = call.allowance().takeFetched(bytes);
        ANSWERS.handle(call);
        return given ? call.response.throttleTimeMs() : -call.response.throttleTimeMs();
    }

    /** U5.5. */
    @Test
    void withheldRecordsAreNotCounted() {
        set("user=alice", FETCH, 1000);
        assertThat(fetched(8000)).isZero();
        assertThat(fetched(5000)).isEqualTo(-3000);
        assertThat(fetched(5000)).isEqualTo(-3000);
        assertThat(fetched(2000)).isZero();
    }

    @Test
    void fetchOverItsRequestTimeIsWithheldToo() {
        set("user=alice", REQUEST, 1);
        handle(sent(produce(1)), working(5000, ANSWERS));
        assertThat(fetched(1)).isEqualTo(-1000);
    }

    @Test
    void fetchIsCappedToWhatTheSamplesAllow() {
        set("user=alice", FETCH, 1000);
        FetchRequest fetch = consumerFetch();
        handle(sent(fetch), ANSWERS);
        assertThat(fetch.maxBytes()).isEqualTo(10_000);
        assertThat(fetch.minBytes()).isEqualTo(10_000);
    }

    @Test
    void batchAboveTheCapIsSentOnceTheSamplesAreEmpty() {
        set("user=alice", FETCH, 1000);
        assertThat(fetched(1000)).isZero();
        assertThat(fetched(30_000)).isEqualTo(-21_000);
        pass(21_000);
        assertThat(fetched(30_000)).isEqualTo(20_000);
    }

    /** U5.6. */
    @ParameterizedTest
    @CsvSource({
        "follower, -1, true, true",
        "follower, -1, false, false",
        "markers, -1, true, true",
        "markers, -1, false, false",
        "verification, -1, true, true",
        "own transaction, -1, true, false",
        "consumer, -1, true, false",
        "consumer, 2, false, true"
    })
    void onlyBrokersAreExempt(String request, int peerBroker, boolean clusterAction, boolean exempt) {
        set("user=*", REQUEST, 1);
        mayActAsBroker = clusterAction;
        Sent call = sent(
                switch (request) {
                    case "follower" ->
                        FetchRequest.Builder.forReplica(FETCH_VERSION, 2, 7, 500, 1, Map.of())
                                .build(FETCH_VERSION);
                    case "markers" -> empty(ApiKeys.WRITE_TXN_MARKERS, (short) 1);
                    case "verification" -> empty(ApiKeys.ADD_PARTITIONS_TO_TXN, (short) 4);
                    case "own transaction" -> empty(ApiKeys.ADD_PARTITIONS_TO_TXN, (short) 3);
                    default -> consumerFetch();
                });
        call.peerBroker = peerBroker;
        assertThat(handle(call, working(5000, waiting -> {})).mutedMs).isEqualTo(exempt ? 0 : 1000);
    }

    /** U5.7: 2 partitions a second give a burst of 22. */
    @ParameterizedTest
    @CsvSource({
        "CREATE_TOPICS, 6, false, 0, 4000",
        "CREATE_TOPICS, 5, true, 4000, 5000",
        "DELETE_TOPICS, 5, false, 0, 4000",
        "DELETE_TOPICS, 4, true, 4000, 5000",
        "CREATE_PARTITIONS, 3, false, 0, 4000",
        "CREATE_PARTITIONS, 2, true, 4000, 5000",
        "METADATA, 12, false, 0, 0"
    })
    void mutationsMayOverdrawOnce(ApiKeys api, short version, boolean permissive, int firstMs, int secondMs) {
        set("user=alice", MUTATION, 2);
        Sent call = handle(sent(empty(api, version)), waiting -> {});
        assertThat(call.allowance().takePartitions(22)).isTrue();
        assertThat(call.mutedMs).isZero();
        assertThat(call.allowance().takePartitions(8)).isTrue();
        assertThat(call.mutedMs).isEqualTo(firstMs);
        assertThat(call.allowance().takePartitions(2)).isEqualTo(permissive);
        assertThat(call.mutedMs).isEqualTo(secondMs);
        pass(5000);
        Sent later = handle(sent(empty(api, version)), waiting -> {});
        assertThat(later.allowance().takePartitions(1)).isTrue();
    }

    /** U5.8. */
    @Test
    void eachAddressHasItsOwnRateOfConnections() {
        set("ip=*", CONNECTION, 1);
        set("ip=::1", CONNECTION, 5);
        assertThat(accepted("10.0.0.1")).isEqualTo(10);
        assertThat(accepted("10.0.0.2")).isEqualTo(10);
        assertThat(accepted("0:0:0:0:0:0:0:1")).isEqualTo(50);
        assertThat(quotas.connectionThrottleMs(InetAddresses.forString("::1"))).isEqualTo(200);
        pass(10_000);
        assertThat(accepted("10.0.0.1")).isZero();
        pass(1000);
        assertThat(accepted("10.0.0.1"))
                .as("refused connections are not counted")
                .isEqualTo(10);
    }

    private int accepted(String literal) {
        InetAddress address = InetAddresses.forString(literal);
        int accepted = 0;
        for (int i = 0; i < 100; i++) {
            accepted += quotas.connectionThrottleMs(address) == 0 ? 1 : 0;
        }
        return accepted;
    }
}
