package io.tidemark.drill.bench;

import io.tidemark.drill.DrillException;
import io.tidemark.drill.Servers;
import io.tidemark.drill.Waiting;
import io.tidemark.drill.run.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.DoubleAccumulator;

/**
 * Measures {@code tidemark backup} as a user runs it: each time in a new process, whose start counts. The backups go to
 * the disk of the brokers.
 *
 * @param script the cluster's script and its options
 */
record BackupWork(String bootstrap, Servers servers, List<String> script, Path data) {
    private static final String TOPIC = "backed-up";
    private static final int PARTITIONS = 6;
    private static final int LIMIT_S = 900;

    /** @param megabytes the most that the process had resident */
    private record Cost(double seconds, double megabytes) {}

    /** Compares a backup with a consumer of the same records, and a restore with their producer. */
    void speed(long warmUp, long measured, Figures figures) {
        new ManyPartitions(bootstrap).prepare(TOPIC, PARTITIONS);
        double produced = new Throughput(bootstrap, servers)
                .run(TOPIC, 1000, warmUp, measured)
                .megabytesPerSecond();
        double consumed =
                new Consuming(bootstrap, servers).run(TOPIC, PARTITIONS).megabytesPerSecond();
        double megabytes = (warmUp + measured) / 1e6;
        double created = megabytes / run("create").seconds;
        figures.add(Figure.BACKUP, created);
        figures.add(Figure.BACKUP_RATIO, created / consumed);
        double restored = megabytes / run("restore", "--topic", TOPIC, "--as", "restored").seconds;
        figures.add(Figure.RESTORE, restored);
        figures.add(Figure.RESTORE_RATIO, restored / produced);
    }

    /** Backs up 9,000 partitions, and restores them in their place. */
    void memory(long bytes, Figures figures) {
        new LargeCluster(bootstrap, servers, 9).create();
        new Throughput(bootstrap, servers).run("large-1", 1000, 0, bytes);
        figures.add(Figure.BACKUP_MEMORY, run("create").megabytes);
        figures.add(Figure.RESTORE_MEMORY, run("restore", "--replace", "--yes").megabytes);
    }

    private Cost run(String verb, String... options) {
        List<String> words =
                Tool.tidemark(script, "backup", verb, data.resolve("backups").toString());
        words.addAll(List.of(options));
        Path output = data.resolve("logs/backup-" + verb + ".log");
        try {
            long start = System.nanoTime();
            Process tool = new ProcessBuilder(words)
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
            DoubleAccumulator peak = new DoubleAccumulator(Math::max, 0);
            try {
                Waiting.until("the end of backup " + verb, LIMIT_S, () -> {
                    peak.accumulate(Servers.peakResidentMb(tool.pid()));
                    return !tool.isAlive();
                });
            } finally {
                tool.destroyForcibly();
            }
            if (tool.exitValue() != 0) {
                throw new DrillException("backup " + verb + " failed: "
                        + Files.readString(output).strip());
            }
            return new Cost((System.nanoTime() - start) / 1e9, peak.get());
        } catch (IOException e) {
            throw new DrillException("cannot run " + words + ": " + e.getMessage(), e);
        }
    }
}
