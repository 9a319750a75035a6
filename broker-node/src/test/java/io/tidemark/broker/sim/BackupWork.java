package io.tidemark.broker.sim;

import com.google.common.collect.Multiset;
import com.google.common.collect.TreeMultiset;
import io.tidemark.common.client.Meter;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.tool.backup.create.BackupRun;
import io.tidemark.tool.backup.create.Sizes;
import io.tidemark.tool.backup.format.Backups;
import io.tidemark.tool.backup.restore.Destination;
import io.tidemark.tool.backup.restore.RestoreRun;
import io.tidemark.tool.backup.restore.RestoredTopic;
import io.tidemark.tool.backup.restore.TopicBackup;
import io.tidemark.tool.backup.upkeep.Pruner;
import io.tidemark.tool.backup.upkeep.Verifier;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.errors.ApiException;

/**
 * Plays the operator of backups. It runs the real commands create, prune and restore beside each other, kills them, and
 * repeats them. After the faults, a restore under way must end, and a last backup must be atomic.
 */
final class BackupWork {
    private static final long SECOND = 1_000_000;

    /** Each restore adds partitions and clients, which make the seed slower. */
    private static final int MOST_RESTORES = 2;

    private interface Command {
        void run(ToolPorts ports, Backups backups) throws IOException;
    }

    /** Counts the situations that the seed has reached. */
    final Multiset<String> seen = TreeMultiset.create();

    final List<ToolProcess> processes = new ArrayList<>();
    final KeptBackups kept = new KeptBackups(this);
    final CopiedTopicChecks copies;
    final BackupPlots plots;
    final Sizes sizes;
    private final Simulation sim;
    private final Chance chance;
    private final QuorumClient quorum;
    private final int storeTroubleOneIn;
    private final long longestPauseMicros;

    /** The key of the restore that the operator repeats until it succeeds; null between restores. */
    private String restoring;

    /** No backup begins before this time, in microseconds. */
    private long pausedUntil;

    private boolean finished;
    private String lastError = "none";

    BackupWork(Simulation sim, Chance chance) {
        this.sim = sim;
        this.chance = chance;
        this.copies = new CopiedTopicChecks(sim);
        this.quorum = new QuorumClient(sim, ToolPorts.NODE, () -> true);
        this.plots = new BackupPlots(sim, chance.fork(), quorum);
        this.storeTroubleOneIn = chance.of(List.of(30, 100, 500));
        this.longestPauseMicros = chance.of(List.of(SECOND, 3 * SECOND, 8 * SECOND));
        this.sizes = new Sizes(
                chance.between(200, 2_000),
                chance.between(300, 6_000),
                chance.between(1_000, 12_000),
                chance.between(200, 4_000),
                chance.oneIn(2) ? 500 : 1 << 20,
                chance.between(2, 6),
                chance.between(50, 1_000),
                chance.between(500, 4_000));
    }

    void saw(String situation, Object... details) {
        seen.add(situation);
        sim.trace().note(situation, details);
    }

    void begin() {
        if (chance.oneIn(3)) {
            for (int broker = 1; broker <= sim.profile().brokers(); broker++) {
                sim.network().trouble(ToolPorts.NODE, broker, chance.between(8, 40));
            }
        }
        if (!sim.strict() && !sim.restoresSnapshots() && !sim.decays() && chance.oneIn(6)) {
            plots.electLaggardLater();
        }
        createLater();
        pruneLater();
        if (sim.tended()) {
            sim.queue().after(chance.between(1, 8) * SECOND, this::tendRestores);
        }
    }

    /** Returns why the commands are not at rest; null if they are. */
    String unfinished() {
        boolean restores =
                restoring != null || sim.topics().stream().anyMatch(topic -> topic.copied() && topic.hidden());
        return finished && !restores
                ? null
                : (restores ? "a restore" : "the last backup") + " has not ended; last error: " + lastError;
    }

    /** Ends the threads of all commands. */
    void end() {
        processes.forEach(ToolProcess::kill);
    }

    /** @param then receives true if the command has succeeded */
    private void start(String name, Command command, java.util.function.Consumer<Boolean> then) {
        sim.trace().note("tool", name, processes.size());
        Chance own = chance.fork();
        ToolProcess started = new ToolProcess(
                sim,
                process -> {
                    ToolPorts ports = new ToolPorts(sim, process, own);
                    command.run(ports, new Backups(new SimStore(sim, process, own, storeTroubleOneIn, file -> {
                        KeptBackups.Backup backup = name.equals("create") ? kept.add(file) : null;
                        if (backup != null
                                && !backup.catalog().summary().problems().isEmpty()) {
                            lastError = backup.catalog().summary().problems().toString();
                        }
                        if (backup != null) {
                            new BackupChecks(sim, ports.run, backup).check();
                        }
                    })));
                },
                error -> {
                    if (error == null) {
                        saw(name + " done");
                    } else {
                        lastError = name + ": " + error.getMessage();
                        saw(name + (error instanceof InterruptedIOException ? " killed" : " failed"), lastError);
                    }
                    then.accept(error == null);
                });
        processes.add(started);
        if (sim.faultsGoOn() && chance.oneIn(3)) {
            sim.queue().after(chance.delay(10_000, SECOND), started::kill);
        }
    }

    private void note(String line) {
        sim.trace().note("tool says", line);
    }

    // ---- backups ----

    /** Begins no backup for that long. The next one begins when that time is over. */
    void pauseFor(long micros) {
        pausedUntil = sim.queue().now() + micros;
    }

