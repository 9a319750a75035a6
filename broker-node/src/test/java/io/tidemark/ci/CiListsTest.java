package io.tidemark.ci;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.ci.plan.Catalog;
import io.tidemark.ci.plan.Entry;
import io.tidemark.ci.plan.TestSources;
import io.tidemark.drill.plan.Drill;
import io.tidemark.drill.plan.DrillReader;
import io.tidemark.drill.plan.FileSystemType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the lists that {@code .ci/run} reads: the parts of the ring long, the subjects, and unsteady tests. */
@Tag("core")
@Tag("repository")
class CiListsTest {
    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    private static final int MOST_UNSTEADY = 5;
    private static final int LEAST_WORDS_OF_A_REASON = 5;

    /** Words in the names of tests of lost, duplicated or wrong data. A reader must recognize the others. */
    private static final Pattern ABOUT_DATA = Pattern.compile(
            "(?i)los[est]|duplicat|once|surviv|identical|diverg|acknowledg|damage|unclean|failover|faults|upgrade"
                    + "|idempot|transaction|txn|compact|eligible");

    private static TestSources sources;
    private static Catalog catalog;

    @BeforeAll
    static void readSources() throws IOException {
        sources = new TestSources(ROOT);
        catalog = new Catalog(ROOT);
    }

    private static boolean isIn(String ring, String name) {
        return sources.ringsOf(name).contains(ring);
    }

    private static List<List<String>> entries(String list) throws IOException {
        return Entry.linesOf(ROOT.resolve(list));
    }

    /** Returns the entries of that kind in all parts, without part and kind. */
    private static List<String> inParts(String kind) {
        return catalog.entries().stream()
                .filter(entry -> entry.kind().equals(kind))
                .map(entry -> String.join(" ", entry.words()))
                .toList();
    }

    @Test
    void everyLongClassIsInOnePart() throws IOException {
        assertThat(inParts("test"))
                .as("the classes in .ci/parts.txt")
                .containsExactlyInAnyOrderElementsOf(sources.names().stream()
                        .filter(name -> isIn("long", name))
                        .toList());
    }

    @Test
    void everyShippedDrillIsInOnePartWithTheSoftwareThatItNeeds() throws IOException {
        List<String> shipped = new ArrayList<>();
        try (Stream<Path> files = Files.list(ROOT.resolve("config/drills"))) {
            for (Path file : files.toList()) {
                Drill drill = DrillReader.read(file.toString(), Files.readString(file));
                shipped.add(drill.name()
                        + (drill.cutsNetworks() ? " hosts" : "")
                        + (drill.needsFuse() ? " slow-disks" : "")
                        + (drill.cluster().diskMb().isEmpty() && drill.soak().isEmpty() ? "" : " small-disks")
                        + (drill.tier().isPresent() || drill.soak().isPresent() ? " seaweedfs" : "")
                        + (drill.jumpsClocks() ? " faketime" : "")
                        + (drill.cutsPower() ? " power-cuts" : "")
                        + (drill.cluster().fileSystem() == FileSystemType.XFS ? " xfs" : ""));
            }
        }
        assertThat(inParts("drill")).as("the drills in .ci/parts.txt").containsExactlyInAnyOrderElementsOf(shipped);
    }

    @Test
    void kafkasTestsAndTheLibrariesAreInAPart() throws IOException {
        assertThat(inParts("script")).contains("conformance.sh --ci", "ecosystem.sh");
    }

    @Test
    void everyEntryHasAKnownKindAndNoPartIsEmpty() throws IOException {
        List<List<String>> entries = entries(".ci/parts.txt");
        assertThat(entries).extracting(words -> words.get(1)).containsOnly("test", "drill", "script");
        List<Integer> parts = entries.stream()
                .map(words -> Integer.valueOf(words.get(0)))
                .distinct()
                .toList();
        assertThat(parts).isEqualTo(IntStream.range(0, parts.size()).boxed().toList());
    }

    @Test
    void quickstartAndUpgradeAreInEveryRun() throws IOException {
        assertThat(entries(".ci/parts.txt"))
                .contains(List.of("0", "test", "QuickstartScriptTest"), List.of("0", "test", "UpgradeTest"));
    }

