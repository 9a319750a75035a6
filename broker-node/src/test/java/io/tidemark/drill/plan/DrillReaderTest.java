package io.tidemark.drill.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.common.yaml.FileMistake;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("core")
class DrillReaderTest {
    private static final String SOUND = """
            name: example
            promise: >
              It holds
              in two lines.
            cluster:
              brokers: 3
              settings:
                all: {a.b: 5}
              disks: {2: 64}
              topics:
                - {name: orders, partitions: 2, replicas: 2, configs: {min.insync.replicas: 2}}
            workload:
              producers:
                - {name: steady, acks: all, rate: 100}
                - {name: hasty, acks: 1, count: 10}
              consumers:
                - {name: reader}
                - {name: group, members: 2}
            keeps: {replicas: none}
            steps:
              - {at: 1s, do: kill, node: leader of orders-1, as: victim}
              - {at: 1.5s, do: configure, topic: orders, set: {x: 1}}
              - {at: 2s, do: start, node: victim}
              - {at: 2500ms, do: reassign, partition: orders-0, to: [3, 1]}
            length: 4s
            expect:
              unavailable-ms: {most: 500}
              given-up: any
            expect-on-kafka:
              lost: {least: 1}
            """;

    @Test
    void validFileIsRead() {
        Drill drill = read(SOUND);
        assertThat(drill.name()).isEqualTo("example");
        assertThat(drill.promise()).isEqualTo("It holds in two lines.");
        assertThat(drill.cluster().layout().brokers()).containsExactly(1, 2, 3);
        assertThat(drill.cluster().layout().controllers()).containsExactly(101, 102, 103);
        assertThat(drill.cluster().diskMb()).isEqualTo(Map.of(2, 64));
        assertThat(drill.cluster().settings()).isEqualTo(Map.of("all", Map.of("a.b", "5")));
        assertThat(drill.cluster().topics().get(0).assignment()).containsExactly(List.of(1, 2), List.of(2, 3));
        assertThat(drill.workload().producers().get(0).idempotent()).isTrue();
        assertThat(drill.workload().producers().get(1).promises()).isFalse();
        assertThat(drill.workload().producers().get(1).count()).isEqualTo(10);
        assertThat(drill.workload().consumers().get(1).members()).isEqualTo(2);
        assertThat(drill.keeps()).isEqualTo(new Keeps(true, false, true));
        assertThat(drill.lengthMs()).isEqualTo(4000);
        assertThat(drill.steps()).extracting(Step::atMs).containsExactly(1000L, 1500L, 2000L, 2500L);
        assertThat(drill.steps().get(3).argument("to")).isEqualTo("3,1");
        assertThat(drill.steps().get(0).line()).isEqualTo(21);
    }

    @Test
    void missingExpectationsHaveDefaults() {
        Drill drill = read(SOUND);
        assertThat(drill.expected(false).get(Measure.LOST)).isEqualTo(Bound.exactly(0));
        assertThat(drill.expected(false).get(Measure.UNAVAILABLE_MS)).isEqualTo(new Bound(0, 500));
        assertThat(drill.expected(true).get(Measure.LOST).holds(0)).isFalse();
        assertThat(drill.expected(true).get(Measure.LOST).holds(1)).isTrue();
        assertThat(drill.expected(true).get(Measure.UNAVAILABLE_MS)).isEqualTo(new Bound(0, 500));
    }

