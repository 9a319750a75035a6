package io.tidemark.quorum.core.balance;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Multimaps;
import io.tidemark.model.MonoTime;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TrustedTime;
import io.tidemark.model.WallTime;
import io.tidemark.model.metadata.BalanceReport;
import io.tidemark.model.metadata.BalanceSettings;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.Deletion;
import io.tidemark.model.metadata.DiskReport;
import io.tidemark.model.metadata.DiskState;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.model.metadata.FileDefaults;
import io.tidemark.model.metadata.Floor;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumQuery;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.quorum.core.Controller;
import io.tidemark.quorum.core.ControllerSettings;
import io.tidemark.quorum.core.DecideContext;
import io.tidemark.quorum.core.Decision;
import io.tidemark.quorum.core.OutOfService;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Runs the real balancer and the real rules of the controller on brokers that are only numbers. Checks the limits of each move. */
final class LoadedCluster {
    static final long GIB = 1L << 30;
    static final long TIB = 1L << 40;
    private static final long COPY_RATE = 100_000_000;
    private static final long DAY_MS = 86_400_000;

    /** The write rate swings by 80 % in a day, and peaks at the topic's own hour. */
    record Traffic(long bytes, double writeRate, double phase) {}

    final Random random;
    final Map<Integer, Long> disks = new TreeMap<>();
    final Map<PartitionId, Traffic> traffic = new HashMap<>();
    /** Targets that copy nothing. */
    final Set<Integer> stuck = new HashSet<>();
    /** Brokers that report slow writes. */
    final Set<Integer> slow = new HashSet<>();

    /** Brokers whose reports are late. */
    final Set<Integer> silent = new HashSet<>();

    final List<String> causes = new ArrayList<>();
    ClusterImage image = ClusterImage.EMPTY;
    Balancer balancer;
    long nowMs;
    /** Bytes on each disk that belong to no listed log. */
    long unlisted;

    /** Bytes of other files, by directory. */
    final Map<String, Long> ballast = new HashMap<>();
    /** The directories that share a file system with others, and its name. */
    final Map<String, String> volumes = new HashMap<>();
    /** Of each directory. */
    long reserve;
    /** True if brokers with several directories report only their sum. */
    boolean oldBrokers;

    /** Brokers that are added from now on report these values of their files. */
    FileDefaults file = FileDefaults.UNKNOWN;

    long movedBytes;
    int moves;

    private final Set<Integer> withDisks = new HashSet<>();
    private final Map<PartitionId, Long> copied = new HashMap<>();

    LoadedCluster(long seed) {
        random = new Random(seed * 0x9E3779B97F4A7C15L);
        run(new QuorumCommand.Bootstrap(
                MetadataLevel.LATEST,
                Map.of(BalanceSettings.MODE, "on", ClusterImage.MIN_ISR_KEY, "2", Deletion.RETENTION, "" + DAY_MS)));
        changeController();
    }

    void changeController() {
        balancer = new Balancer(new MonoTime(nowMs));
    }

    QuorumReply run(QuorumCommand command) {
        MonoTime now = new MonoTime(nowMs);
        Decision decision = Controller.decide(
                image,
                command,
                new DecideContext(
                        new WallTime(nowMs),
                        now,
                        random.nextLong(),
                        id -> false,
                        id -> false,
                        id -> false,
                        OutOfService.NONE,
                        balancer == null ? FullDisks.NONE : balancer.fullDisks(image, now),
                        new ControllerSettings("c", 1, 3)));
        ClusterImage before = image;
        image = image.apply(
                image.index() + 1,
                new MetadataEntry(image.tip(), nowMs, decision.cause(), decision.records(), decision.reply()));
        causes.add(decision.cause().reason());
        if (command instanceof QuorumCommand.MoveReplicas asked) {
            asked.moves().forEach(move -> check(before.partition(move.id()), image.partition(move.id())));
        }
        return decision.reply();
    }

    private void check(PartitionState old, PartitionState state) {
        if (state.reassigning() && !old.reassigning()) {
            List<Integer> target = state.replicas().subList(0, old.replicas().size());
            int to = state.adding().get(0);
            assertThat(racks(target) >= racks(old.replicas())
                            || !image.retiring().isEmpty())
                    .as("racks of %s", target)
                    .isTrue();
            assertThat(bytes(to))
                    .isLessThan((long) (disks.get(to) * (state.placing().move().evacuates() ? 0.9 : 0.8)));
        }
    }

    long racks(List<Integer> brokers) {
        return brokers.stream()
                .filter(id -> image.broker(id) != null)
                .map(id -> image.broker(id).rack())
                .distinct()
                .count();
    }

    int add(String rack, long disk) {
        int id = disks.size() + 1;
        disks.put(id, disk);
        run(new QuorumCommand.RegisterBroker(
                        "c",
                        id,
                        "run",
                        List.of("d" + id),
                        List.of(new Endpoint("PLAINTEXT", "b", id)),
                        rack,
                        -1,
                        "",
                        true,
                        1,
                        MetadataLevel.LATEST,
                        List.of())
                .with(file));
        back(id);
        return id;
    }

