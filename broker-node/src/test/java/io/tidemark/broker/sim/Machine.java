package io.tidemark.broker.sim;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.storage.io.Boot;
import io.tidemark.broker.storage.log.HeldBytes;
import io.tidemark.broker.storage.log.MemoryOffsetIndex;
import io.tidemark.broker.storage.log.Segment;
import io.tidemark.broker.storage.log.SegmentLog;
import io.tidemark.broker.storage.log.SimDisk;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.node.DirectoryIdentity;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The parts of a broker that outlive its process: disk, index, and boot of the operating system. */
public final class Machine {
    /** How a process may end without a shutdown. */
    enum Crash {
        /** The process ends; everything written survives. */
        PROCESS,
        /** The power fails; unsynced data may be lost. */
        POWER
    }

    static final Path ROOT = Path.of("/data");
    /** Position of a batch's length field, and how many bytes this length does not include. */
    private static final int BATCH_LENGTH_AT = 8;

    private static final int BATCH_PREFIX = 12;

    private final Simulation sim;
    private final int id;
    final List<Volume> volumes = new ArrayList<>();
    private final Chance chance;
    private final DiskTrouble trouble;
    private int boots = 1;
    private final Map<String, Long> startedAt = new HashMap<>();

    /** The segments whose held writes the disk has refused. */
    private final List<Unstored> unstored = new ArrayList<>();

    /** @param content the file with the refused writes behind it */
    private record Unstored(SegmentLog log, Path fileName, ByteBuffer content) {}

    private int starts;
    private Process process;
    private long pausedUntil;
    /** When the machine last lost unsynced data, in microseconds; -1 if never. */
    private long powerLostAt = -1;
    /** When the machine last lost data that it may have acknowledged, in microseconds; -1 if never. */
    private long acknowledgedLostAt = -1;
    /** When an operator last replaced or truncated its files, in microseconds; -1 if never. */
    private long damagedAt = -1;
    /** Restores an earlier state of the data directory; null if there is no copy. */
    private Runnable copy;

    /** The time that a slow disk adds to all blocking work. */
    long diskMicros;

    /** True while nobody starts the broker. */
    boolean keptDown;

    private int lostDisks;

    final SegmentLosses segments = new SegmentLosses(this);
    final JournalChecks journal = new JournalChecks(this);

    /** The partitions in whose logs a bit has flipped on this machine. */
    final Set<PartitionId> decayed = new HashSet<>();

    Machine(Simulation sim, int id, Chance chance) {
        this.sim = sim;
        this.id = id;
        this.chance = chance;
        this.trouble = new DiskTrouble(this);
        for (int n = 0, count = sim.hasDisks() ? chance.between(2, 3) : 1; n < count; n++) {
            volumes.add(new Volume(
                    this, n == 0 ? ROOT : Path.of("/disk" + n), chance.fork().random()));
        }
    }

    /** Returns the disk with that path; the first one for a relative path. */
    Volume volume(Path path) {
        for (int n = 1; n < volumes.size(); n++) {
            if (path.startsWith(volumes.get(n).root)) {
                return volumes.get(n);
            }
        }
        return volumes.get(0);
    }

    /** One disk has lost data, which the cluster learns before that disk serves again. */
    void diskLost() {
        powerLostAt = sim.queue().now();
    }

    public int id() {
        return id;
    }

    SimDisk disk() {
        return volumes.get(0).disk;
    }

    MemoryOffsetIndex index() {
        return volumes.get(0).index;
    }

    DiskTrouble trouble() {
        return trouble;
    }

    Simulation sim() {
        return sim;
    }

    /** Returns the time of this machine's own clock, which may be wrong. */
    long wallMs() {
        return sim.controllers().clocks.machineMs(id);
    }

    Boot boot() {
        return new Boot("machine-" + id + "-boot-" + boots, "");
    }

    /** Returns the broker's process; null if it is down. */
    public Process process() {
        return process;
    }

    boolean up() {
        return process != null;
    }

    public long powerLostAt() {
        return Math.max(powerLostAt, damagedAt);
    }

    /**
     * True if the machine has lost data since that incarnation started, so that what the cluster knows about it may be
     * wrong.
     */
    boolean hasLostSince(String incarnation) {
        long started = startedAt.getOrDefault(incarnation, 0L);
        return damagedAt >= started || acknowledgedLostAt >= started;
    }

    /** True if files were lost, cut or replaced since that incarnation started. */
    boolean wasDamagedSince(String incarnation) {
        return damagedAt >= startedAt.getOrDefault(incarnation, 0L);
    }

    /** True if no disk has lost a byte since that incarnation started, synced or not. */
    boolean isUnharmedSince(String incarnation) {
        return powerLostAt() < startedAt.getOrDefault(incarnation, 0L);
    }

    /** True if the image has the registration of the process that runs now. */
    boolean isRegistered(ClusterImage image) {
        return process != null && image.broker(id) != null && image.broker(id).epoch() == process.brokerEpoch();
    }

