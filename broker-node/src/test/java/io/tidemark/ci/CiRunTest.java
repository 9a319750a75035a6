package io.tidemark.ci;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs a copy of {@code .ci/run} among stand-ins for Maven, the clock and the scripts, which note their calls. */
@Tag("long")
class CiRunTest {
    private static final String INSTALL = "test-software.sh install";
    private static final String VERIFY = "mvn -B verify -Dstyle.color=never -Dreleases.required=true";
    private static final String LONG_TESTS =
            VERIFY + " -Drings=long -Dtests.forks=1 -Dsurefire.includes=**/SlowTest.java,**/SlowerTest.java";

    /** Writes reports as Surefire does. The test FastTest#shaky fails as often as the file "failures" has lines. */
    private static final String MAVEN = """
            reports=module/target/surefire-reports
            mkdir -p $reports
            report() {
              printf '%s\\n' '<?xml version="1.0" encoding="UTF-8"?>' \\
                "<testsuite version=\\"3.0.2\\" name=\\"a.$1\\" time=\\"$2\\" tests=\\"2\\" errors=\\"0\\" failures=\\"$3\\">" \\
                "  <testcase name=\\"steady\\" classname=\\"a.$1\\" time=\\"0.1\\"/>" \\
                "  <testcase name=\\"shaky(Path)[2]\\" classname=\\"a.$1\\" time=\\"0.1\\">" "$4" >"$reports/TEST-a.$1.xml"
            }
            if [[ $* == *-Drings=long* ]]; then
              report SlowTest 20.5 0 "$(cat skip 2>/dev/null)"
              [[ -e silent ]] || report SlowerTest 100.5 0 ''
            elif [[ -s failures ]]; then
              left=$(tail -n +2 failures)
              printf %s "$left" >failures
              report FastTest 3.5 1 '    <failure message="no" type="AssertionError"/>'
              [[ $* == *failure.ignore=true* ]]
            else
              report FastTest 3.5 0 ''
            fi
            """;

    @TempDir
    private Path root;

    private String output;

    @BeforeEach
    void copyTheScript() throws IOException {
        Files.createDirectories(root.resolve(".ci"));
        for (String file : List.of(".ci/run", ".ci/reports.sh")) {
            Files.copy(Path.of("..").resolve(file), root.resolve(file));
        }
        write(".ci/unsteady.txt", "# none");
        write(
                ".ci/parts.txt",
                "# a comment",
                "0 script junit-sample.sh",
                "1 test SlowTest",
                "1 test SlowerTest",
                "",
                "2 drill plain",
                "2 drill cut hosts",
                "3 script conformance.sh --ci");
        write(".ci/subjects.txt", "network cut ^b/", "slow ^a/");
        write("module/src/test/java/io/tidemark/a/SlowTest.java", "@Tag(\"long\")", "Helper");
        write("module/src/test/java/io/tidemark/a/SlowerTest.java", "@Tag(\"long\")");
        write("module/src/test/java/io/tidemark/a/Helper.java", "TestSoftware.require(TestSoftware.JAVA_3)");
        write("module/src/test/java/io/tidemark/b/FastTest.java", "@Tag(\"core\")");
        // The classes that choose the parts are compiled already.
        program("bin/javac", "[[ $1 != -version ]] || echo javac 25.0.1");
        Files.createSymbolicLink(
                Files.createDirectories(root.resolve("target")).resolve("ci-plan"),
                Path.of("target/test-classes").toAbsolutePath());
        program("bin/date", "cat now");
        changed();
        itIs("1970-01-02T00:00:00Z");
        standIn("bin/mvn", MAVEN);
        standIn("scripts/dev/test-software.sh", "");
        for (String script : List.of(
                ".ci/lint",
                "scripts/drill.sh",
                "scripts/dev/build.sh",
                "scripts/dev/conformance.sh",
                "scripts/dev/junit-sample.sh")) {
            standIn(script, "");
        }
    }

    private void write(String file, String... lines) throws IOException {
        Files.createDirectories(root.resolve(file).getParent());
        Files.write(root.resolve(file), List.of(lines));
    }

    private void program(String file, String body) throws IOException {
        write(file, "#!/usr/bin/env bash", body);
        Files.setPosixFilePermissions(root.resolve(file), PosixFilePermissions.fromString("rwx------"));
    }

