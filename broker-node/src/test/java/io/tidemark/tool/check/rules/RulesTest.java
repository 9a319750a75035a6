package io.tidemark.tool.check.rules;

import static io.tidemark.tool.check.rules.SoundCluster.DAY_MS;
import static io.tidemark.tool.check.rules.SoundCluster.GIB;
import static io.tidemark.tool.check.rules.SoundCluster.NOW_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.check.Finding;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.node.check.DiskTimes;
import io.tidemark.node.check.LinkSpeed;
import io.tidemark.node.check.Reach;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Each defect that is planted in a sound cluster causes its finding and no other. */
@Tag("core")
class RulesTest {
    private static final ConfigResource ORDERS = ConfigResource.topic("orders");

    private static Arguments planted(String finding, String remedy, Consumer<SoundCluster> defect) {
        return Arguments.of(finding, remedy, defect);
    }

    private static void times(SoundCluster cluster, int id, double syncMs, long rate, String problem) {
        String path = cluster.survey.nodes().get(id).disks().get(0).path();
        cluster.survey.diskTimes().put(id, List.of(new DiskTimes(path, syncMs, syncMs, rate, rate, problem)));
    }

    private static SoundCluster replicated(SoundCluster cluster) {
        return cluster.set(3, "/broker/syncsBeforeAck", false);
    }

    static Stream<Arguments> disks() {
        return Stream.of(
                planted(
                        "warning retention broker 1",
                        "retention.bytes",
                        c -> c.set(1, "/broker/retentionBytes", 900 * GIB)),
                planted("danger file-system broker 1", "local disk", c -> c.set(1, "/disks/0/type", "tmpfs")),
                planted("danger file-system broker 1", "persistent volume", c -> c.set(1, "/disks/0/type", "overlay")),
                planted("warning file-system broker 2", "local disk", c -> c.set(2, "/disks/0/type", "nfs4")),
                planted("danger file-system broker 1", "for writing", c -> c.set(1, "/disks/0/options", List.of("ro"))),
                planted("danger file-system broker 1", "node's user", c -> c.set(1, "/disks/0/problem", "no right")),
                planted(
                        "danger file-system broker 1",
                        "nobarrier",
                        c -> c.set(1, "/disks/0/options", List.of("barrier=0"))),
                planted(
                        "danger free-space controller 101",
                        "Free room",
                        c -> c.set(101, "/disks/0/usableBytes", 1 << 20)),
                planted(
                        "warning free-space controller 101",
                        "Free room",
                        c -> c.set(101, "/disks/0/usableBytes", 9 * GIB)),
                planted("warning disk-speed controller 102", "faster disk", c -> times(c, 102, 120, 300 << 20, "")),
                planted("warning disk-speed broker 3", "throughput", c -> times(c, 3, 1, 5 << 20, "")),
                planted(
                        "warning disk-speed broker 3",
                        "replicated, which waits for no sync",
                        c -> times(c, 3, 10, 300 << 20, "")),
                planted(
                        "warning disk-speed broker 3",
                        "replicated, which writes each record once",
                        c -> times(c, 3, 1, 30 << 20, "")),
                planted("warning disk-speed broker 3", "SSD", c -> times(replicated(c), 3, 120, 300 << 20, "")),
                planted("warning disk-speed broker 3", "throughput", c -> times(replicated(c), 3, 1, 5 << 20, "")),
                planted("danger disk-speed broker 3", "dmesg", c -> times(c, 3, 0, -1, "Input/output error")),
                planted(
                        "warning controller-device controller 101",
                        "another device",
                        c -> c.set(101, "/disks/0/device", "/dev/sdb")),
                planted("warning shared-device device /dev/sdb", "device of its own", c -> {
                    Object disk = c.survey.nodes().get(1).disks().get(0);
                    c.set(1, "/disks", List.of(disk, disk)).set(1, "/disks/1/path", "/sdb/more");
                }),
                planted(
                        "warning retention broker 2",
                        "retention.ms",
                        c -> c.set(2, "/broker/retentionMs", 90 * DAY_MS)),
                planted(
                        "warning retention broker 2",
                        "retention.bytes",
                        c -> c.topic("large", 2, 1, 3)
                                .setting(ConfigResource.topic("large"), "retention.bytes", String.valueOf(300 * GIB))
                                .set(2, "/disks/0/usableBytes", 100 * GIB)));
    }

    static Stream<Arguments> processes() {
        return Stream.of(
                planted(
                        "danger memory broker 1 and controller 101",
                        "-Xmx",
                        c -> c.set(1, "/process/heapBytes", 13 * GIB)),
                planted(
                        "danger memory broker 2",
                        "-Xmx",
                        c -> c.set(2, "/process/memoryPool", "pod").set(2, "/process/memoryBytes", 3 * GIB)),
                planted("warning swap broker 1", "vm.swappiness=1", c -> c.set(1, "/process/swapBytes", GIB)),
                planted("warning cores broker 3", "two cores", c -> c.set(3, "/process/cores", 1)),
                planted("warning open-files broker 1", "ulimit -Hn", c -> c.set(1, "/process/mostOpenFiles", 1_024)),
                planted("warning java controller 103", "Java 25", c -> c.set(103, "/process/java", 26)),
                planted(
                        "warning certificate broker 1",
                        "rotate",
                        c -> c.set(1, "/certificates/0/expiresMs", NOW_MS + 20 * DAY_MS)),
                planted(
                        "danger certificate broker 1",
                        "rotate",
                        c -> c.set(1, "/certificates/0/expiresMs", NOW_MS + DAY_MS)),
                planted(
                        "danger certificate broker 1",
                        "valid files",
                        c -> c.set(1, "/certificates/0/problem", "it is missing")));
    }

