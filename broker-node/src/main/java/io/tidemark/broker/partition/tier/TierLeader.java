package io.tidemark.broker.partition.tier;

import io.tidemark.broker.core.tier.LeaderView;
import io.tidemark.broker.core.tier.RetentionUnit;
import io.tidemark.broker.core.tier.TierSchedule;
import io.tidemark.broker.core.tier.TierSchedule.Step;
import io.tidemark.broker.core.tier.TierStatus;
import io.tidemark.broker.core.tier.TierStatus.Problem;
import io.tidemark.broker.core.tier.TierStatus.Reason;
import io.tidemark.broker.partition.LogTier;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.TierPointer;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the tier of one partition in one leader epoch. It looks at the log from time to time, and starts the step that its
 * {@link TierSchedule} chooses. Looks go on while a step hangs, so retention and the status never wait for the store.
 */
final class TierLeader {
    private static final Logger LOG = LoggerFactory.getLogger(TierLeader.class);

    /** A step that calls the store needs one of the broker's turns. It begins with a fresh look once that is granted. */
    private enum Turn {
        NONE,
        ASKED,
        GRANTED
    }

    private final TierContext tier;
    private final LedLog led;
    private final TierSchedule schedule;
    private final Garbage garbage;
    private final ColdCleaner cleaner;
    /** The last failure of each step. That of a look is under {@link Step#NONE}. */
    private final Map<Step, Problem> problems = new EnumMap<>(Step.class);

    private TierPointer pointer = TierPointer.NONE;
    /** The first objects of the pointer's manifest; empty if they are not known. */
    private List<RetentionUnit> oldest = List.of();

    private List<String> missing = List.of();
    private boolean spares;
    /** The offset at which a check of objects has failed; -1 once a later one has passed it. */
    private long doubted = -1;

    private long waitingOffset = -1;
    private long waitingBytes;
    private int waitingSegments;

    /** True once the log has a warning that the pointer is outdated. */
    private boolean warned;

    private boolean looking;
    private boolean looksAgain;
    private long lookAtMs = Long.MIN_VALUE;
    private Turn turn = Turn.NONE;
    /**
     * True from the epoch's first sweep until the next step that calls the store, which does not queue again.
     * Otherwise a broker that takes over many partitions would upload nothing until it has swept them all.
     */
    private boolean keepsPlace;

    private CompletableFuture<?> running = CompletableFuture.completedFuture(null);
    /** The number of the commit for which the last round has written files; 0 once that has taken effect. */
    private long aimedAt;
    /** Null unless a commit is pending. It is sent again until the pointer or the leader epoch changes. */
    private PendingPointer proposal;

    private long sendAtMs;

    TierLeader(TierContext tier, PartitionId id, int epoch) {
        this.tier = tier;
        this.led = new LedLog(tier, id, epoch);
        this.schedule = new TierSchedule(tier.limits);
        this.garbage = new Garbage(tier);
        this.cleaner = new ColdCleaner(tier, led, this::look);
    }

    int epoch() {
        return led.epoch;
    }

    /** @param ofStore the problem that other partitions have with the store, or null */
    void tick(long nowMs, Problem ofStore) {
        if (!looking && (nowMs >= lookAtMs || tier.image.tier().pointer(led.id).number() > pointer.number())) {
            look();
        }
        if (proposal != null && nowMs >= sendAtMs) {
            sendAtMs = nowMs + tier.limits.retryMs();
            send(proposal);
        }
        garbage.delete();
        Problem problem = problems().findFirst().orElse(turn == Turn.ASKED ? ofStore : null);
        led.show(new TierStatus(
                waitingOffset,
                waitingBytes,
                waitingSegments,
                problem,
                missing,
                spares,
                garbage.files(),
                garbage.bytes()));
    }

    Stream<Problem> problems() {
        return Stream.concat(problems.values().stream(), Stream.ofNullable(garbage.problem()));
    }

    /**
     * Ends this leader's epoch. Its last upload may arrive after the next leader's first sweep, so {@code leftovers}
     * sweeps the partition once more.
     */
    void end(Leftovers leftovers) {
        led.end();
        cleaner.stop();
        if (aimedAt > 0 && schedule.trusted()) {
            running.whenComplete((result, failure) -> leftovers.ofRound(led.id, aimedAt));
        }
    }

