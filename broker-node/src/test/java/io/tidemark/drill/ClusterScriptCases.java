package io.tidemark.drill;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.config.QuorumVoter;
import io.tidemark.docs.Links;
import io.tidemark.docs.Tree;
import io.tidemark.drill.ScriptsTest.Result;
import io.tidemark.node.ResolvedCluster;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests cluster.sh without a cluster. A stand-in for Java records its arguments and answers from files, and sleeping
 * processes stand for nodes.
 */
abstract class ClusterScriptCases {
    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    /** Hints name the command, also if the script was started by its path. */
    private static final String SUGGESTED = ROOT + "/scripts/tidemark cluster";

    private static final String CLUSTER = "AAAAAAAAAAAAAAAAAAAAAA";

    @TempDir
    private Path folder;

    private final List<Process> nodes = new ArrayList<>();
    private final Map<String, String> environment = new HashMap<>();
    private Path data;
    private Path inventory;

    @BeforeEach
    void aClusterThatWasStarted() throws IOException {
        data = Files.createDirectories(folder.resolve("data"));
        inventory = folder.resolve("test.conf");
        Files.write(
                inventory,
                List.of(
                        "101 controller 127.0.0.1 1 c101",
                        "102 controller 127.0.0.1 2 c102",
                        "103 controller 127.0.0.1 3 c103",
                        "104 controller 127.0.0.1 4 c104",
                        "1 broker 127.0.0.1 5 b1"));
        Files.writeString(data.resolve("cluster.id"), CLUSTER + "\n");
        Files.writeString(data.resolve("cluster.started"), "");
        script(
                "java",
                "case \"$*\" in",
                "  *-XshowSettings*) echo '    java.home = " + folder + "/jdk' >&2 ;;",
                "esac",
                "case \"$*\" in *-version*) echo 'openjdk version \"25.0.1\"' >&2; exit 0 ;; esac",
                "while [ $# -gt 0 ]; do case \"$1\" in io.tidemark.*) break ;; esac; shift; done",
                "[ \"$2\" != nearest ] || exec '" + System.getProperty("java.home") + "/bin/java' -cp '"
                        + System.getProperty("java.class.path") + "' \"$@\"",
                "main=${1##*.}; shift",
                "case \"$*\" in",
                "  hold*) while read -r _; do echo held; [ ! -f '" + folder + "/answers/hold' ] || exit; done; exit ;;",
                "  *--may-restart*) exit ;;",
                "esac",
                "echo \"$main $*\" >>'" + folder + "/asked'",
                "for word; do",
                "  if [ -f '" + folder + "/answers/'\"$word\" ]; then cat '" + folder + "/answers/'\"$word\"; exit; fi",
                "done",
                "exit 9");
        for (String other : List.of("ssh", "tail", "systemctl")) {
            script(other, "echo \"" + other + " $*\" >>'" + folder + "/asked'", "exit 9");
        }
        Files.createDirectories(folder.resolve("jdk/bin"));
        Files.createSymbolicLink(folder.resolve("jdk/bin/java"), folder.resolve("bin/java"));
        Files.createDirectories(folder.resolve("answers"));
        environment.putAll(Map.of(
                "PATH",
                folder.resolve("bin") + ":" + System.getenv("PATH"),
                "JAVA_HOME",
                folder.resolve("jdk").toString(),
                "TIDEMARK_CLASSPATH",
                "none",
                "TIDEMARK_START_TIMEOUT_S",
                "1",
                "TIDEMARK_SSH_CONTROL_DIR",
                folder.resolve("connections").toString()));
    }

    @AfterEach
    void end() throws InterruptedException {
        for (Process node : nodes) {
            node.destroyForcibly().waitFor();
        }
    }

    private void script(String name, String... lines) throws IOException {
        Path file = Files.createDirectories(folder.resolve("bin")).resolve(name);
        Files.writeString(file, "#!/bin/sh\n" + String.join("\n", lines) + "\n");
        assertThat(file.toFile().setExecutable(true)).isTrue();
    }

    /** Sets the answer of the stand-in for Java to calls with the argument {@code word}. */
    private void answer(String word, String text) throws IOException {
        Files.writeString(folder.resolve("answers").resolve(word), text);
    }

    private List<String> asked() throws IOException {
        Path file = folder.resolve("asked");
        return Files.exists(file) ? Files.readAllLines(file) : List.of();
    }

    /** Starts a process that has the node's properties file on its command line, as a node does. */
    private void runs(int id, boolean ready) throws IOException {
        Path properties = data.resolve("config/node-" + id + ".properties");
        Process node = new ProcessBuilder("sh", "-c", "sleep 100; :", properties.toString()).start();
        nodes.add(node);
        Files.createDirectories(data.resolve("run"));
        Files.writeString(data.resolve("run/node-" + id + ".pid"), node.pid() + "\n");
        Path logs = Files.createDirectories(data.resolve("logs/node-" + id));
        Files.writeString(logs.resolve("stdout.log"), ready ? "TIDEMARK READY node=" + id + "\n" : "");
        Files.writeString(logs.resolve("stderr.log"), "");
    }

    private Result cluster(String command) throws Exception {
        List<String> words = new ArrayList<>(List.of(onThisCluster(entrance()).split(" ")));
        words.addAll(List.of(command.split(" ")));
        return ScriptsTest.run(words, environment);
    }

