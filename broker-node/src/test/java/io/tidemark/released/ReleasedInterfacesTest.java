package io.tidemark.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.app.NodeClasses;
import io.tidemark.config.BrokerConfig;
import io.tidemark.config.ConfigReader;
import io.tidemark.config.ControllerConfig;
import io.tidemark.drill.plan.DrillReader;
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
 * Checks that programs written against a release keep working. The resources in {@code released/} say what each release
 * offered; they were recorded from its sources and from its running nodes. If this test fails, mend the product and leave
 * those files as they are.
 *
 * <p>To add a release:
 *
 * <ol>
 *   <li>Append its commit to {@code releases.txt}.
 *   <li>Add its new commands, flags, pages and inventories to {@code calls.txt} and {@code session.txt}, below a line
 *       {@code since COMMIT}. Slow steps go into {@code commands.txt} or {@code copies.txt}, for
 *       {@link ReleasedCommandsTest}.
 *   <li>Run {@code mvn -Dtest=ReleasedInterfacesTest -Dreleased.record=COMMIT test}. It runs the steps with the release,
 *       writes the folder {@code released/COMMIT}, and then checks these sources as usual.
 *   <li>Set {@link Release#LAST}, and give the upgrade from the previous release a test in the ring "long".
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

    static List<String> releases() throws IOException {
        return Build.linesOf(Build.RELEASED.resolve("releases.txt"));
    }

    @BeforeAll
    static void recordIfAsked(@TempDir Path work) throws Exception {
        String release = System.getProperty("released.record");
        if (release != null) {
            new Recorder(release, releases(), work).record();
        }
    }

    private static Path file(String release, String name) {
        return Build.RELEASED.resolve(release).resolve(name);
    }

    private static Build thisBuild() throws IOException {
        return new Build(ROOT, NodeClasses.environment(), releases());
    }

    @ParameterizedTest
    @MethodSource("releases")
    void scriptsKeepTheirPaths(String release) throws Exception {
        assertThat(Build.linesOf(file(release, "scripts.txt"))).isNotEmpty().allSatisfy(script -> {
            Build.Result help = thisBuild().bash(script + " --help", work);
            assertThat(help.status()).as(help.err()).isZero();
            assertThat(help.out()).contains("usage: " + script);
            Path moved = ROOT.resolve("scripts/dev").resolve(Path.of(script).getFileName());
            if (Files.exists(moved)) {
                assertThat(ROOT.resolve(script).toRealPath()).isEqualTo(moved.toRealPath());
            }
        });
    }

    @Test
    void scriptsAcceptTheirCommandsFlagsAndInventories() throws Exception {
        answersAsTheReleases("calls.txt", work);
        String calls = Files.readString(Build.RELEASED.resolve("calls.txt"));
        for (String release : releases()) {
            try (Stream<Path> files = Files.list(Build.RELEASED.resolve(release))) {
                assertThat(files.map(file -> file.getFileName().toString()).filter(name -> name.endsWith(".conf")))
                        .isNotEmpty()
                        .allMatch(
                                name -> calls.contains("inventory " + release + "/" + name), "has a step in calls.txt");
            }
        }
    }

    @Test
    void clusterAnswersWithItsStatusesFieldsRoutesMetricsAndKeys() throws Exception {
        answersAsTheReleases("session.txt", work);
    }

    /** Covers the fields of states that the session does not reach, such as damage or a running reassignment. */
    @ParameterizedTest
    @MethodSource("releases")
    void sourcesKeepTheNamesOfAllFields(String release) throws Exception {
        String fields = thisBuild().bash("fields-in-sources", work).out();
        assertThat(Build.linesOf(file(release, "fields.txt")))
                .isNotEmpty()
                .isSubsetOf(fields.lines().toList());
    }

    @Test
    void commandKeepsItsSubcommandsAndOptions() throws IOException {
        assertNothingIsLost(Offer.ofReleases(releases(), "options.txt"), Declared.options(ROOT));
    }

    @Test
    void chartKeepsItsValues() throws IOException {
        assertNothingIsLost(Offer.ofReleases(releases(), "values.txt"), Declared.chartValues(ROOT));
    }

    @Test
    void junitApiKeepsItsMethodsConstantsAndDefaults() throws Exception {
        assertNothingIsLost(
                Offer.ofReleases(releases(), "junit.txt"),
                Declared.junit(getClass().getClassLoader()));
    }

    /** Covers the objects that no session reaches. Each release has passed this test, so the last one has all fields. */
    @Test
    void objectsOfTheConsoleKeepTheirFields() throws IOException {
        List<List<String>> objects = Declared.consoleObjects(ROOT).stream()
                .map(line -> List.of(line.split(" ")))
                .toList();
        assertThat(Build.linesOf(file(Release.LAST, "console-objects.txt")))
                .isNotEmpty()
                .filteredOn(line -> objects.stream().noneMatch(fields -> fields.containsAll(List.of(line.split(" ")))))
                .as("released objects that have lost a field")
                .isEmpty();
    }

    static void answersAsTheReleases(String fileOfSteps, Path work) throws Exception {
        Offer released = Offer.ofReleases(releases(), fileOfSteps);
        try (Steps steps = new Steps(thisBuild(), work)) {
            assertNothingIsLost(released, steps.run(fileOfSteps, released));
        }
    }

    @ParameterizedTest
    @MethodSource("releases")
    void mainClassesKeepTheirNamesAndFlags(String release) throws IOException {
        Offer released = Offer.read(file(release, "mains.txt"));
        assertNothingIsLost(released, Mains.of(released.headings(), getClass().getClassLoader()));
    }

    @ParameterizedTest
    @MethodSource("releases")
    void nodesReadTheirKeys(String release) throws IOException {
        readsKeys(file(release, "broker.properties"), BrokerConfig::from);
        readsKeys(file(release, "controller.properties"), ControllerConfig::from);
        readsKeys(file(release, "standalone.properties"), BrokerConfig::from);
        readsKeys(file(release, "standalone.properties"), ControllerConfig::from);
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

    @ParameterizedTest
    @MethodSource("releases")
    void drillFilesAreRead(String release) throws IOException {
        String[] drills = Files.readString(file(release, "drills.yaml")).split("(?m)^---\n", -1);
        assertThat(List.of(drills).subList(1, drills.length))
                .isNotEmpty()
                .allSatisfy(drill -> assertThat(drill)
                        .contains("name: " + DrillReader.read(release, drill).name() + "\n"));
    }

    private static void assertNothingIsLost(Offer released, Offer offered) {
        assertThat(released.headings()).isNotEmpty();
        List<String> lost = released.without(offered).lines();
        assertThat(lost)
                .withFailMessage("A release offered these names, and this build does not:%n%s", String.join("\n", lost))
                .isEmpty();
    }
}
