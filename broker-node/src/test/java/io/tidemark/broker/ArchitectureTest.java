package io.tidemark.broker;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.name;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaPackage;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchRule;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.partition.Turn;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks which package may use which, and that the replica and the rules of transactions are pure: no I/O, thread,
 * clock, random number, logger or vendor's type.
 */
@Tag("cluster")
class ArchitectureTest {
    private static final String ALL = "io.tidemark.";
    private static final String BROKER = ALL + "broker.";
    private static final String API = BROKER + "api.";
    private static final String QUORUM = ALL + "quorum.";
    private static final String TOOLS = ALL + "tools";
    private static final String CONSOLE = ALL + "console";
    private static final String DRILL = ALL + "drill";
    private static final String[] PURE = {
        "io.tidemark.model",
        "io.tidemark.model.metadata",
        "java.lang",
        "java.lang.invoke",
        "java.lang.runtime",
        "java.util",
        "java.util.function",
        "java.util.stream",
        "org.organicdesign.fp.."
    };

    /** Also leaves out tests in jars, which ArchUnit's own option does not recognize: Maven packs the modules. */
    private static final ImportOption NO_TESTS =
            location -> new ImportOption.DoNotIncludeTests().includes(location) && !location.contains("-tests.jar");

    private static JavaClasses brokerClasses = new ClassFileImporter()
            .withImportOption(NO_TESTS)
            .importPackages(
                    "io.tidemark.broker",
                    TOOLS,
                    DRILL,
                    CONSOLE,
                    ALL + "cli",
                    ALL + "json",
                    ALL + "junit",
                    ALL + "schema",
                    ALL + "store",
                    ALL + "mirror",
                    ALL + "defaults",
                    ALL + "backup");

    /** Leaves out the name under which the first release started {@code FormatMain}. */
    private static JavaClasses sharedClasses = new ClassFileImporter()
            .withImportOption(location -> !location.contains("/model/config/FormatMain"))
            .withImportOption(NO_TESTS)
            .importPackages(ALL + "config", ALL + "model", ALL + "node", ALL + "tls");

    private static JavaClasses controllerClasses =
            new ClassFileImporter().withImportOption(NO_TESTS).importPackages("io.tidemark.quorum");

    /** The packages of a broker. Each uses only those after it. */
    private static final List<String> LAYERS = List.of(
            "app",
            "health",
            "api",
            "mirror",
            "coordinator",
            "net",
            "disks",
            "partition",
            "latency",
            "controllers",
            "security",
            "storage",
            "core");

    /** The released names of the main classes of two tools and of the drills. */
    private static final List<String> ENTRY_POINTS = List.of("inspect", "secure", "drill");

    /** The packages that run partitions, for those above. */
    private static final List<String> PARTITIONS = List.of(
            "partition",
            "partition.loop",
            "partition.traffic",
            "partition.remote",
            "latency",
            "controllers",
            "core.replica",
            "core.mirror",
            "core.transaction",
            "core.share",
            "core.tier",
            "storage.remote",
            "storage.directory",
            "storage.log",
            "storage.io");

    private static String[] with(List<String> packages, String... others) {
        return Stream.concat(packages.stream(), Stream.of(others)).toArray(String[]::new);
    }

    /** The parts of that door's package hang on what lies below them and do not know the door. */
    private static ArchRule noPartKnows(Class<?> door) {
        return noClasses()
                .that()
                .resideInAPackage(door.getPackageName())
                .and()
                .doNotBelongToAnyOf(door)
                .should()
                .dependOnClassesThat()
                .belongToAnyOf(door);
    }

    /** A core uses only itself, {@link #PURE} and the cores below it. */
    private static void isPure(String core, String... below) {
        classes()
                .that()
                .resideInAPackage(BROKER + core)
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(with(List.of(with(List.of(PURE), below)), BROKER + core))
                .check(brokerClasses);
        nothingImpureOfTheBasics(BROKER + core).check(brokerClasses);
    }

