package io.tidemark.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.quorum.FreePorts;
import io.tidemark.server.BrokerCluster;
import io.tidemark.server.NodeClasses;
import io.tidemark.server.ProcessCluster;
import io.tidemark.tool.apply.Yaml;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.utils.Utils;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the commands of the views in a shell in UTC, against the processes of a secured cluster that was stopped once. */
@Tag("long")
class ShownCommandsTest {
    private static final String STOPPED = "the cluster was stopped, or no controller was active, from about ";

    @TempDir
    private static Path root;

    private static ProcessCluster cluster;
    private static Browser browser;
    private static Instant whileDown;

    @BeforeAll
    static void startAndStopOnce() throws Exception {
        int port = FreePorts.next(1).getFirst();
        cluster = ProcessCluster.ofOneBroker(root, "set broker console.port=" + port);
        cluster.succeeds("secure");
        succeeds("tidemark topic create orders -p 2 && tidemark topic create spare && tidemark topic create gone"
                + " && tidemark topic delete gone --yes && echo first | tidemark produce orders"
                + " && tidemark group seek billing --topic orders --to start --yes");
        cluster.succeeds("down");
        whileDown = Instant.now().plusSeconds(1);
        Awaitility.await("an outage that is longer than a pause of an idle cluster")
                .atMost(BrokerCluster.PATIENCE)
                .until(() -> Instant.now().isAfter(whileDown.plusSeconds(7)));
        cluster.succeeds("up");
        cluster.succeeds("wait-healthy");
        browser = new Browser("https://127.0.0.1:" + port + "/").in("Asia/Tokyo");
        logIn();
    }

    private static void logIn() throws Exception {
        String password = Files.readString(root.resolve("cluster/security/users/admin/password"));
        browser.open("overview")
                .type("user", "admin")
                .type("password", password)
                .shows("Log out");
    }

    @AfterAll
    static void stop() throws Exception {
        Utils.closeQuietly(browser, "browser");
        cluster.close();
    }

    /** Gives each command tidemark of the line the options that name the cluster. */
    private static ProcessCluster.Run run(String line) throws Exception {
        Map<String, String> environment = new HashMap<>(NodeClasses.environment());
        environment.putAll(Map.of(
                "TZ", "UTC",
                "TIDEMARK_SECRET", root.resolve("secret").toString(),
                "TIDEMARK_INVENTORY", cluster.inventory.toString(),
                "XDG_STATE_HOME", root.resolve("state").toString(),
                "PATH", Path.of("../scripts").toAbsolutePath() + ":" + System.getenv("PATH")));
        Path usual =
                Files.createDirectories(root.resolve("state/tidemark/data")).resolve("six");
        if (!Files.exists(usual)) {
            Files.createSymbolicLink(usual, root.resolve("cluster"));
        }
        return ProcessCluster.run(List.of("bash", "-c", line), environment, root, 180);
    }

    private static String succeeds(String line) throws Exception {
        ProcessCluster.Run run = run(line);
        assertThat(run.status()).as("%s: %s", line, run.output()).isZero();
        return run.output();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            overview                     | healthy          | healthy
            overview/losses              | No notices       | no notice
            topics                       | orders           | orders
            topics/orders                | orders-1         | orders
            topics/orders/records        | first            | "value":"first"
            topics/orders/groups         | billing          | billing
            topics/orders/settings       | retention.ms     | retention.ms
            topics/orders/history        | orders-1         | orders-1
            topics/orders/partitions/1   | The replicas now | orders-1 on broker 1
            groups                       | billing          | billing
            groups/billing               | orders-1         | billing
            brokers                      | controller 101   | 101
            brokers/1/settings?q=log.dir | log.dirs         | log.dirs
            latency                      | 15 min           | slow
            history                      | orders-1         | orders-1
            access                       | ACLs             | ''
            access/users                 | admin            | User:admin
            access/quotas                | No quotas        | ''
            """)
    void commandOfAViewShowsTheSame(String view, String shown, String printed) throws Exception {
        List<String> commands = browser.open(view).shows(shown, "tidemark ").commands();

        assertThat(commands).isNotEmpty();
        assertThat(succeeds(String.join(" && ", commands))).contains(printed);
    }

    @Test
    void commandOfADialogMakesItsChange() throws Exception {
        browser.open("topics/spare").click("Add partitions").type("partitions", "3");
        succeeds(browser.showsIn("dialog", "-p 3").commands().getFirst());
        browser.click("Cancel").shows("spare-2");

        succeeds("echo old | tidemark produce spare");
        browser.open("topics/spare/records").shows("old").click("Empty");
        succeeds(browser.commands().getFirst() + " --yes");
        browser.click("Cancel").shows("No records here").click("Delete");
        succeeds(browser.commands().getFirst() + " --yes");

        browser.open("topics?q=gone").click("Restore").type("name", "back");
        succeeds(browser.showsIn("dialog", "--as=back").commands().getFirst());
        assertThat(succeeds("tidemark topic list")).contains("back").doesNotContain("spare");
    }

    @Test
    void topicFromFilesIsMarkedAndWarnsBeforeAnEdit() throws Exception {
        Files.writeString(root.resolve("filed.yaml"), Yaml.topic("filed", "partitions: 1"));
        succeeds("tidemark apply --owner payments -f " + root.resolve("filed.yaml"));

        browser.open("topics?q=filed").shows("from files of payments");
        browser.open("topics/filed/settings").shows("from files of payments").click("Edit");
        browser.showsIn("dialog", "The files of payments define this topic").fits("from-files", "light");
        browser.click("Cancel");
    }

    @Test
    void historyKnowsThatTheClusterWasStopped() throws Exception {
        browser.open("history?at=" + whileDown)
                .shows("At this moment " + STOPPED, "no controller")
                .fits("shown-outage", "light");
        assertThat(browser.text(".travel .stack")).doesNotContain("in sync");
        assertThat(browser.text(".events")).doesNotContain("no heartbeat");

        assertThat(succeeds(browser.commands().getFirst())).startsWith(STOPPED);
        assertThat(succeeds("tidemark metadata why orders-1 --at " + whileDown)).contains(STOPPED, "before that: ");
        assertThat(succeeds("tidemark metadata why")).containsOnlyOnce(STOPPED).doesNotContain("no heartbeat");
        browser.click("Show the last state before it").shows("orders-1", "in sync");
    }

    @Test
    void commandsNameIdleAclsAndTheRemedyForANewPasswordOfAdmin() throws Exception {
        assertThat(run("tidemark cluster user add shop --consume '*-eu'").output())
                .contains("would never match");
        succeeds("tidemark kafka acls --add --deny-principal User:bob --deny-host localhost --topic orders");
        browser.open("access/users")
                .click("Set password")
                .type("password", "other")
                .type("confirm", "admin\n");
        browser.shows("Log in");

        assertThat(run("tidemark topic list").output()).contains("run: tidemark cluster user add admin");
        assertThat(run("tidemark cluster secure status").output())
                .contains("the host 'localhost' is no IP address", "the brokers refuse the password in");
        succeeds("tidemark cluster user add admin");
        assertThat(succeeds("tidemark topic list && tidemark kafka topics --list"))
                .contains("orders");

        succeeds("tidemark cluster user add admin --renew");
        logIn();
    }
}
