package io.tidemark.tool.cli.apply;

import static io.tidemark.tool.apply.Yaml.acls;
import static io.tidemark.tool.apply.Yaml.secret;
import static io.tidemark.tool.apply.Yaml.user;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.node.ClientSettings;
import io.tidemark.server.NodeClasses;
import io.tidemark.server.ProcessCluster;
import io.tidemark.tool.apply.Yaml;
import io.tidemark.tool.backup.restore.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Applies the manual's example with the real command to the processes of a secured cluster, and tries each kind of login. */
@Tag("long")
class FromGitTest {
    private static final String PASSWORD = "a \"quoted\" \\ word";

    @TempDir
    Path root;

    private ProcessCluster.Run tidemark(ProcessCluster cluster, String arguments) throws Exception {
        List<String> words = new ArrayList<>(
                List.of(Path.of("../scripts/tidemark").toAbsolutePath().toString()));
        words.addAll(List.of(arguments.split(" ")));
        words.addAll(List.of("--inventory", cluster.inventory.toString(), "--data", root + "/cluster"));
        Map<String, String> environment = new HashMap<>(NodeClasses.environment());
        environment.put("TIDEMARK_SECRET", root + "/secret");
        return ProcessCluster.run(words, environment, root, 180);
    }

    private Shell as(String user) {
        return new Shell(Map.copyOf(
                ClientSettings.read(root.resolve("cluster/security/users/" + user + "/" + user + ".properties"))));
    }

    @Test
    void clientsWorkAfterOneApplyAndBothLogsNameTheOwner() throws Exception {
        String example =
                Files.readString(Path.of("../docs/operating/from-git.md")).split("```(yaml)?\n", -1)[1];
        String writer = acls("allow Write topic orders");
        Path file = Files.writeString(
                root.resolve("shop.yaml"),
                example.replace("replicas: 3", "replicas: 1")
                        + user("till", "authentication: {type: tls}, " + writer)
                        + user("kiosk", "authentication: {type: scram-sha-512}, " + writer)
                        + secret("kiosk", PASSWORD));
        String files = " -f " + file + " --owner payments";
        try (ProcessCluster cluster = ProcessCluster.ofOneBroker(root)) {
            cluster.succeeds("secure");
            assertThat(tidemark(cluster, "diff" + files).status()).isEqualTo(1);

            ProcessCluster.Run applied = tidemark(cluster, "apply --commit 4f2a9c1" + files);

            assertThat(applied.status()).as(applied.output()).isZero();
            List.of("shop", "till", "kiosk").forEach(user -> as(user).run(0, "produce orders", user));
            assertThat(as("shop").values("orders")).containsExactlyInAnyOrder("shop", "till", "kiosk");
            assertThat(tidemark(cluster, "apply" + files).output()).endsWith("no change\n");
            String log = tidemark(cluster, "metadata why orders --entries").output();
            String audit = Files.readString(root.resolve("cluster/logs/node-1/audit.log"));
            assertThat(List.of(log, audit)).allMatch(text -> text.contains("owner=payments commit=4f2a9c1"));
            assertThat(applied.output() + log + audit).doesNotContain("quoted");
            cluster.succeeds("user remove kiosk");
            cluster.succeeds("user add kiosk");
            Files.writeString(file, Yaml.settings(""));
            assertThat(tidemark(cluster, "diff --prune" + files).output())
                    .contains("- user shop")
                    .doesNotContain("kiosk");
            Files.delete(file);
            assertThat(tidemark(cluster, "diff" + files).status()).isEqualTo(2);
        }
    }
}
