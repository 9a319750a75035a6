package io.tidemark.drill.bench;

import io.tidemark.drill.DrillException;
import io.tidemark.drill.Servers;
import io.tidemark.drill.Verdict;
import io.tidemark.drill.Waiting;
import io.tidemark.drill.bench.LeaderFault.Fault;
import io.tidemark.node.ProcessStart;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import org.apache.kafka.common.KafkaException;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Runs one or more benchmarks on one cluster and records their figures; scripts/dev/bench.sh starts it. */
@Command(name = "bench", mixinStandardHelpOptions = true, description = "Measures one cluster.")
public final class BenchMain implements Callable<Integer> {
    private static final int PARTITIONS = 6;
    private static final int MANY_PARTITIONS = 1000;
    private static final int WIDE_PARTITIONS = 600;
    private static final int IDLE_SECONDS = 20;
    private static final int DISK_SECONDS = 5;
    private static final String TOPIC_1000 = "bench-1000";
    private static final String TOPIC_100 = "bench-100";
    private static final String TOPIC_WIDE = "wide";
    private static final String TOPIC_LATENCY = "bench-latency";
    private static final String CONTROLLER = "controller-101";

    @Option(names = "--target", required = true, description = "name for the figures")
    private String target;

    @Option(names = "--bootstrap-server", description = "host:port,host:port")
    private String bootstrap;

    @Option(names = "--data", required = true, description = "where the cluster's script keeps its process ids")
    private Path data;

    @Option(names = "--out", required = true, description = "file to which figures are appended")
    private Path out;

    @Option(names = "--works", required = true, split = ",", description = "in the order given")
    private List<String> works;

    @Option(
            names = "--warm-up-gb",
            defaultValue = "1.5",
            description = "bytes to write before throughput is measured, in 1e9")
    private double warmUpGb;

    @Option(names = "--measured-gb", defaultValue = "1", description = "bytes for throughput, in 1e9")
    private double measuredGb;

    @Option(names = "--at-most", description = "seconds of each warm-up and measurement of a producer at full speed")
    private long mostSeconds = Long.MAX_VALUE;

    @Option(names = "--restart-gb", defaultValue = "2", description = "bytes that a broker holds at a restart, in 1e9")
    private double restartGb;

    @Option(names = "--seconds", defaultValue = "30", description = "seconds of latency measurement")
    private int seconds;

    @Option(names = "--calm-seconds", defaultValue = "600", description = "seconds of the works 'calm' and 'tls-calm'")
    private int calmSeconds;

    @Option(names = "--metadata-log", description = "the script that reads the metadata log; not for Kafka")
    private Path metadataLog;

    @Option(names = "--fault-rounds", defaultValue = "5")
    private int faultRounds;

    @Option(
            names = "--controller",
            defaultValue = "-1",
            description = "the active controller, for the work 'controller'")
    private int controller;

    @Option(names = "--trusted", description = "PEM file with the certificates of a secured cluster's nodes")
    private Path trusted;

    @Parameters(arity = "0..*", description = "the cluster's script with its options; after --")
    private List<String> script = new ArrayList<>();

    private Figures figures;
    private Servers servers;

    public static void main(String[] arguments) {
        ProcessStart.begin();
        System.exit(new CommandLine(new BenchMain()).execute(arguments));
    }

    /** Returns 0 if all benchmarks succeeded, 1 otherwise. */
    @Override
    public Integer call() throws IOException {
        MemoryGuard.watch(data);
        figures = new Figures(out, target);
        servers = new Servers(data, script);
        int status = 0;
        Round round = new Round(figures);
        for (String work : works) {
            long fromMs = System.currentTimeMillis();
            try {
                figures.tell("-- " + work);
                run(work);
            } catch (DrillException | KafkaException | CompletionException e) {
                figures.tell("FAILED: " + work + ": " + e.getMessage());
                status = 1;
            }
            round.ran(work, fromMs, System.currentTimeMillis());
        }
        // The metadata log is read last: between two works, that would give Tidemark more rest than Kafka.
        return metadataLog == null || round.verify(() -> Shrinks.read(metadataLog, data.resolve(CONTROLLER)))
                ? status
                : 1;
    }

