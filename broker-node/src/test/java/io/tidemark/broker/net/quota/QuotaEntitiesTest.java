package io.tidemark.broker.net.quota;

import static io.tidemark.broker.net.quota.QuotaKind.FETCH;
import static io.tidemark.broker.net.quota.QuotaKind.PRODUCE;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which quota applies to a client, which clients share it (U5.2), and how many of them a broker keeps (U5.9). */
@Tag("core")
class QuotaEntitiesTest extends QuotaFixture {
    private static final List<String> MOST_EXACT_FIRST = List.of(
            "user=alice client-id=app",
            "user=alice client-id=*",
            "user=alice",
            "user=* client-id=app",
            "user=* client-id=*",
            "user=*",
            "client-id=app",
            "client-id=*");

    /** U5.2. The entity at place N allows 1000 bytes a second times N; the throttle time shows which one decides. */
    @Test
    void mostExactEntityDecides() {
        for (int place = 1; place <= MOST_EXACT_FIRST.size(); place++) {
            set(MOST_EXACT_FIRST.get(place - 1), PRODUCE, 1000.0 * place);
        }
        set("user=bob client-id=app", PRODUCE, 1);
        set("user=alice client-id=other", PRODUCE, 1);
        for (int place = 1; place <= MOST_EXACT_FIRST.size(); place++) {
            String entity = MOST_EXACT_FIRST.get(place - 1);
            assertThat(produced("alice", "app", 840_000)).as(entity).isEqualTo(840_000 / place - 10_000);
            remove(entity);
            pass(11_000);
        }
        assertThat(produced("alice", "app", 840_000)).isZero();
    }

    @Test
    void entityWithoutTheKeyDoesNotDecide() {
        set("user=alice client-id=app", FETCH, 1_000_000);
        set("client-id=*", PRODUCE, 1000);
        assertThat(produced("alice", "app", 11_000)).isEqualTo(1000);
    }

    /** U5.2, and X20: all connections of an entity draw on one allowance. */
    @ParameterizedTest
    @CsvSource({
        "user=alice client-id=app, alice, app, true",
        "user=alice client-id=*, alice, other, false",
        "user=alice, alice, other, true",
        "user=* client-id=app, bob, app, false",
        "user=* client-id=*, alice, app, true",
        "user=* client-id=*, alice, other, false",
        "user=* client-id=*, bob, app, false",
        "user=*, alice, other, true",
        "user=*, bob, app, false",
        "client-id=app, bob, app, true",
        "client-id=*, bob, app, true",
        "client-id=*, alice, other, false"
    })
    void partsOfTheEntityDecideWhoShares(String entity, String user, String client, boolean sharesWithAlicesApp) {
        set(entity, PRODUCE, 1000);
        assertThat(produced("alice", "app", 10_000)).isZero();
        assertThat(produced(user, client, 2000)).isEqualTo(sharesWithAlicesApp ? 2000 : 0);
    }

    @Test
    void emptyClientIdDoesNotEscapeTheDefault() {
        set("user=alice client-id=*", PRODUCE, 1000);
        assertThat(produced("alice", "", 11_000)).isEqualTo(1000);
    }

    @Test
    void changedQuotaAppliesToWhatWasUsedBefore() {
        set("user=alice", PRODUCE, 1000);
        assertThat(produced("alice", "app", 10_000)).isZero();
        set("user=alice", PRODUCE, 500);
        assertThat(produced("alice", "app", 0)).isEqualTo(10_000);
    }

    /** U5.9. */
    @Test
    void metricsHaveKafkasNamesAndExpire() {
        set("user=* client-id=*", PRODUCE, 1000);
        set("user=bob", PRODUCE, 1000);
        produced("alice", "app", 12_000);
        produced("bob", "app", 500);
        assertThat(byName())
                .isEqualTo(Map.of(
                        "kafka.server:type=Produce,user=alice,client-id=app byte-rate", 1200.0,
                        "kafka.server:type=Produce,user=alice,client-id=app throttle-time", 2000.0,
                        "kafka.server:type=Produce,user=bob byte-rate", 50.0,
                        "kafka.server:type=Produce,user=bob throttle-time", 0.0));
        pass(Accounts.EXPIRY_MS - 1);
        produced("bob", "app", 500);
        assertThat(metrics()).hasSize(4);
        pass(1);
        assertThat(byName().keySet()).hasSize(2).allMatch(name -> name.contains("user=bob"));
    }

    private Map<String, Number> byName() {
        return metrics().stream()
                .collect(Collectors.toMap(
                        metric ->
                                metric.name().objectName() + " " + metric.name().name(),
                        metric -> metric.value()));
    }

    /** X20. */
    @Test
    void madeUpClientIdsShareOneAllowanceBeyondTheBound() {
        set("user=mallory client-id=*", PRODUCE, 1000);
        set("user=* client-id=*", PRODUCE, 1000);
        set("user=alice", PRODUCE, 1000);
        for (int i = 0; i < Accounts.MOST; i++) {
            assertThat(produced("mallory", "id-" + i, 10_000)).isZero();
        }
        for (int i = 0; i < 1000; i++) {
            assertThat(produced("mallory", "more-" + i, 10_000)).isEqualTo(10_000 * i);
        }
        assertThat(metrics()).hasSize(2 * (Accounts.MOST + 1));
        assertThat(produced("alice", "app", 10_000)).as("a named entity").isZero();
        assertThat(produced("bob", "app", 10_000)).as("another default entity").isZero();
        assertThat(produced("carol", "app", 1000)).as("shares with bob").isEqualTo(1000);

        pass(11_000);
        assertThat(produced("bob", "app", 10_000)).isZero();
        assertThat(produced("carol", "app", 10_000))
                .as("blank accounts make room")
                .isZero();
        assertThat(metrics()).hasSize(4);
    }

    /** X20. */
    @Test
    void accountsOfAllKindsCountTowardsTheBound() {
        set("client-id=*", PRODUCE, 1000);
        set("client-id=*", QuotaKind.REQUEST, 1);
        for (int i = 0; i < Accounts.MOST; i++) {
            produced("mallory", "id-" + i, 1);
        }
        assertThat(metrics()).hasSize(2 * (Accounts.MOST + 2));
    }

    /** X20. */
    @Test
    void longNamesAreKeptShortAndApart() {
        set("user=* client-id=*", PRODUCE, 1000);
        String prefix = "x".repeat(32_000);
        assertThat(produced(prefix, prefix + "a", 10_000)).isZero();
        assertThat(produced(prefix, prefix + "b", 10_000)).isZero();
        assertThat(produced(prefix, prefix + "a", 1000)).isEqualTo(1000);
        assertThat(metrics())
                .hasSize(4)
                .flatMap(metric -> metric.name().tags().values())
                .allMatch(name -> name.toString().length() <= 120);
    }
}