    private static ArchRule nothingImpureOfTheBasics(String from) {
        return noClasses()
                .that()
                .resideInAPackage(from)
                .should()
                .dependOnClassesThat()
                .haveNameMatching("java\\.lang\\.(Thread.*|Process.*|Runtime|InheritableThreadLocal)")
                .orShould()
                .dependOnClassesThat()
                .haveNameMatching("java\\.util\\.(Random|SplittableRandom|UUID|Timer.*|Date|Calendar|Scanner)")
                .orShould()
                .callMethod(Math.class, "random")
                .orShould()
                .callMethod(System.class, "currentTimeMillis")
                .orShould()
                .callMethod(System.class, "nanoTime");
    }

    /** Among the broker's own packages, {@code from} uses only {@code allowed} (and itself). No name includes subpackages. */
    private static ArchRule uses(String from, String... allowed) {
        String[] packages = Stream.of(with(List.of(allowed), from))
                .map(name -> BROKER + name)
                .toArray(String[]::new);
        return noClasses()
                .that()
                .resideInAPackage(BROKER + from)
                .should()
                .dependOnClassesThat(resideInAPackage(BROKER + "*..").and(not(resideInAnyPackage(packages))));
    }

    /**
     * Among the packages below {@code root}, which ends with a dot, {@code from} uses only {@code allowed} (and
     * itself).
     */
    private static ArchRule usesBelow(String root, String from, String... allowed) {
        List<String> packages = new ArrayList<>(List.of(root + from + ".."));
        for (String name : allowed) {
            packages.add(root + name + "..");
        }
        return noClasses()
                .that()
                .resideInAPackage(root + from + "..")
                .should()
                .dependOnClassesThat(
                        resideInAPackage(root + "*..").and(not(resideInAnyPackage(packages.toArray(String[]::new)))));
    }

    /** Classes directly in that package use none of the packages below it. */
    private static ArchRule usesNothingBelow(String name) {
        return noClasses()
                .that()
                .resideInAPackage(name)
                .should()
                .dependOnClassesThat()
                .resideInAPackage(name + ".*..");
    }

    private static ArchRule onlyIn(String used, String... packages) {
        return noClasses()
                .that()
                .resideOutsideOfPackages(packages)
                .should()
                .dependOnClassesThat()
                .resideInAPackage(used);
    }

    /** An interrupt during a read closes the segment's file for all threads, and its partition fails. */
    @Test
    void onlyThreadsThatReadNoServedLogAreInterrupted() {
        noClasses()
                .that()
                .resideInAPackage(BROKER + ".")
                .and()
                .haveNameNotMatching(".*\\.(Authorization|GrpcTransport|HostedCoordinator|LagSampler|NettyTransport"
                        + "|OpenDirectory|PolicyWiring|TierWiring)")
                .should()
                .callMethodWhere(target(name("shutdownNow")))
                .check(brokerClasses);
    }

    @Test
    void replicaIsPure() {
        isPure("core.replica");
    }

    @Test
    void rulesOfTransactionsArePure() {
        isPure("core.transaction");
    }

    @Test
    void rulesOfMirroredPartitionsArePure() {
        isPure("core.mirror", BROKER + "core.replica");
    }

    @Test
    void driverOfMirrorsIsPure() {
        isPure("core.mirror.driver");
    }

    @Test
    void rulesOfTheTierArePure() {
        isPure("core.tier");
    }

    @Test
    void scheduleOfSyncsIsPure() {
        isPure("core.sync");
    }

    @Test
    void rulesOfCutsArePure() {
        isPure("core.cut");
    }

    @Test
    void rulesOfShareGroupsArePure() {
        isPure("core.share");
    }

    @Test
    void eachLayerUsesOnlyThoseBelowIt() {
        for (int i = 0; i < LAYERS.size(); i++) {
            usesBelow(BROKER, LAYERS.get(i), with(LAYERS.subList(i + 1, LAYERS.size())))
                    .check(brokerClasses);
        }
    }

    @Test
    void everyPackageOfTheBrokerBelongsToALayer() {
        assertThat(brokerClasses.getPackage("io.tidemark.broker").getSubpackages())
                .extracting(JavaPackage::getRelativeName)
                .containsExactlyInAnyOrder(with(LAYERS, with(ENTRY_POINTS)));
    }