    private void standIn(String file, String body) throws IOException {
        program(file, "echo \"${0##*/}\" \"$@\" >>calls\n" + body);
    }

    private void itIs(String time) throws IOException {
        write("now", String.valueOf(Instant.parse(time).getEpochSecond()));
    }

    /** The stand-in for git has one commit, 1, and the change since an older one has these files. */
    private void changed(String... files) throws IOException {
        write("changed", files);
        program("bin/git", "case $1 in diff) cat changed ;; *) [[ $* != *unknown* ]] && echo 1 ;; esac");
    }

    private List<String> drills() throws IOException {
        return calls().stream()
                .filter(call -> call.startsWith("drill.sh"))
                .map(call -> call.split(" ")[2])
                .toList();
    }

    private int run(String... arguments) throws IOException, InterruptedException {
        write("calls");
        List<String> command = new ArrayList<>(List.of("bash", ".ci/run"));
        command.addAll(List.of(arguments));
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(root.toFile()).redirectErrorStream(true);
        builder.environment().put("PATH", root.resolve("bin") + ":" + System.getenv("PATH"));
        builder.environment().put("TIDEMARK_CLASSPATH", "jars/of/another/build");
        Process process = builder.start();
        output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return process.waitFor();
    }

    private List<String> calls() throws IOException {
        return Files.readAllLines(root.resolve("calls"));
    }

    private void passes(String... arguments) throws IOException, InterruptedException {
        assertThat(run(arguments)).as(() -> output).isZero();
    }

    private void fails(String... arguments) throws IOException, InterruptedException {
        assertThat(run(arguments)).as(() -> output).isOne();
    }

    @Test
    void changedSubjectsComeFirstAndOthersFillTheHour() throws Exception {
        write(
                ".ci/parts.txt",
                IntStream.rangeClosed(0, 7)
                        .mapToObj(part -> part + " drill " + "abcdefgh".charAt(part))
                        .toArray(String[]::new));
        write(".ci/subjects.txt", "last /[h]\\.yaml ^last/", "many /[c-g]\\.yaml ^many/");
        standIn("scripts/drill.sh", "echo $(($(cat now) + 15 * 60)) >now");
        itIs("1970-01-01T04:00:00Z");
        changed("module/src/main/java/io/tidemark/last/Any.java");
        passes();
        assertThat(calls()).startsWith(INSTALL, "lint", VERIFY);
        assertThat(drills()).containsExactly("a", "h", "d", "e");
        assertThat(output)
                .containsSubsequence("part 7 (changed: last)", "part 3 (in turn)")
                .doesNotContain("no room");

        standIn("scripts/drill.sh", "echo $(($(cat now) + 50 * 60)) >now");
        itIs("1970-01-01T00:00:00Z");
        changed("module/src/main/java/io/tidemark/many/Any.java");
        passes("--since", "1");
        assertThat(drills()).as("a slow machine still takes one part").containsExactly("a", "c");
        assertThat(output).contains("no room for these parts of changed subjects: 3 4 5 6");
    }

    /** A server of CI may keep only the end of the output. */
    @Test
    void theEndOfTheOutputSaysWhyDrillsAndTestsFailed() throws Exception {
        standIn("scripts/drill.sh", "echo '  NOT lost 3'; echo 'leader 1 -> 2'; echo '<- UNEXPLAINED'; seq 9; exit 1");
        write("failures", "once");

        fails("--all");

        assertThat(output)
                .containsSubsequence(
                        "Stages:", "the drill plain failed", "NOT lost 3", "leader 1 -> 2", "shaky(Path)[2]: no");
    }

    @Test
    void allPartsRunAndTheirTimesArePrinted() throws Exception {
        passes("--all");
        assertThat(calls())
                .containsSubsequence(
                        VERIFY,
                        LONG_TESTS,
                        "drill.sh run plain --seed 1",
                        "drill.sh run cut --seed 1",
                        "conformance.sh --ci");
        assertThat(output)
                .containsSubsequence("100.5 s  a.SlowerTest", "20.5 s  a.SlowTest", "3.5 s  a.FastTest")
                .containsPattern("\\d:\\d\\d  passed  mvn -B verify")
                .containsPattern("\\d:\\d\\d  passed  long 2: drill cut")
                .endsWith("6 passed, 0 failed, 0 skipped\n");
    }

