package io.tidemark.tool.apply;

import static io.tidemark.tool.apply.Yaml.acls;
import static io.tidemark.tool.apply.Yaml.settings;
import static io.tidemark.tool.apply.Yaml.topic;
import static io.tidemark.tool.apply.Yaml.user;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.tidemark.model.metadata.Acl;
import io.tidemark.model.metadata.ApplyView.Use;
import io.tidemark.model.metadata.HeapLimit;
import io.tidemark.model.metadata.OwnResource.Standing;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.apache.kafka.common.acl.AclOperation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Plans against a {@link Model} of a cluster. */
@Tag("cluster")
@net.jqwik.api.Tag("cluster")
class PlannerTest {
    private static final String NOTHING = settings("");
    private static final List<String> NAMES = List.of("a", "a-1", "B_2", "007");

    private final Model cluster = new Model();

    private static String some(Random random, String... choices) {
        return Stream.of(choices).filter(_ -> random.nextInt(3) == 0).collect(Collectors.joining(", "));
    }

    private static String any(Random random, String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private static String files(Random random, int partitions) {
        StringBuilder text = new StringBuilder(settings(some(
                random,
                "defaults: {" + some(random, "log.retention.ms: " + any(random, "1000", "-1"), "min.insync.replicas: 2")
                        + "}",
                "groups: {" + some(random, "g: {share.isolation.level: read_committed}", "h: {}") + "}")));
        for (String name : NAMES) {
            String config = some(
                    random,
                    "retention.ms: " + any(random, "6.048e+08", "'9223372036854775807'", "1h"),
                    "cleanup.policy: " + any(random, "compact", "'delete, compact'", "[compact, delete]"),
                    "preallocate: " + any(random, "True", "'false'"));
            if (random.nextBoolean()) {
                text.append(topic(
                        name,
                        some(
                                random,
                                "partitions: " + partitions,
                                "replicas: " + (1 + random.nextInt(3)),
                                "config: {" + config + "}")));
            }
            String[] rules = Stream.generate(() -> String.join(
                            " ",
                            any(random, "allow", "allow", "deny"),
                            any(random, "Read", "Write", "All", "Describe"),
                            "topic",
                            any(random, "a", "a-", "a-1", "*")))
                    .limit(random.nextInt(5))
                    .toArray(String[]::new);
            if (random.nextBoolean()) {
                text.append(user(
                        name,
                        acls(rules) + ", "
                                + some(
                                        random,
                                        "authentication: {type: "
                                                + any(
                                                        random,
                                                        name.equals("a") ? "tls" : "scram-sha-512",
                                                        "tls-external")
                                                + "}",
                                        "quotas: {"
                                                + some(
                                                        random,
                                                        "producerByteRate: 10000000000",
                                                        "controllerMutationRate: 0.5")
                                                + "}")));
            }
        }
        return text.toString();
    }

    @Property(tries = 200)
    void noDifferenceIsLeftAfterAnyPlanAlsoIfItWasInterrupted(@ForAll long seed) {
        Random random = new Random(seed);
        Model model = new Model().byHand(files(random, 1));
        Set<String> byHand = Set.copyOf(model.topics.keySet());
        for (int round = 1; round <= 3; round++) {
            String files = files(random, round);
            boolean prune = random.nextBoolean();
            Set<String> before = Set.copyOf(model.topics.keySet());
            List<Step> steps = Model.inOrder(model.plan(files, "team", prune));
            steps.subList(0, random.nextInt(steps.size() + 1)).forEach(model::run);

            model.apply(files, "team", prune);

            assertThat(model.plan(files, "team", prune).steps()).isEmpty();
            assertThat(model.topics.keySet()).containsAll(prune ? byHand : before);
        }
    }

    @Property(tries = 200)
    void exportIsEqualForAnyOwner(@ForAll long seed) {
        Random random = new Random(seed);
        Model model = new Model().byHand(files(random, 1)).apply(files(random, 2), "team", false);

        String exported = ExportText.yaml(ExportText.documents(model.state(), _ -> {}));

        assertThat(model.plan(exported, "other", true)).satisfies(plan -> {
            assertThat(plan.changes()).isEmpty();
            assertThat(plan.refusals()).isEmpty();
        });
        Model copy = new Model().apply(exported, "other", false);
        assertThat(ExportText.yaml(ExportText.documents(copy.state(), _ -> {}))).isEqualTo(exported);
    }

    @Property(tries = 200)
    void nobodyIsLockedOutOrLetInBetween(@ForAll long seed) {
        Random random = new Random(seed);
        Model model = new Model().apply(files(random, 1), "team", false);
        Plan plan = model.plan(files(random, 1), "team", true);
        AclEffect before = new AclEffect(Set.copyOf(model.acls), false);
        AclEffect after = new AclEffect(plan.aclsAfter(Step.Phase.RELEASES, model.acls), false);
        List<Use> unchanged = Lists.cartesianProduct(NAMES, List.of("READ", "WRITE", "DESCRIBE"), NAMES).stream()
                .map(row -> new Use(
                        "User:" + row.get(0),
                        "",
                        "::1",
                        AclOperation.valueOf(row.get(1)).code(),
                        Acl.TOPIC,
                        row.get(2)))
                .filter(use -> before.allows(use) == after.allows(use))
                .toList();

        for (Step step : Model.inOrder(plan)) {
            model.run(step);
            AclEffect between = new AclEffect(model.acls, false);
            assertThat(unchanged).allMatch(use -> between.allows(use) == before.allows(use));
        }
    }

    @Test
    void pruneDeletesOnlyWhatThisOwnerHasMade() {
        cluster.byHand(topic("old", "") + topic("of-streams", "") + user("ann", acls("allow Read topic old")));
        cluster.apply(topic("theirs", ""), "other", false);
        cluster.apply(
                topic("old", "")
                        + topic("own", "")
                        + topic("again", "")
                        + user("ann", acls("allow Read topic old"))
                        + user("bob", "authentication: {type: scram-sha-512}, " + acls("allow Read topic own")),
                "team",
                false);
        cluster.topics.remove("again");
        cluster.byHand(topic("again", ""));

        assertThat(cluster.plan(NOTHING, "team", false).changes()).isEmpty();
        cluster.apply(NOTHING, "team", true);

        assertThat(cluster.topics).containsOnlyKeys("old", "of-streams", "theirs", "again");
        assertThat(cluster.acls).extracting(Acl::principal).containsExactly("User:ann");
        assertThat(cluster.passwords).isEmpty();
        assertThat(cluster.marks).containsOnlyKeys("topic:theirs");
    }

    @Test
    void topicOfAnotherOwnerIsNotChangedAndFewerPartitionsAreRefused() {
        cluster.apply(topic("t", "partitions: 2"), "other", false);

        assertThat(cluster.plan(topic("t", "partitions: 3"), "team", false).refusals())
                .singleElement()
                .asString()
                .contains("f.yaml, line 2", "belongs to the files of other", "--take-over");
        assertThat(cluster.plan(topic("t", "partitions: 1"), "other", false).refusals())
                .singleElement()
                .asString()
                .contains("has 2 partitions, and cannot get fewer");
    }

    /** The last column has the erosion: any record, the time and the bytes. A dash stands for a loss without one. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            retention.ms: 100                          | retention.ms: 200                | |
            retention.ms: 200                          | retention.ms: 100                | | false 100 -1
            retention.ms: -1                           | ''                               | | false 604800000 -1
            retention.ms: 100                          | ''                               | |
            ''                                         | retention.ms: 7d                 | | false 604800000 -1
            ''                                         | retention.ms: -1                 | |
            retention.ms: -1                           | 'retention.ms: -1, retention.bytes: 1KB' | | false -1 1024
            ''                                         | cleanup.policy: compact          | | true -1 -1
            cleanup.policy: compact                    | ''                               | | false 604800000 -1
            cleanup.policy: compact                    | 'cleanup.policy: compact, retention.ms: 1' | |
            ''                                         | unclean.leader.election.enable: true | | -
            min.insync.replicas: 2                     | min.insync.replicas: 1           | | -
            ''                                         | max.message.bytes: 5             | |
            ''                                         | ''                               | log.retention.ms: 5 | false 5 -1
            ''                                         | retention.ms: -1                 | log.retention.ms: 5 |
            retention.ms: 9                            | ''                               | log.retention.ms: 5 | false 5 -1
            ''                                         | ''                               | undo.retention.ms: 0 | -
            """)
    void lossesFollowTheSettingsThatApply(String before, String after, String defaults, String expected) {
        cluster.byHand(topic("t", "config: {" + before + "}"));

        Plan plan = cluster.plan(
                topic("t", "config: {" + after + "}")
                        + (defaults == null ? "" : settings("defaults: {" + defaults + "}")),
                "team",
                false);

        String erosions = plan.losses().values().stream()
                .flatMap(List::stream)
                .map(one -> one.any() + " " + one.retentionMs() + " " + one.retentionBytes())
                .collect(Collectors.joining(", "));
        assertThat(plan.losses().isEmpty() ? null : erosions.isEmpty() ? "-" : erosions)
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ci | allow All cluster x;allow All topic *                     |
            ci | allow All cluster x;allow All topic t                     |
            ci | allow All topic *                                         | Alter on cluster
            ci | allow All cluster x                                       | on topic t
            *  | deny Alter cluster x                                      | Alter on cluster
            """)
    void operatorKeepsItsOwnRights(String name, String rules, String lost) {
        cluster.byHand(user("ci", acls("allow All cluster x", "allow All topic *")));
        cluster.operator = new Standing("User:ci", false, false);

        List<String> refusals = cluster.plan(topic("t", "") + user(name, acls(rules.split(";", -1))), "team", false)
                .refusals();

        assertThat(refusals)
                .hasSize(lost == null ? 0 : 1)
                .allMatch(text -> text.contains(lost + " ") && text.contains("own operator"));
    }

    @Test
    void wholePlanMustFitIntoTheHeaps() {
        cluster.byHand(topic("old", "partitions: 2, replicas: 1"));
        cluster.room.put(HeapLimit.REPLICAS, 6L);

        Plan plan = cluster.plan(
                topic("old", "partitions: 3, replicas: 2") + topic("t", "partitions: 2, replicas: 2"), "team", false);

        assertThat(plan.refusals()).singleElement().asString().contains("adds 7 replicas", "room for 6 more");
    }

    @Test
    void valuesThatAProtectionPinsAndThrottlesAreNoDifference() {
        cluster.byHand(topic(
                "t",
                "config: {deletion.protection: true, retention.ms: 5, leader.replication.throttled.replicas: '*'}"));

        assertThat(cluster.plan(topic("t", "config: {deletion.protection: true}"), "team", false)
                        .changes())
                .isEmpty();
    }
}