    /** Returns the words that start the script. */
    abstract String entrance();

    /** Returns the beginning of each command of the script for this cluster. */
    private String onThisCluster(String program) {
        return program + " --inventory " + inventory + " --data " + data;
    }

    private Map<String, String> files() throws IOException {
        Map<String, String> files = new TreeMap<>();
        try (Stream<Path> all = Files.walk(folder)) {
            for (Path file : (Iterable<Path>) all::iterator) {
                if (!file.equals(folder.resolve("stderr"))) {
                    files.put(file.toString(), Files.isRegularFile(file) ? Files.readString(file) : "");
                }
            }
        }
        return files;
    }

    private static final String DRY = "migrate|resolve|launch 1|brokers|nodes|copy-log 1 orders 0 copies|"
            + "directories 1|disk list|disk format 1 b1 --yes|"
            + "deploy|deploy --start|format --ignore-formatted|format --from-image FOLDER/image"
            + "|up|down|status|status --json|health|health --json|wait-healthy --timeout 5|why t 0|start 1|start 105"
            + "|start 1 --new|start 105 --new|stop 1|stop 105 --force|restart 1|restart 1 --force|safe-to-stop 1|roll|roll --only brokers|kill 1|pause 1|resume 105|quorum members|quorum add 104"
            + "|quorum add 105|quorum remove 103|quorum replace 103 104|quorum replace 103|quorum transfer 102|logs 1"
            + "|logs 1 -f|logs 105|run 1|run 101|unit 1|bootstrap|controllers|rpc|cluster-id|directory"
            + " 1|health-address 1|console|secure|secure rotate|secure rotate 2 --valid 1d|secure rotate --issuers finish"
            + "|secure status --json|secure check h:1|user add shop --produce t|user remove shop|user list"
            + "|check|check --no-load --json|bundle|bundle FOLDER/incident.zip --since 2h|stand-in 1 profile"
            + "|stand-in 105 profile|racks|racks --json|diff|diff --json|secure timer"
            + "|operator add anna FOLDER/anna.pem|operator remove anna|operator list";

    static Stream<String> dryCommands() {
        return Stream.of(DRY.split("\\|"));
    }

    @ParameterizedTest
    @MethodSource("dryCommands")
    void dryRunRunsAndChangesNothing(String command) throws Exception {
        Files.writeString(
                inventory, Files.readString(inventory) + "105 controller 192.0.2.1 6 c105\n2 broker 192.0.2.1 7 b2\n");
        Files.writeString(folder.resolve("image"), "");
        Map<String, String> before = files();
        Result result = cluster("--dry-run " + command.replace("FOLDER", folder.toString()));
        assertThat(result.status()).as(result.err()).isZero();
        assertThat(result.out()).isNotEmpty();
        assertThat(asked()).isEmpty();
        assertThat(files()).isEqualTo(before);
    }

    @Test
    void outputOfDryRunCanBeExecuted() throws Exception {
        Result printed = cluster("--dry-run directory 1");
        Result run = ScriptsTest.run(List.of("-c", printed.out()), environment);
        assertThat(run.status()).as(printed.out() + run.err()).isZero();
        assertThat(run.out()).isEqualTo(cluster("directory 1").out());
    }

    @Test
    void twoNodesWithTheSameAddressAreRefused() throws Exception {
        Files.writeString(inventory, Files.readString(inventory) + "2 broker 127.0.0.1 5 b2\n");
        Result refused = cluster("bootstrap");
        assertThat(refused.status()).isEqualTo(1);
        assertThat(refused.err()).contains("test.conf, line 6: node 2 has the address of node 1, 127.0.0.1:5");
    }

    /** A service manager starts it in another directory. */
    @Test
    void systemdUnitHasAbsolutePaths() throws Exception {
        Result unit = ScriptsTest.run(
                List.of(
                        "-c",
                        "cd '" + folder + "' && '" + ROOT.resolve("scripts/cluster.sh")
                                + "' --inventory test.conf --data data unit 1"),
                environment);
        assertThat(unit.status()).as(unit.err()).isZero();
        assertThat(unit.out()).contains("--inventory \"" + inventory + "\" --data \"" + data + "\" run 1");
    }