    @Test
    void brokerPackagesDependOneWay() {
        uses("storage.io").check(brokerClasses);
        uses("storage.disk", "storage.io").check(brokerClasses);
        uses("storage.log", "storage.io").check(brokerClasses);
        uses("storage.directory", "storage.log", "storage.io").check(brokerClasses);
        uses("storage.remote", "storage.log", "storage.io").check(brokerClasses);
        uses("storage.compaction", "storage.remote", "storage.directory", "storage.log", "storage.io")
                .check(brokerClasses);
        uses("storage.scrub", "storage.compaction", "storage.log", "storage.io").check(brokerClasses);
        uses("security.access").check(brokerClasses);
        uses("security.login").check(brokerClasses);
        uses("controllers", "core.replica").check(brokerClasses);
        uses("controllers.link", "controllers").check(brokerClasses);
        uses("partition.traffic", "core.replica", "storage.log").check(brokerClasses);
        uses("partition.remote", "partition.traffic", "core.tier", "storage.remote", "storage.log", "storage.io")
                .check(brokerClasses);
        uses("partition.work", "core.replica").check(brokerClasses);
        uses("partition", with(PARTITIONS, "core.sync", "partition.work", "storage.scrub", "storage.compaction"))
                .check(brokerClasses);
        uses("partition.tier", with(PARTITIONS, "storage.compaction")).check(brokerClasses);
        uses("partition.loop", with(PARTITIONS)).check(brokerClasses);
        uses("disks", with(PARTITIONS)).check(brokerClasses);
        uses("disks.drive", "disks", "partition.loop", "storage.directory", "storage.log", "storage.disk", "storage.io")
                .check(brokerClasses);
        onlyIn(BROKER + "disks.drive", BROKER + "disks.drive", BROKER + "app").check(brokerClasses);
        onlyIn(
                        BROKER + "partition.loop",
                        BROKER + "partition.loop",
                        BROKER + "partition.tier",
                        BROKER + "net..",
                        BROKER + "disks..",
                        BROKER + "coordinator..",
                        BROKER + "mirror..",
                        BROKER + "api..",
                        BROKER + "health..",
                        BROKER + "app..")
                .check(brokerClasses);
        uses("net", "latency", "security.access", "security.login", "partition.loop", "storage.log", "storage.io")
                .check(brokerClasses);
        uses("net.mirror", with(PARTITIONS, "net", "net.peer", "core.mirror")).check(brokerClasses);
        uses("net.quota", "net").check(brokerClasses);
        uses("net.relay", "net", "net.peer", "security.login").check(brokerClasses);
        uses("health.charts", with(PARTITIONS, "net", "net.relay")).check(brokerClasses);
        uses("health.tier", with(PARTITIONS, "core.tier", "partition.remote", "net.relay"))
                .check(brokerClasses);
        uses("latency", "storage.log").check(brokerClasses);
        uses("health.latency", "latency", "api", "net.relay", "security.access").check(brokerClasses);
        uses("health.lag", with(PARTITIONS, "health", "net.relay", "coordinator.group", "api", "security.access"))
                .check(brokerClasses);
        // Both ends of a connection share one transport, and the core's types that it carries.
        uses("net.peer", with(PARTITIONS, "net", "security.login", "storage.scrub"))
                .check(brokerClasses);
        uses("coordinator.state", with(PARTITIONS)).check(brokerClasses);
        // The only adapter to Kafka's group coordinator.
        uses("coordinator.group", with(PARTITIONS, "core.mirror.driver", "coordinator.state"))
                .check(brokerClasses);
        uses("coordinator.transaction", with(PARTITIONS, "coordinator.state", "net.peer"))
                .check(brokerClasses);
        uses("coordinator.share", with(PARTITIONS, "coordinator.state", "coordinator.group", "net", "net.peer"))
                .check(brokerClasses);
        uses("coordinator.cut", with(PARTITIONS, "core.cut", "coordinator.*")).check(brokerClasses);
        for (String api : List.of("api", "api.records", "api.admin", "api.groups", "api.transactions", "api.share")) {
            uses(api, with(PARTITIONS, "api", "security.access", "net", "disks", "mirror", "coordinator.*"))
                    .check(brokerClasses);
        }
        // Reads the state of running parts, and changes nothing.
        uses(
                        "health",
                        with(
                                PARTITIONS,
                                "api",
                                "api.records",
                                "api.share",
                                "disks",
                                "health.charts",
                                "health.tier",
                                "net.relay",
                                "coordinator.share",
                                "coordinator.transaction",
                                "storage.compaction",
                                "storage.scrub"))
                .check(brokerClasses);
    }