    private void createLater() {
        long pause = sim.faultsGoOn() ? chance.between(50_000, (int) longestPauseMicros) : SECOND;
        long untilCalm = Math.max(SECOND, sim.calmFrom() - sim.queue().now());
        sim.queue().after(Math.min(pause, untilCalm), this::createUnlessPaused);
    }

    private void createUnlessPaused() {
        if (sim.queue().now() < pausedUntil) {
            sim.queue().at(pausedUntil, this::createUnlessPaused);
            return;
        }
        boolean last = sim.queue().now() >= sim.calmFrom();
        start("create", this::create, done -> {
            if (last
                    && done
                    && kept.byId.lastEntry().getValue().catalog().summary().atomic()) {
                finish();
            } else {
                createLater();
            }
        });
    }

    private void create(ToolPorts ports, Backups backups) throws IOException {
        if (sim.faultsGoOn() && chance.oneIn(12)) {
            kept.expirePack(chance);
        }
        long rate = sim.faultsGoOn() && chance.oneIn(5) ? chance.between(4_000, 30_000) : Long.MAX_VALUE;
        if (rate < Long.MAX_VALUE) {
            // At this rate a large cluster takes longer than the seed has. The next run continues without a limit.
            ports.killAt(sim.calmFrom() + 10 * SECOND);
        }
        BackupRun.create(
                new BackupRun.Ports(backups, ports, ports, ports, new Meter(ports::nowMs), this::note),
                new BackupRun.Choices(MirrorWork::covers, rate, sizes));
    }

    private void pruneLater() {
        sim.queue().after(chance.between(2_000_000, 8_000_000), () -> {
            if (sim.faultsGoOn()) {
                start(
                        "prune",
                        (ports, backups) -> prune(ports, backups, chance.between(0, 8_000)),
                        done -> pruneLater());
            }
        });
    }

    private void prune(ToolPorts ports, Backups backups, long keepMs) throws IOException {
        kept.keptFromMs = Math.max(kept.keptFromMs, sim.wallMs() - keepMs);
        new Pruner(backups, ports, this::note).prune(kept.keptFromMs);
    }

    /** Verifies all backups, and prunes all but the last, once no other command runs. */
    private void finish() {
        if (restoring != null || processes.stream().anyMatch(ToolProcess::running)) {
            sim.queue().after(SECOND / 5, this::finish);
            return;
        }
        start(
                "last prune",
                (ports, backups) -> {
                    List<Verifier.Verdict> verdicts = new Verifier(backups, ports, new Meter(ports::nowMs)).verifyAll();
                    if (!kept.byId.keySet().stream()
                            .allMatch(id -> verdicts.contains(new Verifier.Verdict(id, List.of())))) {
                        throw new Violation("backup whole", "verify says " + verdicts + " of " + kept.byId.keySet());
                    }
                    prune(ports, backups, 0);
                    kept.checkNothingElseIsLeft();
                },
                done -> finished = done);
    }

    // ---- restores ----

    /** Purges what abandoned restores and late orders have left, and begins the next restore. */
    private void tendRestores() {
        ClusterImage image = sim.controllers().newest();
        for (TopicState topic : image.allTopics()) {
            if (topic.copied()
                    && topic.hidden()
                    && !image.backups().restores().get(topic.id()).equals(restoring)) {
                quorum.submit(new QuorumCommand.PurgeTopics(
                        List.of(image.undo().deletion(topic.id()).ref()), "", "operator"));
            }
        }
        if (restoring == null
                && sim.faultsGoOn()
                && copies.origins.size() < MOST_RESTORES
                && !kept.byId.isEmpty()
                && chance.oneIn(1 + 9 * copies.origins.size())) {
            KeptBackups.Backup backup = chance.oneIn(3)
                    ? chance.of(List.copyOf(kept.byId.values()))
                    : kept.byId.lastEntry().getValue();
            restoring = "restore " + copies.origins.size();
            copies.origins.put(
                    restoring,
                    new CopiedTopicChecks.Origin(
                            backup, chance.of(backup.catalog().contents().topics())));
            // Transactions write to the first of these names, also those that are open in the backup.
            restoreUntilDone(chance.oneIn(3) ? "restored" : TopicChanges.NAME);
        }
        sim.queue().after(SECOND, this::tendRestores);
    }

    private void restoreUntilDone(String name) {
        CopiedTopicChecks.Origin origin = copies.origins.get(restoring);
        sim.witness().judge(name).ifPresent(judge -> judge.deletes(name));
        if (chance.oneIn(3)) {
            plots.losePowerSoon();
        }
        start("restore", (ports, backups) -> restore(ports, backups, origin, name), done -> {
            if (done || !kept.byId.containsKey(origin.backup().id())) {
                restoring = null;
            } else {
                sim.queue().after(chance.delay(50_000, SECOND), () -> restoreUntilDone(name));
            }
        });
    }

    private void restore(ToolPorts ports, Backups backups, CopiedTopicChecks.Origin origin, String name)
            throws IOException {
        TopicBackup source = TopicBackup.of(
                        backups.load(origin.backup().id()), origin.topic().name()::equals)
                .get(0);
        RestoreRun restore = new RestoreRun(
                backups,
                new Destination(ports, ports, ports, ports::nowMs, sizes.patienceMs(), sizes.blockBytes()),
                restoring,
                List.of(new RestoredTopic(
                        source,
                        source.copy(name, sim.replicas(), source.topic().settings()),
                        source.topic().offsets())),
                true,
                new Meter(ports::nowMs));
        try {
            restore.check();
            restore.fill();
            restore.name();
            restore.finish();
        } catch (ApiException e) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