    private void run(String work) {
        switch (work) {
            case "everyday" -> {
                Throughput.Outcome outcome = everyday("none", warmUpGb / 4);
                add(Figure.EVERYDAY, Figure.EVERYDAY_CPU, outcome);
                add(Figure.EVERYDAY_SYNCS, Figure.EVERYDAY_DISK, outcome.disk());
            }
            case "everyday-wide" -> {
                Throughput.Outcome outcome = everyday(TOPIC_WIDE, WIDE_PARTITIONS, "none", warmUpGb / 10);
                add(Figure.EVERYDAY_WIDE, Figure.EVERYDAY_WIDE_CPU, outcome);
                add(Figure.EVERYDAY_WIDE_SYNCS, Figure.EVERYDAY_WIDE_DISK, outcome.disk());
            }
            case "everyday-zstd" -> add(Figure.ZSTD, Figure.ZSTD_CPU, everyday("zstd", warmUpGb / 10));
            case "everyday-lz4" -> add(Figure.LZ4, Figure.LZ4_CPU, everyday("lz4", warmUpGb / 10));
            case "steady" -> figures.add(Figure.STEADY_CPU, new Everyday(bootstrap, servers).steady(seconds));
            case "fresh" -> {
                writer(TOPIC_LATENCY, PARTITIONS);
                double[] sorted = new Latency(bootstrap).run(TOPIC_LATENCY, 1, seconds);
                figures.add(Figure.FRESH_P99, Latency.percentile(sorted, 99));
                figures.add(Figure.FRESH_P999, Latency.percentile(sorted, 99.9));
            }
            case "throughput" -> {
                Throughput.Outcome outcome = throughput(TOPIC_1000, 1000, 1);
                add(Figure.THROUGHPUT_1000, Figure.CPU_1000, outcome);
                figures.add(Figure.DISK_1000, outcome.disk().megabytes());
            }
            case "throughput-100" -> {
                Throughput.Outcome outcome = throughput(TOPIC_100, 100, 0.5);
                figures.add(Figure.THROUGHPUT_100, outcome.recordsPerSecond());
                figures.add(Figure.CPU_100, outcome.cpuSecondsPerGb());
            }
            case "latency" -> latency();
            case "consume" -> consume();
            case "memory" -> {
                figures.add(Figure.BROKER_MEMORY, servers.brokerResidentMb());
                figures.add(Figure.CONTROLLER_MEMORY, servers.controllerResidentMb());
            }
            case "kill" -> fault(Fault.KILL, Figure.KILL_GAP, Figure.KILL_LOST, Figure.KILL_DUPLICATED);
            case "pause" -> fault(Fault.PAUSE, Figure.PAUSE_GAP, Figure.PAUSE_LOST, Figure.PAUSE_DUPLICATED);
            case "term" -> fault(Fault.TERM, Figure.TERM_GAP, Figure.TERM_LOST, Figure.TERM_DUPLICATED);
            case "controller" ->
                figures.add(
                        Figure.CONTROLLER_GAP,
                        new ControllerKill(bootstrap, servers).run(controller, "controller-" + System.nanoTime()));
            case "partitions" -> {
                ManyPartitions.Outcome outcome = new ManyPartitions(bootstrap).run("many", MANY_PARTITIONS);
                figures.add(Figure.PARTITIONS_COMMAND, outcome.created());
                figures.add(Figure.PARTITIONS, outcome.available());
            }
            case "idle" -> idle();
            case "large" ->
                new LargeCluster(bootstrap, servers, 9).idle(seconds, figures, Figure.LARGE_CPU, Figure.LARGE_MEMORY);
            case "huge" ->
                new LargeCluster(bootstrap, servers, 30)
                        .idle(seconds / 2, figures, Figure.HUGE_CPU, Figure.HUGE_MEMORY);
            case "huge-kill" -> new LargeCluster(bootstrap, servers, 30).failOver(figures);
            case "large-stop" -> new LargeCluster(bootstrap, servers, 9).stop(figures);
            case "connections" ->
                new ManyConnections(bootstrap, servers).run(bytes(warmUpGb / 2), bytes(measuredGb), figures);
            case "start" -> {
                ColdStart.Outcome outcome = new ColdStart(bootstrap, servers).run();
                figures.add(Figure.FORMAT, outcome.formatted());
                figures.add(Figure.COLD_START, outcome.firstAck());
            }
            case "fill" -> new Filling(bootstrap, servers).run(seconds, figures);
            case "backup" ->
                new BackupWork(bootstrap, servers, script, data).speed(bytes(warmUpGb / 2), bytes(measuredGb), figures);
            case "backup-large" -> new BackupWork(bootstrap, servers, script, data).memory(bytes(measuredGb), figures);
            case "mirror" -> new MirrorWork(bootstrap, servers, script, data).run(bytes(measuredGb), seconds, figures);
            case "restart" -> restart();
            case "storage" -> new StorageWork(bootstrap, servers, data, seconds).run(bytes(measuredGb), figures);
            case "sync" ->
                new SyncWork(bootstrap, servers, data, seconds).run(bytes(warmUpGb / 10), bytes(measuredGb), figures);
            case "slow" -> new Disturbed(bootstrap, servers, seconds).slowFollower(figures, departures());
            case "calm" -> calm().run(Login.NONE, figures, Figure.CALM, Figure.CALM_SHRINKS, Figure.CALM_HAND_OVERS);
            case "tls-calm" ->
                calm().run(
                                Login.of("admin", trusted),
                                figures,
                                Figure.TLS_CALM,
                                Figure.TLS_CALM_SHRINKS,
                                Figure.TLS_CALM_HAND_OVERS);
            case "roll" -> new Disturbed(bootstrap, servers, seconds).roll(figures);
            case "compressed" ->
                add(
                        Figure.COMPRESSED,
                        Figure.COMPRESSED_CPU,
                        writer(work, PARTITIONS).compressed(work, bytes(warmUpGb / 10), bytes(measuredGb)));
            case "wide" -> {
                Throughput.Outcome outcome = writer(TOPIC_WIDE, WIDE_PARTITIONS)
                        .run(TOPIC_WIDE, 1000, bytes(warmUpGb / 10), bytes(measuredGb));
                add(Figure.WIDE, Figure.WIDE_CPU, outcome);
                figures.add(Figure.WIDE_DISK, outcome.disk().megabytes());
            }
            case "tx-latency" -> new SmallTransactions(bootstrap, servers, seconds).latency(figures);
            case "tx-producers" -> new SmallTransactions(bootstrap, servers, seconds).manyProducers(figures);
            case "tx-load" ->
                new LargeTransactions(bootstrap).write(bytes(warmUpGb / 20), bytes(measuredGb / 2), figures);
            case "tx-read" -> new LargeTransactions(bootstrap).read(bytes(measuredGb / 2), figures);
            case "tx-coordinator" -> new SmallTransactions(bootstrap, servers, seconds).coordinatorKilled(figures);
            case "tls" -> secured().throughput(figures, target.startsWith("kafka"));
            case "tls-latency" -> secured().latency(figures);
            case "tls-logins" -> secured().logins(figures);
            case "tls-jdk" -> secured().throughputWithJdkEngine(figures);
            case "acls" -> secured().manyAcls(figures);
            case "quotas" -> secured().quotas(figures);
            case "disk" -> new BareDisk(data, DISK_SECONDS, bytes(measuredGb)).run(figures);
            case "bare" -> {
                figures.add(Figure.BARE_OVERWRITE, new BareSockets(data, false).run(bytes(0.3), bytes(measuredGb)));
                figures.add(Figure.BARE_GROWING, new BareSockets(data, true).run(bytes(warmUpGb), bytes(measuredGb)));
            }
            case "self-check" -> selfCheck();
            default -> runQueue(work);
        }
    }