    /** Columns: text in the file, its replacement, the line in the message, and a part of the message. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            name: example               | name: Ex ample          | 1  | small letters
            length: 4s                  | length: four            | 25 | must be a time
            length: 4s                  | length: -4s             | 25 | must be a time
            length: 4s                  | length: 99999999999999999999s | 25 | at most a day
            'partitions: 2, replicas: 2'| 'assignment: []'        | 11 | at least one partition
            length: 4s                  | len: 4s                 | 25 | unknown key len
            do: kill                    | do: kil                 | 21 | unknown action kil
            node: leader of orders-1    | node: leader of orders-2| 21 | no partition orders-2
            node: leader of orders-1    | node: boss of orders-1  | 21 | does not name a node
            node: leader of orders-1    | node: 4                 | 21 | unknown node 4
            at: 1.5s                    | at: 0.5s                | 22 | order of their times
            topic: orders               | topic: invoices         | 22 | no topic invoices
            node: victim                | node: victims           | 23 | does not name a node
            do: start                   | do: await               | 23 | await takes no node
            'to: [3, 1]'                | 'to: [3, 4]'            | 24 | unknown broker 4
            'to: [3, 1]'                | 'to: [3, 3]'            | 24 | no broker twice
            ', to: [3, 1]'              | ''                      | 24 | reassign needs to
            acks: 1,                    | acks: 2,                | 15 | all or 1
            acks: all,                  | acks: 1,                | 13 | nothing else is guaranteed
            'name: hasty'               | 'name: steady'          | 13 | the same name twice
            'given-up: any'             | 'gone: any'             | 28 | unknown measure gone
            'disks: {2: 64}'            | 'disks: {7: 64}'        | 9  | unknown broker 7
            'keeps: {replicas: none}'   | 'keeps: {replicas: 2}'  | 19 | one or none
            'keeps: {replicas: none}'   | 'name: again'           | 19 | name is given twice
            'keeps: {replicas: none}'   | 'keeps: {replicas: none' | 20 | not valid YAML
            as: victim                  | as: 2                   | 21 | already means nodes
            as: victim                  | as: all nodes           | 21 | already means nodes
            'set: {x: 1}'               | 'set: {}'               | 22 | a key and a value
            'set: {x: 1}'               | 'set: {x: 1}, as: y'    | 22 | has no nodes
            'lost: {least: 1}'          | 'lost: {least: 2, most: 1}' | 30 | no number is at least 2 and at most 1
            'lost: {least: 1}'          | 'lost: {advisory: true}' | 30 | least, most, or both
            'lost: {least: 1}'          | 'lost: {}'              | 30 | least, most, or both
            'given-up: any'             | 'orders-2: {lost: 0}'   | 28 | no partition orders-2
            'given-up: any'             | 'lost-in-cut: 0'        | 27 | only if a cut-power has may-lose
            'given-up: any'             | 'orders-1: {died: 0}'   | 28 | not for a partition
            'disks: {2: 64}'            | 'racks: {a: [7]}'       | 9  | unknown node 7
            'disks: {2: 64}'            | 'racks: {a: [1], b: [1]}' | 9 | in a rack already
            at: 1.5s                    | 'at: 2s, after: 1s'     | 22 | either at
            """)
    void mistakeIsReportedWithItsLine(String part, String instead, int line, String message) {
        assertThat(SOUND).contains(part);
        assertThatThrownBy(() -> read(SOUND.replace(part, instead)))
                .isInstanceOf(FileMistake.class)
                .hasMessageStartingWith("file.yaml, line " + line + ": ")
                .hasMessageContaining(message);
    }

    @Test
    void awaitExplainedNeedsACauseWhichNoOtherConditionTakes() throws Exception {
        String await = SOUND.replace("do: start, node: victim", "do: await, until: explained, cause: no processor");
        assertThat(read(await).steps())
                .anySatisfy(step -> assertThat(step.arguments())
                        .containsEntry("until", "explained")
                        .containsEntry("cause", "no processor"));
        for (String wrong : List.of(await.replace(", cause: no processor", ""), await.replace("explained", "acks"))) {
            assertThatThrownBy(() -> read(wrong))
                    .hasMessageContainingAll("line 23", "cause is only for await explained");
        }
    }

    @Test
    void incompleteAwaitIsRefused() {
        String await = SOUND.replace("do: start, node: victim", "do: await, until: isr-size, partition: orders-0");
        assertThatThrownBy(() -> read(await)).hasMessageContaining("line 23").hasMessageContaining("size");
        String lonely = SOUND.replace("do: start, node: victim", "do: await, until: new-leader");
        assertThatThrownBy(() -> read(lonely)).hasMessageContaining("needs partition");
    }

    @Test
    void twoTopicsWithTheSameNameAreRefused() {
        String twice = SOUND.replace("workload:", "    - {name: orders}\nworkload:");
        assertThatThrownBy(() -> read(twice)).hasMessageContaining("the same name twice: orders, orders");
    }

    @Test
    void valueWithCommasIsNotSplit() {
        Drill drill = read(SOUND.replace("set: {x: 1}", "set: {cleanup.policy: 'compact,delete', y: 2}"));
        assertThat(drill.steps().get(1).argument("set").split(Step.SETTINGS_DELIMITER))
                .containsExactlyInAnyOrder("cleanup.policy=compact,delete", "y=2");
        assertThat(drill.steps().get(1).words())
                .contains("cleanup.policy=compact,delete")
                .doesNotContain("\n");
    }

    /** Even if the name contains a word such as controller. */
    @Test
    void nodeNameMeansOnlyItsNodes() {
        assertThat(read(SOUND.replace("as: victim", "as: far from any controller")
                                .replace(
                                        "do: start, node: victim",
                                        "do: unplug, from: brokers, node: far from any controller"))
                        .steps())
                .hasSize(4);
    }