    @Test
    void everyEntryAndEveryJavaFileHasASubject() throws IOException {
        assertThat(catalog.entries())
                .filteredOn(entry -> catalog.subjectsOf(entry).isEmpty())
                .isEmpty();
        for (String module : List.of("shared-model", "metadata-quorum", "broker-node")) {
            try (Stream<Path> files = Files.walk(ROOT.resolve(module).resolve("src"))) {
                assertThat(files.map(file -> ROOT.relativize(file).toString())
                                .filter(file -> file.endsWith(".java")
                                        && catalog.subjects().of(file).isEmpty()))
                        .as("the files that no pattern of .ci/subjects.txt finds")
                        .isEmpty();
            }
        }
    }

    @Test
    void noSubjectHidesTheNameOfAnEntry() {
        assertThat(catalog.entries())
                .noneMatch(entry -> catalog.subjects().named(entry.name()).isPresent());
    }

    @Test
    void subjectHasItsTestsOfAllRingsAndItsDrills() {
        Catalog.Selection mirror = catalog.select("mirror");
        assertThat(mirror.shortTests())
                .contains("MirrorDecisionsTest", "SourceFetchersTest")
                .doesNotContain("MirrorSeedsTest");
        assertThat(mirror.entries())
                .extracting(Entry::name)
                .contains("MirrorSeedsTest", "KafkaSourceTest", "move-in", "twin-switch")
                .doesNotContain("leader-killed", "TierSeedsTest");
    }

    @ParameterizedTest
    @CsvSource({
        "IsrRulesTest, git",
        "leader-killed, git",
        "store-down, git seaweedfs",
        "HelmChartTest, git helm",
        "DisksInBrowserTest, browser browser-driver git"
    })
    void onlyTheNeededSoftwareIsInstalled(String name, String software) {
        assertThat(String.join(" ", catalog.softwareOf(catalog.select(name)))).isEqualTo(software);
    }

    @Test
    void fewTestsMayRunAgain() throws IOException {
        List<List<String>> unsteady = entries(".ci/unsteady.txt");
        assertThat(unsteady).hasSizeLessThanOrEqualTo(MOST_UNSTEADY);
        for (List<String> words : unsteady) {
            assertThat(objection(words)).as(".ci/unsteady.txt: %s", words).isNull();
        }
    }

    @Test
    void onlyAnExistingTestWithAReasonAndNotAboutDataMayRunAgain() throws IOException {
        String reason = " the machine may pause for longer";
        assertThat(objection("CiRunTest#optionsSelectWhatRuns" + reason)).isNull();
        assertThat(objection("org.apache.kafka.tools.TopicCommandTest" + reason))
                .isNull();
        assertThat(objection("CiRunTest#optionsSelectWhatRuns unsteady")).isEqualTo("no reason");
        assertThat(objection("RingsTest#unknown" + reason)).isEqualTo("no such test");
        assertThat(objection("RingsTest" + reason)).isEqualTo("no such test");
        assertThat(objection("CiListsTest#fewTestsMayRunAgain" + reason)).isEqualTo("in the ring core");
        assertThat(objection("RandomFaultsTest#acknowledgedRecordsSurviveAndReplicasEndIdentical" + reason))
                .isEqualTo("about data");
    }

    private static String objection(String entry) throws IOException {
        return objection(List.of(entry.split(" ")));
    }

    /** Returns why this entry must not be on the list of unsteady tests, or null. */
    private static String objection(List<String> words) throws IOException {
        String test = words.get(0);
        String[] parts = test.split("#");
        boolean exists = parts.length == 2
                ? sources.textOf(parts[0]).contains(" " + parts[1] + "(")
                : entries("scripts/dev/conformance/ci.txt").contains(List.of(test));
        if (!exists) {
            return "no such test";
        } else if (parts.length == 2 && isIn("core", parts[0])) {
            return "in the ring core";
        } else if (ABOUT_DATA.matcher(test).find()) {
            return "about data";
        }
        return words.size() > LEAST_WORDS_OF_A_REASON ? null : "no reason";
    }
}
