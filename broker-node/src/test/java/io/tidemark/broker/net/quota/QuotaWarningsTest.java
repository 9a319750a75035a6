package io.tidemark.broker.net.quota;

import static io.tidemark.broker.net.quota.QuotaKind.PRODUCE;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.Map;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.requests.CreateTopicsRequest;
import org.apache.kafka.common.requests.FetchRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A broker warns of a client that a quota has held for more than half of the last minute, and names the quota. */
@Tag("core")
class QuotaWarningsTest extends QuotaFixture {
    @ParameterizedTest
    @CsvSource({
        "client-id=billing, client billing, it",
        "user=alice, user alice, it",
        "user=*, the default user, user alice",
        "user=alice client-id=*, user alice with the default client, user alice with client billing"
    })
    void requestAndWarningNameTheQuota(String entity, String words, String held) {
        set(entity, PRODUCE, 1000);
        assertThat(handle(new Sent(produce(1), "alice", "billing", 0), ANSWERS)
                        .allowance()
                        .heldBy())
                .isNull();
        Sent call = handle(new Sent(produce(1), "alice", "billing", 50_000), ANSWERS);
        pass(45_000);

        assertThat(call.allowance().heldBy()).isEqualTo("producer_byte_rate=1000 of " + words);
        assertThat(quotas.warnings())
                .singleElement()
                .asString()
                .startsWith("the quota producer_byte_rate=1000 of " + words + " held " + held
                        + " for 40 s of the last minute; raise");
    }

    @ParameterizedTest
    @CsvSource({"40, 30, 0", "40, 31, 1", "40, 68, 1", "40, 70, 0", "30, 50, 0", "900, 899, 1", "900, 931, 0"})
    void onlyTheLastMinuteCountsAndConnectionsCountOnce(int heldSeconds, int laterSeconds, int warnings) {
        pass(-20_300);
        set("user=alice", PRODUCE, 1000);
        produced("alice", "one", 10_000 + 1000 * heldSeconds);
        assertThat(produced("alice", "two", 0)).isEqualTo(1000 * heldSeconds);
        pass(1000L * laterSeconds);

        assertThat(quotas.warnings()).hasSize(warnings);
    }

    @ParameterizedTest
    @EnumSource
    void everyKindOfQuotaWarns(QuotaKind kind) {
        set(kind == QuotaKind.CONNECTION ? "ip=*" : "user=alice", kind, 2);
        for (int i = 0; i < 1000; i++) {
            exceed(kind);
            pass(100);
        }
        assertThat(quotas.warnings()).singleElement().asString().contains(kind.key() + "=2 of ", kind.remedy());
    }

    private void exceed(QuotaKind kind) {
        switch (kind) {
            case PRODUCE -> produced("alice", "app", 10);
            case FETCH ->
                handle(
                        new Sent(
                                FetchRequest.Builder.forConsumer((short) 17, 0, 1, Map.of())
                                        .build(),
                                "alice",
                                "app",
                                0),
                        call -> call.allowance().takeFetched(10));
            case REQUEST -> handle(new Sent(produce(1), "alice", "app", 0), call -> pass(10));
            case MUTATION ->
                handle(
                        new Sent(
                                new CreateTopicsRequest.Builder(new CreateTopicsRequestData()).build(),
                                "alice",
                                "app",
                                0),
                        call -> call.allowance().takePartitions(10));
            case CONNECTION -> quotas.connectionThrottleMs(InetAddress.getLoopbackAddress());
        }
    }

    @Test
    void warningEndsWhenItsOwnQuotaChanges() {
        set("user=alice", PRODUCE, 1000);
        produced("alice", "app", 50_000);
        pass(40_000);
        set("user=bob", PRODUCE, 1000);
        assertThat(quotas.warnings()).hasSize(1);

        set("user=alice", PRODUCE, 2000);
        assertThat(quotas.warnings()).isEmpty();
        assertThat(produced("alice", "app", 22_000)).isPositive();
        assertThat(quotas.warnings()).isEmpty();
    }

    @Test
    void manyClientsWithAnyNamesGiveFewShortLines() {
        set("client-id=*", PRODUCE, 1000);
        for (int i = 0; i < 100; i++) {
            produced("alice", i + "\n" + "x".repeat(32_000), 50_000 + i);
        }
        pass(50_000);

        assertThat(quotas.warnings()).hasSize(6).allMatch(line -> line.length() < 400 && !line.contains("\n"));
        assertThat(quotas.warnings().get(0)).contains("held client 99?x");
        assertThat(quotas.warnings().get(5)).startsWith("... and 95 more");
    }
}
