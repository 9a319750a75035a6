package io.tidemark.console;

import static io.tidemark.server.AuthorizedCluster.allow;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.broker.coordinator.share.QueueClients;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.By;

/** Does the daily tasks in Chromium, in one secured cluster, and tries their refusals. Leaves pictures in target/console. */
@Tag("long")
class DailyTasksTest {
    private static ConsoleCluster cluster;
    private static ConsoleClient admin;
    private static QueueClients clients;
    private static Browser browser;

    @BeforeAll
    static void start(@TempDir Path root) throws Exception {
        cluster = new ConsoleCluster(root, true);
        clients = new QueueClients(cluster.admin, Map.of("bootstrap.servers", cluster.brokers.bootstrap()));
        admin = cluster.addUser("admin");
        browser = new Browser(cluster.brokers.console(1));
        browser.open("access")
                .type("user", "admin")
                .type("password", "admin\n")
                .shows("No ACLs", "Add ACL")
                .fits("tasks-no-acls");
    }

    @AfterEach
    void noScriptHasFailed() {
        assertThat(browser.open("none").errors()).isEmpty();
    }

    @AfterAll
    static void stop() {
        Utils.closeQuietly(browser, "browser");
        cluster.close();
    }

    private static Map<Integer, Long> offsets(String group) throws Exception {
        return cluster.admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get().entrySet().stream()
                .collect(Collectors.toMap(
                        row -> row.getKey().partition(), row -> row.getValue().offset()));
    }

    private static void refused(ConsoleClient user, String call, String body, int status, String words)
            throws Exception {
        String[] parts = call.split(" ", 2);
        ConsoleClient.Answer answer = user.call(parts[0], parts[1], body);
        assertThat(answer.status() + " " + answer.text())
                .startsWith(status + " ")
                .contains(words);
    }

    @Test
    void skipPassesOneRecordAlsoBehindAMarkerAndMoveTouchesOnePartition() throws Exception {
        cluster.topic("orders", 2);
        try (KafkaProducer<String, String> producer = cluster.producer(Map.of("transactional.id", "shop"))) {
            producer.initTransactions();
            for (String value : List.of("first", "poison", "last")) {
                producer.beginTransaction();
                producer.send(new ProducerRecord<>("orders", 0, "k-4711", value))
                        .get();
                producer.commitTransaction();
            }
        }
        cluster.commit("billing", "orders", 0, 1);
        try (KafkaConsumer<String, String> stuck = new KafkaConsumer<>(
                Map.of(
                        "bootstrap.servers",
                        cluster.brokers.bootstrap(),
                        "group.id",
                        "billing",
                        "group.protocol",
                        "consumer",
                        "enable.auto.commit",
                        false),
                new StringDeserializer(),
                new StringDeserializer())) {
            stuck.subscribe(List.of("orders"));
            stuck.poll(QueueClients.POLL);
            browser.open("groups/billing")
                    .shows("Member id", "Skip")
                    .fits("tasks-group")
                    .click("Skip")
                    .showsIn("dialog", "poison", "stop them first");
            refused(admin, "DELETE groups/billing", "{'confirm':'billing'}", 409, "has members");
        }
        browser.showsIn("dialog", "will never get")
                .click(By.tagName("summary"))
                .showsIn("dialog", "Download")
                .fits("tasks-skip");
        assertThat(browser.driver.findElements(By.cssSelector("dialog button:not([type=button])")))
                .as("buttons that send the form")
                .hasSize(1);
        browser.type("confirm", "billing\n").shows("billing skipped offset 2 of orders-0");
        String skip = "{'topic':'orders','partition':0,'from':'1','to':'5','confirm':'billing'}";
        refused(admin, "POST groups/billing/seek", skip, 409, "no longer at the offset 1");
        refused(admin, "POST groups/billing/seek", skip.replace(":0", ":2"), 404, "partitions 0 to 1");
        refused(admin, "POST groups/billing/seek", skip.replace("'orders'", "null"), 400, "name the topic");
        assertThat(offsets("billing")).isEqualTo(Map.of(0, 3L));
        browser.click("Move")
                .type("to", "start")
                .shows("in 1 partition", "reads 3 again")
                .fits("tasks-move")
                .type("confirm", "billing\n")
                .shows("moved billing");
        assertThat(offsets("billing")).isEqualTo(Map.of(0, 0L));
    }