    @Test
    void toolsUseOnlyTheStorageOfABroker() {
        onlyIn(TOOLS + "..", TOOLS + "..", BROKER + "inspect", BROKER + "secure")
                .check(brokerClasses);
        noClasses()
                .that()
                .resideInAPackage(TOOLS + "..")
                .should()
                .dependOnClassesThat(resideInAPackage(BROKER + "*..").and(not(resideInAPackage(BROKER + "storage.."))))
                .check(brokerClasses);
        // Reaches a cluster only as a client does.
        noClasses()
                .that()
                .resideInAPackage(TOOLS + ".secure")
                .should()
                .dependOnClassesThat()
                .resideInAPackage(BROKER + "*..")
                .check(brokerClasses);
    }

    @Test
    void noPartOfAPartitionKnowsTheDoor() {
        noPartKnows(PartitionHost.class).check(brokerClasses);
    }

    @Test
    void apiPackagesDoNotUseEachOther() {
        usesBelow(API, "records").check(brokerClasses);
        usesBelow(API, "admin").check(brokerClasses);
        usesBelow(API, "groups").check(brokerClasses);
        usesBelow(API, "transactions").check(brokerClasses);
        usesNothingBelow(BROKER + "api").check(brokerClasses);
    }

    @Test
    void sharedPackagesDependOneWay() {
        assertThat(sharedClasses).isNotEmpty();
        usesBelow(ALL, "config").check(sharedClasses);
        usesBelow(ALL, "model", "config").check(sharedClasses);
        usesBelow(ALL, "tls", "config").check(sharedClasses);
        usesBelow(ALL, "node", "config", "model", "tls").check(sharedClasses);
    }

    @Test
    void quorumPackagesDependOneWay() {
        assertThat(controllerClasses).isNotEmpty();
        usesBelow(QUORUM, "core").check(controllerClasses);
        usesBelow(QUORUM, "files").check(controllerClasses);
        usesBelow(QUORUM, "ratis", "core", "files").check(controllerClasses);
        usesBelow(QUORUM, "status", "ratis").check(controllerClasses);
        usesBelow(QUORUM, "inspect", "status", "ratis", "files", "core").check(controllerClasses);
        usesBelow(QUORUM, "app", "ratis", "core").check(controllerClasses);
    }

    @Test
    void onlyTheSingleProcessNodeTheConsoleAndBackupsUseTheQuorumModule() {
        onlyIn("io.tidemark.quorum..", BROKER + "app..", CONSOLE + "..", ALL + "backup.create")
                .check(brokerClasses);
    }

