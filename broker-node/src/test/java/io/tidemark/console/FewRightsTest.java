package io.tidemark.console;

import static io.tidemark.server.AuthorizedCluster.allow;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.broker.TestSoftware;
import io.tidemark.quorum.FreePorts;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Uses a secured cluster in two sites as an operator who may describe the cluster and one topic, and as admin. */
@Tag("long")
class FewRightsTest {
    private static ConsoleCluster cluster;
    private static Browser browser;
    private static int ipv6Port;

    @BeforeAll
    static void start(@TempDir Path root) throws Exception {
        TestSoftware.require(TestSoftware.IPV6);
        List<Integer> ports = FreePorts.next(4);
        ipv6Port = ports.get(1);
        cluster = new ConsoleCluster(root, true, 1, (id, keys) -> {
            keys.put("broker.rack", id == 3 ? "west" : "east");
            keys.put("console.listener", "SASL_SSL");
            keys.merge("listeners", ",SASL_PLAINTEXT://[::1]:" + ports.get(id), String::concat);
            keys.put("advertised.listeners", keys.get("listeners"));
        });
        cluster.admin
                .createTopics(List.of(
                        new NewTopic("open", Map.of(0, List.of(1, 3))),
                        new NewTopic("salaries", Map.of(0, List.of(2), 1, List.of(2)))))
                .all()
                .get();
        cluster.addUser("admin");
        cluster.addUser(
                "ops",
                allow("ops", AclOperation.DESCRIBE, ResourceType.CLUSTER, "kafka-cluster"),
                allow("ops", AclOperation.READ, ResourceType.GROUP, "payroll"),
                allow("ops", AclOperation.READ, ResourceType.TOPIC, "open"));
        browser = new Browser(cluster.brokers.console(1));
    }

    @AfterEach
    void logOut() {
        assertThat(browser.open("none").errors()).isEmpty();
        browser.driver.executeScript("sessionStorage.clear()");
        browser.driver.navigate().refresh();
    }

    @AfterAll
    static void stop() {
        Utils.closeQuietly(browser, "browser");
        Utils.closeQuietly(cluster, "cluster");
    }

    private static void hidesTheName(String view, String... texts) {
        assertThat(browser.open(view).shows(texts).text("body")).doesNotContain("salaries");
    }

    @Test
    void verdictsCoverHiddenTopicsWithoutTheirNames() throws Exception {
        browser.logIn("ops");
        hidesTheName("brokers", "You may not describe", "RECORDS ARE LOST in 1 topic that you may not describe");
        browser.fits("few-brokers", "light");
        hidesTheName("brokers/2/partitions", "are in topics that you may not describe");

        cluster.brokers.killAndAwaitFence(2);
        try {
            hidesTheName("overview", "in topics that you may not describe, 2 of");
            hidesTheName("history", "in topics that you may not describe, 2 of");
        } finally {
            cluster.brokers.start(2);
            cluster.brokers.awaitIsr("salaries", 1, 1);
        }
    }

    @Test
    void groupIsNotCaughtUpForAUserWhoSeesOnlyOneOfItsTopics() throws Exception {
        cluster.fill("salaries", 0, 10);
        cluster.commit("payroll", "salaries", 0, 0);
        cluster.commit("payroll", "open", 0, 0);

        browser.logIn("ops");
        hidesTheName("groups", "payroll", "unknown");
        assertThat(browser.text("main")).doesNotContain("caught up");
        browser.open("groups/payroll").click("Move offsets").showsIn("dialog", "it stays in 1 topic that you may not");
    }

    @Test
    void refusalNamesTheRightAndAnEndedSessionItsCause() throws Exception {
        cluster.addUser("eve");
        browser.logIn("eve").open("topics").click("Create topic").type("name", "mine\n");
        browser.showsIn("dialog", "needs the right Create on it");
        browser.open("access/quotas").shows("needs the right DescribeConfigs on the cluster");
        browser.open("topics").shows("No topics");

        cluster.addUser("eve");

        browser.shows("the session has ended, because its password was replaced", "Log in");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            bob   | localhost | orders           | is no IP address
            bob   | 10.0.0.*  | orders           | is no IP address
            bob   | *         | orders, payments | add one ACL for each topic
            bob   | *         | *-eu             | is no pattern
            ' '   | *         | orders           | nobody has the principal
            """)
    void ruleThatCanNeverMatchIsRefused(String user, String host, String topic, String words) throws Exception {
        int before = cluster.brokers.image().access().acls().size();
        browser.logIn("admin").open("access").click("Add ACL").choose("permission", "DENY");

        browser.type("principal", user)
                .type("host", host)
                .type("name", topic + "\n")
                .showsIn("dialog", words);

        assertThat(cluster.brokers.image().access().acls()).hasSize(before);
    }

    @Test
    void userWhoCouldNotWorkIsRefusedAndANewPasswordOfAdminNamesTheRemedy() {
        browser.logIn("admin").open("access/users").click("Add user").type("password", "secret");
        browser.type("name", "jörg\n").showsIn("dialog", "only names in ASCII");
        browser.type("name", "User:bob\n").showsIn("dialog", "is a principal");
        browser.type("name", "broker-1\n").showsIn("dialog", "is reserved").click("Cancel");

        browser.open("access/users?q=admin")
                .eventually(() -> assertThat(browser.texts("td.name")).containsExactly("admin"));
        browser.click("Set password").showsIn("dialog", "tidemark cluster user add admin");
    }

    @Test
    void denialFromAShortIpv6AddressStopsARealClient() throws Exception {
        cluster.addUser("six", allow("six", AclOperation.DESCRIBE, ResourceType.TOPIC, "open"));
        Map<String, Object> keys = cluster.clientOf("six");
        keys.putAll(Map.of("bootstrap.servers", "[::1]:" + ipv6Port, "security.protocol", "SASL_PLAINTEXT"));
        try (Admin client = Admin.create(keys)) {
            assertThat(client.describeTopics(List.of("open")).allTopicNames().get())
                    .containsKey("open");

            browser.logIn("admin")
                    .open("access")
                    .click("Add ACL")
                    .choose("permission", "DENY")
                    .choose("operation", "ALL");
            browser.type("principal", "six")
                    .type("host", "::1")
                    .type("name", "open\n")
                    .shows("added the ACL");
            cluster.brokers.awaitSameMetadata();

            assertThatThrownBy(() -> client.describeTopics(List.of("open"))
                            .allTopicNames()
                            .get())
                    .hasCauseInstanceOf(TopicAuthorizationException.class);
        }
        browser.open("access/check?principal=six&operation=DESCRIBE&resource=open&host=0::1")
                .shows("This ACL denies it");
    }
}