    @Test
    void optionsSelectWhatRuns() throws Exception {
        passes("--part", "3");
        assertThat(calls())
                .containsExactly(
                        INSTALL, "lint", VERIFY, "build.sh", "junit-sample.sh", "build.sh", "conformance.sh --ci");
        passes("--only", "1");
        assertThat(calls()).containsExactly(INSTALL + " git java-3", LONG_TESTS);
        passes("--only", "plain");
        assertThat(calls()).containsExactly(INSTALL + " git", "build.sh", "drill.sh run plain --seed 1");
        passes("--only", "network");
        assertThat(calls())
                .containsExactly(
                        INSTALL + " git hosts",
                        VERIFY + " -Dsurefire.includes=**/FastTest.java",
                        "build.sh",
                        "test-software.sh check hosts",
                        "drill.sh run cut --seed 1");
        assertThat(output).containsSubsequence("network needs this software", "git hosts", "== software");
        passes("--list", "network");
        assertThat(output.lines()).containsExactly("short FastTest", "drill cut hosts");
        assertThat(calls()).isEmpty();
        passes("-Drings=core");
        assertThat(calls()).containsExactly(INSTALL, VERIFY + " -Drings=core");
        for (String wrong : List.of(
                "--part 4", "--only nothing", "--only", "--all --part 1", "--since unknown", "--since 1 --all")) {
            assertThat(run(wrong.split(" "))).as(wrong).isEqualTo(2);
            assertThat(calls()).isEmpty();
        }
    }

    @Test
    void failureOfAnyStageFailsTheBuild() throws Exception {
        for (String script : List.of(".ci/lint", "scripts/drill.sh", "scripts/dev/conformance.sh")) {
            standIn(script, "exit 3");
            fails("--all");
            assertThat(calls()).as("the other stages run").contains("drill.sh run cut --seed 1", "conformance.sh --ci");
            standIn(script, "");
        }
    }

    @Test
    void longClassThatDoesNotRunFailsTheBuild() throws Exception {
        write("silent");
        fails("--only", "1");
        assertThat(output).contains("SlowerTest did not run");
    }

    @Test
    void skippedTestFailsTheBuildUnlessItLacksARight() throws Exception {
        write("skip", "    <skipped message=\"switched off\"/>");
        fails();
        assertThat(output).contains("skipped, which fails the build: SlowTest#shaky");

        write("skip", "    <skipped type=\"Aborted\"><![CDATA[Aborted: hosts (not allowed here) is missing");
        passes();
    }

    @Test
    void missingSoftwareFailsTheBuildButAMissingRightDoesNot() throws Exception {
        standIn("scripts/dev/test-software.sh", "[[ $1 == install ]] || exit 2");
        write("broker-node/target/left-out/hosts (not allowed here)");
        passes("--part", "2");
        assertThat(calls()).contains("drill.sh run plain --seed 1").doesNotContain("drill.sh run cut --seed 1");
        assertThat(output).contains("skipped that need: hosts (not allowed here), for the drill cut");
        assertThat(output).contains("passed  long 2: drill plain", "skipped  long 2: drill cut");

        standIn("scripts/dev/test-software.sh", "[[ $1 == install ]] || exit 1");
        fails("--only", "cut");
        write("broker-node/target/left-out/kcat");
        fails("-Drings=machine");
        assertThat(output).contains("skipped that need: kcat");
    }

    @Test
    void failedTestDoesNotRunAgain() throws Exception {
        for (String list : List.of("# none", "FastTest#steady another test is unsteady")) {
            write(".ci/unsteady.txt", list);
            write("failures", "first");
            fails();
            assertThat(calls()).filteredOn(call -> call.startsWith("mvn")).hasSize(1);
            assertThat(output).contains("failed: FastTest#shaky");
        }
    }

    @Test
    void listedTestRunsOnceMore() throws Exception {
        write(".ci/unsteady.txt", "FastTest#shaky the machine may pause");
        write("failures", "first");
        passes();
        assertThat(calls()).containsOnlyOnce(VERIFY + " -Dtest=FastTest#shaky -Dmaven.test.failure.ignore=false");
        assertThat(output).contains("unsteady, failed and ran again: FastTest#shaky");

        write("failures", "first", "second");
        fails();
        assertThat(calls()).filteredOn(call -> call.startsWith("mvn")).hasSize(2);
    }
}
