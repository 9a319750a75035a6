package io.tidemark.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.config.BrokerConfig;
import io.tidemark.config.ConfigReader;
import io.tidemark.config.ControllerConfig;
import io.tidemark.drill.plan.DrillReader;
import io.tidemark.server.NodeClasses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that programs which follow the manual of the last release keep working. The folder of its commit in {@code released/}
 * says what it offered; that was recorded from its sources and from its running nodes. If this test fails, mend the product and
 * leave those files as they are.
 *
 * <p>After a release:
 *
 * <ol>
 *   <li>Set {@link Release#LAST}, and freeze its data as {@link StoredDataTest} says.
 *   <li>Add its new commands, flags, pages and inventories to {@code calls.txt} and {@code session.txt}. Slow steps go into
 *       {@code commands.txt} or {@code copies.txt}, for {@link ReleasedCommandsTest}.
 *   <li>Run {@code mvn -Dtest=ReleasedInterfacesTest -Dreleased.record=true test}. It runs the steps with the release,
 *       writes its folder, and then checks these sources as usual.
 *   <li>Move the node files and inventories of the previous folder to {@code stored/}, and delete the rest.
 * </ol>
 */
@Tag("long")
class ReleasedInterfacesTest {
    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();

    /** No key of single sign-on is valid without these. */
    private static final Map<String, String> SINGLE_SIGN_ON = Map.of(
            "console.oidc.issuer", "https://login.example.com",
            "console.oidc.client.id", "console",
            "console.listener", "SASL_PLAINTEXT",
            "listeners", "PLAINTEXT://:9092,SASL_PLAINTEXT://:9093",
            "sasl.enabled.mechanisms", "OAUTHBEARER");

    @TempDir
    Path work;

    @BeforeAll
    static void recordIfAsked(@TempDir Path work) throws Exception {
        if (Boolean.getBoolean("released.record")) {
            new Recorder(work).record();
        }
    }

    private static Build thisBuild() throws IOException {
        return new Build(ROOT, NodeClasses.environment());
    }

    @Test
    void scriptsKeepTheirPaths() throws Exception {
        assertThat(Build.linesOf(Build.RECORDED.resolve("scripts.txt")))
                .isNotEmpty()
                .allSatisfy(script -> {
                    Build.Result help = thisBuild().bash(script + " --help", work);
                    assertThat(help.status()).as(help.err()).isZero();
                    // Two scripts only start their command, which has its help in Java.
                    String command = script.replaceFirst("scripts/(log|metadata).*", "tidemark $1");
                    assertThat(help.out()).containsIgnoringCase("usage: " + command);
                });
    }

    @Test
    void scriptsAcceptTheirCommandsFlagsAndInventories() throws Exception {
        answersAsTheRelease("calls.txt", work);
        String calls = Files.readString(Build.RELEASED.resolve("calls.txt"));
        for (Path folder : shippedFiles()) {
            try (Stream<Path> files = Files.list(folder)) {
                assertThat(files.filter(file -> file.toString().endsWith(".conf")))
                        .isNotEmpty()
                        .allMatch(
                                file -> calls.contains("inventory " + Build.RELEASED.relativize(file)),
                                "has a step in calls.txt");
            }
        }
    }

    @Test
    void clusterAnswersWithItsStatusesFieldsRoutesMetricsAndKeys() throws Exception {
        answersAsTheRelease("session.txt", work);
    }

    /** Covers the fields of states that the session does not reach, such as damage or a running reassignment. */
    @Test
    void sourcesKeepTheNamesOfAllFields() throws Exception {
        String fields = thisBuild().bash("fields-in-sources", work).out();
        assertThat(Build.linesOf(Build.RECORDED.resolve("fields.txt")))
                .isNotEmpty()
                .isSubsetOf(fields.lines().toList());
    }

    @Test
    void commandKeepsItsSubcommandsAndOptions() throws IOException {
        assertNothingIsLost(Offer.recorded("options.txt"), Declared.options(ROOT));
    }

    @Test
    void chartKeepsItsValues() throws IOException {
        assertNothingIsLost(Offer.recorded("values.txt"), Declared.chartValues(ROOT));
    }

    @Test
    void junitApiKeepsItsMethodsConstantsAndDefaults() throws Exception {
        assertNothingIsLost(
                Offer.recorded("junit.txt"), Declared.junit(getClass().getClassLoader()));
    }

    /** Covers the objects that no session reaches. */
    @Test
    void objectsOfTheConsoleKeepTheirFields() throws IOException {
        List<List<String>> objects = Declared.consoleObjects(ROOT).stream()
                .map(line -> List.of(line.split(" ")))
                .toList();
        assertThat(Build.linesOf(Build.RECORDED.resolve("console-objects.txt")))
                .isNotEmpty()
                .filteredOn(line -> objects.stream().noneMatch(fields -> fields.containsAll(List.of(line.split(" ")))))
                .as("released objects that have lost a field")
                .isEmpty();
    }

    static void answersAsTheRelease(String fileOfSteps, Path work) throws Exception {
        Offer released = Offer.recorded(fileOfSteps);
        try (Steps steps = new Steps(thisBuild(), work)) {
            assertNothingIsLost(released, steps.run(fileOfSteps, released));
        }
    }

    /** Returns the folders with the node files and the inventories that each release has shipped. */
    static List<Path> shippedFiles() throws IOException {
        try (Stream<Path> stored = Files.list(StoredCluster.ARCHIVES.toAbsolutePath())) {
            return Stream.concat(stored.filter(Files::isDirectory), Stream.of(Build.RECORDED))
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("shippedFiles")
    void nodesReadTheirKeys(Path folder) throws IOException {
        readsKeys(folder.resolve("broker.properties"), BrokerConfig::from);
        readsKeys(folder.resolve("controller.properties"), ControllerConfig::from);
        readsKeys(folder.resolve("standalone.properties"), BrokerConfig::from);
        readsKeys(folder.resolve("standalone.properties"), ControllerConfig::from);
    }

    /** Reads the file as it was shipped, and again with each key that it shows as a comment. No key may be ignored. */
    private static void readsKeys(Path file, Consumer<ConfigReader> node) throws IOException {
        Map<String, String> shipped = new HashMap<>();
        Build.linesOf(file).forEach(line -> put(shipped, line));
        assertThat(Files.readAllLines(file)).isNotEmpty().allSatisfy(line -> {
            Map<String, String> values = new HashMap<>(shipped);
            if (line.startsWith("#console.oidc.")) {
                values.putAll(SINGLE_SIGN_ON);
            } else if (line.startsWith("#remote.log.storage.system.enable")) {
                values.put("remote.log.storage.url", "file:///mnt/cold");
            }
            put(values, line.replaceFirst("^#", ""));
            ConfigReader reader = new ConfigReader(file.toString(), values);
            node.accept(reader);
            assertThat(reader.warnings()).isEmpty();
        });
    }

    private static void put(Map<String, String> values, String line) {
        String[] parts = line.split("=", 2);
        values.put(parts[0], parts[1]);
    }

    @Test
    void drillFilesAreRead() throws IOException {
        String[] drills =
                Files.readString(Build.RECORDED.resolve("drills.yaml")).split("(?m)^---\n", -1);
        // A drill may be like another one, which must lie beside it.
        Map<String, String> byName = new HashMap<>();
        for (String drill : List.of(drills).subList(1, drills.length)) {
            String name = drill.replaceFirst("(?sm).*?^name: (\\S+)$.*", "$1");
            Files.writeString(work.resolve(name + ".yaml"), drill);
            byName.put(name, drill);
        }
        assertThat(byName)
                .isNotEmpty()
                .allSatisfy((name, drill) -> assertThat(
                                DrillReader.read(work.resolve(name + ".yaml").toString(), drill)
                                        .name())
                        .isEqualTo(name));
    }

    private static void assertNothingIsLost(Offer released, Offer offered) {
        assertThat(released.headings()).isNotEmpty();
        List<String> lost = released.without(offered).lines();
        assertThat(lost)
                .withFailMessage("A release offered these names, and this build does not:%n%s", String.join("\n", lost))
                .isEmpty();
    }
}