    @Test
    void skipDoesNotPassADamagedBatch() throws Exception {
        cluster.topic("worn", 1);
        cluster.fill("worn", 0, 3);
        cluster.commit("careful", "worn", 0, 0);
        browser.open("groups/careful").shows("Skip");
        // The search answers as if the first two records were in a damaged batch.
        browser.driver.executeScript("""
                const real = fetch;
                window.fetch = async (url, options) => {
                  const answer = await real(url, options);
                  if (!url.includes("worn/records")) return answer;
                  const page = await answer.json();
                  return Response.json({ ...page, records: page.records.slice(2), problems: ["a batch is damaged"] });
                };""");
        browser.click("Skip")
                .showsIn("dialog", "batch is damaged")
                .type("confirm", "careful\n")
                .showsIn("dialog", "no record to skip");
        assertThat(offsets("careful")).isEqualTo(Map.of(0, 0L));
    }

    @Test
    void groupIsDeletedAtAnyBrokerWithTheRightAndItsName() throws Exception {
        cluster.topic("visits", 1);
        ConsoleClient reader = cluster.addUser("reader", allow("reader", AclOperation.READ, ResourceType.GROUP, "old"));
        for (int broker : List.of(2, 3, 1)) {
            cluster.commit("old", "visits", 0, 0);
            refused(reader, "DELETE groups/old", "{'confirm':'old'}", 403, "right Delete");
            refused(admin, "DELETE groups/old", "{}", 400, "repeat the name");
            if (broker == 1) {
                browser.open("groups/old")
                        .click("Delete")
                        .fits("tasks-delete-group")
                        .type("confirm", "old\n")
                        .shows("deleted the group old");
            } else {
                cluster.console(broker)
                        .logIn("{'user':'admin','password':'admin'}")
                        .call("DELETE", "groups/old", "{'confirm':'old'}")
                        .ok();
            }
            assertThat(offsets("old")).isEmpty();
        }
        refused(admin, "POST topics/__consumer_offsets/partitions", "{'partitions':99}", 400, "state of all groups");
    }

