package io.tidemark.quorum.ratis.judge;

import com.google.common.util.concurrent.Uninterruptibles;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.quorum.ratis.Insides;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.LogEntryHeader;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.SnapshotInfo;

/**
 * Collects what the controllers of one run have said, and holds it against the promises of a quorum. It knows nothing
 * about the guards or the files. It also keeps the trace of the run. Thread-safe.
 */
final class Judge {
    /** How long something may take that has no promised time. */
    static final Duration PATIENCE = Duration.ofSeconds(30);

    /** A broken promise. Its message begins with the name of that promise and a colon. */
    static final class Violation extends RuntimeException {
        Violation(String message) {
            super(message, null, false, false);
        }
    }

    /** A promise that a controller seems to break. */
    record Doubt(String promise, String how) {}

    private final long begun = System.nanoTime();
    private final List<String> trace = Collections.synchronizedList(new ArrayList<>());
    private final AtomicReference<String> violation = new AtomicReference<>();
    private final Map<Long, Integer> leaders = new ConcurrentHashMap<>();
    private final Map<List<Long>, Integer> votes = new ConcurrentHashMap<>();
    private final NavigableMap<Long, Long> committedTerms = new ConcurrentSkipListMap<>();
    private final Map<Long, Long> digests = new ConcurrentHashMap<>();
    private final NavigableMap<TermIndex, Members> members = new ConcurrentSkipListMap<>();

    void tell(String event) {
        trace.add(String.format("%7.3f s  %s", (System.nanoTime() - begun) / 1e9, event));
    }

    List<String> trace() {
        return List.copyOf(trace);
    }

    /** May be called on any thread; {@link #check} throws the first one. */
    void broken(String promise, String how) {
        if (violation.compareAndSet(null, promise + ": " + how)) {
            tell("BROKEN: " + how);
        }
    }

    void check() {
        if (violation.get() != null) {
            throw new Violation(violation.get());
        }
    }

    /** Returns false if the condition has not become true in that time. */
    boolean within(Duration time, BooleanSupplier condition) {
        long deadline = System.nanoTime() + time.toNanos();
        for (long pause = 200_000; !condition.getAsBoolean(); pause = Math.min(2 * pause, 10_000_000)) {
            check();
            if (System.nanoTime() - deadline >= 0) {
                return false;
            }
            LockSupport.parkNanos(pause);
        }
        return true;
    }

    void expect(String promise, BooleanSupplier condition, Supplier<String> otherwise) {
        if (!within(PATIENCE, condition)) {
            broken(promise, otherwise.get());
        }
        check();
    }

    void leads(int id, long term) {
        Integer other = leaders.putIfAbsent(term, id);
        if (other == null) {
            tell("controller " + id + " leads in term " + term);
        } else if (other != id) {
            broken("a term has one leader", "controllers " + other + " and " + id + " lead in term " + term);
        }
    }

    void votes(int voter, long term, int candidate) {
        Integer other = votes.putIfAbsent(List.of((long) voter, term), candidate);
        if (other != null && other != candidate) {
            broken(
                    "a term has one leader",
                    "controller " + voter + " votes for " + other + " and " + candidate + " in term " + term);
        }
    }

    void commits(int id, TermIndex entry) {
        Long term = committedTerms.putIfAbsent(entry.getIndex(), entry.getTerm());
        if (term != null && term != entry.getTerm()) {
            broken(
                    "an index has one digest",
                    "controller " + id + " counts entry " + entry.getIndex() + " of term " + entry.getTerm()
                            + " as committed, but the committed one is of term " + term);
        }
    }

    void applies(int id, ClusterImage image) {
        Long digest = digests.putIfAbsent(image.index(), image.digest());
        if (digest != null && digest != image.digest()) {
            broken("an index has one digest", "controller " + id + " has another state at index " + image.index());
        }
    }

    void knows(TermIndex entry, Members named) {
        if (members.putIfAbsent(entry, named) == null) {
            tell("entry " + entry.getIndex() + " of term " + entry.getTerm() + " names the members " + named);
        }
    }