    @Test
    void onlyTheAppKnowsTheConsoleWhichReachesRecordsOnlyByRequests() {
        onlyIn(CONSOLE + "..", CONSOLE + "..", BROKER + "app").check(brokerClasses);
        noClasses()
                .that()
                .resideInAPackage(CONSOLE + "..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(BROKER + "app", BROKER + "partition..", BROKER + "storage..")
                .check(brokerClasses);
        List<String> layers = List.of("api", "records", "cluster", "login", "http");
        for (int i = 0; i < layers.size(); i++) {
            usesBelow(CONSOLE + ".", layers.get(i), with(layers.subList(i + 1, layers.size())))
                    .check(brokerClasses);
        }
    }

    @Test
    void commandIsOnlyAClientAndTheTestLibraryNeedsOnlyJunit() {
        usesBelow(
                        ALL,
                        "cli",
                        "config",
                        "model",
                        "node",
                        "tls",
                        "store",
                        "backup",
                        "mirror",
                        "schema",
                        "defaults",
                        "json")
                .check(brokerClasses);
        usesBelow(ALL, "defaults", "model", "node").check(brokerClasses);
        usesBelow(ALL, "mirror", "model", "node", "backup").check(brokerClasses);
        onlyIn(ALL + "cli..", ALL + "cli..").check(brokerClasses);
        onlyIn(ALL + "junit..", ALL + "junit..").check(brokerClasses);
        onlyIn("org.junit..", ALL + "junit").check(brokerClasses);
        classes()
                .that()
                .resideInAPackage(ALL + "junit")
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(ALL + "junit", "java..", "org.junit..", "org.opentest4j")
                .check(brokerClasses);
    }

    /** No subject uses another one or a main class, and neither does {@code common}, so there is no circle. */
    @Test
    void subjectsOfTheCommandShareOnlyCommon() {
        assertThat(brokerClasses.getPackage(ALL + "cli").getSubpackages())
                .isNotEmpty()
                .allSatisfy(subject -> usesBelow(ALL + "cli.", subject.getRelativeName(), "common")
                        .check(brokerClasses));
        onlyIn(ALL + "cli", ALL + "cli").check(brokerClasses);
    }

    @Test
    void schemasAndMappersStandAlone() {
        usesBelow(ALL, "json").check(brokerClasses);
        usesBelow(ALL, "schema", "config", "model", "tls", "json").check(brokerClasses);
        onlyIn("org.apache.avro..", ALL + "schema").check(brokerClasses);
        onlyIn("com.squareup..", ALL + "schema").check(brokerClasses);
    }

    @Test
    void storesStandAlone() {
        usesBelow(ALL, "store").check(brokerClasses);
        onlyIn("software.amazon..", ALL + "store").check(brokerClasses);
    }

    @Test
    void nothingUsesTheDrills() {
        onlyIn(DRILL + "..", DRILL + "..", BROKER + "drill..").check(brokerClasses);
    }

    @Test
    void eachVendorIsUsedInOnePlace() {
        onlyIn("org.rocksdb..", BROKER + "storage.disk..").check(brokerClasses);
        onlyIn("io.netty..", BROKER + "net", BROKER + "net.peer", CONSOLE + ".http")
                .check(brokerClasses);
        onlyIn("org.apache.ratis..", BROKER + "controllers.link..").check(brokerClasses);
        onlyIn("org.apache.kafka.coordinator..", BROKER + "coordinator..", API + "groups..")
                .check(brokerClasses);
        onlyIn("org.apache.kafka.metadata.authorizer..", BROKER + "security.access..", BROKER + "app..")
                .check(brokerClasses);
        onlyIn("org.apache.kafka.image..", BROKER + "coordinator..").check(brokerClasses);
    }

    @Test
    void rulesFindViolations() {
        JavaClasses impure = new ClassFileImporter().importClasses(Impure.class);
        String here = Impure.class.getPackageName();
        assertThat(nothingImpureOfTheBasics(here).evaluate(impure).hasViolation())
                .isTrue();
        assertThat(onlyIn("org.rocksdb..", BROKER + "storage.disk..")
                        .evaluate(impure)
                        .hasViolation())
                .isTrue();
        assertThat(onlyIn(DRILL + "..", DRILL + "..").evaluate(impure).hasViolation())
                .isTrue();
        assertThat(uses("app").evaluate(brokerClasses).hasViolation()).isTrue();
        assertThat(noPartKnows(Turn.class).evaluate(brokerClasses).hasViolation())
                .as("the door knows its parts")
                .isTrue();
        assertThat(usesNothingBelow(here).evaluate(impure).hasViolation()).isTrue();
        assertThat(usesBelow(ALL, "node").evaluate(sharedClasses).hasViolation())
                .isTrue();
    }

    /** A class that breaks the rules. */
    private static final class Impure {
        static long now(
                org.rocksdb.Options options,
                io.tidemark.drill.Verdict verdict,
                io.tidemark.broker.api.ApiHandler handler) {
            return options.hashCode() + verdict.hashCode() + handler.hashCode() + System.nanoTime();
        }
    }

    /** The classes take hundreds of megabytes, which the next tests in this JVM need. */
    @AfterAll
    static void releaseClasses() {
        brokerClasses = null;
        sharedClasses = null;
        controllerClasses = null;
    }
}
