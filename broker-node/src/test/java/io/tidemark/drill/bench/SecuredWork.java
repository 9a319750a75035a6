package io.tidemark.drill.bench;

import io.tidemark.drill.Answers;
import io.tidemark.drill.Servers;
import io.tidemark.drill.Waiting;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Measures a cluster whose clients log in over TLS, and whose nodes use mutual TLS among each other (U8.1).
 *
 * @param trusted the certificates of the nodes, as PEM
 * @param warmUp bytes to write before throughput is measured
 * @param measured bytes for throughput
 * @param seconds of latency measurement
 */
record SecuredWork(String bootstrap, Servers servers, Path trusted, long warmUp, long measured, int seconds) {
    private static final String TOPIC = "bench-tls";
    private static final String STEADY = "bench-tls-steady";
    /** The user whose requests are measured. It is no super user, so an authorizer looks at its ACLs. */
    private static final String USER = "bench";

    private static final int PARTITIONS = 6;
    private static final int LOGINS = 1_000;
    private static final int LOGIN_SECONDS = 10;
    private static final int ACLS = 10_000;
    private static final int ACLS_PER_REQUEST = 1_000;

    /** @param onlyJdkEngine true for Kafka, whose figures then also serve {@link #throughputWithJdkEngine} */
    void throughput(Figures figures, boolean onlyJdkEngine) {
        figures.tell("the clients negotiate " + new Handshakes(bootstrap, USER, trusted).negotiated());
        Throughput.Outcome written = write();
        figures.add(Figure.TLS_THROUGHPUT, written.megabytesPerSecond());
        figures.add(Figure.TLS_CPU, written.cpuSecondsPerGb());
        Consuming.Outcome read = read();
        figures.add(Figure.TLS_CONSUME, read.megabytesPerSecond());
        figures.add(Figure.TLS_CONSUME_CPU, read.cpuSecondsPerGb());
        if (onlyJdkEngine) {
            figures.add(Figure.JDK_CPU, written.cpuSecondsPerGb());
            figures.add(Figure.JDK_CONSUME_CPU, read.cpuSecondsPerGb());
        }
    }

    /** The same work has other targets if Tidemark's brokers use the JDK's engine, as Kafka's always do. */
    void throughputWithJdkEngine(Figures figures) {
        figures.add(Figure.JDK_CPU, write().cpuSecondsPerGb());
        figures.add(Figure.JDK_CONSUME_CPU, read().cpuSecondsPerGb());
    }

    void latency(Figures figures) {
        create(STEADY);
        double[] sorted = new Latency(bootstrap, login(USER)).run(STEADY, Math.max(5, seconds / 3), seconds);
        figures.add(Figure.TLS_P50, Latency.percentile(sorted, 50));
        figures.add(Figure.TLS_P99, Latency.percentile(sorted, 99));
    }

    void logins(Figures figures) {
        create(STEADY);
        Handshakes handshakes = new Handshakes(bootstrap, USER, trusted);
        handshakes.start(Math.max(1, seconds / LOGIN_SECONDS) * LOGINS).join();
        double cpuBefore = servers.brokerCpuSeconds();
        handshakes.start(LOGINS).join();
        figures.add(Figure.LOGINS_CPU, servers.brokerCpuSeconds() - cpuBefore);
        double quiet = p99(() -> {});
        CompletableFuture<Void> due = new CompletableFuture<>();
        CompletableFuture<Void> logins = due.thenComposeAsync(now -> handshakes.start(LOGINS));
        double beside = p99(() -> due.complete(null));
        logins.join();
        figures.add(Figure.LOGINS_P99_RISE, beside - quiet);
    }

    /** Needs brokers with an authorizer. Half of the ACLs are for prefixes, and a tenth are the user's own. */
    void manyAcls(Figures figures) {
        try (Admin admin = admin()) {
            for (int first = 1; first < ACLS; first += ACLS_PER_REQUEST) {
                List<AclBinding> acls = IntStream.range(first, Math.min(ACLS, first + ACLS_PER_REQUEST))
                        .mapToObj(n -> acl(
                                n % 10 == 0 ? USER : "user-" + n % 100,
                                "bench-" + n,
                                n % 2 == 0 ? PatternType.LITERAL : PatternType.PREFIXED))
                        .toList();
                Answers.within(60, admin.createAcls(acls).all());
            }
            AclBinding needed = acl(USER, TOPIC, PatternType.LITERAL);
            Answers.within(60, admin.createAcls(List.of(needed)).all());
            Waiting.until(
                    "the last ACL",
                    60,
                    () -> !Answers.within(
                                    60, admin.describeAcls(needed.toFilter()).values())
                            .isEmpty());
        }
        compare(figures, Figure.ACLS_CPU_RATIO, Figure.ACLS_CONSUME_CPU_RATIO);
    }

    void quotas(Figures figures) {
        List<ClientQuotaAlteration.Op> neverReached = List.of(
                new ClientQuotaAlteration.Op("producer_byte_rate", 1e11),
                new ClientQuotaAlteration.Op("consumer_byte_rate", 1e11),
                new ClientQuotaAlteration.Op("request_percentage", 1e5));
        try (Admin admin = admin()) {
            ClientQuotaEntity user = new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, USER));
            Answers.within(
                    60,
                    admin.alterClientQuotas(List.of(new ClientQuotaAlteration(user, neverReached)))
                            .all());
        }
        compare(figures, Figure.QUOTAS_CPU_RATIO, Figure.QUOTAS_CONSUME_CPU_RATIO);
    }

    /** Adds the ratios to the last run of {@link #throughput}, which was on a cluster without ACLs and quotas. */
    private void compare(Figures figures, Figure produce, Figure consume) {
        figures.add(produce, write().cpuSecondsPerGb() / figures.last(Figure.TLS_CPU));
        figures.add(consume, read().cpuSecondsPerGb() / figures.last(Figure.TLS_CONSUME_CPU));
    }

    private static AclBinding acl(String user, String topic, PatternType type) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, topic, type),
                new AccessControlEntry("User:" + user, "*", AclOperation.ALL, AclPermissionType.ALLOW));
    }

    private double p99(Runnable warm) {
        double[] inOrder = new Latency(bootstrap, login(USER)).inOrder(STEADY, 5, warm, LOGIN_SECONDS, () -> true);
        return Latency.percentile(Latency.sorted(inOrder, 0), 99);
    }

    private Throughput.Outcome write() {
        create(TOPIC);
        return new Throughput(bootstrap, servers, login(USER)).run(TOPIC, 1000, warmUp, measured);
    }

    private Consuming.Outcome read() {
        return new Consuming(bootstrap, servers, login(USER)).run(TOPIC, PARTITIONS);
    }

    private void create(String topic) {
        try (Topics topics = new Topics(bootstrap, login("admin"))) {
            topics.createReplicated(topic, PARTITIONS);
        }
    }

    private Admin admin() {
        return Admin.create(login("admin").with(Map.of(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrap)));
    }

    private Login login(String user) {
        return Login.of(user, trusted);
    }
}
