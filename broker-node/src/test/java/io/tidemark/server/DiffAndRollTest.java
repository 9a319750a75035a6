package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.quorum.FreePorts;
import io.tidemark.server.ProcessCluster.Run;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Applies a change of the inventory to real nodes, which have an authorizer and no token for their health ports. */
@Tag("long")
class DiffAndRollTest {
    @TempDir
    private Path folder;

    private final Map<String, String> environment = new HashMap<>(Map.of(
            "TIDEMARK_CLASSPATH",
            System.getProperty("java.class.path"),
            "TIDEMARK_NAMED",
            "yes",
            "TIDEMARK_JVM_OPTS",
            ""));
    private final List<String> inventory = new ArrayList<>(List.of(
            "101 controller 127.0.0.1 " + FreePorts.next() + " c health.port=" + FreePorts.next(),
            "1 broker 127.0.0.1 " + FreePorts.next() + " b health.port=" + FreePorts.next(),
            "jvm all -XX:TieredStopAtLevel=1",
            "set all authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "set all super.users=User:ANONYMOUS"));

    private String cluster(int status, List<String> lines, String command) throws Exception {
        List<String> words = new ArrayList<>(List.of(
                Path.of("../scripts/cluster.sh").toAbsolutePath().toString(),
                "--inventory",
                Files.write(folder.resolve("shop.conf"), lines).toString(),
                "--data",
                folder.resolve("data").toString()));
        words.addAll(List.of(command.split(" ")));
        Run run = ProcessCluster.run(words, environment, folder, 300);
        assertThat(run.status()).as(run.output()).isEqualTo(status);
        return run.output();
    }

    private String cluster(int status, String command) throws Exception {
        return cluster(status, inventory, command);
    }

    @AfterEach
    void down() throws Exception {
        cluster(0, "down");
    }

    @Test
    void changeIsShownUntilARollAppliesIt() throws Exception {
        cluster(0, "format");
        environment.put("TIDEMARK_BROKER_HEAP_OPTS", "-Xmx600m");
        cluster(0, "up");
        environment.remove("TIDEMARK_BROKER_HEAP_OPTS");
        assertThat(cluster(1, "restart 1")).contains("heap broker 600m", "node 1 was not stopped");

        inventory.addAll(
                List.of("heap broker 400m", "set broker log.retention.hours=72", "set broker ssl.key.password=geheim"));
        assertThat(cluster(1, "diff"))
                .contains("broker 1 needs a restart", "setting log.retention.hours: (none) -> 72", "heap: 600m -> 400m")
                .contains("ssl.key.password", "1 of 2 nodes show no difference")
                .doesNotContain("geheim");
        assertThat(cluster(0, "health"))
                .contains("warning: a roll is pending", "the start of node 1;", "healthy as far as the nodes tell");

        inventory.remove("set broker ssl.key.password=geheim");
        assertThat(cluster(0, "roll 1")).contains("rolled 1 node in");
        environment.put("TIDEMARK_JVM_OPTS", "-Dof.this.shell=1");
        assertThat(cluster(0, "diff --json")).startsWith("{\"equal\":true,\"restart\":[],");
        assertThat(cluster(
                        1,
                        inventory.stream()
                                .filter(line -> !line.startsWith("1 "))
                                .toList(),
                        "diff"))
                .contains("broker 1 differs", "member: yes -> no");
    }
}
