package io.tidemark.broker;

import static io.tidemark.broker.UseRule.in;
import static io.tidemark.broker.UseRule.noCall;
import static io.tidemark.broker.UseRule.noUse;
import static java.util.function.Predicate.not;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.partition.Turn;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Checks which package may use which, and that the replica and the rules of transactions are pure: no I/O, thread,
 * clock, random number, logger or vendor's type.
 */
@Tag("core")
@Tag("repository")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ArchitectureTest {
    private static final String ALL = "io.tidemark.";
    private static final String BROKER = ALL + "broker.";
    private static final String API = BROKER + "api.";
    private static final String QUORUM = ALL + "quorum.";
    private static final String TOOL = ALL + "tool.";
    private static final String COMMON = ALL + "common.";
    private static final String SERVER = ALL + "server";
    private static final String CONSOLE = ALL + "console";
    private static final String CHECK = TOOL + "check";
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

    private static final Predicate<String> IN_SHARED_MODULE =
            in(ALL + "config..", ALL + "model..", ALL + "node..", ALL + "tls..");

    private final List<CompiledClass> brokerClasses = productClasses(not(IN_SHARED_MODULE.or(in(QUORUM + "."))));

    private final List<CompiledClass> sharedClasses = productClasses(IN_SHARED_MODULE);

    private final List<CompiledClass> controllerClasses = productClasses(in(QUORUM + "."));

    /** The packages of this module. Each uses only those after it. */
    private static final List<String> PACKAGES =
            List.of("junit", "drill", "tool", "server", "console", "broker", "common");

    /** The packages of a broker. Each uses only those after it. */
    private static final List<String> LAYERS = List.of(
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
            "storage.journal",
            "storage.io");

    private static String[] with(List<String> packages, String... others) {
        return Stream.concat(packages.stream(), Stream.of(others)).toArray(String[]::new);
    }

    private static List<CompiledClass> productClasses(Predicate<String> wanted) {
        return CompiledClass.ALL.values().stream()
                .filter(type -> !type.isTest() && wanted.test(type.name()))
                .toList();
    }

    private static Predicate<String> matching(String regex) {
        return Pattern.compile(regex).asMatchPredicate();
    }

    /** Returns the names of the packages directly below {@code root}, which ends with a dot. */
    private List<String> packagesBelow(String root) {
        return brokerClasses.stream()
                .map(type -> CompiledClass.packageOf(type.name()))
                .distinct()
                .filter(name -> name.startsWith(root))
                .map(name -> name.substring(root.length()).split("\\.", -1)[0])
                .distinct()
                .toList();
    }

    /** The parts of that door's package hang on what lies below them and do not know the door. */
    private static UseRule noPartKnows(Class<?> door) {
        Predicate<String> ofDoor = name -> name.equals(door.getName()) || name.startsWith(door.getName() + "$");
        return noUse(in(door.getPackageName()).and(not(ofDoor)), ofDoor);
    }

    /** A core uses only itself, {@link #PURE} and the cores below it. */
    private void isPure(String core, String... below) {
        noUse(in(BROKER + core), not(in(with(List.of(with(List.of(PURE), below)), BROKER + core))))
                .check(brokerClasses);
        nothingImpureOfTheBasics(BROKER + core).check(brokerClasses);
    }

    private static UseRule nothingImpureOfTheBasics(String from) {
        String classes = "java\\.lang\\.(Thread.*|Process.*|Runtime|InheritableThreadLocal)"
                + "|java\\.util\\.(Random|SplittableRandom|UUID|Timer.*|Date|Calendar|Scanner)";
        String methods = "java\\.lang\\.(Math\\.random|System\\.(currentTimeMillis|nanoTime))";
        return noUse(in(from), matching(classes)).and(noCall(in(from), matching(methods)));
    }

    /** Among the broker's own packages, {@code from} uses only {@code allowed} (and itself). No name includes subpackages. */
    private static UseRule uses(String from, String... allowed) {
        String[] packages = Stream.of(with(List.of(allowed), from))
                .map(name -> BROKER + name)
                .toArray(String[]::new);
        return noUse(in(BROKER + from), in(BROKER + "*..").and(not(in(packages))));
    }

    /**
     * Among the packages below {@code root}, which ends with a dot, {@code from} uses only {@code allowed} (and
     * itself).
     */
    private static UseRule usesBelow(String root, String from, String... allowed) {
        List<String> packages = new ArrayList<>(List.of(root + from + ".."));
        for (String name : allowed) {
            packages.add(root + name + "..");
        }
        return noUse(in(root + from + ".."), in(root + "*..").and(not(in(packages.toArray(String[]::new)))));
    }

    /** Classes directly in that package use none of the packages below it. */
    private static UseRule usesNothingBelow(String name) {
        return noUse(in(name), in(name + ".*.."));
    }

    private static UseRule onlyIn(String used, String... packages) {
        return noUse(not(in(packages)), in(used));
    }

    /** An interrupt during a read closes the segment's file for all threads, and its partition fails. */
    @Test
    void onlyThreadsThatReadNoServedLogAreInterrupted() {
        Predicate<String> mayInterrupt =
                matching(".*\\.(Authorization|GrpcTransport(\\$Stream)?|HostedCoordinator|LagSampler"
                        + "|NettyTransport|OpenDirectory|PolicyWiring|TierWiring)");
        noCall(in(BROKER + ".", SERVER).and(not(mayInterrupt)), method -> method.endsWith(".shutdownNow"))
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
    void sevenPackagesDependOneWay() {
        assertThat(packagesBelow(ALL)).containsExactlyInAnyOrderElementsOf(PACKAGES);
        for (int i = 0; i < PACKAGES.size(); i++) {
            usesBelow(
                            ALL,
                            PACKAGES.get(i),
                            with(PACKAGES.subList(i + 1, PACKAGES.size()), "quorum", "config", "model", "node", "tls"))
                    .check(brokerClasses);
        }
    }

    @Test
    void benchmarkIsNotPartOfTheProduct() {
        assertThat(productClasses(in(DRILL + ".bench"))).isEmpty();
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
        assertThat(packagesBelow(BROKER)).containsExactlyInAnyOrderElementsOf(LAYERS);
    }

    @Test
    void brokerPackagesDependOneWay() {
        uses("storage.io").check(brokerClasses);
        uses("storage.disk", "storage.io").check(brokerClasses);
        uses("storage.journal", "storage.io").check(brokerClasses);
        uses("storage.log", "storage.journal", "storage.io").check(brokerClasses);
        uses("storage.directory", "storage.log", "storage.journal", "storage.io")
                .check(brokerClasses);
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
        uses(
                        "disks.drive",
                        "disks",
                        "partition.loop",
                        "storage.directory",
                        "storage.log",
                        "storage.journal",
                        "storage.disk",
                        "storage.io")
                .check(brokerClasses);
        onlyIn(BROKER + "disks.drive", BROKER + "disks.drive", SERVER).check(brokerClasses);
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
                        SERVER)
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
        uses("health.rights", "net.relay", "security.access").check(brokerClasses);
        uses("health.watch", "api", "net", "security.access", "partition.traffic", "storage.log")
                .check(brokerClasses);
        uses("health.latency", "latency", "api", "net.relay", "security.access").check(brokerClasses);
        uses("health.hold", with(PARTITIONS, "net.relay", "coordinator.group", "coordinator.state"))
                .check(brokerClasses);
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
        noUse(in(TOOL + "log"), in(BROKER + "*..").and(not(in(BROKER + "storage.."))))
                .check(brokerClasses);
        // Backups also share the fields that Tidemark adds to fetches and to restored batches.
        noUse(
                        in(TOOL + "backup.."),
                        in(BROKER + "*..")
                                .and(not(in(
                                        BROKER + "storage..", BROKER + "partition.traffic", BROKER + "core.replica"))))
                .check(brokerClasses);
        noUse(in(TOOL + "status"), in(BROKER + "*..").and(not(in(BROKER + "health"))))
                .check(brokerClasses);
        // The others reach a cluster only as a client does.
        noUse(in(TOOL + "*..").and(not(in(TOOL + "log", TOOL + "status", TOOL + "backup.."))), in(BROKER + "*.."))
                .check(brokerClasses);
        noUse(in(TOOL + "*.."), in(SERVER, CONSOLE + "..")).check(brokerClasses);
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
        usesBelow(QUORUM, "status", "ratis", "core").check(controllerClasses);
        usesBelow(QUORUM, "inspect", "status", "ratis", "files", "core").check(controllerClasses);
        usesBelow(QUORUM, "app", "inspect", "status", "ratis", "core").check(controllerClasses);
    }

    @Test
    void onlyTheSingleProcessNodeTheConsoleBackupsAndChecksUseTheQuorumModule() {
        onlyIn(
                        "io.tidemark.quorum..",
                        SERVER,
                        CONSOLE + "..",
                        TOOL + "backup.create",
                        CHECK + "..",
                        TOOL + "cli",
                        TOOL + "cli.check",
                        TOOL + "cli.hold",
                        TOOL + "status")
                .check(brokerClasses);
    }

    @Test
    void checksReachNodesOnlyThroughTheirPortsAndTheirRulesArePure() {
        usesBelow(ALL, "tool.check", "config", "model", "node", "common.check", "common.store", "common.json", "quorum")
                .check(brokerClasses);
        usesBelow(ALL, "common.check", "config", "model", "node", "common.store", "common.json")
                .check(brokerClasses);
        usesBelow(CHECK + ".", "rules").check(brokerClasses);
        usesBelow(CHECK + ".", "survey", "rules").check(brokerClasses);
        noUse(in(CHECK + ".rules"), in("java.io", "java.net", "java.nio..")).check(brokerClasses);
        nothingImpureOfTheBasics(CHECK + ".rules").check(brokerClasses);
    }

    @Test
    void onlyTheServerKnowsTheConsoleWhichReachesRecordsOnlyByRequests() {
        onlyIn(CONSOLE + "..", CONSOLE + "..", SERVER).check(brokerClasses);
        noUse(in(CONSOLE + ".."), in(SERVER, BROKER + "partition..", BROKER + "storage.."))
                .check(brokerClasses);
        List<String> layers = List.of("api", "records", "cluster", "login", "http");
        for (int i = 0; i < layers.size(); i++) {
            usesBelow(CONSOLE + ".", layers.get(i), with(layers.subList(i + 1, layers.size())))
                    .check(brokerClasses);
        }
    }

    @Test
    void commandIsOnlyAClientAndTheTestLibraryNeedsOnlyJunit() {
        usesBelow(ALL, "common.defaults", "model", "node").check(brokerClasses);
        usesBelow(ALL, "tool.mirror", "model", "node", "common.client").check(brokerClasses);
        onlyIn(TOOL + "cli..", TOOL + "cli..").check(brokerClasses);
        onlyIn(ALL + "junit..", ALL + "junit..").check(brokerClasses);
        onlyIn("org.junit..", ALL + "junit").check(brokerClasses);
        noUse(in(ALL + "junit"), not(in(ALL + "junit", "java..", "org.junit..", "org.opentest4j")))
                .check(brokerClasses);
    }

    /** No subject uses another one or a main class, and neither does {@code common}, so there is no circle. */
    @Test
    void subjectsOfTheCommandShareOnlyCommon() {
        assertThat(packagesBelow(TOOL + "cli."))
                .isNotEmpty()
                .allSatisfy(
                        subject -> usesBelow(TOOL + "cli.", subject, "common").check(brokerClasses));
        onlyIn(TOOL + "cli", TOOL + "cli").check(brokerClasses);
    }

    @Test
    void plannerOfApplyIsPure() {
        Predicate<String> pure = in(TOOL + "apply").and(not(matching(".*\\.(DefinitionFiles|Passwords|Documents)")));
        noUse(pure, in("java.io", "java.net", "java.nio.file..", "org.apache.kafka.clients.."))
                .check(brokerClasses);
        nothingImpureOfTheBasics(TOOL + "apply").check(brokerClasses);
    }

    @Test
    void judgeOfApplicationsIsPure() {
        noUse(
                        in(TOOL + "watch.judge"),
                        in(TOOL + "watch", "java.io", "java.net", "java.nio..", "org.apache.kafka.clients.."))
                .check(brokerClasses);
        nothingImpureOfTheBasics(TOOL + "watch.judge").check(brokerClasses);
    }

    @Test
    void clientPackageLiesBelowAllTools() {
        usesBelow(ALL, "common.client", "model", "node").check(brokerClasses);
    }

    @Test
    void schemasAndMappersStandAlone() {
        usesBelow(ALL, "common.json").check(brokerClasses);
        usesBelow(ALL, "common.schema", "config", "model", "tls", "common.json").check(brokerClasses);
        onlyIn("org.apache.avro..", COMMON + "schema").check(brokerClasses);
        onlyIn("com.squareup..", COMMON + "schema").check(brokerClasses);
    }

    @Test
    void storesStandAlone() {
        usesBelow(ALL, "common.store").check(brokerClasses);
        onlyIn("software.amazon..", COMMON + "store").check(brokerClasses);
    }

    @Test
    void nothingUsesTheDrills() {
        onlyIn(DRILL + "..", DRILL + "..").check(brokerClasses);
    }

    @Test
    void eachVendorIsUsedInOnePlace() {
        onlyIn("org.rocksdb..", BROKER + "storage.disk..").check(brokerClasses);
        onlyIn("io.netty..", BROKER + "net", BROKER + "net.peer", CONSOLE + ".http")
                .check(brokerClasses);
        onlyIn("org.apache.ratis..", BROKER + "controllers.link..").check(brokerClasses);
        onlyIn("org.apache.kafka.coordinator..", BROKER + "coordinator..", API + "groups..")
                .check(brokerClasses);
        onlyIn("org.apache.kafka.metadata.authorizer..", BROKER + "security.access..", SERVER)
                .check(brokerClasses);
        onlyIn("org.apache.kafka.image..", BROKER + "coordinator..").check(brokerClasses);
    }

    @Test
    void rulesFindViolations() {
        List<CompiledClass> impure = List.of(CompiledClass.of(Impure.class));
        String here = Impure.class.getPackageName();
        assertThat(nothingImpureOfTheBasics(here).violations(impure)).isNotEmpty();
        assertThat(onlyIn("org.rocksdb..", BROKER + "storage.disk..").violations(impure))
                .isNotEmpty();
        assertThat(onlyIn(DRILL + "..", DRILL + "..").violations(impure)).isNotEmpty();
        assertThat(uses("api").violations(brokerClasses)).isNotEmpty();
        assertThat(noPartKnows(Turn.class).violations(brokerClasses))
                .as("the door knows its parts")
                .isNotEmpty();
        assertThat(usesNothingBelow(here).violations(impure)).isNotEmpty();
        assertThat(usesBelow(ALL, "node").violations(sharedClasses)).isNotEmpty();
        assertThatThrownBy(() -> uses("renamed").check(brokerClasses)).hasMessageContaining("binds any class");
    }

    @Test
    void everyWayToUseAClassIsSeen() {
        CompiledClass compiled = CompiledClass.of(ManyUses.class);
        assertThat(compiled.uses())
                .contains(
                        "java.lang.Cloneable",
                        "java.lang.Deprecated",
                        "java.util.Calendar",
                        "java.util.Date",
                        "java.io.IOException",
                        "java.util.Timer",
                        "java.util.Scanner",
                        "java.util.Locale",
                        "java.util.BitSet",
                        "java.lang.ArithmeticException");
        assertThat(compiled.calls()).contains("java.util.UUID.randomUUID", "java.lang.System.nanoTime");
    }

    /** Names each class in another way. */
    private abstract static class ManyUses implements Cloneable {
        List<java.util.Calendar> generic;

        @Deprecated
        List<Object> all(java.util.Date[] array, Object any) throws java.io.IOException {
            try {
                java.util.function.Supplier<Object> reference = java.util.UUID::randomUUID;
                java.util.function.LongSupplier lambda = () -> System.nanoTime() + 1;
                return List.of(
                        reference,
                        lambda,
                        any instanceof java.util.Timer,
                        java.util.Scanner.class,
                        java.util.Locale.ROOT,
                        new java.util.BitSet[0]);
            } catch (ArithmeticException e) {
                return List.of();
            }
        }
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
}