    @Test
    void inventoryIsResolvedToOneValue() throws Exception {
        Files.writeString(
                inventory, Files.readString(inventory) + "2 broker 2001:db8::2 6 b2\nset controller health.port=-1\n");
        ResolvedCluster resolved = ResolvedCluster.parse(cluster("resolve").out());
        ByteArrayOutputStream note = new ByteArrayOutputStream();
        resolved.noteUnasked(new PrintStream(note, true, StandardCharsets.UTF_8));

        assertThat(resolved.id()).isEqualTo(CLUSTER);
        assertThat(resolved.controllers()).hasSize(4);
        assertThat(resolved.bootstrap()).isEqualTo("127.0.0.1:5,[2001:db8::2]:6");
        assertThat(resolved.healthPorts()).extracting(QuorumVoter::port).containsExactly(1005, 1006);
        assertThat(resolved.inventory().orElseThrow().local()).contains(1).doesNotContain(2);
        assertThat(resolved.inventory().orElseThrow().directoriesOf(1)).containsExactly(data.resolve("b1"));
        assertThat(note.toString(StandardCharsets.UTF_8)).contains("health.port=PORT", ": 101 102 103 104\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"why t 0", "console"})
    void commandNeedsABrokerWithHealthPort(String command) throws Exception {
        Files.writeString(inventory, Files.readString(inventory) + "set broker health.port=-1\n");
        useRealJava();
        Result refused = cluster(command);

        assertThat(refused.status()).isEqualTo(1);
        assertThat(refused.err()).contains("health.port=PORT", "for health and metrics");
    }

    @Test
    void rollOfAClusterThatDoesNotAnswerStopsNoNode() throws Exception {
        runs(1, true);
        useRealJava();
        Result refused = cluster("roll 1 --timeout 8");

        assertThat(refused.out()).contains("not healthy yet: ");
        assertThat(refused.err()).contains("nothing was restarted: a cluster that is not healthy is not rolled");
        assertThat(refused.status()).isEqualTo(1);
        assertThat(nodes).allMatch(Process::isAlive);
    }

    private void useRealJava() {
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        environment.put("TIDEMARK_CLASSPATH", System.getProperty("java.class.path"));
    }

    @Test
    void whyTakesAPartitionAsHealthPrintsIt() throws Exception {
        cluster("why orders-3 --json");
        cluster("why orders-3 1");

        assertThat(asked().get(0)).endsWith(" orders 3 --json");
        assertThat(asked().get(1)).endsWith(" orders-3 1");
    }

    /** Such a controller cannot start, so no node can report the loss. */
    @Test
    void healthKnowsControllersThatLostTheirDirectory() throws Exception {
        for (int id = 101; id <= 103; id++) {
            Files.createFile(Files.createDirectories(data.resolve("c" + id)).resolve("meta.properties"));
        }
        cluster("health");
        assertThat(asked()).singleElement().asString().contains("--health --lost 104");
        Files.delete(data.resolve("cluster.started"));
        cluster("health");
        assertThat(asked()).last().asString().doesNotContain("--lost");
    }

    @Test
    void invalidArgumentsOfWaitHealthyAreRefused() throws Exception {
        assertThat(cluster("wait-healthy --timeout soon").err()).contains("--timeout needs seconds");
        assertThat(cluster("wait-healthy 5").err()).contains("unexpected argument 5");
        assertThat(asked()).isEmpty();
        cluster("wait-healthy --json --timeout 5");
        assertThat(asked())
                .singleElement()
                .satisfies(call -> assertThat(call).contains("--wait 5").endsWith("--json"));
    }

    /** Returns the first words of all lines in the help that describe a command. */
    private Set<String> commands() throws Exception {
        Set<String> told = new TreeSet<>();
        Matcher line =
                Pattern.compile("(?m)^  ([a-z-]+)").matcher(cluster("--help").out());
        while (line.find()) {
            told.add(line.group(1));
        }
        return told;
    }

    /** Every command in the help must be in the list above. */
    @Test
    void everyCommandHasADryRun() throws Exception {
        Set<String> told = commands();
        Set<String> tried = new TreeSet<>();
        dryCommands().forEach(command -> tried.add(command.split(" ")[0]));
        assertThat(tried).containsAll(told);
        assertThat(told).contains("deploy", "format", "run", "logs", "quorum");
    }

    /** Wrong arguments are refused by the script, whose tools would explain options that the script does not have. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "deploy --tarball          | --tarball needs FILE; usage: SCRIPT deploy [--tarball FILE] [--start]",
                "format now                | unexpected argument now",
                "up 1                      | unexpected argument 1; usage: SCRIPT up",
                "status --nodes 1@h:1      | unknown option --nodes; usage: SCRIPT status [--json]",
                "health t                  | unexpected argument t",
                "wait-healthy --timeout x  | --timeout needs seconds or a time such as 2m, not x",
                "why t                     | why needs the number of a partition",
                "why t x                   | why needs the number of a partition, not x",
                "start                     | start needs the id of a node (101 102 103 104 1); usage: SCRIPT start N",
                "stop 7                    | unknown node 7; the nodes of",
                "safe-to-stop 1 --health   | unknown option --health",
                "roll --only nodes         | --only needs brokers or controllers, not nodes",
                "quorum                    | quorum needs one of: members add remove replace transfer",
                "quorum members --socket x | unknown option --socket",
                "quorum remove x           | quorum remove needs the id of a controller, not x",
                "quorum ad 104             | unknown command quorum ad; did you mean quorum add?",
                "user                      | user needs one of: add files remove list",
                "secure rotat              | unknown command secure rotat; did you mean secure rotate?",
                "secure rotate --issuers x | --issuers needs begin or finish, not x",
                "user add                  | user add needs NAME",
                "strat 1                   | unknown command strat; did you mean start?",
                "frobnicate                | unknown command frobnicate (SCRIPT --help lists all)"
            })
    void wrongArgumentsAreRefusedInOneLine(String command, String error) throws Exception {
        Result refused = cluster(command);
        assertThat(refused.status()).isEqualTo(1);
        assertThat(refused.out()).isEmpty();
        assertThat(refused.err()).hasLineCount(1).contains(error.replace("SCRIPT", SUGGESTED));
        assertThat(asked()).isEmpty();
    }

    @Test
    void everyCommandExplainsItself() throws Exception {
        for (String command : commands()) {
            Result help = cluster(command + " --help");
            assertThat(help.status()).as(help.err()).isZero();
            assertThat(help.out().lines().filter(line -> line.matches("  [a-z].*")))
                    .as(command)
                    .isNotEmpty()
                    .allMatch(line -> line.startsWith("  " + command));
        }
        assertThat(cluster("quorum add 104 -h").out())
                .contains("  quorum add N")
                .doesNotContain("remove");
        assertThat(asked()).isEmpty();
    }

    @Test
    void everyCommandNamesItsCluster() throws Exception {
        String line = "cluster test (inventory " + inventory + ", data " + data + ")\n";
        assertThat(cluster("status").out()).startsWith(line);
        for (String command : List.of("bootstrap", "status --json", "--dry-run up")) {
            Result forPrograms = cluster(command);
            assertThat(forPrograms.err()).startsWith(line);
            assertThat(forPrograms.out()).doesNotContain(line);
        }
    }

    @Test
    void environmentNamesTheInventoryOfAllScripts() throws Exception {
        environment.put("TIDEMARK_INVENTORY", inventory.toString());
        Path scripts = ROOT.resolve("scripts");
        assertThat(ScriptsTest.run(List.of(scripts.resolve("cluster.sh").toString(), "bootstrap"), environment)
                        .out())
                .isEqualTo("127.0.0.1:5\n");
        Files.createDirectory(data.resolve("c101"));
        useRealJava();
        Result log = ScriptsTest.run(
                List.of(scripts.resolve("metadata-log.sh").toString(), "--data", data.toString(), "verify"),
                environment);
        assertThat(log.err()).contains("reading " + data.resolve("c101"));
    }

    @Test
    void unsafeStopIsRefusedWithACommandThatCanBePasted() throws Exception {
        runs(1, true);
        Result refused = cluster("stop 1");
        assertThat(refused.status()).isEqualTo(1);
        assertThat(asked()).singleElement().asString().contains("CliMain status", " --safe-to-stop 1");
        assertThat(nodes.get(0).isAlive()).isTrue();
        String hint = "To do it all the same: ";
        assertThat(refused.err())
                .contains("node 1 was not stopped. " + hint + onThisCluster(SUGGESTED) + " stop 1 --force\n");
        Result forced = ScriptsTest.run(
                List.of("-c", refused.err().substring(refused.err().indexOf(hint) + hint.length())), environment);
        assertThat(forced.out()).contains("stopped: 1 ");
        assertThat(asked()).hasSize(1);
        runs(1, true);
        answer("--safe-to-stop", "");
        assertThat(cluster("stop 1").out()).contains("stopped: 1 ");
        assertThat(cluster("stop 1").err()).contains("node 1 is not running");
    }

    @Test
    void restartStopsOnlyWhatIsSafeToStop() throws Exception {
        runs(1, true);
        assertThat(cluster("restart 1").err()).contains(onThisCluster(SUGGESTED) + " restart 1 --force\n");
        assertThat(nodes.get(0).isAlive()).isTrue();
        answer("--safe-to-stop", "");
        cluster("restart 1");
        assertThat(nodes.get(0).isAlive()).isFalse();
        assertThat(asked()).last().asString().startsWith("BrokerMain ");
    }

    @Test
    void newNodeIsFormattedAloneAndJoins() throws Exception {
        answer("format", "");
        cluster("start 1 --new");
        assertThat(asked().get(0))
                .startsWith("FormatMain format --cluster-id " + CLUSTER)
                .endsWith("node-1.properties");
        assertThat(asked()).last().asString().startsWith("BrokerMain ");
        cluster("start 104 --new");
        assertThat(asked()).last().asString().startsWith("CliMain quorum plan ").contains(" 104 ");
    }

    @Test
    void quorumReplaceStopsAControllerWithoutDirectory() throws Exception {
        runs(103, true);
        answer("plan", "stop 103\nformat 103\n");
        answer("format", "");
        Result replaced = cluster("quorum replace 103");
        assertThat(replaced.status()).as(replaced.err()).isZero();
        assertThat(nodes.get(0).isAlive()).isFalse();
        assertThat(asked().get(0)).contains(" --state running ", " --marks , ");
        assertThat(asked().get(1)).startsWith("FormatMain format").contains("--joining", "node-103");
    }

    @Test
    void startWaitsForARunningNodeThatIsNotReady() throws Exception {
        runs(1, false);
        Result waiting = cluster("start 1");
        assertThat(waiting.status()).isEqualTo(1);
        assertThat(waiting.err()).contains("node 1 is not ready after 1 s");
        Files.writeString(data.resolve("logs/node-1/stdout.log"), "TIDEMARK READY node=1\n");
        Result ready = cluster("start 1");
        assertThat(ready.status()).as(ready.err()).isZero();
        assertThat(ready.out()).contains("node 1 (broker) is already running");
    }

    /** A controller waits for the others without a limit, so it is not the cause. */
    @Test
    void errorNamesTheNodeThatDiedNotTheOneThatWaits() throws Exception {
        script(
                "java",
                "case \"$*\" in",
                "  *-version* | *-XshowSettings*) echo 'openjdk version \"25.0.1\"' >&2 ;;",
                "  *node-102.properties) echo 'its disk is gone' >&2; echo >&2; exit 1 ;;",
                "  *) sleep 5; : ;;",
                "esac");
        environment.put("TIDEMARK_START_TIMEOUT_S", "60");
        Result result = cluster("up");
        assertThat(result.status()).isEqualTo(1);
        assertThat(result.err()).contains("node 102 did not start: its disk is gone; see ");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "printf '%s\\n' '#' '# A fatal error has been detected by the Java Runtime Environment:' '#' '#  SIGSEGV (0xb)' '#'"
                        + " '# An error report file with more information is saved as:' '# /hs_err_pid7.log' '#'"
                        + "|Java crashed: SIGSEGV (0xb); its report is /hs_err_pid7.log",
                "printf '%s\\n' 'Error occurred during initialization of VM' 'Too small maximum heap'"
                        + "|Java cannot start: Too small maximum heap",
                "printf '%s\\n' 'Unrecognized option: -x' 'Error: Could not create the Java Virtual Machine.' >&2"
                        + "|Unrecognized option: -x",
                "kill -KILL $$|it was ended by SIGKILL"
            })
    void errorNamesAFailureOfJavaItself(String failure, String reason) throws Exception {
        script(
                "java",
                "case \"$*\" in *-version* | *-XshowSettings*) echo 'openjdk version \"25.0.1\"' >&2; exit ;; esac",
                "echo 'warning: the ports are open' >&2",
                failure);
        environment.put("TIDEMARK_START_TIMEOUT_S", "60");
        assertThat(cluster("start 1").err()).contains("node 1 did not start: " + reason);
    }

    @Test
    void commandsThatOnlyReadCreateNoFolder() throws Exception {
        data = folder.resolve("new/data");
        for (String command : List.of("health", "status", "nodes", "bootstrap", "logs 1", "down")) {
            cluster(command);
            assertThat(folder.resolve("new")).as(command).doesNotExist();
        }
        for (String command : List.of("why t 0", "console")) {
            assertThat(cluster("--dry-run " + command).out()).contains("NOP_FallbackServiceProvider");
        }
    }

    /** A node can become ready between two checks of its state. */
    @Test
    void nodeThatBecomesReadyBetweenChecksHasNotDied() throws Exception {
        script(
                "java",
                "for last; do :; done",
                "case \"$*\" in",
                "  *-version* | *-XshowSettings*) echo 'openjdk version \"25.0.1\"' >&2; exit ;;",
                "esac",
                "id=${last##*/node-}; id=${id%.properties}",
                "[ $id = 102 ] || sleep 1",
                "[ $id = 102 ] || echo \"TIDEMARK READY node=$id\"",
                "sleep 3; :");
        // Node 102 is ready right after the first look at it.
        script(
                "grep",
                "PATH=${PATH#*:}; grep \"$@\"; status=$?; for last; do :; done",
                "case \"$*\" in *'READY node=102'*) echo 'TIDEMARK READY node=102' >>\"$last\" ;; esac",
                "exit $status");
        environment.put("TIDEMARK_START_TIMEOUT_S", "60");
        Result result = cluster("up");
        assertThat(result.status()).as(result.err()).isZero();
        assertThat(result.out()).contains("node 102 (controller) is ready", "node 1 (broker) is ready");
    }

    /** A broker with very many partitions takes longer to stop than the limit for one that hangs. */
    @Test
    void stopWaitsWhileTheNodeMakesProgress() throws Exception {
        environment.put("TIDEMARK_STOP_TIMEOUT_S", "4");
        stopsWith(
                1,
                "for left in 6 5 4 3 2 1; do echo \"TIDEMARK STOPPING node=1 left=$left\" >>\"$1\"; sleep 1; done;"
                        + " exit");
        Result slow = cluster("stop 1 --force");
        assertThat(slow.status()).as(slow.err()).isZero();
        assertThat(slow.out()).contains("stopped: 1 (");
        stopsWith(1, "echo 'TIDEMARK STOPPING node=1 left=5' >>\"$1\"");
        Result stuck = cluster("stop 1 --force");
        assertThat(stuck.status()).isEqualTo(1);
        assertThat(stuck.err()).contains("killed, because they made no progress for 4 s: 1");
    }

    @ParameterizedTest
    @CsvSource({"exit, 0", ":, 1"})
    void downStopsTheControllersAfterTheBrokersWhetherOrNotThoseEndInOrder(String ofBroker, int status)
            throws Exception {
        environment.put("TIDEMARK_STOP_TIMEOUT_S", "4");
        stopsWith(1, ofBroker);
        long broker = nodes.getLast().pid();
        stopsWith(101, "kill -0 " + broker + " && echo EARLY >>\"$1\"; echo STOPPED >>\"$1\"; exit");
        Result result = cluster("down");

        assertThat(result.status()).as(result.err()).isEqualTo(status);
        assertThat(result.out()).containsSubsequence("stopped: 1 (", "stopped: 101 (");
        assertThat(data.resolve("logs/node-101/stdout.log"))
                .content()
                .contains("STOPPED")
                .doesNotContain("EARLY");
    }

    /** Starts a node that runs these commands on SIGTERM; {@code $1} is its standard output. */
    private void stopsWith(int id, String commands) throws IOException {
        runs(id, true);
        nodes.removeLast().destroyForcibly();
        Path out = data.resolve("logs/node-" + id + "/stdout.log");
        Process node = new ProcessBuilder(
                        "bash",
                        "-c",
                        "trap '" + commands.replace("'", "'\\''")
                                + "' TERM; echo TRAPPED >>\"$1\"; while :; do sleep 0.1; done",
                        data.resolve("config/node-" + id + ".properties").toString(),
                        out.toString())
                .start();
        nodes.add(node);
        Files.writeString(data.resolve("run/node-" + id + ".pid"), node.pid() + "\n");
        Awaitility.await("it can be stopped").until(() -> Files.readString(out).contains("TRAPPED"));
    }

    @Test
    void quorumAddDoesNothingIfThePlanIsRefused() throws Exception {
        runs(104, true);
        Result result = cluster("quorum add 104");
        assertThat(result.status()).isEqualTo(1);
        assertThat(asked())
                .singleElement()
                .asString()
                .startsWith("CliMain quorum plan ")
                .endsWith(" 104 --state running --pid " + nodes.get(0).pid() + " --marks , --directory "
                        + data.resolve("c104"));
    }

    @Test
    void quorumAddSucceedsOnlyIfTheControllerIsAMember() throws Exception {
        answer("plan", "start 104\nawait 104\n");
        runs(104, true);
        Path directory = Files.createDirectories(data.resolve("c104"));
        Files.writeString(directory.resolve("meta.properties"), "");
        Files.writeString(directory.resolve("quorum.joining"), "");
        Result result = cluster("quorum add 104");
        assertThat(result.status()).isEqualTo(1);
        assertThat(result.err()).contains("controller 104 runs, but is not a member of the quorum after 1 s");
        assertThat(asked().get(0)).contains(" --marks ,meta.properties,quorum.joining, ");
        assertThat(asked().get(1)).startsWith("CliMain quorum await ").endsWith(" 104 --timeout 1");
        answer("await", "");
        Result added = cluster("quorum add 104");
        assertThat(added.status()).as(added.err()).isZero();
        assertThat(added.out()).contains("controller 104 is a member of the quorum");
    }

    @ParameterizedTest
    @ValueSource(strings = {"1O3 104", "--force 104", "104 104", "103 105", "103 104 104"})
    void quorumReplaceDoesNothingIfAnArgumentIsWrong(String arguments) throws Exception {
        Result result = cluster("quorum replace " + arguments);
        assertThat(result.status()).isEqualTo(1);
        assertThat(result.err()).isNotEmpty();
        assertThat(asked()).isEmpty();
    }

    @Test
    void interruptedQuorumReplaceContinues() throws Exception {
        answer("plan", "say controller 104 is a member already\nstart 104\nremove 103\n");
        answer("remove", "controller 103 is no longer a member\n");
        runs(104, true);
        Files.createDirectories(data.resolve("c103"));
        Result result = cluster("quorum replace 103 104");
        assertThat(result.status()).as(result.err()).isZero();
        assertThat(result.out()).contains("\ncontroller 104 is a member already\n");
        assertThat(asked()).hasSize(2);
        assertThat(asked().get(0)).contains(" 104 --replaces 103 ");
        assertThat(asked().get(1)).startsWith("CliMain quorum remove").contains(" 103");
        assertThat(data.resolve("c103/quorum.removed")).exists();
    }

    @Test
    void quorumCommandsPassTheirTimeoutToEachStep() throws Exception {
        answer("plan", "timeout 120\nawait 104\nremove 103\n");
        answer("await", "");
        answer("remove", "");
        answer("transfer", "");
        assertThat(cluster("quorum replace --timeout 2m 103 104").status()).isZero();
        assertThat(cluster("quorum transfer --timeout 2m").status()).isZero();
        assertThat(asked()).hasSize(4);
        assertThat(asked().get(0)).contains(" 104 --replaces 103 ").endsWith(" --timeout 2m");
        assertThat(asked().get(1)).endsWith(" 104 --timeout 120");
        assertThat(asked().get(2)).endsWith(" 103 --timeout 2m");
        assertThat(asked().get(3)).startsWith("CliMain quorum transfer").endsWith(" --timeout 2m");
    }

    @Test
    void quorumReplaceEndsAtTheFirstFailedStep() throws Exception {
        answer("plan", "format 104\nstart 104\nawait 104\nremove 103\n");
        answer("remove", "");
        assertThat(cluster("quorum replace 103 104").status()).isEqualTo(1);
        assertThat(asked()).hasSize(2).last().asString().startsWith("FormatMain format");
    }

    /** The controllers' port cannot speak both protocols (U4.4). */
    @Test
    void secureChangesNothingWhileANodeRuns() throws Exception {
        runs(1, true);
        Result refused = cluster("secure");
        assertThat(refused.status()).isEqualTo(1);
        assertThat(refused.err()).contains("node 1 is running", onThisCluster(SUGGESTED) + " down");
        assertThat(cluster("user list").err())
                .contains("is not secured; first run: " + onThisCluster(SUGGESTED) + " secure");
        assertThat(asked()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"quorum.rpc=netty", "advertised.listeners=PLAINTEXT://outside:9092"})
    void secureRefusesSettingsThatLeaveAPortOpen(String setting) throws Exception {
        Files.writeString(inventory, Files.readString(inventory) + "set all " + setting + "\n");
        assertThat(cluster("secure").err()).contains(setting, "remove it from " + inventory);
        assertThat(data.resolve("cluster.secured")).doesNotExist();
    }

    /** Once {@code secure} has begun, no node starts unsecured (U7.1). */
    @Test
    void noNodeStartsWithOpenPortsAfterAnInterruptedSecure() throws Exception {
        Files.writeString(inventory, Files.readString(inventory) + "set broker super.users=User:ann\n");
        assertThat(cluster("secure").status()).isEqualTo(1);
        answer("keys", "");
        cluster("start 1");
        List<String> properties = Files.readAllLines(data.resolve("config/node-1.properties"));
        assertThat(properties)
                .noneMatch(line -> line.contains("PLAINTEXT"))
                .contains("listeners=CLIENTS://127.0.0.1:5,NODES://127.0.0.1:2005,CERTIFICATES://127.0.0.1:3005")
                .endsWith("super.users=User:admin;User:operator-admin;User:ann");
    }

    @ParameterizedTest
    @ValueSource(strings = {"stop 1", "restart 1"})
    void commandThatHasLostItsHoldStopsNoNode(String command) throws Exception {
        runs(1, true);
        answer("--health", "healthy\n");
        answer("--safe-to-stop", "safe\n");
        answer("hold", "ends after its first answer");
        Result result = cluster(command);
        assertThat(result.err()).contains("has lost its hold on the cluster", "node 1 was not stopped");
        assertThat(result.status()).isEqualTo(1);
        assertThat(nodes).allMatch(Process::isAlive);
    }

    @Test
    void dryRunsCanBeRead() throws Exception {
        assertThat(cluster("--dry-run roll 1 102").out())
                .containsSubsequence(
                        "102    controller  127.0.0.1:2", "1      broker      127.0.0.1:5", "safe-to-stop N")
                .doesNotContain("java");
        assertThat(cluster("--dry-run restart 1").out())
                .contains("CliMain status")
                .doesNotContain("-XX:");
    }

    @Test
    void formatChangesNothingIfTheImageIsRefused() throws Exception {
        Files.writeString(folder.resolve("image"), "");
        Map<String, String> before = files();
        Result result = cluster("format --from-image " + folder.resolve("image"));
        assertThat(result.status()).isEqualTo(1);
        assertThat(result.err()).contains("nothing was formatted");
        assertThat(asked()).hasSize(1).first().asString().startsWith("CliMain quorum check-image ");
        Files.delete(folder.resolve("asked"));
        assertThat(files()).isEqualTo(before);
    }

    /** Controllers that were formatted as founders are marked before the first of them receives the image. */
    @Test
    void interruptedNewQuorumDoesNotStartEmpty() throws Exception {
        Files.writeString(folder.resolve("image"), "");
        answer("check-image", "");
        answer("format", "");
        for (int id : new int[] {101, 102}) {
            Path directory = Files.createDirectories(data.resolve("c" + id));
            Files.writeString(directory.resolve("meta.properties"), "");
        }
        Result result = cluster("format --from-image " + folder.resolve("image"));
        assertThat(result.status()).isEqualTo(1);
        assertThat(asked()).hasSize(4);
        assertThat(asked().get(1)).startsWith("FormatMain format").contains("--awaiting-image", "node-104");
        assertThat(asked().get(2)).startsWith("FormatMain format").doesNotContain("--awaiting-image");
        assertThat(asked().get(3)).startsWith("CliMain quorum new-quorum");
        assertThat(data.resolve("c101/quorum.awaiting-image")).exists();
        assertThat(data.resolve("c102/quorum.awaiting-image")).exists();
    }

    /** A stand-in for ssh gives its last argument to a shell, as sshd does. */
    @Test
    void controllersOnOtherMachinesAreMarkedToo() throws Exception {
        script("ssh", "for last; do :; done", "exec sh -c \"$last\"");
        Path far = Files.createDirectories(folder.resolve("far/c105"));
        Files.writeString(far.resolve("meta.properties"), "");
        Files.createDirectories(folder.resolve("there/current"));
        Files.createSymbolicLink(folder.resolve("there/current/bin"), ROOT.resolve("scripts"));
        Files.write(
                inventory,
                List.of(
                        "host 192.0.2.1 install=" + folder.resolve("there") + " data=" + far.getParent(),
                        "101 controller 127.0.0.1 1 c101",
                        "105 controller 192.0.2.1 2 c105"));
        Files.writeString(folder.resolve("image"), "");
        answer("check-image", "");
        answer("format", "");
        Result result = cluster("format --from-image " + folder.resolve("image"));
        assertThat(result.status()).isEqualTo(1);
        assertThat(asked()).last().asString().startsWith("CliMain quorum new-quorum");
        assertThat(far.resolve("quorum.awaiting-image")).exists();
    }

    @Test
    void systemdUnitNamesTheJavaFromThePath() throws Exception {
        environment.put("JAVA_HOME", "");
        Result result = cluster("unit 1");
        assertThat(result.status()).as(result.err()).isZero();
        assertThat(result.out()).contains("Environment=\"JAVA_HOME=" + folder.resolve("jdk") + "\"\n");
    }

    /** The files of a killed process are deleted before the next process writes any, because the disk may be full. */
    @Test
    void nodeStartsWithEmptyTemporaryFolderAndNoReserve() throws Exception {
        script(
                "java",
                "case \"$*\" in *-version*) echo 'openjdk version \"25.0.1\"' >&2; exit 0 ;; esac",
                "echo \"$ROCKSDB_SHAREDLIB_DIR $*\" >>'" + folder + "/asked'",
                "exit 9");
        Path own = Files.createDirectories(data.resolve("tmp/node-1"));
        Files.writeString(own.resolve("librocksdbjni-linux64.so"), "");
        Path reserve = Files.createDirectories(data.resolve("b1")).resolve("disk.reserve");
        Files.writeString(reserve, "");
        cluster("start 1");
        assertThat(asked())
                .filteredOn(call -> call.contains("BrokerMain"))
                .singleElement()
                .satisfies(call -> assertThat(call).startsWith(own + " ").contains("-Djava.io.tmpdir=" + own + " "));
        assertThat(own).isEmptyDirectory();
        assertThat(reserve).doesNotExist();
    }

    @Test
    void interruptedFirstFormatCanBeRepeated() throws Exception {
        Files.delete(data.resolve("cluster.id"));
        Files.delete(data.resolve("cluster.started"));
        answer("random-cluster-id", CLUSTER + "\n");
        assertThat(cluster("format").status()).isEqualTo(1);
        answer("random-cluster-id", "another\n");
        answer("format", "");
        Result repeated = cluster("format");
        assertThat(repeated.status()).as(repeated.err()).isZero();
        assertThat(asked()).last().asString().contains("--cluster-id " + CLUSTER, "--ignore-formatted");
        assertThat(data.resolve("cluster.id")).hasContent(CLUSTER);
        // After a complete format, a blank directory may have lost its data, so it is not formatted silently any more.
        cluster("format");
        assertThat(asked())
                .last()
                .asString()
                .contains("--cluster-id " + CLUSTER)
                .doesNotContain("--ignore-formatted");
        cluster("format");
        assertThat(asked()).last().asString().doesNotContain("--ignore-formatted");
    }

    /** A user who has only the tarball finds every file that its pages, scripts and messages name. */
    @Test
    void tarballContainsAllFilesThatItsPagesName() throws Exception {
        Path jar = Files.write(folder.resolve("some.jar"), new byte[0]);
        Path tarball = folder.resolve("out.tar.gz");
        run(Map.of("TIDEMARK_CLASSPATH", jar.toString()), ROOT.resolve("scripts/dist.sh"), "--out", tarball);
        Path unpacked = Files.createDirectory(folder.resolve("unpacked"));
        run(Map.of(), "-c", "tar -xzf '" + tarball + "' -C '" + unpacked + "' --strip-components=1");
        Links links = new Links(new Tree(unpacked));
        List<Path> shipped = new Tree(unpacked).files();
        List<Path> code = new Tree(ROOT)
                .files().stream()
                        .filter(file -> file.toString().contains("/src/main/"))
                        .toList();
        assertThat(links.broken()).isEmpty();
        assertThat(links.missingFor(shipped)).isEmpty();
        assertThat(links.missingFor(code)).isEmpty();
        Pattern name = Pattern.compile("(?<![\\w/])(bin|config)/[\\w/-]+\\.(sh|properties|conf|ya?ml)");
        assertThat(shipped.stream()
                        .filter(file -> file.toString().endsWith(".md"))
                        .flatMap(page -> name.matcher(Tree.read(page)).results()))
                .isNotEmpty()
                .allSatisfy(file -> assertThat(unpacked.resolve(file.group())).exists());
        assertThat(unpacked.resolve("README.md"))
                .content()
                .contains("bin/tidemark standalone", "## Documentation")
                .doesNotContain("scripts/tidemark");
        assertThat(run(Map.of(), unpacked.resolve("bin/drill.sh"), "--help")).contains("usage: bin/drill.sh");
        assertThat(run(Map.of(), unpacked.resolve("bin/cluster.sh"), "--help")).contains("usage: bin/cluster.sh");
    }

    private String run(Map<String, String> more, Object... words) throws Exception {
        List<String> command = new ArrayList<>(List.of("bash"));
        Stream.of(words).map(Object::toString).forEach(command::add);
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().putAll(more);
        Process process = builder.start();
        String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(out).isZero();
        return out;
    }

    @ParameterizedTest
    @ValueSource(strings = {"--no-such-option", "no-such-command", "--dir", "--node", "--inventory", ""})
    void metadataLogToolExitsWithTwoOnWrongUsage(String argument) throws Exception {
        List<String> words = new ArrayList<>(
                List.of("bash", ROOT.resolve("scripts/metadata-log.sh").toString()));
        words.addAll(argument.isEmpty() ? List.of() : List.of(argument));
        ProcessBuilder builder = new ProcessBuilder(words).redirectErrorStream(true);
        builder.environment().put("TIDEMARK_CLASSPATH", System.getProperty("java.class.path"));
        Process process = builder.start();
        assertThat(new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .isNotEmpty();
        assertThat(process.waitFor()).isEqualTo(2);
    }
}
