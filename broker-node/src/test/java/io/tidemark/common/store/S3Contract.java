package io.tidemark.common.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Lists;
import com.google.common.util.concurrent.Futures;
import io.tidemark.common.store.Store.Entry;
import io.tidemark.common.store.StoreException.Kind;
import io.tidemark.console.ConsoleCluster;
import io.tidemark.server.ProcessCluster;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Adds what a store promises on every S3 server. A subclass starts the server, and each test has a prefix of its own. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class S3Contract extends StoreContract {
    S3Server server;

    abstract S3Server start(Path folder) throws Exception;

    @BeforeAll
    void startServer(@TempDir Path folder) throws Exception {
        server = start(folder);
    }

    @AfterAll
    void stopServer() {
        if (server != null) {
            server.close();
        }
    }

    @Override
    Store emptyStore() throws Exception {
        return server.open("s3://" + S3Server.BUCKET + "/site=a b/" + UUID.randomUUID());
    }

    @Test
    void listingHasAllPagesAndNothingOfALongerPrefix() throws Exception {
        try (Store neighbour = server.open(store.location() + "2")) {
            neighbour.put("other", bytes("x"));
        }
        List<String> names =
                IntStream.range(0, 1_010).mapToObj(i -> i % 7 + "/" + i).toList();
        for (String name : names) {
            store.put(name, bytes(""));
        }
        assertThat(store.list("")).extracting(Entry::name).containsExactlyInAnyOrderElementsOf(names);
    }

    @Test
    void plainBucketHasNoVersioning() {
        assertThat(store.versioning()).isEqualTo(Store.Versioning.NONE);
    }

    @Test
    void checkFindsNoDangerAndLeavesNoFile(@TempDir Path folder) throws Exception {
        assertThat(tidemark(folder, "store", "check", store.location()))
                .contains("over several pages", "wrong checksum is refused", "A file of 65.0 MiB", "0 dangers");
        assertThat(store.list("")).isEmpty();
    }

    @Test
    void missingBucketIsNotAnEmptyOne() {
        fails(Kind.NO_STORE, "Check the name of the bucket", () -> server.open("s3://mistyped/prefix"));
    }

    @Test
    void wrongCredentialsAreNamed() {
        for (String variable : List.of("AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY")) {
            Map<String, String> environment = server.environment();
            environment.put(variable, "wrong");
            fails(Kind.DENIED, variable, () -> Locations.bucket(store.location(), environment, StoreRetry.USUAL));
        }
    }

    @Test
    void commandsCreatePruneVerifyAndRestore(@TempDir Path folder) throws Exception {
        try (ConsoleCluster cluster = new ConsoleCluster(folder, false)) {
            String brokers = "--bootstrap-server=" + cluster.brokers.bootstrap();
            cluster.topic("orders", 1);
            cluster.topic("gone", 1);
            cluster.fill("gone", 0, 10);
            List<String> written = new ArrayList<>(write(cluster, "first"));
            assertThat(backup(folder, "create", brokers)).contains("is complete");

            cluster.admin.deleteTopics(List.of("gone")).all().get();
            written.addAll(write(cluster, "second"));
            assertThat(backup(folder, "create", brokers)).contains("is complete");
            await().until(() -> cluster.brokers.image().backups().last() != null);

            int packs = store.list("packs/").size();
            assertThat(backup(folder, "prune", "--keep=0s")).contains("deleted 1 backup");
            assertThat(store.list("packs/")).hasSizeLessThan(packs);
            assertThat(backup(folder, "verify")).contains("no damage");

            backup(folder, "restore", brokers, "--topic=orders", "--as=restored");
            assertThat(tidemark(folder, "consume", "restored", brokers, "--until=end")
                            .lines()
                            .filter(line -> line.endsWith("xxx"))
                            .toList())
                    .isEqualTo(written);
        }
    }

    /** Writes more than a block to the topic orders, so that a restore reads ranges inside packs. */
    private static List<String> write(ConsoleCluster cluster, String label) {
        List<String> values = IntStream.range(0, 300)
                .mapToObj(i -> label + i + "x".repeat(10_000))
                .toList();
        try (KafkaProducer<String, String> producer = cluster.producer(Map.of())) {
            values.stream()
                    .map(value -> producer.send(new ProducerRecord<>("orders", value)))
                    .toList()
                    .forEach(Futures::getUnchecked);
        }
        return values;
    }

    private String backup(Path folder, String verb, String... options) throws Exception {
        return tidemark(
                folder,
                Stream.concat(Stream.of("backup", verb, store.location()), Stream.of(options))
                        .toArray(String[]::new));
    }

    /** Runs a process, because the command reads the settings of S3 from its environment. */
    private String tidemark(Path folder, String... arguments) throws Exception {
        Map<String, String> environment = server.environment();
        environment.put("TIDEMARK_CLASSPATH", System.getProperty("java.class.path"));
        ProcessCluster.Run run =
                ProcessCluster.run(Lists.asList("../scripts/tidemark", arguments), environment, folder, 180);
        assertThat(run.status()).as(run.output()).isZero();
        return run.output();
    }
}