    void look() {
        looksAgain = looking;
        if (looking) {
            return;
        }
        looking = true;
        led.look().thenCompose(this::take).whenComplete((done, failure) -> {
            looking = false;
            if (failure != null) {
                lookAtMs = tier.nowMs() + tier.limits.retryMs();
                cleaner.stop();
                note(Step.NONE, TierFailure.of(failure, Reason.STORE));
            }
            if (looksAgain) {
                look();
            } else if (turn == Turn.GRANTED) {
                turn = Turn.NONE;
                tier.turns.release(1);
            }
        });
    }

    private CompletableFuture<Void> take(LogTier.Look look) {
        if (look == null || led.ended()) {
            cleaner.stop();
            return led.supplyBase();
        }
        LeaderView view = look.view();
        long nowMs = tier.nowMs();
        if (!view.pointer().equals(pointer)) {
            committed(view.pointer());
        }
        describe(view);
        lookAtMs = schedule.nextLookMs(nowMs);
        long expiredTo = view.expiredTo(oldest);
        if (expiredTo > view.offsets().logStart()) {
            look.log().expire(led.epoch, expiredTo);
            lookAtMs = nowMs;
        }
        boolean mayCommit = schedule.trusted() && !view.hasGap() && !problems.containsKey(Step.COMMIT);
        cleaner.offer(mayCommit ? look.compaction() : null);
        if (running.isDone() && proposal == null) {
            cleaner.beginIfDue();
            schedule.replaces(cleaner.waiting() != null);
            begin(schedule.next(view, turn != Turn.GRANTED && tier.turns.exhausted(), nowMs), look);
        }
        return CompletableFuture.completedFuture(null);
    }

    private void committed(TierPointer newer) {
        boolean own = proposal != null && proposal.pointer().equals(newer);
        if (own) {
            proposal.dropped().forEach(garbage::add);
            aimedAt = 0;
        } else {
            missing = List.of();
        }
        oldest = own ? proposal.oldest() : List.of();
        pointer = newer;
        proposal = null;
        problems.remove(Step.COMMIT);
        schedule.committed(own);
        cleaner.committed(newer, own);
    }

    private void describe(LeaderView view) {
        List<RetentionUnit> waiting = view.waiting();
        waitingOffset = waiting.isEmpty() ? -1 : view.uploadFrom();
        waitingBytes = LeaderView.bytes(waiting);
        waitingSegments = waiting.size();
        Reason obstacle = waiting.isEmpty() ? null : view.obstacle(waiting.get(0));
        LeaderView.Offsets offsets = view.offsets();
        if (view.hasGap()) {
            note(
                    Step.NONE,
                    TierFailure.outdated(
                            "neither tier has the offsets " + view.uploadFrom() + " to " + (offsets.localStart() - 1)));
        } else if (obstacle == Reason.LOCAL_LOG) {
            note(
                    Step.NONE,
                    new TierFailure(
                            obstacle, "the damaged records at offset " + offsets.undamaged() + " await their repair"));
        } else if (obstacle != null) {
            note(Step.NONE, new TierFailure(obstacle, "the transaction at offset " + offsets.decided() + " is open"));
        } else {
            problems.remove(Step.NONE);
        }
        // The status of compaction keeps such a failure until its next round.
        problems.remove(Step.REPLACE);
        if (!schedule.needsRound(view)) {
            problems.remove(Step.ROUND);
        }
        if (!schedule.needsRelease(view)) {
            problems.remove(Step.RELEASE);
        }
        spares = schedule.spares(view);
    }

    private void begin(Step step, LogTier.Look look) {
        boolean first = keepsPlace;
        keepsPlace &= step == Step.COMMIT || step == Step.RELEASE;
        if (step == Step.COMMIT) {
            propose(unchanged());
        } else if (step == Step.RELEASE) {
            release(look.view());
        } else if (step != Step.NONE && turn == Turn.NONE) {
            turn = Turn.ASKED;
            (first ? tier.turns.takeNext() : tier.turns.take(1)).thenRun(() -> {
                turn = Turn.GRANTED;
                look();
            });
        } else if (step == Step.SWEEP && turn == Turn.GRANTED) {
            boolean untrusted = !schedule.trusted();
            run(
                    step,
                    Sweep.run(tier, led.id, pointer, doubted, schedule::listed, schedule::missingTo, garbage),
                    sweep -> {
                        keepsPlace = untrusted;
                        swept(sweep);
                    });
        } else if (step == Step.ROUND && turn == Turn.GRANTED) {
            aimedAt = pointer.number() + 1;
            run(
                    step,
                    new UploadRound(tier, led, look).run().thenCompose(next -> released(next, look.view())),
                    this::propose);
        } else if (step == Step.REUPLOAD && turn == Turn.GRANTED) {
            aimedAt = pointer.number() + 1;
            run(step, new Reupload(tier, led, look).run(schedule.takeLost(look.view())), this::propose);
        } else if (step == Step.REPLACE && turn == Turn.GRANTED) {
            aimedAt = pointer.number() + 1;
            run(step, cleaner.waiting().write(look.view()), this::propose);
        }
    }

