package io.tidemark.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.drill.run.SourceKafka;
import io.tidemark.quorum.FreePorts;
import io.tidemark.server.ProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Moves a {@link Shop} from a secured Kafka to a secured cluster, with the commands of docs/kafka/migration.md as they stand there. */
@Tag("long")
class MigrationRecipeTest {
    private static final String INVENTORY = """
            101 controller 127.0.0.1 %d controller
            1 broker 127.0.0.1 %d broker
            set broker offsets.topic.replication.factor=1
            set broker transaction.state.log.replication.factor=1
            set broker transaction.state.log.min.isr=1
            """;

    @TempDir
    private Path root;

    private ScratchTree tree;
    private SourceKafka kafka;

    @BeforeEach
    void prepare() throws IOException {
        tree = new ScratchTree(root);
        Files.writeString(
                root.resolve("config/local-3x3.conf"), INVENTORY.formatted(FreePorts.next(), FreePorts.next()));
        kafka = new SourceKafka("3.9", 1, true, root);
    }

    @AfterEach
    void stop() throws Exception {
        kafka.close();
        tree.stopCluster();
    }

    @Test
    void clientsGoOnAfterAnUndoAndASecondSwitch() throws Exception {
        startKafka();
        Shop shop = new Shop();
        Path state = root.resolve("state");
        shop.work(kafka.client("app"), state);

        run(0, "tidemark cluster secure");
        run(0, commandsOf("2. Logins"));
        assertThat(run(1, "grep ^bootstrap reader.properties >plain; tidemark mirror start old --from plain"))
                .contains("that file needs security.protocol");
        assertThat(run(0, commandsOf("3. Copy"))).contains("items-repartition", "-changelog");
        run(0, commandsOf("4. Switch"));
        run(0, commandsOf("Back again"));
        shop.work(kafka.client("app"), state);

        run(0, commandsOf("4. Switch"));
        Map<String, String> moved = kafka.client("app");
        moved.put("bootstrap.servers", run(0, "tidemark cluster bootstrap").strip());
        moved.put("ssl.truststore.location", root + "/" + ScratchTree.DATA + "/security/users/admin/ca.pem");
        shop.work(moved, state);
        assertThat(run(1, commandsOf("Back again"))).contains("has records that the source lacks");

        run(0, commandsOf("5. Finish"));
        kafka.close();
        // Without local state, the counts come from the copied changelog.
        shop.work(moved, root.resolve("empty-state"));
        assertThat(run(0, "tidemark cluster health")).doesNotContain("mirror");
    }

    /** Leaves the reader without rights, because the page must give them. */
    private void startKafka() throws Exception {
        kafka.up(settings -> {});
        try (Admin admin = Admin.create(new HashMap<String, Object>(kafka.client("admin")))) {
            AccessControlEntryFilter reader =
                    new AccessControlEntryFilter("User:reader", null, AclOperation.ANY, AclPermissionType.ANY);
            admin.deleteAcls(List.of(new AclBindingFilter(ResourcePatternFilter.ANY, reader)))
                    .all()
                    .get();
            admin.createTopics(
                            List.of(new NewTopic(Shop.ORDERS, 2, (short) 1), new NewTopic(Shop.COUNTS, 2, (short) 1)))
                    .all()
                    .get();
        }
    }

    private String commandsOf(String heading) throws IOException {
        Matcher section = Pattern.compile("(?s)\n## " + Pattern.quote(heading) + "\n(.*?)(?:\n## |$)")
                .matcher(Files.readString(ScratchTree.ROOT.resolve("docs/kafka/migration.md")));
        assertThat(section.find()).as(heading).isTrue();
        List<String> commands = section.group(1)
                .lines()
                .filter(line -> line.matches(" {4}(tidemark |old=).*"))
                .toList();
        assertThat(commands).as(heading).isNotEmpty();
        return String.join("\n", commands)
                .replace("kafka-1:9092", kafka.client("admin").get("bootstrap.servers"));
    }

    private String run(int status, String commands) throws Exception {
        ProcessCluster.Run run = tree.run("set -e\nPATH=$PWD/scripts:$PATH\n" + commands);
        assertThat(run.status()).as("%s%n%s", commands, run.output()).isEqualTo(status);
        return run.output();
    }
}
