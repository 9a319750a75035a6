package io.tidemark.broker.storage.directory;

import io.tidemark.broker.storage.io.Boot;
import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.model.metadata.QuorumCommand.LogRef;
import io.tidemark.model.metadata.QuorumCommand.RegisterBroker;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks the doubted logs of a data directory: those that may have lost acknowledged records, which the controllers
 * must know before an election (B1). It stores them for the broker's next run as a {@link RunEvidence}.
 * {@link DataDirectory} describes the methods of the same names, and holds its lock while it calls those that use the
 * doubted logs or write the file.
 */
final class LossEvidence {
    private final Disk disk;
    private final Path root;
    private final Boot boot;
    private final boolean sameBoot;
    private final boolean newCache;
    private final RunEvidence lastRun;

    /** True if a checkpoint was damaged that would have shown a loss (R9.25). Then no log counts as intact. */
    private final boolean witnessDamaged;

    private final String runId;
    /** Logs that miss records which they had, as found by this run or an earlier one. Cleared by {@link #judged}. */
    private final Set<LogName> doubted;
    /** The logs of which everything acknowledged is synced (B16). {@link #present} has those that are stored. */
    private final Set<LogName> syncedLogs = ConcurrentHashMap.newKeySet();
    /** The evidence that is stored for the next run; null until {@link #allLogsOpened}. */
    private volatile RunEvidence present;
    /** True once a write may be lost, see {@link #distrustThisBoot}. */
    private volatile boolean distrusted;

    LossEvidence(Disk disk, Path root, Boot boot, String runId, RunEvidence lastRun, boolean witnessDamaged) {
        this.disk = disk;
        this.root = root;
        this.boot = boot.after(lastRun.boot());
        this.runId = runId;
        this.lastRun = lastRun;
        this.witnessDamaged = witnessDamaged;
        this.doubted = new TreeSet<>(lastRun.doubted());
        this.sameBoot = boot.continues(lastRun.boot());
        this.newCache = boot.replaces(lastRun.boot());
    }

    RunEvidence lastRun() {
        return lastRun;
    }

    boolean sameBoot() {
        return sameBoot;
    }

    /** True if the page cache of the last run is known to be gone. */
    boolean newCache() {
        return newCache;
    }

    /** Receives the logs that the start has found, and those that it expected in vain. */
    void listed(Set<LogName> found, Set<LogName> missing) {
        doubted.addAll(missing);
        found.stream().filter(lastRun.syncedLogs()::contains).forEach(syncedLogs::add);
    }

    /** Like {@link #doubt} for many logs; durable after {@link #keepDoubts}. */
    void doubtAll(Set<LogName> logs) {
        doubted.addAll(logs);
    }

    String evidence(boolean synced) {
        String since = RegisterBroker.SINCE + lineage(synced);
        return synced ? RegisterBroker.SYNCED + since : boot.mount().isEmpty() ? "" : boot.mount() + since;
    }

    private String lineage(boolean synced) {
        return nothingLost(synced) && !lastRun.lineage().isEmpty() ? lastRun.lineage() : runId;
    }

    boolean nothingLost(boolean synced) {
        return !witnessDamaged && (allKept(synced) || !lastRun.syncedLogs().isEmpty());
    }

    /** A run that acknowledges only synced records relies on the same of the last run, not on the boot. */
    private boolean allKept(boolean synced) {
        return lastRun.synced() || (sameBoot && !synced);
    }

    List<LogRef> doubted() {
        return doubted.stream()
                .map(log -> new LogRef(log.topic(), log.partition()))
                .toList();
    }

    /** Stores the doubts that the start has found so far. */
    void keepDoubts() throws IOException {
        if (witnessDamaged || !doubted.equals(lastRun.doubted())) {
            writeDoubts();
        }
    }

    /** @param cleanBrokerEpoch empty unless the last run stopped in order */
    void allLogsOpened(Set<LogName> found, boolean synced, OptionalLong cleanBrokerEpoch) throws IOException {
        if (nothingLost(synced) && !allKept(synced) && cleanBrokerEpoch.isEmpty()) {
            found.stream().filter(log -> !lastRun.synced(log)).forEach(doubted::add);
        }
        writeEvidence(synced, cleanBrokerEpoch.orElse(lastRun.brokerEpoch()), lastRun.incarnations());
    }

    private void writeEvidence(boolean synced, long brokerEpoch, List<String> incarnations) throws IOException {
        Set<LogName> some = synced ? Set.of() : syncedLogs;
        write(new RunEvidence(boot, lineage(synced), synced, brokerEpoch, incarnations, doubted, some));
    }

    private void write(RunEvidence evidence) throws IOException {
        evidence.write(disk, root);
        present = evidence;
        if (distrusted) {
            // It was deleted while this was written.
            distrustThisBoot();
        }
    }

    boolean synced(LogName log) {
        RunEvidence stored = present;
        return stored != null && stored.synced(log);
    }

    /** Needs no lock. The change is durable after {@link #storeSynced}. */
    void noteSynced(LogName log, boolean everything) {
        if (everything) {
            syncedLogs.add(log);
        } else {
            syncedLogs.remove(log);
        }
    }

    /** Writes nothing if an earlier write has included the change. */
    void storeSynced(LogName log, boolean everything) throws IOException {
        if (present != null && !present.synced() && present.syncedLogs().contains(log) != everything) {
            write(present.withSyncedLogs(syncedLogs));
        }
    }

    /** Like {@link #noteSynced} and {@link #storeSynced} for many logs, with one write. */
    void storeSynced(Map<LogName, Boolean> logs) throws IOException {
        logs.forEach(this::noteSynced);
        for (Map.Entry<LogName, Boolean> log : logs.entrySet()) {
            storeSynced(log.getKey(), log.getValue());
        }
    }

    void registering(String incarnationId) throws IOException {
        write(present.withIncarnation(incarnationId));
    }

    void judged(long brokerEpoch, boolean synced) throws IOException {
        doubted.clear();
        writeEvidence(synced, brokerEpoch, List.of());
    }

    /**
     * Called when recovery is about to cut off records or has found that some are missing: no later start may count
     * this log as intact.
     */
    void doubt(LogName log) throws IOException {
        if (doubted.add(log)) {
            writeDoubts();
        }
    }

    /**
     * Stores at once which logs miss records, in case this run ends early. The next run would find valid checkpoints
     * and no sign of the loss, even if they were damaged at this start.
     */
    private void writeDoubts() throws IOException {
        (witnessDamaged ? RunEvidence.unknown(lastRun.brokerEpoch()) : lastRun)
                .doubting(doubted)
                .write(disk, root);
    }

    /** Only deletes a name, because that is the last operation to fail on a disk that accepts no more data. */
    void distrustThisBoot() throws IOException {
        distrusted = true;
        disk.delete(root.resolve(RunEvidence.FILE));
    }
}