    private void runQueue(String work) {
        QueueWork calm = new QueueWork(bootstrap, servers, seconds, figures);
        QueueFaults faults = new QueueFaults(bootstrap, servers, figures);
        switch (work) {
            case "queue" -> {
                calm.speed(bytes(measuredGb) / 400);
                calm.commits();
            }
            case "queue-crowd" -> calm.crowd();
            case "queue-held" -> calm.held();
            case "queue-kill" -> {
                faults.memberKilled();
                faults.leaderKilled();
            }
            case "queue-first" -> faults.firstRecords();
            default -> throw new DrillException("unknown work");
        }
    }

    private Optional<Departures> departures() {
        return Optional.ofNullable(metadataLog).map(tool -> new Departures(tool, data.resolve(CONTROLLER)));
    }

    private CalmWork calm() {
        Departures departures = departures().orElseThrow(() -> new DrillException("this work needs --metadata-log"));
        return new CalmWork(bootstrap, servers, departures, calmSeconds);
    }

    /** The warm-up is shorter than that of plain listeners, since each byte takes several times as long. */
    private SecuredWork secured() {
        return new SecuredWork(bootstrap, servers, trusted, bytes(warmUpGb / 4), bytes(measuredGb), seconds);
    }

    private Throughput writer(String topic, int partitions) {
        new ManyPartitions(bootstrap).prepare(topic, partitions);
        return new Throughput(bootstrap, servers).endingAfter(mostSeconds);
    }