    @Test
    void topicGrowsAndIsEmptiedUpToAnOpenTransaction() throws Exception {
        cluster.topic("notes", 3);
        cluster.fill("notes", 0, 30);
        refused(admin, "DELETE topics/notes/records", "{}", 400, "repeat the name");
        clients.set(ConfigResource.Type.TOPIC, "notes", "deletion.protection", "true");
        cluster.brokers.awaitSameMetadata();
        refused(admin, "DELETE topics/notes/records", "{'confirm':'notes'}", 400, "deletion.protection");
        assertThat(admin.records("notes", "from=start")).hasSize(30);
        clients.set(ConfigResource.Type.TOPIC, "notes", "deletion.protection", "false");
        cluster.brokers.awaitSameMetadata();
        try (KafkaProducer<String, String> producer = cluster.producer(Map.of("transactional.id", "writer"))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("notes", "open")).get();
            browser.open("topics/notes")
                    .click("Empty")
                    .fits("tasks-empty")
                    .type("confirm", "notes\n")
                    .shows("emptied the topic notes up to");
            producer.commitTransaction();
        }
        assertThat(admin.records("notes", "from=start"))
                .map(record -> record.at("/value/text").asText())
                .containsExactly("open");
        browser.click("Add partitions")
                .fits("tasks-grow")
                .type("partitions", "5\n")
                .shows("notes has 5 partitions", "notes-4");
        refused(admin, "POST topics/notes/partitions", "{'partitions':2}", 400, "cannot add partitions");
    }

    @Test
    void timerOfAnEarlierMessageDoesNotEraseTheNext() throws Exception {
        cluster.topic("busy", 1);
        browser.open("topics/busy").shows("Add partitions");
        // The timers of messages, which last six seconds, end only when this test calls them.
        browser.driver.executeScript("""
                const [set, clear] = [setTimeout, clearTimeout];
                window.timers = new Map();
                window.setTimeout = (action, ms) => {
                  if (ms !== 6000) return set(action, ms);
                  const id = set(() => {});
                  timers.set(id, action);
                  return id;
                };
                window.clearTimeout = (id) => timers.delete(id) || clear(id);""");
        try {
            browser.click("Add partitions").type("partitions", "2\n").showsIn(".message", "has 2 partitions");
            browser.eventually(() -> assertThat(browser.driver.executeScript("return timers.size"))
                    .isEqualTo(1L));
            browser.driver.executeScript("""
                    const [earlier] = timers.keys();
                    new MutationObserver(() => timers.get(earlier)?.())
                      .observe(document.querySelector(".message"), { subtree: true, characterData: true });""");
            browser.click("Add partitions").type("partitions", "3\n").showsIn(".message", "has 3 partitions");
            browser.driver.executeScript("timers.forEach((action) => action())");
            browser.eventually(() -> assertThat(browser.text(".message")).isEmpty());
        } finally {
            browser.driver.navigate().refresh();
        }
    }

    @Test
    void settingsWithoutAnEffectAreMarked() throws Exception {
        cluster.topic("tuned", 1);
        browser.open("topics/tuned/settings?q=segment")
                .shows("no effect", "has no limit of its own")
                .fits("tasks-settings");
        assertThat(browser.text("tbody tr")).doesNotContain("no effect");
        clients.set(ConfigResource.Type.BROKER, "2", "no.such.key", "1");
        browser.open("brokers/2/settings?q=no.such").shows("no effect", "no node knows");
    }

    @Test
    void newUserGetsARightAndLosesIt() throws Exception {
        cluster.topic("shop-sales", 1);
        browser.open("access/users")
                .click("Add user")
                .type("name", "dora")
                .fits("tasks-add-user")
                .type("password", "p,=ä w\n")
                .shows("added the user dora", "SCRAM-SHA-512")
                .fits("tasks-users");
        refused(admin, "POST access/users", "{'name':'dora','password':'other'}", 409, "exists");
        ConsoleClient dora = admin.logIn("{'user':'dora','password':'p,=ä w'}");
        assertThat(dora.status("topics/shop-sales/records")).isEqualTo(403);
        browser.click("dora")
                .click("Add ACL")
                .fits("tasks-add-acl")
                .type("name", "shop-*\n")
                .shows("added the ACL for User:dora", "prefix")
                .fits("tasks-acls");
        assertThat(dora.status("topics/shop-sales/records")).isEqualTo(200);
        browser.click("Check")
                .shows("May this user")
                .fits("tasks-no-check")
                .type("principal", "dora")
                .type("resource", "shop-sales\n")
                .shows("Allowed", "prefix")
                .fits("tasks-check");
        browser.choose("operation", "WRITE").type("host", "10.0.0.1\n").shows("Denied from 10.0.0.1", "No ACL allows");
        assertThat(browser.driver.findElement(By.name("operation")).getDomProperty("value"))
                .isEqualTo("WRITE");
        browser.open("access?q=dora")
                .shows("User:dora")
                .click("Remove")
                .fits("tasks-remove-acl")
                .click("Remove")
                .shows("removed the ACL");
        assertThat(dora.status("topics/shop-sales/records")).isEqualTo(403);
        admin.call("POST", "access", ConsoleAccessTest.RULE.replace("User:a", "User:dora"))
                .ok();
        browser.open("access/users?q=dora")
                .click("Set password")
                .type("password", "new")
                .type("confirm", "dora\n")
                .shows("replaced the password");
        dora = admin.logIn("{'user':'dora','password':'new'}");
        browser.click("Remove")
                .fits("tasks-remove-user")
                .type("confirm", "dora\n")
                .shows("removed the user dora and its ACLs", "Nothing matches");
        assertThat(dora.status("topics")).isEqualTo(401);
        assertThat(admin.get("access").toString()).doesNotContain("dora");
        refused(admin, "DELETE access/users", "{'name':'admin','confirm':'admin'}", 409, "logged in as admin");
    }

    @Test
    void vagueRuleRemovesNoAcl() throws Exception {
        String rule = ConsoleAccessTest.RULE;
        admin.call("POST", "access", rule).ok();
        for (String vague : List.of(
                "{}",
                rule.replace("READ", "ANY"),
                rule.replace("LITERAL", "MATCH"),
                rule.replace("'a'", "null"),
                rule.replace("'User:a'", "null"),
                rule.replace("'*'", "null"))) {
            assertThat(admin.call("DELETE", "access", vague).status()).as(vague).isEqualTo(400);
        }
        admin.call("DELETE", "access", rule).ok();
        refused(admin, "DELETE access", rule, 404, "no such ACL");
    }

    @Test
    void ruleThatDecidesAgreesWithTheAuthorizer() throws Exception {
        for (String rule : List.of(
                "eve ALLOW ALL PREFIXED hr- *",
                "eve DENY READ LITERAL hr-pay *",
                "* ALLOW WRITE LITERAL hr-pay 10.0.0.1",
                "fay ALLOW ALTER_CONFIGS LITERAL * *")) {
            admin.call(
                            "POST",
                            "access",
                            ("{'principal':'User:%s','permission':'%s','operation':'%s','resourceType':'TOPIC',"
                                            + "'patternType':'%s','name':'%s','host':'%s'}")
                                    .formatted((Object[]) rule.split(" ", -1)))
                    .ok();
        }
        String ask = "access/decision?resource=hr-pay&principal=User:";
        for (String client : List.of("eve", "fay", "fay&host=10.0.0.1", "admin")) {
            for (AclOperation operation : EnumSet.range(AclOperation.READ, AclOperation.ALTER_CONFIGS)) {
                assertThat(admin.get(ask + client + "&operation=" + operation).toString())
                        .as("%s %s", client, operation)
                        .doesNotContain("of its own");
            }
        }
        assertThat(admin.get(ask + "eve").toString()).contains("\"allowed\":false", "DENY");
        assertThat(admin.get(ask + "eve&operation=DESCRIBE").toString()).contains("\"allowed\":true", "PREFIXED");
        assertThat(admin.get(ask + "fay&operation=WRITE").toString()).contains("only from other hosts");
        assertThat(admin.get(ask + "admin").toString()).contains("super.users");
        refused(admin, "GET " + ask + "eve&host=localhost", "", 400, "IP address");
    }

    @Test
    void quotaIsSetAndRemoved() throws Exception {
        browser.open("access/quotas")
                .click("Set quota")
                .type("value", "5000000\n")
                .shows("needs a user")
                .type("user", "*")
                .fits("tasks-set-quota")
                .type("client-id", "loader\n")
                .shows("each user", "client-id loader", "4.8 MiB/s")
                .fits("tasks-quotas");
        browser.click("Remove").shows("Remove this quota").click("Remove").shows("No quotas");
    }

    @Test
    void shareGroupShowsHeldRecordsDeliveriesAndDeadLetters() throws Exception {
        cluster.topic("jobs", 1);
        cluster.topic("dlq.jobs", 1);
        clients.seek("jobs", 0);
        browser.open("groups/jobs")
                .shows("No member holds", "keeps no dead letters")
                .fits("tasks-idle-queue");
        clients.set(ConfigResource.Type.TOPIC, "dlq.jobs", "errors.deadletterqueue.group.enable", "true");
        clients.set(ConfigResource.Type.GROUP, "jobs", "errors.deadletterqueue.topic.name", "dlq.jobs");
        ConsoleClient watcher =
                cluster.addUser("watcher", allow("watcher", AclOperation.DESCRIBE, ResourceType.GROUP, "jobs"));
        clients.write("jobs", QueueClients.numbers(0, 4));
        try (KafkaShareConsumer<String, String> member =
                clients.member("jobs", Map.of("client.id", "worker-1", "share.acknowledgement.mode", "explicit"))) {
            QueueClients.take(member, 4)
                    .forEach(record -> member.acknowledge(
                            record, record.offset() == 0 ? AcknowledgeType.REJECT : AcknowledgeType.RELEASE));
            QueueClients.commit(member);
            admin.await(
                    "topics/dlq.jobs/records",
                    page -> assertThat(page.path("records")).hasSize(1));
            QueueClients.take(member, 1);
            JsonNode records = admin.get("groups/jobs/queue").path("records");
            assertThat(records.at("/ranges/0").toString()).contains("\"first\":\"1\"", "HELD", "\"deliveries\":2");
            assertThat(watcher.get("groups/jobs/queue").toString())
                    .as("hidden topics and settings")
                    .doesNotContain("jobs");
            assertThat(watcher.status("groups/other/queue")).isEqualTo(403);
            browser.driver.navigate().refresh();
            browser.shows("by 1 member", "worker-1", "up to 5 deliveries", "rejected by client")
                    .fits("tasks-queue")
                    .click("jobs-0 at 0")
                    .shows("Contains");
        }
        admin.await(
                "groups/jobs",
                group -> assertThat(group.findValuesAsText("committed")).containsExactly("1"));
        browser.open("groups/jobs")
                .shows("no members")
                .click("Skip")
                .shows("delivered again", "will never get")
                .type("confirm", "jobs\n")
                .shows("skipped offset 1");
        clients.awaitStart("jobs", 2);
        browser.click("Delete").type("confirm", "jobs\n").shows("deleted the group jobs");
    }

    @Test
    void eventsAfterAJumpAreThoseOfThatTime() throws Exception {
        cluster.topic("early", 1);
        String then = admin.get("history?topic=early").at("/events/0/index").asText();
        cluster.topic("late", 1);
        for (int i = 0; i < 50; i++) {
            clients.set(ConfigResource.Type.TOPIC, "late", "segment.ms", "1000" + i);
        }
        browser.open("history")
                .showsIn(".events", "late")
                .type("at", then + "\n")
                .showsIn(".event", "early")
                .fits("tasks-history");
        browser.click("Newer events").showsIn(".event", "late");
        browser.open("topics/late/history?at=" + then)
                .shows("No events until this moment")
                .click("Newer events")
                .showsIn(".events", "created by");
    }
}
