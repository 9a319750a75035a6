package io.tidemark.broker.storage.directory;

import io.tidemark.broker.storage.io.Boot;
import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.log.LogName;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code boot-evidence}: tells the next run whether the logs can be intact (B1). Its lines:
 *
 * <pre>
 * the kernel's boot and the mount of the directory; empty if unknown
 * the run since which nothing was lost here; empty while logs are doubted
 * "synced" if that run acknowledged only synced records
 * instance N     the instance of the file system, if known
 * since RUN      that run, while logs are doubted
 * epoch N        the broker epoch under which the directory was last used
 * incarnation ID one line for each later process that has asked to register, and has not stored its broker epoch
 * doubted LOG    one line for each log that may miss records, until a controller has judged it
 * synced LOG     one line for each log of which everything acknowledged is synced, although that run acknowledged
 *                unsynced records of other logs: topics with flush.messages=1
 * </pre>
 *
 * Versions before metadata level 2 read only the first three lines. They would take doubted logs for intact if the
 * second line named a run.
 */
record RunEvidence(
        Boot boot,
        String lineage,
        boolean synced,
        long brokerEpoch,
        List<String> incarnations,
        Set<LogName> doubted,
        Set<LogName> syncedLogs) {
    static final String FILE = "boot-evidence";

    private static final Logger LOG = LoggerFactory.getLogger(RunEvidence.class);
    private static final String SYNCED = "synced";
    private static final String INSTANCE = "instance ";
    private static final String SINCE = "since ";
    private static final String EPOCH = "epoch ";
    private static final String INCARNATION = "incarnation ";
    private static final String DOUBTED = "doubted ";
    private static final String SYNCED_LOG = "synced ";

    /** Bounds the file of a broker that restarts again and again while it reaches no controller. */
    private static final int INCARNATIONS_KEPT = 100;

    RunEvidence {
        incarnations = List.copyOf(incarnations);
        doubted = Set.copyOf(doubted);
        syncedLogs = Set.copyOf(syncedLogs);
    }

    /** Proves nothing: no log counts as intact. */
    static RunEvidence unknown(long brokerEpoch) {
        return new RunEvidence(Boot.UNKNOWN, "", false, brokerEpoch, List.of(), Set.of(), Set.of());
    }

    static RunEvidence read(Disk disk, Path directory) throws IOException {
        Path file = directory.resolve(FILE);
        String text;
        try {
            text = new String(disk.read(file), StandardCharsets.UTF_8);
        } catch (NoSuchFileException e) {
            return unknown(-1);
        }
        String[] lines = text.split("\n", -1);
        if (lines.length < 2 || text.indexOf('\0') >= 0 || text.indexOf('\uFFFD') >= 0) {
            LOG.warn("{} is damaged: recovering the logs as after a restart of the machine", file);
            return unknown(-1);
        }
        long epoch = -1;
        String lineage = lines[1];
        String instance = "";
        List<String> incarnations = new ArrayList<>();
        Set<LogName> doubted = new TreeSet<>();
        Set<LogName> syncedLogs = new TreeSet<>();
        for (String line : lines) {
            if (line.matches(EPOCH + "\\d{1,18}")) {
                epoch = Long.parseLong(line.substring(EPOCH.length()));
            } else if (line.startsWith(INSTANCE)) {
                instance = line.substring(INSTANCE.length());
            } else if (line.startsWith(SINCE)) {
                lineage = line.substring(SINCE.length());
            } else if (line.startsWith(INCARNATION)) {
                incarnations.add(line.substring(INCARNATION.length()));
            } else if (line.startsWith(DOUBTED)) {
                LogName.parse(line.substring(DOUBTED.length())).ifPresent(doubted::add);
            } else if (line.startsWith(SYNCED_LOG)) {
                LogName.parse(line.substring(SYNCED_LOG.length())).ifPresent(syncedLogs::add);
            }
        }
        return new RunEvidence(
                new Boot(lines[0], instance),
                lineage,
                lines.length > 2 && lines[2].equals(SYNCED),
                epoch,
                incarnations,
                doubted,
                syncedLogs);
    }

    /** True if everything that was acknowledged of this log is synced (B16). */
    boolean synced(LogName log) {
        return synced || syncedLogs.contains(log);
    }

    /** Durable on return. */
    void write(Disk disk, Path directory) throws IOException {
        List<String> lines =
                new ArrayList<>(List.of(boot.mount(), doubted.isEmpty() ? lineage : "", synced ? SYNCED : ""));
        if (!boot.instance().isEmpty()) {
            lines.add(INSTANCE + boot.instance());
        }
        if (!doubted.isEmpty()) {
            lines.add(SINCE + lineage);
        }
        if (brokerEpoch >= 0) {
            lines.add(EPOCH + brokerEpoch);
        }
        incarnations.forEach(id -> lines.add(INCARNATION + id));
        new TreeSet<>(doubted).forEach(log -> lines.add(DOUBTED + log));
        new TreeSet<>(syncedLogs).forEach(log -> lines.add(SYNCED_LOG + log));
        disk.replace(directory.resolve(FILE), String.join("\n", lines).getBytes(StandardCharsets.UTF_8));
    }

    RunEvidence doubting(Set<LogName> logs) {
        return new RunEvidence(boot, lineage, synced, brokerEpoch, incarnations, logs, syncedLogs);
    }

    RunEvidence withSyncedLogs(Set<LogName> logs) {
        return new RunEvidence(boot, lineage, synced, brokerEpoch, incarnations, doubted, logs);
    }

    RunEvidence withIncarnation(String id) {
        List<String> all = new ArrayList<>(incarnations);
        all.add(id);
        List<String> newest = all.subList(Math.max(0, all.size() - INCARNATIONS_KEPT), all.size());
        return new RunEvidence(boot, lineage, synced, brokerEpoch, newest, doubted, syncedLogs);
    }
}
