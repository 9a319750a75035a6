package io.tidemark.broker.coordinator.cut;

import io.tidemark.broker.coordinator.transaction.CoordinatorHost;
import io.tidemark.broker.coordinator.transaction.Transactions;
import io.tidemark.broker.core.cut.CutQuestion;
import io.tidemark.broker.core.cut.Notes;
import io.tidemark.broker.core.replica.OffsetQuery;
import io.tidemark.broker.core.replica.Replica;
import io.tidemark.broker.core.transaction.CommitHold;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.model.Cut;
import io.tidemark.model.MonoTime;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;

/**
 * Takes this broker's steps of the cuts that any broker leads, and keeps its {@link Notes} until the release. Thread-safe,
 * and never blocks.
 */
public final class LocalCuts {
    /** The notes of an attempt that is never released are dropped after this time. */
    private static final long KEEP_MS = 30_000;

    private static final String STUCK =
            "a commit cannot get all its markers; 'tidemark cluster health' names the partitions in trouble";

    /** Reads the offsets of the share groups, or of all other groups, that this broker coordinates. */
    public interface GroupReader {
        CompletableFuture<Notes.Groups> read(boolean share);
    }

    /** A leader's answer for one partition. Exactly one field is null. */
    private record Position(Cut.End end, Cut.Unreadable unreadable) {}

    /** The notes of one attempt so far. Its steps come one after the other, on any thread. */
    private static final class Attempt {
        volatile Notes.Groups groups;
        volatile List<Position> positions;
        volatile long heldSinceMs;
    }

    private final int brokerId;
    private final Supplier<ClusterImage> image;
    private final Partitions partitions;
    private final Transactions transactions;
    private final GroupReader groups;
    private final PartitionLoop clock;
    private final Map<Long, Attempt> attempts = new ConcurrentHashMap<>();

    public LocalCuts(
            int brokerId,
            Supplier<ClusterImage> image,
            Partitions partitions,
            Transactions transactions,
            GroupReader groups) {
        this.brokerId = brokerId;
        this.image = image;
        this.partitions = partitions;
        this.transactions = transactions;
        this.groups = groups;
        this.clock = partitions.loop(0);
    }

    public CompletableFuture<Notes> answer(CutQuestion question) {
        if (image.get().broker(brokerId) == null) {
            // The process before this one may still count as a leader. Its partitions would be taken for empty (W5).
            return CompletableFuture.failedFuture(Errors.BROKER_NOT_AVAILABLE.exception("this broker is starting"));
        }
        long cut = question.cut();
        Attempt attempt = question.step() == CutQuestion.Step.REHEARSE ? begin(cut) : attempts.get(cut);
        if (attempt == null) {
            return CompletableFuture.failedFuture(
                    Errors.INVALID_REQUEST.exception("this broker does not know the cut"));
        }
        return switch (question.step()) {
            case REHEARSE -> rehearse(attempt);
            case HOLD -> {
                clock.post(() -> attempt.heldSinceMs = clock.now().ms());
                yield acknowledge(onCoordinators(host -> host.holdCommits(cut)));
            }
            case OFFSETS ->
                acknowledge(groups.read(false).thenAccept(read -> attempt.groups = read.and(attempt.groups)));
            case ENDS -> acknowledge(noteEnds(attempt));
            case RELEASE -> release(cut, attempt);
        };
    }

    private static CompletableFuture<Notes> acknowledge(CompletableFuture<?> step) {
        return step.thenApply(done -> Notes.NONE);
    }

    private Attempt begin(long cut) {
        Attempt attempt = new Attempt();
        attempts.put(cut, attempt);
        clock.post(() -> clock.at(clock.now().ms() + KEEP_MS, () -> attempts.remove(cut)));
        return attempt;
    }

    /** Looks at the coordinators last, so that their answer is as recent as possible when the hold begins. */
    private CompletableFuture<Notes> rehearse(Attempt attempt) {
        return groups.read(true)
                .thenCombine(
                        groups.read(false), (shares, others) -> attempt.groups = shares.and(others.withoutOffsets()))
                .thenCompose(read -> noteEnds(attempt))
                .thenCompose(
                        noted -> onCoordinators(host -> CompletableFuture.completedFuture(note(host, obstacle(host)))))
                .thenApply(holds -> notes(holds, attempt.groups.withoutOffsets(), attempt.positions, 0));
    }