    /** Columns: the step in line 21 instead of the kill, and a part of the message. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            do: cut, node: 1                                                    | cut needs from
            do: cut, node: 1, from: brokers                                     | cut needs way
            do: cut, node: 1, from: brokers, way: both                          | cut is for one direction
            do: cut, node: 1, from: brokers, way: up                            | in, out, both
            do: cut, node: 101, from: brokers, way: in                          | no cable to the brokers
            do: unplug, node: active controller, from: brokers                  | no cable to the brokers
            do: unplug, node: active controller, from: other-brokers            | no cable to the brokers
            do: unplug, node: 1, from: followers                                | controllers, brokers, other-brokers
            do: unplug, node: all nodes, from: brokers                          | no cable to the brokers
            do: fill-disk, node: 1                                              | a small disk
            do: impair, node: 1, from: brokers                                  | delay, loss, or both
            do: impair, node: 1, from: brokers, loss: 100                       | from 1 to 99
            do: impair, node: 1, from: brokers, delay: 11s                      | 1ms to 10s
            do: impair, node: 1, from: brokers, delay: 5                        | must be a time
            do: slow-disk, node: 1                                              | slow-disk needs delay
            do: slow-disk, node: all nodes, delay: 5ms                          | slow-disk is for brokers
            do: slow-disk, node: active controller, delay: 5ms                  | slow-disk is for brokers
            do: jump-clock, node: 1                                             | jump-clock needs by
            do: jump-clock, node: 1, by: -1h                                    | must be a time
            do: jump-clock, node: 1, by: 2000000s                               | -1000000s to 1000000s
            do: restore-clock, node: 1, by: 1s                                  | does not take by
            do: kill, node: [1, 9]                                              | unknown node 9
            do: kill, node: []                                                  | kill needs a node
            do: kill, node: rack a                                              | unknown rack a
            do: unplug, node: [1, 101], from: brokers                           | from: all
            do: cut-power, node: 1                                              | leave out cluster.disks
            do: cut-power, node: 1, may-lose: 5                                 | must be a time
            do: restart, node: 1, for: 1s                                       | does not take for
            """)
    void mistakeInAFaultIsReportedWithItsLine(String instead, String message) {
        assertThatThrownBy(() -> read(SOUND.replace("do: kill, node: leader of orders-1", instead)))
                .isInstanceOf(FileMistake.class)
                .hasMessageStartingWith("file.yaml, line 21: ")
                .hasMessageContaining(message);
    }

    @Test
    void faultsAreDescribedWithUnits() {
        Drill drill = read(instead("do: impair, node: 3, from: brokers, delay: 0.5s, loss: 7, way: in"));
        assertThat(drill.steps().get(0).words()).isEqualTo("impair 3 from brokers way in delay 500 ms loss 7 %");
        assertThat(drill.cutsNetworks()).isTrue();
        assertThat(drill.jumpsClocks()).isFalse();
        drill = read(instead("do: jump-clock, node: active controller, by: -3600s"));
        assertThat(drill.steps().get(0).argument("by")).isEqualTo("-3600000");
        assertThat(drill.jumpsClocks()).isTrue();
        assertThat(drill.cutsNetworks()).isFalse();
    }

    @Test
    void onlyACutThatMayLoseRecordsAddsTheMeasuresOfThatLoss() {
        String cut =
                instead("do: cut-power, node: all nodes, may-lose: 5s, for: 3s").replace("disks: {2: 64}", "");
        Drill drill = read(cut);

        assertThat(drill.cutsPower()).isTrue();
        assertThat(drill.steps().get(0).words()).isEqualTo("cut-power all nodes may-lose 5000 ms for 3000 ms");
        assertThat(drill.expected(false))
                .containsEntry(Measure.LOST, Bound.exactly(0))
                .containsKeys(Measure.LOST_IN_CUT, Measure.OLDEST_LOST_MS);
        assertThat(read(cut.replace("may-lose: 5s, ", "")).expected(false)).doesNotContainKey(Measure.LOST_IN_CUT);
        assertThat(read(SOUND).cutsPower()).isFalse();
    }

    @Test
    void slowDisksAreKnownBeforeTheRun() {
        assertThat(read(SOUND).slowDisks()).isEmpty();
        assertThat(read(instead("do: slow-disk, node: 1, delay: 5ms")).slowDisks())
                .containsExactly(1);
        assertThat(read(instead("do: slow-disk, node: 102, delay: 5ms")).slowDisks())
                .containsExactly(102);
        assertThat(read(instead("do: slow-disk, node: leader of orders-0, delay: 5ms")
                                .replace("disks: {2: 64}", ""))
                        .slowDisks())
                .containsExactly(1, 2, 3);
        assertThatThrownBy(() -> read(instead("do: slow-disk, node: 2, delay: 5ms")))
                .hasMessageContaining("a disk can be small or slowed, not both");
    }

    @Test
    void stepTakesSeveralNodesForATime() {
        Step step = read(instead("do: unplug, node: [1, 2, 101], from: all, for: 20s"))
                .steps()
                .get(0);

        assertThat(step.nodeWords()).containsExactly("1", "2", "101");
        assertThat(step.words()).isEqualTo("unplug 1, 2, 101 from all for 20000 ms");
    }

    @Test
    void runningClusterGivesItsNodesAndRacksAndTopicsGetAPrefix() {
        Layout layout =
                new Layout(List.of(1, 2, 3, 40), List.of(7), Map.of("rack a", Set.of(1, 2), "rack b", Set.of(3, 40)));
        String text =
                SOUND.replace("node: victim", "node: [rack b, 7]").replace("given-up: any", "orders-1: {changes: 0}");

        Drill drill = DrillReader.read("file.yaml", text, layout, "drill-x-");

        assertThat(drill.cluster().topics().get(0).assignment()).containsExactly(List.of(1, 3), List.of(2, 3));
        assertThat(drill.steps())
                .extracting(Step::words)
                .containsExactly(
                        "kill leader of drill-x-orders-1",
                        "configure topic drill-x-orders set x=1",
                        "start rack b, 7",
                        "reassign partition drill-x-orders-0 to 3,1");
        assertThat(drill.expectedOf("drill-x-orders-1", false)).containsOnlyKeys(Measure.CHANGES);
    }

    @Test
    void repeatIsReadAsTheStepsOfAllItsRounds() {
        String twice = SOUND.replace(
                "- {at: 2s, do: start, node: victim}",
                "- {repeat: 2, steps: [{after: 1s, do: start, node: victim}, {after: 0s, do: kill, node: victim}]}");

        assertThat(read(twice).steps())
                .extracting(step -> step.action().key())
                .containsExactly("kill", "configure", "start", "kill", "start", "kill", "reassign");
        assertThatThrownBy(() -> read(twice.replace("after: 1s", "at: 2s")))
                .hasMessageContaining("each step of a repeat needs after");
    }

    @Test
    void variantTakesTheFieldsThatItLacksFromItsModel(@TempDir Path folder) throws IOException {
        Files.writeString(folder.resolve("example.yaml"), SOUND);
        String file = folder.resolve("other.yaml").toString();
        String text = "name: other\nlike: example\ncluster: {settings: {broker: {c.d: 1}}}\nlength: 9s\n";

        Drill variant = DrillReader.read(file, text);

        assertThat(variant.name()).isEqualTo("other");
        assertThat(variant.lengthMs()).isEqualTo(9_000);
        assertThat(variant.cluster().settings()).isEqualTo(Map.of("broker", Map.of("c.d", "1")));
        assertThat(variant.cluster().topics()).isEqualTo(read(SOUND).cluster().topics());
        assertThat(variant.steps()).isEqualTo(read(SOUND).steps());
        assertThatThrownBy(() -> DrillReader.read(file, text.replace("example", "absent")))
                .hasMessageContaining("absent.yaml cannot be read");
        Files.writeString(Path.of(file), text);
        assertThatThrownBy(() -> DrillReader.read(file, text.replace("example", "other")))
                .hasMessageContaining("is itself like another one");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "file-system: zfs | cut-power | {name: a} | one of: ext4, xfs, btrfs",
                "file-system: xfs | kill | {name: a} | is for drills with a step cut-power",
                "standalone: true, brokers: 1 | kill | {name: a} | unknown key brokers",
                "standalone: true | wipe | {name: a} | wipe is not possible with cluster.standalone",
                "standalone: true | kill | {name: a, checks-commits: true} | needs members",
                "standalone: true | kill | {name: a, queue: t, members: 2} | unknown key members",
                "standalone: true | kill | {name: a, queue: u} | has no topic u"
            })
    void clusterOrConsumerThatCannotWorkIsRefused(String cluster, String action, String consumer, String message) {
        String text = """
                name: a
                promise: b
                cluster: {%s, topics: [{name: t}]}
                steps: [{at: 0s, do: %s, node: 1}]
                workload: {producers: [{name: p, acks: all}], consumers: [%s]}
                length: 1s
                """.formatted(cluster, action, consumer);
        assertThatThrownBy(() -> read(text)).isInstanceOf(FileMistake.class).hasMessageContaining(message);
    }

    private static String instead(String step) {
        return SOUND.replace("do: kill, node: leader of orders-1", step);
    }

    static Stream<Path> shipped() throws IOException {
        try (Stream<Path> files = Files.list(Path.of("..", "config", "drills"))) {
            return files.toList().stream();
        }
    }

    @ParameterizedTest
    @MethodSource("shipped")
    void shippedDrillsAreValidAndNamedAfterTheirFiles(Path file) throws IOException {
        Drill drill = DrillReader.read(file.toString(), Files.readString(file));
        assertThat(file.getFileName().toString()).isEqualTo(drill.name() + ".yaml");
        assertThat(drill.promise()).endsWith(".");
        assertThat(drill.steps().isEmpty()).isEqualTo(drill.soak().isPresent());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{seed: 1} | {} | length: 299s | at least 300s",
                "{} | {} | length: 300s | seed is missing",
                "{seed: -1} | {} | length: 300s | seed must be a whole number",
                "{seed: 1} | {controllers: 1} | length: 300s | three brokers and three controllers",
                "{seed: 1} | {topics: []} | length: 300s | unknown key topics",
                "{seed: 1} | {} | steps: [] | unknown key steps"
            })
    void aSoakWithAMistakeIsRefused(String soak, String cluster, String more, String message) {
        assertThatThrownBy(() -> read("name: a\npromise: b\nsoak: " + soak + "\ncluster: " + cluster + "\n" + more))
                .isInstanceOf(FileMistake.class)
                .hasMessageContaining(message);
    }

    private static Drill read(String text) {
        return DrillReader.read("file.yaml", text);
    }
}
