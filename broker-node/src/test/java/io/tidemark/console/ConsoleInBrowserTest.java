package io.tidemark.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.coordinator.share.QueueClients;
import io.tidemark.server.AuthorizedCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;

/** Drives Chromium through every page of a plain and a secured cluster. Leaves pictures in target/console. */
@Tag("long")
class ConsoleInBrowserTest {
    private static final String MARKUP = "<img src=x onerror=alert(1)>";
    private static final String LONGEST = "long-" + "n".repeat(244);

    /** Each page with a text that it shows. */
    private static final List<String> PAGES = List.of(
            "overview=Oldest unread record",
            "topics=" + LONGEST,
            "topics/orders=orders-5",
            "topics/" + LONGEST + "=" + LONGEST + "-0",
            "topics/orders/partitions/3=created by",
            "topics/orders/records=Contains",
            "topics/orders/groups=billing",
            "topics/orders/settings=cleanup.policy",
            "topics/orders/history=drag to go back",
            "groups=shipping",
            "groups/billing=Coordinator",
            "brokers=Controllers",
            "brokers/1=Up for",
            "brokers/2=Heap in use",
            "brokers/2/partitions=orders-3",
            "brokers/1/settings=Settings",
            "latency=Latency of reads",
            "history=Last event",
            "access=kafka acls",
            "access/users=user list",
            "access/quotas=No quotas");

    @TempDir
    private Path root;

    private ConsoleCluster cluster;
    private Browser browser;

    private void start(boolean secured) throws Exception {
        cluster = new ConsoleCluster(root, secured);
        browser = new Browser(cluster.brokers.console(1));
    }

