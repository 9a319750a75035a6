package io.tidemark.quorum.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.codec.Json;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares what machines report. In the tables, ";" separates the lines of a plan. */
@Tag("core")
class ClusterDiffTest {
    private static final Map<Integer, String> MEMBERS = Map.of(1, "broker");
    private static final String PLAN = "option -Xmx512m;setting controller.quorum.voters=101@a:1,102@b:1";

    private static String lines(String prefix, String plan) {
        return Stream.of((PLAN + ";" + plan).split(";", -1))
                .map(line -> prefix + line + "\n")
                .collect(Collectors.joining());
    }

    private static String options(String kind, String plan) {
        return lines("", plan)
                .lines()
                .filter(line -> line.startsWith("option "))
                .map(line -> line.replaceFirst("option", kind) + "\n")
                .collect(Collectors.joining());
    }

    /** The report on broker 1, which started with one plan and the further options of a shell, and has another plan now. */
    private static String report(String was, String ofShell, String now) {
        return "node 1 broker running 77\n" + lines("", now) + "next -Xmx0\n" + lines("was-", was) + "was-process 77\n"
                + "word java\nword -Djava.io.tmpdir=/tmp\n" + options("word", was + ";" + ofShell)
                + "word -cp\nword lib/*\nword Main\n\ncomplete\n";
    }

    private static List<Launch> launches(String report) {
        return Launch.parse(List.of(1), report);
    }

    private static ClusterDiff diff(String report) {
        return ClusterDiff.of(launches(report), MEMBERS);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            setting log.retention.hours=1 | setting log.retention.hours=2 | setting log.retention.hours: 1 -> 2
            ''                            | setting log.retention.hours=2 | setting log.retention.hours: (none) -> 2
            setting log.retention.hours=1 | ''                            | setting log.retention.hours: 1 -> (none)
            setting ssl.key.password=geheim | setting ssl.key.password=geheim2 | setting ssl.key.password: [hidden] -> [hidden]
            ''                            | setting of.a.plug.in=geheim   | setting of.a.plug.in: (none) -> [hidden]
            '' | setting controller.quorum.voters=101@c:1 | setting controller.quorum.voters: 101@a:1,102@b:1 -> 101@c:1
            ''                            | option -Xmx2g                 | heap: 512m -> 2g
            option -Da=1                  | option -Da=2;option -XX:+UseZGC | jvm: -Da=1 -> -Da=2 -XX:+UseZGC
            ''                            | option -Dx=geheim;option -Dx.password=1 | jvm: (none) -> -Dx=[hidden] -Dx.password=[hidden]
            ''                            | option -javaagent:a.jar=geheim | jvm: (none) -> -javaagent:a.jar=[hidden]
            option -Da=1;option -Da=2     | option -Da=2;option -Da=1     | jvm: one order of the options -> another
            version 0.6-aa                | version 0.6-bb                | version: 0.6-aa -> 0.6-bb
            ''                            | java /opt/jdk                 | java: (none) -> /opt/jdk
            """)
    void changeNeedsARestart(String was, String now, String expected) {
        String report = report(was, "", now);
        ClusterDiff diff = diff(report);
        assertThat(diff.lines()).startsWith("broker 1 needs a restart (now -> inventory):", "  " + expected);
        assertThat(diff.restart()).containsExactly(1);
        assertThat(diff.exitStatus()).isEqualTo(1);
        assertThat(Json.of(diff)).startsWith("{\"equal\":false,\"restart\":[1]").doesNotContain("geheim");
        assertThat(ClusterDiff.pendingRoll(launches(report)).orElseThrow()).contains("the start of node 1;");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            setting # Change /home/anna/shop.conf | setting # Change /ci/shop.conf
            setting a=1;setting a=2               | setting a=2
            option -Xmx1024m                      | option -Xmx1G
            option -Dlog4j2.configurationFile=/a  | option -Dlog4j2.configurationFile=/b;option -XX:SharedArchiveFile=/b
            ''                                    | setting controller.quorum.voters=101@a:1,103@c:1
            """)
    void noDifference(String was, String now) {
        String report = report(was, "", now);
        assertThat(diff(report).lines()).containsExactly("no difference: 1 node");
        assertThat(diff(report).exitStatus()).isZero();
        assertThat(ClusterDiff.pendingRoll(launches(report))).isEmpty();
    }

    @Test
    void heapOfAShellDiffersAndIsNotLostSilently() {
        String report = report("", "option -Xmx2048m", "");
        assertThat(diff(report).lines()).contains("  heap: 2048m -> 512m");
        assertThat(ClusterDiff.pendingRoll(launches(report))).isEmpty();
        assertThat(NodeDiff.lostHeap(launches(report).get(0)).orElseThrow()).endsWith(": heap broker 2g");

        String named = report.replace("next -Xmx0", "next -Xmx512m");
        assertThat(NodeDiff.lostHeap(launches(named).get(0))).isEmpty();
        assertThat(NodeDiff.lostHeap(launches(report("", "option -Xmx256m", "")).get(0)))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            (?s).*         | b: cannot be reached over ssh: refused                    | b: cannot be reached over ssh: refused
            (?s).*         | b: cluster.sh: launches does not run on one machine alone | deploy this one first
            complete       | ''                                                        | its machine has not answered
            was-process 77 | was-process 76                                            | has no record of the settings
            (?s)word.*Main | ''                                                        | command line of its process
            """)
    void nodeThatCannotBeComparedIsNotEqual(String part, String replacement, String reason) {
        ClusterDiff diff = diff(report("", "", "").replaceFirst(part, replacement));
        assertThat(diff.lines().get(0)).contains(" 1 could not be compared: ", reason);
        assertThat(diff.equal()).isFalse();
        assertThat(diff.exitStatus()).isEqualTo(2);
    }

    @Test
    void nodeWithoutARecordShowsTheVersionOfItsFolder() {
        String report = report(
                        "", "option -Dlog4j2.configurationFile=/t/versions/0.5-aa/config/log4j2.xml", "version 0.6-bb")
                .replaceAll("was-.*\n", "");
        assertThat(diff(report).lines()).contains("  version: 0.5-aa -> 0.6-bb");
        assertThat(ClusterDiff.pendingRoll(launches(report))).isPresent();
    }

    @Test
    void stoppedAndUnlistedNodesDifferWithoutARestart() {
        ClusterDiff diff = ClusterDiff.of(
                launches("node 1 broker stopped -\n" + lines("", "") + "complete\n"), Map.of(4, "broker"));
        assertThat(diff.lines())
                .containsExactly(
                        "broker 1 differs (now -> inventory):",
                        "  state: stopped -> running",
                        "  member: no -> yes",
                        "broker 4 differs (now -> inventory):",
                        "  member: yes -> no",
                        "0 of 2 nodes show no difference");
        assertThat(diff.exitStatus()).isEqualTo(1);
    }

    @Test
    void withoutAControllerTheMembersAreUnknown() {
        ClusterDiff diff = ClusterDiff.withoutMembers(launches(report("", "", "")), "no answer");
        assertThat(diff.lines()).contains("it is unknown which nodes the cluster has: no answer");
        assertThat(diff.equal()).isFalse();
        assertThat(diff.exitStatus()).isEqualTo(2);
    }
}