    private PendingPointer unchanged() {
        return new PendingPointer(pointer.with(pointer.number() + 1, pointer.localStart()), Map.of(), oldest);
    }

    private void release(LeaderView view) {
        PendingPointer same = unchanged();
        running = tier.checks
                .with(1, () -> led.ended() ? CompletableFuture.completedFuture(same) : released(same, view))
                .thenAccept(next -> {
                    if (next.equals(same)) {
                        schedule.failed(Step.RELEASE, tier.nowMs());
                    } else if (view.pointer().equals(pointer)) {
                        propose(next);
                    }
                    lookAtMs = proposal == null ? Long.MIN_VALUE : lookAtMs;
                });
    }

    /** Raises the local start of a proposal as far as that is due, and the store has the objects (H25). */
    private CompletableFuture<PendingPointer> released(PendingPointer next, LeaderView view) {
        TierPointer to = next.pointer();
        long due = Math.max(to.localStart(), schedule.releasable(view, to.remoteEnd()));
        return new ObjectCheck(tier, led.id)
                .run(to, view.offsets().logStart(), due)
                .thenApply(check -> {
                    if (check.failure() == null) {
                        doubted = check.soundTo() > doubted ? -1 : doubted;
                        problems.remove(Step.RELEASE);
                    } else {
                        doubted = check.soundTo();
                        schedule.checkFailed(tier.nowMs());
                        note(Step.RELEASE, TierFailure.unconfirmed(check.soundTo(), check.failure()));
                    }
                    return new PendingPointer(to.with(to.number(), check.soundTo()), next.dropped(), next.oldest());
                });
    }

    /** Passes the turn to a step. Its result is void if the pointer changes meanwhile, as when the tier is turned off. */
    private <T> void run(Step step, CompletableFuture<T> work, Consumer<T> then) {
        TierPointer began = pointer;
        turn = Turn.NONE;
        running = work.handle((result, failure) -> {
            tier.turns.release(1);
            if (failure != null) {
                failed(step, TierFailure.of(failure, Reason.STORE));
            } else if (began.equals(pointer)) {
                problems.remove(step);
                then.accept(result);
            }
            lookAtMs = proposal == null ? Long.MIN_VALUE : lookAtMs;
            return null;
        });
    }

    private void failed(Step step, TierFailure failure) {
        schedule.failed(step, tier.nowMs());
        note(step, failure);
        if (waitingSegments > 0 && !led.ended()) {
            tier.copyFailed();
        }
    }

    private void swept(Sweep sweep) {
        schedule.swept(sweep.missing().isEmpty(), tier.nowMs());
        schedule.lost(sweep.lost());
        problems.remove(Step.REUPLOAD);
        oldest = sweep.oldest();
        boolean known = missing.equals(sweep.missing());
        missing = sweep.missing();
        if (!missing.isEmpty() && !known && !led.ended()) {
            LOG.warn(
                    "[{}] the file {} is missing in the store, or has a wrong size; tidemark tier verify lists all such files",
                    led.name(),
                    missing.get(0));
        }
    }

    private void propose(PendingPointer next) {
        proposal = next;
        sendAtMs = Long.MIN_VALUE;
    }

    private void send(PendingPointer sent) {
        tier.commits.add(new QuorumCommand.PointerCommit(led.id, led.epoch, sent.pointer()), refusal -> {
            if (sent.equals(proposal)) {
                note(Step.COMMIT, new TierFailure(Reason.COMMIT, refusal));
            }
        });
    }

    private void note(Step step, TierFailure failure) {
        Problem earlier = problems.get(step);
        problems.put(step, failure.after(earlier, tier.wallMs()));
        // A leader that was paused finds its successor's files once, before it learns of the election.
        boolean lasts = earlier != null && earlier.reason() == failure.reason && !led.ended();
        if (failure.reason == Reason.OUTDATED_POINTER && lasts && !warned) {
            warned = true;
            LOG.warn("[{}] {}", led.name(), failure.getMessage());
        }
    }
}