    private void add(Figure rate, Figure cpu, Throughput.Outcome outcome) {
        figures.add(rate, outcome.megabytesPerSecond());
        figures.add(cpu, outcome.cpuSecondsPerGb());
    }

    private void add(Figure syncs, Figure written, DiskUse disk) {
        if (!Double.isNaN(disk.syncs())) {
            figures.add(syncs, disk.syncs());
        }
        figures.add(written, disk.megabytes());
    }

    private Throughput.Outcome throughput(String topic, int recordSize, double share) {
        return writer(topic, PARTITIONS).run(topic, recordSize, bytes(warmUpGb * share), bytes(measuredGb * share));
    }

    private void latency() {
        try (Topics topics = new Topics(bootstrap)) {
            topics.createReplicated(TOPIC_LATENCY, PARTITIONS);
        }
        double cpuBefore = servers.cpuSeconds();
        long start = System.nanoTime();
        double[] sorted = new Latency(bootstrap).run(TOPIC_LATENCY, Math.max(5, seconds / 3), seconds);
        double elapsed = (System.nanoTime() - start) / 1e9;
        figures.add(Figure.LATENCY_P50, Latency.percentile(sorted, 50));
        figures.add(Figure.LATENCY_P99, Latency.percentile(sorted, 99));
        figures.add(Figure.LATENCY_P999, Latency.percentile(sorted, 99.9));
        figures.add(Figure.LATENCY_CPU, (servers.cpuSeconds() - cpuBefore) / elapsed * 100);
    }

    private void consume() {
        Consuming.Outcome outcome = new Consuming(bootstrap, servers).run(TOPIC_1000, PARTITIONS);
        figures.add(Figure.CONSUME, outcome.megabytesPerSecond());
        figures.add(Figure.CONSUME_CPU, outcome.cpuSecondsPerGb());
    }

    private void fault(Fault fault, Figure gap, Figure lost, Figure duplicated) {
        for (int round = 1; round <= faultRounds; round++) {
            String topic = "fault-" + fault + "-" + round;
            LeaderFault.Outcome outcome = new LeaderFault(bootstrap, servers).run(fault, topic);
            figures.add(gap, outcome.longestGapMs());
            figures.add(lost, outcome.verdict().lost() + outcome.verdict().wrongOffset());
            figures.add(duplicated, outcome.verdict().duplicated());
        }
    }

    private void idle() {
        Waiting.seconds(IDLE_SECONDS / 2.0);
        double before = servers.cpuSeconds();
        Waiting.seconds(IDLE_SECONDS);
        figures.add(Figure.IDLE_CPU, servers.cpuSeconds() - before);
    }

    private void restart() {
        try (Restart restart = new Restart(bootstrap, servers, "bench-restart")) {
            figures.add(Figure.RESTART_SMALL, restart.run(bytes(restartGb / 4)));
            figures.add(Figure.RESTART_LARGE, restart.run(bytes(restartGb)));
        }
    }

    private Throughput.Outcome everyday(String compression, double warmGb) {
        return everyday(Everyday.TOPIC, Everyday.PARTITIONS, compression, warmGb);
    }

    private Throughput.Outcome everyday(String topic, int partitions, String compression, double warmGb) {
        return writer(topic, partitions)
                .run(
                        Everyday.settings(bootstrap, compression),
                        Everyday.orders(topic),
                        bytes(warmGb),
                        bytes(measuredGb));
    }

    private void selfCheck() {
        Verdict verdict = new SelfCheck(bootstrap, servers).run("self-check");
        figures.tell("acks=1 with a cut tail: " + verdict);
        if (verdict.lost() + verdict.wrongOffset() == 0) {
            throw new DrillException("records were lost and the harness did not notice");
        }
        figures.tell("the harness noticed the loss");
    }

    private static long bytes(double gb) {
        return (long) (gb * 1e9);
    }
}
