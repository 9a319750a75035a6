package io.tidemark.tool.cli.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.drill.run.SourceKafka;
import io.tidemark.tool.backup.restore.LoginCluster;
import io.tidemark.tool.backup.restore.Shell;
import java.nio.file.Path;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Moves the definitions of a real Kafka to Tidemark. */
@Tag("long")
class MoveInTest {
    @TempDir
    Path root;

    @ParameterizedTest
    @CsvSource({"2.8,false", "4.4,true"})
    void exportOfKafkaIsEqualThereAndCanBeAppliedHere(String release, boolean secure) throws Exception {
        try (var kafka = new SourceKafka(release, 1, secure, root.resolve("kafka"));
                var cluster = LoginCluster.start(root.resolve("tidemark"), 1, LoginCluster.ONE_BROKER)) {
            kafka.up(settings -> {});
            Shell old = new Shell(Map.copyOf(kafka.client("admin")));
            old.run(0, "topic create Orders_1 --partitions 3 --config cleanup.policy=compact");
            Awaitility.await()
                    .untilAsserted(() -> assertThat(old.run(0, "export").out()).contains("topicName: Orders_1"));
            String exported = old.run(0, "export").out();

            old.run(0, "diff -f -", exported);
            old.run(1, "diff -f -", exported.replace("partitions: 3", "partitions: 4"));
            assertThat(old.run(1, "apply -f -", exported).err()).contains("needs a cluster of Tidemark");
            Shell.of(cluster).run(0, "apply -f - --client-files " + root.resolve("clients"), exported);

            Shell.of(cluster).run(0, "diff -f -", exported);
            assertThat(cluster.image().topicConfig("Orders_1", "cleanup.policy"))
                    .isEqualTo("compact");
            assertThat(cluster.image().access().acls().isEmpty()).isNotEqualTo(secure);
        }
    }
}