    static Stream<Arguments> network() {
        return Stream.of(
                planted("warning clocks broker 1", "chrony", c -> {
                    c.survey.clocks().put(1, new Survey.Clock(1_500, 2));
                    c.survey.clocks().put(2, new Survey.Clock(-10, 600));
                }),
                planted("danger port broker 1 to broker 2", "Open that port", c -> c.reach(1, "h2:9091", 0, "refused")),
                planted(
                        "danger port broker 1 to controller 103",
                        "Open that port",
                        c -> c.reach(1, "h3:9093", 0, "refused")),
                planted(
                        "danger port controller 101 to controller 102",
                        "Open that port",
                        c -> c.reach(101, "h2:9093", 0, "refused")),
                planted(
                        "warning port controller 101 to broker 2",
                        "Open that port",
                        c -> c.reach(101, "h2:9091", 0, "refused")),
                planted(
                        "unknown port broker 1 to broker 2",
                        "Repeat",
                        c -> c.survey.reaches().get(1).remove(0)),
                planted(
                        "warning round-trip broker 1 to broker 2",
                        "replica.slow.time.min.ms=400",
                        c -> c.reach(1, "h2:9091", 40, "")),
                planted(
                        "warning round-trip controller 101",
                        "quorum.election.timeout.min.ms",
                        c -> c.reach(101, "h2:9093", 100, "")),
                planted(
                        "warning round-trip broker 1",
                        "broker.session.timeout.ms",
                        c -> c.reach(1, "h2:9093", 700, "")),
                planted(
                        "warning link-speed broker 2 to broker 1",
                        "faster link",
                        c -> c.survey.speeds().get(1).put(2, new LinkSpeed(2 << 20, ""))),
                planted(
                        "unknown link-speed broker 2 to broker 1",
                        "health ports",
                        c -> c.survey.speeds().get(1).put(2, new LinkSpeed(0, "refused"))),
                planted(
                        "warning advertised-address broker 3",
                        "advertised.listeners",
                        c -> c.survey.fromHere().put("h3:9092", new Reach("h3:9092", 0, "the name is unknown"))),
                planted(
                        "warning clocks broker 2",
                        "chrony",
                        c -> c.survey.clocks().put(2, new Survey.Clock(5_000, 2))));
    }

    static Stream<Arguments> settings() {
        return Stream.of(
                planted("danger replicas topic single", "three brokers", c -> c.topic("single", 1)),
                planted(
                        "danger replicas topic orders",
                        "min.insync.replicas=2",
                        c -> c.setting(ORDERS, "min.insync.replicas", "1")),
                planted(
                        "warning replicas topic __consumer_offsets",
                        "one more replica",
                        c -> c.topic("__consumer_offsets", 1, 2)),
                planted(
                        "danger replicas topic orders",
                        "min.insync.racks=2",
                        c -> c.set(2, "/process/machine", "m1").set(2, "/disks/0/device", "/dev/sdc")),
                planted(
                        "warning replicas brokers 1 and 2",
                        "broker.rack",
                        c -> c.set(2, "/process/machine", "m1")
                                .set(2, "/disks/0/device", "/dev/sdc")
                                .beforeTheFirstStart()),
                planted("danger quorum 3 controllers", "another machine", c -> c.set(102, "/process/machine", "m1")),
                planted(
                        "danger quorum 2 controllers",
                        "three or five",
                        c -> c.survey.controllerIds().remove(2)),
                planted(
                        "warning topic-defaults",
                        "leave default.replication.factor and min.insync.replicas unset",
                        c -> c.set(103, "/controller/replicationFactor", 1)),
                planted(
                        "warning internal-topic __transaction_state",
                        "transaction.state.log.replication.factor=3",
                        c -> c.set(1, "/broker/internalFactors/__transaction_state", 1)),
                planted("warning backup", "backup create", SoundCluster::withoutBackup),
                planted("warning backup", "backup create", c -> c.backup(NOW_MS - DAY_MS, true)),
                planted("warning backup", "backup create", c -> c.backup(NOW_MS, false)));
    }