    /** Returns the last members that are known to be committed at that index, and all that were named after them. */
    List<Members> membersFrom(long index) {
        for (TermIndex entry : members.descendingKeySet()) {
            if (entry.getIndex() <= index && committedTerms.getOrDefault(entry.getIndex(), -1L) == entry.getTerm()) {
                return List.copyOf(members.tailMap(entry).values());
            }
        }
        return List.copyOf(members.values());
    }

    /**
     * Notes what a running controller has committed and applied. Returns a promise that it breaks if it stays as it is: its members
     * differ from those of its log while it stores an append, and it has stale entries while it installs a snapshot.
     */
    Optional<Doubt> look(Controller controller) {
        // Ratis can deadlock on the lock of a failed log. A real process has halted by then, but here its threads
        // remain.
        Controller.Life life = controller.life();
        CompletableFuture<Optional<Doubt>> seen =
                CompletableFuture.supplyAsync(() -> lookInside(controller), Controller.THREADS);
        while (true) {
            try {
                return Uninterruptibles.getUninterruptibly(seen, Duration.ofMillis(20));
            } catch (TimeoutException e) {
                if (!life.runs()) {
                    return Optional.empty();
                }
            } catch (ExecutionException e) {
                throw new IllegalStateException(e.getCause());
            }
        }
    }

    private Optional<Doubt> lookInside(Controller controller) {
        RaftServer.Division division = controller.division();
        // A stalled sync may hold the lock of the log.
        if (division == null || controller.life().disk.health().blocks()) {
            return Optional.empty();
        }
        try {
            RaftLog log = division.getRaftLog();
            long commit = log.getLastCommittedIndex();
            ClusterImage image = Insides.image(division);
            long start = log.getStartIndex();
            LogEntryHeader[] entries = start < 0 ? null : log.getEntries(start, log.getNextIndex());
            SnapshotInfo snapshot = division.getStateMachine().getLatestSnapshot();
            Members inMemory = Members.of(division.getRaftConf());
            if (controller.division() != division) {
                return Optional.empty();
            }
            applies(controller.id(), image);
            // Ratis raises the commit index to a received snapshot before it drops the entries that the snapshot
            // replaces.
            long replaced = log.getSnapshotIndex();
            Optional<TermIndex> stale = Stream.ofNullable(entries)
                    .flatMap(Stream::of)
                    .map(LogEntryHeader::getTermIndex)
                    .filter(entry -> entry.getIndex() <= replaced
                            && committedTerms.getOrDefault(entry.getIndex(), entry.getTerm()) != entry.getTerm())
                    .findFirst();
            if (stale.isPresent()) {
                return Optional.of(new Doubt(
                        "an index has one digest",
                        "controller " + controller.id() + " keeps the stale entry " + stale.get()
                                + " beside its snapshot"));
            }
            Members inLog = entries == null ? null : read(controller.id(), log, entries, commit);
            List<Members> right =
                    inLog != null ? List.of(inLog) : snapshot == null ? List.of() : membersFrom(snapshot.getIndex());
            return right.isEmpty() || right.contains(inMemory)
                    ? Optional.empty()
                    : Optional.of(new Doubt(
                            "the members in memory are those of the log",
                            "controller " + controller.id() + " has the members " + inMemory + " in memory, but "
                                    + right.get(0) + " in its " + (inLog == null ? "snapshot" : "log")));
        } catch (IOException | RuntimeException e) {
            // The log was purged, truncated or closed during the look.
            return Optional.empty();
        }
    }

    /** Returns the last members in these entries, or null. */
    private Members read(int id, RaftLog log, LogEntryHeader[] entries, long commit) throws IOException {
        Members last = null;
        for (LogEntryHeader header : entries) {
            TermIndex entry = header.getTermIndex();
            if (entry.getIndex() <= commit) {
                commits(id, entry);
            }
            if (header.getLogEntryBodyCase() == LogEntryProto.LogEntryBodyCase.CONFIGURATIONENTRY) {
                if (!members.containsKey(entry)) {
                    LogEntryProto stored = log.get(entry.getIndex());
                    knows(TermIndex.valueOf(stored), Members.of(stored));
                }
                last = members.get(entry);
            }
        }
        return last;
    }
}