    /** Adds a broker whose directories have these sizes. Their ids are like 2a, 2b. */
    int addWithDisks(long... capacities) {
        int id = disks.size() + 1;
        withDisks.add(id);
        disks.put(id, LongStream.of(capacities).sum());
        List<DiskReport> reports = new ArrayList<>();
        for (long capacity : capacities) {
            String name = "" + id + (char) ('a' + reports.size());
            reports.add(new DiskReport(
                    new DiskState(name, "/" + name, DiskState.Status.ONLINE, false, capacity, capacity, ""),
                    List.of()));
        }
        run(QuorumCommand.RegisterBroker.of(
                "c", id, "run", List.of(new Endpoint("PLAINTEXT", "b", id)), "a", new DiskReport.All(reports, true)));
        back(id);
        return id;
    }

    String directoryOf(int broker, PartitionId id) {
        return image.disks().of(broker).site(id).directory();
    }

    private QuorumCommand.BrokerRef ref(int id) {
        return new QuorumCommand.BrokerRef(id, image.broker(id).epoch());
    }

    void lose(int id) {
        run(new QuorumCommand.FenceBrokers(List.of(ref(id)), "gone"));
    }

    void back(int id) {
        run(new QuorumCommand.UnfenceBroker(ref(id)));
        image.partitionsOf(id).forEach(partition -> join(image.partition(partition), id));
    }

    private void join(PartitionState state, int id) {
        if (state.hasLeader() && !state.isr().contains(id)) {
            List<QuorumCommand.IsrMember> isr = Stream.concat(state.isr().stream(), Stream.of(id))
                    .map(member -> new QuorumCommand.IsrMember(member, -1))
                    .toList();
            run(new QuorumCommand.AlterPartition(
                    state.leader(),
                    ref(state.leader()).brokerEpoch(),
                    List.of(new QuorumCommand.IsrProposal(
                            state.id(),
                            state.leaderEpoch(),
                            state.partitionEpoch(),
                            isr,
                            false,
                            QuorumCommand.IsrProposal.Kind.CHANGE,
                            Floor.NONE,
                            ""))));
        }
    }

    void set(String key, Object value) {
        run(new QuorumCommand.AlterConfigs(
                List.of(new QuorumCommand.ConfigChange(
                        ConfigResource.CLUSTER_DEFAULT,
                        false,
                        List.of(new QuorumCommand.ConfigEdit(
                                QuorumCommand.ConfigEdit.Kind.SET, key, value.toString())))),
                false,
                ""));
    }

    /** With {@code replicas}, a client places all partitions there. */
    void topic(String name, int partitions, long bytes, Integer... replicas) {
        run(new QuorumCommand.CreateTopics(
                List.of(new QuorumCommand.NewTopic(
                        name,
                        replicas.length == 0 ? partitions : -1,
                        -1,
                        Collections.nCopies(replicas.length == 0 ? 0 : partitions, List.of(replicas)),
                        Map.of())),
                false,
                ""));
        image.topic(name).partitions().forEach(state -> traffic.put(state.id(), new Traffic(bytes, 0, 0)));
    }

    void emptyTopic(String name, int partitions, int replicationFactor) {
        run(new QuorumCommand.CreateTopics(
                List.of(new QuorumCommand.NewTopic(name, partitions, replicationFactor, List.of(), Map.of())),
                false,
                ""));
        startEmpty(name);
    }

    void grow(String name, int partitions) {
        run(new QuorumCommand.CreatePartitions(
                List.of(new QuorumCommand.Growth(name, partitions, List.of())), false, ""));
        startEmpty(name);
    }

    private void startEmpty(String name) {
        image.topic(name).partitions().forEach(state -> traffic.putIfAbsent(state.id(), new Traffic(0, 0, 0)));
    }

    /** Topics differ in size by a log-normal factor, their partitions by a smaller one, and they keep 2 to 24 hours. */
    void skewedTopics(int partitions) {
        while (traffic.size() < partitions) {
            String name = "t" + traffic.size();
            double bytes = GIB * Math.exp(random.nextGaussian());
            double seconds = 3_600 * (2 + 22 * random.nextDouble());
            double phase = random.nextDouble();
            topic(name, 1 + random.nextInt(30), 0);
            for (PartitionState state : image.topic(name).partitions()) {
                double own = bytes * Math.exp(0.3 * random.nextGaussian());
                traffic.put(state.id(), new Traffic((long) own, own / seconds, phase));
            }
        }
    }

    long bytes(int broker) {
        return image.partitionsOf(broker).stream()
                .mapToLong(id -> traffic.get(id).bytes())
                .sum();
    }

    List<Integer> replicas() {
        return disks.keySet().stream().map(id -> image.partitionsOf(id).size()).toList();
    }

