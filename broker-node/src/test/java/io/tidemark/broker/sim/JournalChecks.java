package io.tidemark.broker.sim;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.storage.directory.DataDirectory;
import io.tidemark.broker.storage.directory.DirectoryFormat;
import io.tidemark.broker.storage.journal.JournalContent;
import io.tidemark.broker.storage.log.OpenedLog;
import io.tidemark.broker.storage.log.SegmentLog;
import io.tidemark.broker.storage.log.StampNote;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.node.DirectoryIdentity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/** Checks that one machine's logs come back from a crash with all that was durable: J1 to J4, J7, J8 and J10. */
final class JournalChecks {
    /**
     * The durable part of a log at a crash.
     *
     * @param start the log start offset at that moment, which need not be durable; the log has no epochs below it
     * @param written the end of all that the log had written at that moment
     */
    private record Promise(Path root, long start, long end, int lastEpoch, long written) {}

    private record Place(Path root, long stamp, long durableEnd) {}

    private final Machine machine;
    private final Map<PartitionId, Promise> promises = new HashMap<>();
    private final Map<PartitionId, Place> places = new HashMap<>();

    /** True once the machine has lost or damaged something that was synced, other than its journal. */
    private boolean harmed;

    private boolean journalHarmed;

    /** Null unless the process is about to end in the middle of an operation. */
    private Path interrupted;

    JournalChecks(Machine machine) {
        this.machine = machine;
    }

    void harmed() {
        harmed = true;
    }

    /** Notes the file in whose operation the process ends. */
    void endsIn(Path file) {
        interrupted = file;
    }

    /** Notes what the running process may have acknowledged. */
    void beforeCrash(Process process) {
        for (PartitionHost host : process.hosts()) {
            SegmentLog log = host.log();
            // A paused log may be in the middle of a truncation or a move.
            if (log == null
                    || host.paused()
                    || host.failed()
                    || !log.settings().disk().synced()) {
                continue;
            }
            Path root = host.directory().path();
            long end = log.durableEnd();
            if (end > log.recoveryPoint() && !DirectoryIdentity.hasJournal(identity(root))) {
                breach(
                        "J10",
                        host.name() + " needs the journal, but the format is " + new String(identity(root), UTF_8));
            }
            promises.put(
                    host.id(),
                    new Promise(root, log.logStartOffset(), end, log.epochs().epochAt(end - 1), written(host)));
            if (end > log.recoveryPoint()) {
                machine.sim().checks().care.seen.add("a crash meets records that only the journal has synced");
            }
        }
        interrupted = null;
    }

    /** The end of a process can interrupt a write of several batches. The file then has some that the log does not count yet. */
    private long written(PartitionHost host) {
        long end = host.log().logEndOffset();
        if (interrupted != null
                && machine.segments(Machine.ROOT.resolve(machine.folder(host))).contains(interrupted)) {
            for (RecordBatch batch :
                    MemoryRecords.readableRecords(machine.stored(interrupted)).batches()) {
                end = Math.max(end, batch.nextOffset());
            }
        }
        return end;
    }

    /** Checks a log whose end, stamp or disk has changed, without waiting for a crash that would show the fault. */
    void afterTurn(PartitionHost host) {
        SegmentLog log = host.log();
        if (log == null || host.failed() || log.segmentCount() == 0) {
            return;
        }
        if (host.replica().logEnd() > log.durableEnd()
                && machine.sim().profile().log().disk().synced()
                && (!host.paused() || host.whenGone() != null)) {
            breach("J3", host.name() + " counts up to " + host.replica().logEnd() + ", durable is " + log.durableEnd());
        }
        if (host.paused() || log.journal().stamp() == StampNote.NONE) {
            return;
        }
        Place now = new Place(host.directory().path(), log.journal().stamp(), log.durableEnd());
        Place before = places.put(host.id(), now);
        if (before != null && !before.root.equals(now.root) && before.stamp == now.stamp) {
            breach("J7", host.name() + " has kept its stamp in the move from " + before.root + " to " + now.root);
        }
        if (before != null
                && (now.durableEnd < before.durableEnd
                        || now.durableEnd > Math.max(before.durableEnd, log.recoveryPoint()))) {
            checkEntries(host, now);
        }
    }