    @ParameterizedTest(name = "{0}: {1}")
    @MethodSource({"disks", "processes", "network", "settings"})
    void defectIsNamedWithItsRemedy(String expected, String remedy, Consumer<SoundCluster> defect) {
        SoundCluster cluster = new SoundCluster();
        defect.accept(cluster);
        assertThat(cluster.findings())
                .filteredOn(finding -> !finding.is(Finding.Level.OK))
                .singleElement()
                .satisfies(finding -> {
                    assertThat(finding.level() + " " + finding.check() + " " + finding.subject())
                            .startsWith(expected);
                    assertThat(finding.remedy()).contains(remedy);
                    assertThat(List.of(finding.measured(), finding.consequence(), finding.remedy()))
                            .allMatch(text -> text.endsWith("."));
                });
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0.2 | 400 | 0.6 ms for such disks, and this one takes 200.0 MiB/s of records, or 400.0 MiB/s in few partitions with large batches.
            1   | 120 | 1.7 ms for such disks, and this one takes 60.0 MiB/s of records, or 120.0 MiB/s in few partitions with large batches.
            10  | 120 | 17 ms for such disks, and this one takes 60.0 MiB/s of records.
            1   | -1  | 1.7 ms for such disks.
            """)
    void diskOfABrokerWithFsyncGetsAnEstimate(double syncMs, long mibPerSecond, String estimate) {
        SoundCluster cluster = replicated(new SoundCluster());
        times(cluster, 1, syncMs, Math.max(-1, mibPerSecond << 20), "");
        List<Finding> estimated = cluster.findings().stream()
                .filter(finding -> finding.measured().contains("As an estimate"))
                .toList();
        assertThat(estimated)
                .extracting(Finding::subject)
                .containsExactly("broker 1, /sdb/data", "broker 2, /sdb/data");
        assertThat(estimated.getFirst().measured()).endsWith("an acknowledgement waits " + estimate);
    }

    @Test
    void oneWeaknessOfATopicHidesNoOther() {
        SoundCluster cluster =
                new SoundCluster().set(2, "/process/machine", "m1").set(3, "/process/machine", "m1");
        assertThat(cluster.setting(ORDERS, "min.insync.replicas", "3").findings())
                .filteredOn(finding -> finding.check().equals("replicas"))
                .extracting(Finding::measured)
                .containsExactly(
                        "A partition has all its replicas on one machine.",
                        "A partition has no more replicas than its min ISR.");
    }

    @Test
    void twoReplicasOnAMachineOnlyStopTheWritesIfTheMinIsrIsThree() {
        SoundCluster cluster = new SoundCluster().set(2, "/process/machine", "m1");
        assertThat(cluster.setting(ORDERS, "min.insync.replicas", "3").findings())
                .filteredOn(finding -> finding.check().equals("replicas"))
                .allMatch(finding -> finding.is(Finding.Level.WARNING))
                .extracting(Finding::measured)
                .contains("A partition has several replicas on one machine.");
    }

    private static Arguments sound(String name, Consumer<SoundCluster> change) {
        return Arguments.of(name, change);
    }

    static Stream<Arguments> soundClusters() {
        return Stream.of(
                sound("as it is", c -> {}),
                sound("before its first start", SoundCluster::beforeTheFirstStart),
                sound(
                        "a pod with 1 GiB",
                        c -> c.set(1, "/process/memoryPool", "pod")
                                .set(1, "/process/memoryBytes", GIB)
                                .set(1, "/process/heapBytes", GIB / 4)
                                .set(1, "/process/bufferBytes", GIB / 4)),
                sound(
                        "swap that is hardly used",
                        c -> c.set(1, "/process/swapBytes", GIB).set(1, "/process/swappiness", 1)),
                sound(
                        "a far broker whose limit allows for it",
                        c -> c.set(2, "/broker/slowReplicaMs", 400).reach(1, "h2:9091", 40, "")),
                sound(
                        "a far broker without a limit",
                        c -> c.set(2, "/broker/slowReplicaMs", 0).reach(1, "h2:9091", 40, "")),
                sound(
                        "a clock that was read over a slow connection",
                        c -> c.survey.clocks().put(2, new Survey.Clock(1_500, 1_400))),
                sound("a modest disk under log.durability=replicated", c -> times(replicated(c), 3, 10, 30 << 20, "")),
                sound("a disk whose speed is unknown", c -> times(c, 1, 1, -1, "")),
                sound(
                        "machines that do not tell their identity",
                        c -> c.set(1, "/process/machine", "").set(2, "/process/machine", "")),
                sound(
                        "a long retention in the tier",
                        c -> c.setting(ORDERS, "retention.ms", "-1")
                                .setting(ORDERS, "remote.storage.enable", "true")
                                .setting(ORDERS, "local.retention.ms", "3600000")),
                sound(
                        "a long retention with a limit of size",
                        c -> c.setting(ORDERS, "retention.ms", "-1")
                                .setting(ORDERS, "retention.bytes", String.valueOf(GIB))),
                sound(
                        "a compacted topic",
                        c -> c.setting(ORDERS, "retention.ms", "-1").setting(ORDERS, "cleanup.policy", "compact")));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("soundClusters")
    void soundClusterGetsNoWarning(String name, Consumer<SoundCluster> change) {
        SoundCluster cluster = new SoundCluster();
        change.accept(cluster);
        assertThat(cluster.findings()).as(name).isNotEmpty().allMatch(finding -> finding.is(Finding.Level.OK));
    }
}