    private CompletableFuture<Notes> release(long cut, Attempt attempt) {
        attempts.remove(cut);
        return onCoordinators(host ->
                        host.releaseCommits(cut).thenApply(held -> note(host, held ? null : whyNotHeld(host))))
                .thenApplyAsync(
                        holds -> {
                            long heldMs = Math.min(
                                    CommitHold.LONGEST_MS, clock.refreshTime().ms() - attempt.heldSinceMs);
                            return notes(holds, attempt.groups, attempt.positions, holds.isEmpty() ? 0 : heldMs);
                        },
                        clock::post);
    }

    private static Notes.Hold note(CoordinatorHost host, String problem) {
        return new Notes.Hold(host.name().partition(), host.epoch(), problem);
    }

    /** Returns null if the coordinator would grant a hold. */
    private static String obstacle(CoordinatorHost host) {
        if (host.unavailable() != ErrorCode.NONE) {
            return "its coordinator is loading";
        }
        return host.coordinator().hasStuckCommit() ? STUCK : null;
    }

    private static String whyNotHeld(CoordinatorHost host) {
        return Objects.requireNonNullElse(
                obstacle(host), "its commits could not be held back until all brokers had answered");
    }

    private static Notes notes(List<Notes.Hold> holds, Notes.Groups groups, List<Position> positions, long heldMs) {
        return new Notes(
                holds,
                groups,
                positions.stream().map(Position::end).filter(Objects::nonNull).toList(),
                positions.stream()
                        .map(Position::unreadable)
                        .filter(Objects::nonNull)
                        .toList(),
                heldMs);
    }

    private CompletableFuture<Void> noteEnds(Attempt attempt) {
        return onLoops(loop -> CompletableFuture.completedFuture(positions(loop)))
                .thenAccept(all -> attempt.positions = all);
    }

    /** Asks the replicas directly: the work of a partition may be waiting for its disk, and commits are being held. */
    private List<Position> positions(PartitionLoop loop) {
        ClusterImage now = image.get();
        List<Position> found = new ArrayList<>();
        for (PartitionId id : now.partitionsOf(brokerId)) {
            if (partitions.loopOf(id) == loop && now.partition(id).leader() == brokerId) {
                PartitionHost host = loop.host(id);
                if (host == null || host.failed()) {
                    found.add(unreadable(id, "has not opened its log"));
                } else if (host.replica() != null && host.replica().state() != null) {
                    // A replica that is still being created counts as unknown here.
                    found.add(position(host.replica(), loop.now()));
                }
            }
        }
        return found;
    }

    /** A leader names its end only if it would name it to a client (R3.22), and no longer log can take over (B26). */
    private Position position(Replica replica, MonoTime now) {
        OffsetQuery.Answer end = replica.offset(now, new OffsetQuery(-1, OffsetQuery.Bound.LATEST, true));
        if (end.error() != ErrorCode.NONE || replica.role().mayGiveWay()) {
            return unreadable(replica.id(), "cannot tell yet which records are committed");
        }
        int lastEpoch = end.offset() > replica.logStart() ? replica.epochs().epochAt(end.offset() - 1) : -1;
        return new Position(
                new Cut.End(replica.id(), replica.state().leaderEpoch(), replica.logStart(), end.offset(), lastEpoch),
                null);
    }

    private Position unreadable(PartitionId id, String what) {
        return new Position(null, new Cut.Unreadable(id, "its leader, broker " + brokerId + ", " + what));
    }

    private <T> CompletableFuture<List<T>> onCoordinators(Function<CoordinatorHost, CompletableFuture<T>> work) {
        return onLoops(loop -> all(transactions.on(loop).stream().map(work).toList()));
    }

    private <T> CompletableFuture<List<T>> onLoops(Function<PartitionLoop, CompletableFuture<List<T>>> work) {
        return all(partitions.loops().stream()
                        .map(loop -> CompletableFuture.completedFuture(loop).thenComposeAsync(work, loop::post))
                        .toList())
                .thenApply(lists -> lists.stream().flatMap(List::stream).toList());
    }

    private static <T> CompletableFuture<List<T>> all(List<CompletableFuture<T>> parts) {
        return CompletableFuture.allOf(parts.toArray(CompletableFuture[]::new))
                .thenApply(done -> parts.stream().map(CompletableFuture::join).toList());
    }
}