    @AfterEach
    void stop() throws Exception {
        Utils.closeQuietly(browser, "browser");
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void plainCluster() throws Exception {
        start(false);
        browser.open("").shows("no topics yet").picture("empty");
        assertThat((Long) browser.driver.executeScript(
                        "return performance.getEntries().reduce((sum, one) => sum + (one.transferSize ?? 0), 0)"))
                .as("bytes of the first load")
                .isBetween(30_000L, 150_000L);
        assertThat((Long) browser.driver.executeScript(
                        "return performance.getEntries().filter(one => !one.name.includes('/api/v1/'))"
                                + ".reduce((sum, one) => sum + (one.transferSize ?? 0), 0)"))
                .as("bytes of the pages and libraries of the first load with their headers, without the cluster's data")
                .isBetween(30_000L, 100_000L);
        browser.click("Topics")
                .shows("No topics yet")
                .click("Groups")
                .shows("No groups")
                .click("Access")
                .shows("Everybody may");
        fill();
        tour("healthy", "light");
        findsTheCauseOfASlowWrite();
        changesATopic();
        textsStayText();
        answersTheThreeQuestions();
        sliderShowsThePast();
        cluster.brokers.killAndAwaitFence(3);
        browser.open("").shows("acks=all refused on", "broker 3 was");
        tour("two-dead", "dark");
        otherSitesGetNothing();

        cluster.brokers.quorum().kill(cluster.brokers.quorum().leader().nodeId());
        browser.open("").shows("there is no active controller").click("Topics").shows("orders");
        cluster.brokers.kill(1);
        browser.shows("out of date", "orders")
                .click("Groups")
                .shows("could not be loaded", "Try again")
                .picture("failed");
    }

    @Test
    void recordsThatMayBeMissingAreNamedAndDismissed() throws Exception {
        cluster = ConsoleCluster.withoutSyncs(root, false);
        browser = new Browser(cluster.brokers.console(1));
        Map<Integer, List<Integer>> replicas = new HashMap<>();
        IntStream.range(0, 5).forEach(partition -> replicas.put(partition, List.of(2)));
        cluster.admin
                .createTopics(List.of(new NewTopic("orders", replicas)))
                .all()
                .get();
        cluster.fill("orders", 0, 100);
        cluster.cutPower(2, "orders-0");
        cluster.brokers.start(2);
        browser.open("")
                .shows("orders-0 may be missing from offset 0 on", "5 partitions of 1 topic")
                .picture("loss-overview");
        browser.click("Why").shows("Records that may be missing", "orders-4").fits("loss", "light");
        browser.click("Dismiss").shows("notices of orders-0").click("Dismiss notices");
        browser.eventually(() -> assertThat(browser.text("table")).doesNotContain("orders-0"));
        browser.click("Dismiss all").click("Dismiss notices").shows("No notices");
        browser.open("").shows("The cluster is healthy");
        assertThat(browser.errors()).isEmpty();
    }

    @Test
    void securedCluster() throws Exception {
        start(true);
        fill();
        cluster.addUser("admin");
        ConsoleClient alice = cluster.addUser(
                "alice", AuthorizedCluster.allow("alice", AclOperation.READ, ResourceType.TOPIC, "orders"));
        browser.open("topics")
                .type("user", "alice")
                .type("password", "wrong\n")
                .shows("password is wrong")
                .picture("login");
        browser.type("password", "alice\n").shows("orders");
        assertThat(browser.text("main")).doesNotContain(LONGEST);
        assertThat(browser.click("orders").shows("with 3 replicas").text(".title"))
                .doesNotContain("Write record", "Delete");
        browser.click("Brokers").shows("needs the right Describe on the cluster");
        assertThat(browser.driver.manage().getCookies()).isEmpty();
        browser.click("Log out")
                .type("user", "admin")
                .type("password", "admin\n")
                .shows("Controllers");
        tour("secured", "dark");
        answersTheThreeQuestions();
        assertThat(alice.get("topics/orders/partitions/3").toString())
                .as("how broker 2 left")
                .contains("is fenced")
                .doesNotContain(" was killed", " was fenced");
        cluster.addUser("admin");
        browser.shows("Log in as");
    }

    private void fill() throws Exception {
        cluster.topic("orders", 6);
        cluster.topic(LONGEST, 1);
        cluster.fill("orders", 0, 10_000);
        cluster.commit("billing", "orders", 3, 5);
        cluster.commit("shipping", "orders", 3, 1_500);
    }

    private void tour(String state, String scheme) throws IOException {
        for (String page : PAGES) {
            String[] parts = page.split("=");
            browser.open(parts[0]).shows(parts[1], "tidemark ");
            browser.fits(state + "-" + parts[0].replace(LONGEST, "long").replace('/', '-'), scheme);
        }
        assertThat(browser.errors()).isEmpty();
    }

    private void findsTheCauseOfASlowWrite() throws Exception {
        setQuota(1024.0);
        cluster.brokers.awaitSameMetadata();
        try (KafkaProducer<String, String> held = cluster.producer(Map.of("client.id", MARKUP))) {
            held.send(new ProducerRecord<>(LONGEST, "x".repeat(500_000))).get();
        }
        setQuota(null);

        browser.open("")
                .shows("main cause", "the quota producer_byte_rate=1024")
                .picture("slow-overview");
        browser.click("Latency").shows(MARKUP, LONGEST + "-0", "throttle").picture("slow-latency");
    }

    private void setQuota(Double bytesPerSecond) throws Exception {
        cluster.admin
                .alterClientQuotas(List.of(new ClientQuotaAlteration(
                        new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, MARKUP)),
                        List.of(new ClientQuotaAlteration.Op("producer_byte_rate", bytesPerSecond)))))
                .all()
                .get();
    }

    private void changesATopic() throws Exception {
        browser.open("topics")
                .click("Create topic")
                .type("name", "a b\n")
                .shows("cannot create")
                .type("name", "notes\n")
                .shows("notes-0");
        browser.click("Records")
                .shows("No records")
                .click("Write record")
                .type("value", "{\"n\":12345678901234567890}")
                .click("Write");
        browser.click(By.tagName("summary"))
                .shows("\"n\": 12345678901234567890")
                .click("hex")
                .shows("7b 22 6e")
                .click("Follow");
        cluster.fill("notes", 77, 78);
        browser.shows("{\"id\":77}")
                .open("topics/notes/settings?q=segment.ms")
                .click("Edit")
                .type("value", "2h\n")
                .shows("7200000", "2 h");
        browser.open("topics/notes/settings?q=unclean.leader")
                .shows("unclean.leader.election.enable")
                .click("Edit")
                .type("value", "true")
                .type("confirm", "notes\n")
                .shows("notes has unclean.leader.election.enable=true");
        browser.click("Write record")
                .type("key", "k")
                .click(By.name("tombstone"))
                .type("confirm", "notes\n")
                .shows("wrote offset");
        browser.click("Delete").type("confirm", "notes\n").shows("deleted the topic notes");
        assertThat(cluster.brokers.image().topic("notes")).isNull();
        browser.shows("Deleted topics").click("Restore").type("name", "notes\n").shows("restored the topic notes");
        browser.click("Delete").type("confirm", "notes\n").shows("deleted the topic notes");
        cluster.topic("notes", 1);
        browser.shows("Replace").click("Restore").shows("--as=notes-restored").click("Cancel");
    }

    private void textsStayText() throws Exception {
        String text = MARKUP + "\u001b\u202e";
        String shown = MARKUP + "\\u001b\\u202e";
        Map<String, Object> named = Map.of(
                "bootstrap.servers",
                cluster.brokers.bootstrap(),
                "client.id",
                text,
                "group.id",
                text,
                "group.protocol",
                "consumer");
        try (Admin admin = Admin.create(named);
                KafkaProducer<String, String> producer = cluster.producer(Map.of());
                KafkaConsumer<String, String> member =
                        new KafkaConsumer<>(named, new StringDeserializer(), new StringDeserializer())) {
            admin.createTopics(List.of(new NewTopic("markup", 1, (short) 3)))
                    .all()
                    .get();
            producer.send(new ProducerRecord<>(
                            "markup", 0, text, text, List.of(new RecordHeader(text, text.getBytes(UTF_8)))))
                    .get();
            member.subscribe(List.of("markup"));
            member.poll(QueueClients.POLL);
            browser.open("topics/markup/records").click(By.tagName("summary")).shows(shown + ": " + shown);
            browser.open("groups").click(shown).showsIn("main section:last-of-type", "Client id", shown);
            browser.open("history").shows("created by client " + MARKUP);
        }
        cluster.commit("..", "markup", 0, 1);
        browser.open("groups").click("..").shows("markup-0");
        assertThat(browser.errors()).isEmpty();
    }

    private void answersTheThreeQuestions() throws Exception {
        cluster.brokers.killAndAwaitFence(2);
        browser.press("/")
                .showsIn("dialog", "Close")
                .press("orders-3", Keys.ENTER)
                .shows("broker 2 lost", "orders-3: leader 2 → 3");
        browser.click("orders")
                .shows("Write record")
                .click("Records")
                .type("key", "4711\n")
                .shows("{\"id\":4711}", "up to the end");
        assertThat(browser.driver.findElements(By.tagName("summary"))).hasSize(1);
        browser.click("Groups")
                .showsIn("tbody tr", "billing")
                .click("billing")
                .click("Move offsets")
                .shows("it skips");
        browser.type("confirm", "billing\n").shows("moved billing", "caught up");
        assertThat(
                        cluster
                                .admin
                                .listConsumerGroupOffsets("billing")
                                .partitionsToOffsetAndMetadata()
                                .get()
                                .values()
                                .stream()
                                .mapToLong(OffsetAndMetadata::offset)
                                .sum())
                .isEqualTo(10_000);
    }

    private void sliderShowsThePast() {
        browser.open("history")
                .showsIn(".incident", "broker 2", "new leaders", "no record is missing")
                .type("name", "orders-3\n")
                .shows("Only the events of orders-3")
                .click("‹ Event");
        browser.showsIn(".when", "ago").showsIn("tbody", "2 → 3", "[2, 3, 1] → [3, 1]");
        browser.driver.findElement(By.cssSelector("[type=range]")).sendKeys(Keys.LEFT);
        browser.showsIn(".cause", "created by").showsIn("tbody", "[2, 3, 1]", "in sync");
        browser.press(Keys.HOME)
                .shows("No partitions at this moment")
                .eventually(() -> assertThat(browser.driver.getCurrentUrl()).endsWith("Z"));
        browser.driver.navigate().refresh();
        browser.shows("No partitions at this moment").click("Now").showsIn(".cause", "broker 2 lost");
    }

    /** The health port stands for another site. */
    private void otherSitesGetNothing() {
        String console = cluster.brokers.console(1);
        assertThat(
                        browser.driver.executeScript(
                                "document.body.append(Object.assign(document.createElement('script'), {text: 'window.ran = 1'})); return window.ran"))
                .isNull();
        assertThat(browser.errors()).anyMatch(line -> line.contains("Content Security Policy"));
        browser.driver.get(console.replace("127.0.0.1", "rebound.test"));
        browser.shows("console.allowed.hosts");
        browser.driver.get("http://127.0.0.1:" + cluster.brokers.healthPort(1));
        browser.driver.executeScript("""
                const post = more => fetch(arguments[0] + 'api/v1/topics', {method: 'POST', body: '{"name":"forged"}', ...more});
                document.body.append(Object.assign(document.createElement('iframe'), {src: arguments[0]}));
                return Promise.allSettled([post({mode: 'no-cors'}), post({headers: {'X-Tidemark-Console': 1}})]).then(() => 0)
                """, console);
        assertThat(cluster.brokers.image().topic("forged")).isNull();
        browser.eventually(() -> assertThat(browser.errors()).anyMatch(line -> line.contains("frame-ancestors")));
    }
}