    /** Returns the host of a replica if it exists and is in service, or null. */
    PartitionHost serving(PartitionId partition) {
        PartitionHost host = process == null ? null : process.host(partition);
        return host == null || host.failed() || host.replica() == null ? null : host;
    }

    void start() {
        if (process == null && !keptDown && sim.queue().now() >= sim.copies().joinsAt(id)) {
            for (Volume volume : volumes) {
                if (volume.afterFailedSync()) {
                    lostUnsynced();
                }
            }
            process = new Process(sim, this, ++starts, chance.fork());
            startedAt.put(process.incarnation(), sim.queue().now());
            sim.trace().note("start", id, starts);
            process.start();
        }
    }

    /** Records that the process has ended, by itself or after a shutdown. */
    void ended(Process which) {
        if (process == which) {
            process = null;
        }
    }

    void crash(Crash kind) {
        sim.trace().note("crash", id, kind.name());
        trouble.clear();
        if (process != null) {
            journal.beforeCrash(process);
            process.die();
            process = null;
        }
        pausedUntil = 0;
        if (kind == Crash.POWER) {
            lostUnsynced();
            boots++;
            volumes.forEach(volume -> volume.disk.losePower());
            if (sim.scheduled()
                    && sim.faultsGoOn()
                    && sim.profile().log().disk().synced()
                    && chance.oneIn(4)) {
                // The power fails again, most likely during the replay.
                trouble.endAfter(chance.between(1, 20), kind);
            }
        }
        // The index keeps what it had flushed, which may be more or less than what the log has kept.
        for (Volume volume : volumes) {
            if (chance.oneIn(2)) {
                volume.index.flush();
            } else {
                volume.index.crash();
            }
        }
    }

    private void lostUnsynced() {
        powerLostAt = sim.queue().now();
        if (!sim.onlySyncedCounts()) {
            acknowledgedLostAt = powerLostAt;
        }
    }

    /** Copies the data directory of a stopped machine. If there is a copy already, replaces the directory with it. */
    void copyOrRestore() {
        if (copy == null) {
            copy = copy();
        } else {
            copy.run();
            copy = null;
        }
    }

    /** Copies the data directory as it is now. The returned task puts the copy back; no process may run then. */
    Runnable copy() {
        Runnable files = disk().copy();
        Runnable entries = index().copy();
        Map<PartitionId, Long> deleted = new HashMap<>();
        sim.checks().histories().forEach((partition, history) -> deleted.put(partition, history.deletedAt(id)));
        sim.trace().note("copied", id);
        return () -> {
            files.run();
            entries.run();
            sim.checks()
                    .histories()
                    .forEach((partition, history) -> history.replaced(id, deleted.getOrDefault(partition, 0L)));
            damagedAt = sim.queue().now();
            journal.harmed();
            sim.trace().note("restored", id);
        };
    }

    boolean hasCopy() {
        return copy != null;
    }

    /** Truncates a log of a stopped machine in the middle of a batch. */
    void cutALog() {
        List<Path> logs = new ArrayList<>();
        for (String name : names(Path.of(""))) {
            if (name.endsWith("-future")) {
                // Nothing could show the loss before the copy is complete.
                continue;
            }
            segments(Path.of(name)).stream()
                    .max(Comparator.naturalOrder())
                    .filter(file -> file(file).remaining() > BATCH_PREFIX)
                    .ifPresent(logs::add);
        }
        if (logs.isEmpty()) {
            return;
        }
        Path log = chance.of(logs);
        ByteBuffer bytes = file(log);
        List<Integer> batches = new ArrayList<>();
        // The last batch may be torn already, and then contain any length.
        for (long at = 0; at + BATCH_PREFIX < bytes.limit(); ) {
            batches.add((int) at);
            int length = bytes.getInt((int) at + BATCH_LENGTH_AT);
            at = length <= 0 ? bytes.limit() : at + BATCH_PREFIX + length;
        }
        int end = chance.of(batches) + BATCH_PREFIX;
        damagedAt = sim.queue().now();
        journal.harmed();
        sim.trace().note("cut", id, log.toString(), end);
        disk().cut(ROOT.resolve(log), end);
    }

    /** Returns the id of the data directory of a machine with one disk. */
    String directoryId() {
        return "directory-" + id + (lostDisks == 0 ? "" : "-" + lostDisks);
    }

    /** Replaces the only disk of a stopped machine by an empty one. */
    void loseDisk() {
        lostDisks++;
        copy = null;
        volumes.get(0).mountAgain(true);
        damaged("lost disk", "");
    }