    /** The entries on the disk lead from the recovery point to the durable end, and none lies behind the log. */
    private void checkEntries(PartitionHost host, Place place) {
        long[] reached = {host.log().recoveryPoint()};
        try (JournalContent content = read(machine.volume(place.root))) {
            content.visit(host.id(), place.stamp, reached[0], entry -> {
                reached[0] = entry.from() <= reached[0] ? entry.to() : reached[0];
                return true;
            });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (reached[0] < place.durableEnd || reached[0] > host.log().logEndOffset()) {
            breach(
                    reached[0] < place.durableEnd ? "J4" : "J7",
                    "a replay would end " + host.name() + " at " + reached[0] + ", not at " + place.durableEnd);
        }
    }

    private static JournalContent read(Volume volume) {
        try {
            return new DirectoryFormat(volume.disk, volume.root).readJournal();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private byte[] identity(Path root) {
        ByteBuffer content = machine.file(root.resolve(DirectoryIdentity.FILE));
        return UTF_8.decode(content).toString().getBytes(UTF_8);
    }

    /** Called when all logs of a directory are recovered, and its doubts are stored. */
    void recovered(DataDirectory files, Path root, List<OpenedLog> logs) {
        List<QuorumCommand.LogRef> doubted = files.state().doubted();
        boolean synced = machine.sim().profile().log().disk().synced();
        // The checkpoints of a move's target name the log before it arrives, so another disk may miss it for no reason.
        if (synced
                && !isHarmed()
                && !journalHarmed
                && !doubted.isEmpty()
                && !machine.sim().hasDisks()) {
            breach("J2", "doubts " + doubted + ", although it has lost nothing that was synced");
        }
        for (int i = 0; i < logs.size(); i++) {
            DataDirectory.FoundLog found = files.logs().get(i);
            Promise promise = promises.remove(found.id());
            boolean doubts = doubted.contains(
                    new QuorumCommand.LogRef(found.name().topic(), found.name().partition()));
            if (doubts && synced && !isHarmed() && !journalHarmed && promise != null) {
                breach("J2", "doubts " + found.name() + ", although it has lost nothing that was synced");
            }
            if (promise != null && promise.root.equals(root) && !isHarmed() && !(journalHarmed && doubts)) {
                check(found, promise, logs.get(i).log());
            }
        }
        promises.values().removeIf(promise -> promise.root.equals(root));
    }

    private void check(DataDirectory.FoundLog found, Promise promise, SegmentLog log) {
        String state = found.name() + " ends at " + log.logEndOffset() + " with " + log.epochs() + " after " + promise;
        if (log.logEndOffset() < promise.end) {
            breach(journalHarmed ? "J8" : "J1", state);
        } else if (log.logEndOffset() > Math.max(promise.written, log.logStartOffset())
                || promise.end > Math.max(promise.start, log.localStartOffset())
                        && log.epochs().epochAt(promise.end - 1) != promise.lastEpoch) {
            breach("J7", state);
        }
    }

    private boolean isHarmed() {
        return harmed || !machine.decayed.isEmpty();
    }

    private void breach(String check, String what) {
        machine.sim().checks().breached(new Violation(check, "broker " + machine.id() + ": " + what));
    }

    static boolean hasEntries(Volume volume) {
        try (JournalContent content = read(volume)) {
            return content.bytes() > 0;
        }
    }

    private static boolean isDamaged(Volume volume) {
        try (JournalContent content = read(volume)) {
            return content.damage().isPresent();
        }
    }

    /** Loses a file of the journal of a stopped machine, or flips a bit in a frame that is not the last. */
    void damage(Volume volume, Chance choice) {
        Path folder = volume.root.resolve("journal");
        List<Runnable> flips = flipsOfEarlierFrames(volume, folder);
        // A second flip in a journal that no start has replaced could undo the first.
        if (flips.isEmpty() || choice.oneIn(2) || isDamaged(volume)) {
            volume.disk.lose(choice.oneIn(4) ? folder : folder.resolve(choice.of(machine.names(folder))));
        } else {
            choice.of(flips).run();
            if (!isDamaged(volume)) {
                breach("J8", "a damaged frame in " + folder + " passes for the torn end");
            }
        }
        journalHarmed = true;
    }

    /** The last two frames are left out: the last may be torn, and damage to the one before it then passes for the end. */
    private List<Runnable> flipsOfEarlierFrames(Volume volume, Path folder) {
        ByteBuffer state = machine.file(folder.resolve("state"));
        long id = state.getLong(8);
        TreeMap<Long, Runnable> frames = new TreeMap<>();
        for (String name : machine.names(folder)) {
            Path path = folder.resolve(name);
            ByteBuffer file = machine.file(path);
            for (int at = 0; at + SimJournal.BLOCK <= file.limit(); at += SimJournal.BLOCK) {
                int checksumAt = at + 8;
                if (file.getLong(at) == id) {
                    frames.put(file.getLong(at + 16), () -> volume.disk.flip(path, checksumAt));
                }
            }
        }
        List<Runnable> flips = new ArrayList<>(frames.tailMap(state.getLong(24)).values());
        return flips.subList(Math.max(0, flips.size() - 8), Math.max(0, flips.size() - 2));
    }
}