    BalanceReport report() {
        return balancer.report(image, new MonoTime(nowMs), new WallTime(nowMs));
    }

    void minutes(int count) {
        IntStream.range(0, count).forEach(minute -> step(60_000));
    }

    /** Runs until no replica has moved for longer than any timer takes. */
    void settle() {
        int rounds = 0;
        for (int before = -1; before != moves || !image.reassigning().isEmpty(); ) {
            before = moves;
            IntStream.range(0, 6).forEach(step -> step(240_000));
            assertThat(++rounds).as("the moves end").isLessThan(500);
        }
    }

    void step(long ms) {
        nowMs += ms;
        copy(ms);
        disks.keySet().stream()
                .filter(id -> image.broker(id) != null && image.broker(id).active() && !silent.contains(id))
                .forEach(this::sendLoads);
        balancer.due(image, new MonoTime(nowMs), new WallTime(nowMs), TrustedTime.at(nowMs))
                .forEach(this::run);
    }

    private void copy(long ms) {
        copied.keySet().retainAll(image.reassigning());
        Multimaps.index(image.reassigning(), id -> image.partition(id).adding().get(0))
                .asMap()
                .forEach((to, ids) -> {
                    for (PartitionId id :
                            stuck.contains(to) || !image.broker(to).active() ? List.<PartitionId>of() : ids) {
                        long bytes = traffic.get(id).bytes();
                        if (!image.partition(id).isr().contains(to)
                                && copied.merge(id, COPY_RATE * ms / 1_000 / ids.size(), Long::sum) >= bytes) {
                            copied.remove(id);
                            movedBytes += bytes;
                            moves++;
                            join(image.partition(id), to);
                        }
                    }
                });
    }

    private QuorumQuery.DiskLoad severalDisks(int broker, List<QuorumQuery.ReplicaLoad> rows) {
        Map<String, Long> used = new HashMap<>();
        ballast.forEach((directory, bytes) -> used.merge(volumeOf(directory), bytes, Long::sum));
        rows.forEach(row -> used.merge(volumeOf(directoryOf(broker, row.id())), row.bytes(), Long::sum));
        List<QuorumQuery.DirectoryLoad> loads = new ArrayList<>();
        List<DiskReport> reports = new ArrayList<>();
        for (DiskState disk : image.disks().of(broker).disks()) {
            long free = disk.capacity() - used.getOrDefault(volumeOf(disk.id()), 0L);
            reports.add(new DiskReport(
                    new DiskState(disk.id(), disk.path(), disk.status(), false, disk.capacity(), free, ""), List.of()));
            if (disk.online()) {
                loads.add(new QuorumQuery.DirectoryLoad(
                        disk.id(), volumeOf(disk.id()), disk.capacity(), free, reserve, free < reserve));
            }
        }
        reportDisks(broker, reports);
        return new QuorumQuery.DiskLoad(
                loads.stream().mapToLong(QuorumQuery.DirectoryLoad::capacity).sum(),
                loads.stream().mapToLong(QuorumQuery.DirectoryLoad::free).sum(),
                loads.stream().allMatch(QuorumQuery.DirectoryLoad::lacksReserve),
                oldBrokers ? List.of() : loads);
    }

    private String volumeOf(String directory) {
        return volumes.getOrDefault(directory, directory);
    }

    void reportDisks(int broker, List<DiskReport> reports) {
        run(new QuorumCommand.ReportDisks(broker, ref(broker).brokerEpoch(), image.index(), reports, Map.of(), ""));
    }

    private void sendLoads(int broker) {
        List<QuorumQuery.ReplicaLoad> rows = new ArrayList<>();
        long used = unlisted;
        for (PartitionId id : image.partitionsOf(broker)) {
            Traffic own = traffic.get(id);
            long rate = (long) (own.writeRate()
                    * (1 + 0.8 * Math.sin(2 * Math.PI * (own.phase() + (double) nowMs / DAY_MS))));
            long bytes = image.partition(id).isr().contains(broker) ? own.bytes() : copied.getOrDefault(id, 0L);
            rows.add(new QuorumQuery.ReplicaLoad(id, bytes, rate, rate));
            used += bytes;
        }
        QuorumQuery.DiskLoad disk = !withDisks.contains(broker)
                ? new QuorumQuery.DiskLoad(disks.get(broker), disks.get(broker) - used, false)
                : severalDisks(broker, rows);
        for (int first = 0; first == 0 || first < rows.size(); first += QuorumQuery.Load.MOST_REPLICAS) {
            balancer.reported(
                    image,
                    new QuorumQuery.Load(
                            broker,
                            ref(broker).brokerEpoch(),
                            disk,
                            COPY_RATE,
                            slow.contains(broker),
                            first,
                            rows.size(),
                            rows.subList(first, Math.min(rows.size(), first + QuorumQuery.Load.MOST_REPLICAS))),
                    new MonoTime(nowMs));
        }
    }
}