    /** Deletes a folder of a stopped machine, or a file that is no segment. */
    void loseFile(Chance choice) {
        Volume volume = choice.of(volumes);
        if (!volume.broken() && JournalChecks.hasEntries(volume) && !chance.oneIn(3)) {
            // Only a loss of power takes the records that the journal would bring back.
            crash(Crash.POWER);
            journal.damage(volume, chance);
            noteDamage("damaged journal", volume.root.toString());
            if (chance.oneIn(2)) {
                trouble.endAfter(chance.between(1, 4), Crash.PROCESS);
            }
            return;
        }
        List<Path> paths = new ArrayList<>();
        for (String name : names(volume.root)) {
            // A broker does not open a directory without its identity.
            if (name.equals(DirectoryIdentity.FILE)) {
                continue;
            }
            Path path = volume.root.resolve(name);
            paths.add(path);
            names(path).stream()
                    .filter(file -> !file.endsWith(".log") && !file.endsWith(".swap"))
                    .filter(file -> !segments.needsNote(file))
                    .forEach(file -> paths.add(path.resolve(file)));
        }
        if (!paths.isEmpty()) {
            Path lost = choice.of(paths);
            volume.disk.lose(lost);
            damaged("lost file", lost.toString());
        }
    }

    /** Records that files of this stopped machine were lost or cut. */
    void damaged(String how, String where) {
        journal.harmed();
        noteDamage(how, where);
    }

    private void noteDamage(String how, String where) {
        damagedAt = sim.queue().now();
        sim.checks().histories().values().forEach(history -> history.replaced(id, 0));
        sim.checks().care.seen.add(how);
        sim.trace().note(how, id, where);
    }

    void pause(long micros) {
        pausedUntil = sim.queue().now() + micros;
        sim.trace().note("pause", id, micros);
    }

    /** Returns until when the machine is paused, in microseconds. */
    long pausedUntil() {
        return pausedUntil;
    }

    /** Returns the content of a file as the broker would read it, with held writes; null if it does not exist. */
    public ByteBuffer file(Path relative) {
        if (process != null && relative.toString().endsWith(Segment.SUFFIX)) {
            for (PartitionHost host : process.hosts()) {
                if (holdsWritesOf(host, relative)) {
                    return withHeld(host, relative);
                }
            }
        }
        return stored(relative);
    }

    /** Like {@link #file}, for a segment of that host, which may have left its loop, or of its successor. */
    ByteBuffer segment(PartitionHost host, Path relative) {
        for (Unstored segment : unstored) {
            if (segment.log == host.log() && segment.fileName.equals(relative.getFileName())) {
                return segment.content.duplicate();
            }
        }
        return holdsWrites(host, relative) ? withHeld(host, relative) : file(relative);
    }

    /** Remembers the held writes that this file is about to refuse. The journal can still make them durable (J13). */
    void refusesWrite(Path file) {
        if (process != null) {
            for (PartitionHost host : process.hosts()) {
                if (holdsWritesOf(host, file)) {
                    unstored.add(new Unstored(host.log(), file.getFileName(), withHeld(host, file)));
                }
            }
        }
    }

    private boolean holdsWritesOf(PartitionHost host, Path relative) {
        return holdsWrites(host, relative)
                && ROOT.resolve(folder(host)).equals(ROOT.resolve(relative).getParent());
    }

    private ByteBuffer withHeld(PartitionHost host, Path segment) {
        ByteBuffer file = stored(segment);
        return file == null ? null : HeldBytes.behind(file, host.log());
    }

    private static boolean holdsWrites(PartitionHost host, Path segment) {
        return host.log() != null
                && HeldBytes.in(host.log(), segment.getFileName().toString());
    }

    /** Returns what a file has without held writes; null if it does not exist. */
    ByteBuffer stored(Path relative) {
        return volume(relative).disk.view(ROOT.resolve(relative));
    }

    /** Returns the names in a directory; none if it does not exist. */
    public List<String> names(Path relative) {
        try {
            return volume(relative).disk.list(ROOT.resolve(relative));
        } catch (IOException e) {
            return List.of();
        }
    }

    /** Returns the segment files in a folder, oldest first. */
    List<Path> segments(Path folder) {
        return names(folder).stream()
                .filter(name -> name.endsWith(Segment.SUFFIX))
                .sorted()
                .map(folder::resolve)
                .toList();
    }

    /** Returns the folder of a log, which follows the name of its topic a little later. */
    Path folder(PartitionHost host) {
        Path root = sim.hasDisks() ? host.directory().path() : Path.of("");
        Path named = root.resolve(host.name().toString());
        return !sim.renames() || holds(named, host.id())
                ? named
                : folder(root, host.id(), "-" + host.id().partition())
                        .or(() -> folder(root, host.id(), "-moved"))
                        .orElse(named);
    }

    Optional<Path> folder(Path root, PartitionId id, String end) {
        return names(root).stream()
                .filter(name -> name.endsWith(end) && (name + ".").contains("-" + id.partition() + "."))
                .map(root::resolve)
                .filter(folder -> holds(folder, id))
                .findFirst();
    }

    private boolean holds(Path folder, PartitionId id) {
        ByteBuffer identity = file(folder.resolve("partition.metadata"));
        return identity != null
                && UTF_8.decode(identity).toString().contains(id.topicId().toString());
    }
}
