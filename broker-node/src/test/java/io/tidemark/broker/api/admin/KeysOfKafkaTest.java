package io.tidemark.broker.api.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.api.TestBroker;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A broker describes its keys like a real Kafka broker, apart from intended differences. */
@Tag("cluster")
class KeysOfKafkaTest {
    private static final Set<String> NOT_SHOWN_BY_KAFKA = Set.of(
            // Kafka has no such key.
            "audit.log.enable",
            "balance.max.rate.bytes",
            "balance.mode",
            "min.insync.racks",
            "min.insync.racks.waive.ms",
            "preferred.leader.racks",
            "balance.paused.until.ms",
            "balance.replace.after.ms",
            "undo.retention.ms",
            "connection.max.inflight.bytes",
            "connection.max.inflight.requests",
            "console.allowed.hosts",
            "console.host",
            "console.listener",
            "console.oidc.client.id",
            "console.oidc.client.secret",
            "console.oidc.issuer",
            "console.oidc.parameters",
            "console.oidc.scope",
            "console.port",
            "console.read.only",
            "controlled.shutdown.max.wait.ms",
            "group.share.auto.offset.reset",
            "group.share.isolation.level",
            "health.allowed.hosts",
            "health.host",
            "health.partition.mbeans",
            "health.port",
            "health.ssl",
            "health.token.file",
            "log.dir.balance.enable",
            "log.dir.rebuild.delay.ms",
            "log.dir.reserve.bytes",
            "log.durability",
            "log.journal.bytes",
            "log.scrub.interval.ms",
            "log.unsynced.max.ms",
            "mirror.sources.dir",
            "num.network.threads.min",
            "replica.slow.time.min.ms",
            "request.history.ms",
            "request.slow.ms",
            "schema.registry.basic.auth.user.info",
            "schema.registry.ssl.truststore.location",
            "schema.registry.ssl.truststore.password",
            "schema.registry.ssl.truststore.type",
            "schema.registry.url",
            "security.strict",
            "security.waive",
            "share.version",
            "ssl.engine",
            "ssl.reload.interval.ms",
            "broker.warm.up.max.ms",
            "log.flush.interval.bytes",
            "quorum.rpc",
            "remote.log.cache.bytes",
            "remote.log.storage.url",
            "remote.log.sweep.interval.ms",
            "transaction.version",
            "unclean.recovery.strategy",
            // Kafka has these keys, but lists them only if they are set.
            "follower.replication.throttled.rate",
            "group.consumer.assignor.offload.enable",
            "group.consumer.regex.refresh.interval.ms",
            "group.share.assignor.offload.enable",
            "group.share.initialize.retry.interval.ms",
            "share.coordinator.cold.partition.snapshot.interval.ms",
            "share.coordinator.state.topic.prune.interval.ms",
            "group.streams.acceptable.recovery.lag",
            "group.streams.assignor.offload.enable",
            "group.streams.max.warmup.replicas",
            "group.streams.min.task.offset.interval.ms",
            "group.streams.num.warmup.replicas",
            "group.streams.task.offset.interval.ms",
            "leader.replication.throttled.rate",
            "producer.id.expiration.check.interval.ms");

    /** Keys that requests can change in Kafka but not here, with the reason. */
    private static final Map<String, String> FIXED_HERE = Map.of(
            "listener.security.protocol.map",
            "listeners are opened when the broker starts",
            "listeners",
            "listeners are opened when the broker starts",
            "metric.reporters",
            "no request chooses a class (U4.8)",
            "num.network.threads",
            "each loop owns its partitions from the start on",
            "ssl.key.password",
            "no request sets a secret (U4.8)",
            "ssl.keystore.password",
            "no request sets a secret (U4.8)",
            "ssl.truststore.password",
            "no request sets a secret (U4.8)",
            "transaction.partition.verification.enable",
            "the verification cannot be turned off");

    private static final Map<String, String> OTHER_DEFAULTS = Map.ofEntries(
            Map.entry("broker.heartbeat.interval.ms", "a failed broker is replaced sooner"),
            Map.entry("broker.id", "another name of node.id, which is required"),
            Map.entry("broker.session.timeout.ms", "a failed broker is replaced sooner"),
            Map.entry("controller.quorum.bootstrap.servers", "none, and not an empty list"),
            Map.entry("controller.quorum.voters", "required here"),
            Map.entry("default.replication.factor", "one copy loses records"),
            Map.entry("group.share.delivery.count.limit", "no limit, so that a queue drops no record"),
            Map.entry("listener.security.protocol.map", "the same in another order"),
            Map.entry("listeners", "a broker without a login is open to other machines only if its file says so"),
            Map.entry("log.dir", "no data in a directory for temporary files"),
            Map.entry("metric.reporters", "JMX needs no reporter"),
            Map.entry("min.insync.replicas", "one copy loses records"),
            Map.entry("num.network.threads", "as many as the machine's cores allow"));

    private static Map<String, DescribedKey> tidemark;
    private static Map<String, DescribedKey> kafka;

    @BeforeAll
    static void describe() throws Exception {
        kafka = DescribedKey.ofKafka();
        try (TestBroker broker = new TestBroker();
                Admin admin = Admin.create(Map.of("bootstrap.servers", broker.address()))) {
            tidemark = DescribedKey.of(admin, 1);
        }
    }

    @Test
    void keysHaveKafkasNamesWhereThereAreAny() {
        Set<String> more = new TreeSet<>(tidemark.keySet());
        more.removeAll(kafka.keySet());
        assertThat(more).isEqualTo(new TreeSet<>(NOT_SHOWN_BY_KAFKA));
    }

    @Test
    void typesAreThoseOfKafka() {
        assertThat(differences(DescribedKey::type)).isEmpty();
    }

    @Test
    void sameKeysAreDynamicAsInKafka() {
        assertThat(differences(DescribedKey::readOnly)).containsOnlyKeys(FIXED_HERE.keySet());
    }

    @Test
    void defaultsAreThoseOfKafka() {
        assertThat(differences(DescribedKey::standard)).containsOnlyKeys(OTHER_DEFAULTS.keySet());
    }

    /** Returns both values of each key that both brokers have and describe differently. */
    private static Map<String, String> differences(Function<DescribedKey, Object> said) {
        Map<String, String> differences = new TreeMap<>();
        tidemark.forEach((name, key) -> {
            if (kafka.containsKey(name)) {
                String ours = String.valueOf(said.apply(key));
                String theirs = String.valueOf(said.apply(kafka.get(name)));
                if (!ours.equals(theirs)) {
                    differences.put(name, ours + ", Kafka: " + theirs);
                }
            }
        });
        return differences;
    }
}
