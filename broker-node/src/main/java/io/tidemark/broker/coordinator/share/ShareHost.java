package io.tidemark.broker.coordinator.share;

import io.tidemark.broker.core.replica.ReplicaEvent;
import io.tidemark.broker.core.share.Acknowledgement;
import io.tidemark.broker.core.share.ShareEffect;
import io.tidemark.broker.core.share.ShareEvent;
import io.tidemark.broker.core.share.ShareLeader;
import io.tidemark.broker.core.share.ShareMemory;
import io.tidemark.broker.partition.EarliestTimer;
import io.tidemark.broker.partition.MarkListener;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.loop.Watcher;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ErrorCode;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;

/**
 * Runs one {@link ShareLeader} on the loop of its partition: turns requests, answers of the coordinator and changes of
 * the log into events, and carries out the effects. The core knows members by name; this host keeps the
 * {@link MemberSlot} of each one's current session. {@link Queues} creates it. It ends with this broker's leadership
 * (Q3.11), or when the core retires.
 */
final class ShareHost implements MarkListener, Watcher, ShareLoad.Receiver {
    /** The errors that end a loaded share partition. The coordinator answers INVALID_REQUEST for a deleted state. */
    private static final Set<Errors> FENCES =
            EnumSet.of(Errors.FENCED_LEADER_EPOCH, Errors.FENCED_STATE_EPOCH, Errors.INVALID_REQUEST);

    private final SharePlace place;
    private final PartitionLoop loop;
    private final ShareCounts counts;
    private final Runnable whenEnded;
    private final EarliestTimer timer;
    private final DeadLetters letters;
    private final long startedMs;
    private final ShareLeader core = new ShareLeader();
    private final RecordDispatcher dispatcher;
    private final Map<String, MemberSlot> slots = new HashMap<>();
    /** The callbacks of unanswered acknowledgements, by token. */
    private final Map<Long, BiConsumer<ErrorCode, String>> acknowledgements = new HashMap<>();

    /** The token under which this host watches the partition for changes. */
    private long watch;

    /** The reason why the last load or write failed; null if it did not. */
    private String problem;

    /** The monotonic time of the last successful write; -1 before the first. */
    private long lastWriteMs = -1;
    /** The stored stamp has the leader epochs that end at or below this offset, so a write need not repeat them. */
    private long stampedEnd;
    /** True while a {@link #look} is scheduled for the end of the loop's turn. */
    private boolean lookAsked;

    ShareHost(SharePlace place, ShareCounts counts, Runnable whenEnded) {
        this.place = place;
        this.loop = place.loop();
        this.counts = counts;
        this.whenEnded = whenEnded;
        this.timer = new EarliestTimer(loop, this::look);
        this.letters = new DeadLetters(place, counts, this::tell);
        this.dispatcher = new RecordDispatcher(place, counts, this::step, () -> proceed(place.settings()));
        this.startedMs = loop.now().ms();
    }

    /** May end this host at once. */
    void start() {
        watch = loop.readers().watch(this);
        place.partition().receive(new ReplicaEvent.Watch(watch, false));
        if (place.partition().paused()) {
            // The watch begins behind the waiting work, and nobody would report what that work commits.
            place.partition().afterPause(() -> changed(place.partition().id(), true));
        }
        place.partition().coordinator().addLastingListener(place.epoch(), this);
    }

    /** Loads the state without a slot (Q6.7). This host then stays until the pending letters are written. */
    void takeUpLetters() {
        tell(new ShareEvent.LettersSought());
    }

    // ---- members ----

    void take(MemberSlot slot, MemberSlot.Order order, Consumer<MemberSlot.Served> then) {
        if (core.isRetired()) {
            then.accept(MemberSlot.Served.refused(ErrorCode.NOT_LEADER_OR_FOLLOWER));
            return;
        }
        MemberSlot former = slots.put(slot.member(), slot);
        if (former != slot) {
            step(new ShareEvent.Joined(slot.member()));
            // The end of the former session may still be on its way here.
            tell(former == null ? new ShareEvent.Tick() : endOf(former.owner()));
        }
        QueueSettings settings = place.settings();
        ShareEffect answer = step(settings, new ShareEvent.Fetch(slot.member(), place.visibleEnd(settings)));
        if (answer instanceof ShareEffect.Read read) {
            dispatcher.serve(slot.member(), order, read, settings.committed(), then);
        } else {
            proceed(settings);
            then.accept(
                    answer instanceof ShareEffect.NoState
                            ? MemberSlot.Served.refused(ErrorCode.UNKNOWN_SERVER_ERROR)
                            : MemberSlot.Served.NOTHING);
        }
    }

    void pass(MemberSlot slot) {
        if (slots.get(slot.member()) == slot) {
            tell(new ShareEvent.Pass(slot.member()));
        }
    }

    /** Does nothing if a newer session of the member has a slot here (Q5.3). */
    void leave(MemberSlot.Owner session) {
        MemberSlot slot = slots.get(session.member());
        if (slot == null || slot.owner() == session) {
            slots.remove(session.member());
            step(new ShareEvent.Left(session.member()));
            tell(endOf(session));
        }
    }

    private static ShareEvent endOf(MemberSlot.Owner session) {
        return session.givesBack() ? new ShareEvent.SessionOver(session.member()) : new ShareEvent.Tick();
    }

    boolean isLoaded() {
        return core.isLoaded();
    }

    /** Must not be called before it {@link #isLoaded}. */
    void acknowledge(String member, List<Acknowledgement> verdicts, BiConsumer<ErrorCode, String> then) {
        long token = loop.nextToken();
        acknowledgements.put(token, (error, message) -> {
            if (error == ErrorCode.NONE) {
                verdicts.forEach(counts::count);
            }
            then.accept(error, message);
        });
        tell(new ShareEvent.Acknowledge(token, member, verdicts));
    }

    // ---- the stored state ----

    @Override
    public void loaded(int stateEpoch, ShareMemory stored, long start) {
        problem = null;
        stampedEnd = 0;
        boolean first = !core.isLoaded();
        // The wait for earlier leaders counts from here, and the loop's turn may have begun before they were fenced.
        loop.refreshTime();
        tell(new ShareEvent.Loaded(
                stateEpoch, stored, start, place.partition().replica().role().epochStart()));
        if (first && core.isLoaded()) {
            counts.loaded(loop.now().ms() - startedMs);
        }
        look();
    }

    @Override
    public void notLoaded(Errors error, String reason) {
        problem = reason;
        if (error == Errors.INVALID_REQUEST) {
            tell(ShareEvent.LoadFailed.NO_STATE);
        } else {
            tell(FENCES.contains(error) ? ShareEvent.LoadFailed.FENCED : ShareEvent.LoadFailed.UNAVAILABLE);
        }
    }

    private void write(ShareEffect.Write write) {
        long end = write.memory().end();
        place.askCoordinator(place.writeRequest(core.stateEpoch(), write, stampedEnd), outcome -> {
            stampedEnd = outcome.succeeded() ? Math.max(stampedEnd, end) : stampedEnd;
            written(outcome);
        });
    }

    private void written(PeerOutcome outcome) {
        problem = outcome.succeeded() ? null : place.trouble("written", outcome.error());
        lastWriteMs = outcome.succeeded() ? loop.now().ms() : lastWriteMs;
        tell(FENCES.contains(outcome.error()) ? new ShareEvent.Ended() : new ShareEvent.Written(outcome.succeeded()));
    }

    // ---- the partition ----

    @Override
    public void changed(PartitionId partition, boolean data) {
        if (!lookAsked) {
            lookAsked = true;
            loop.atTurnEnd(this::look);
        }
    }

    @Override
    public void reached(long highWatermark) {
        // As a watcher, this host also hears of the log start offset.
    }

    /** Lets the core see the time, the configuration and the log as they are now. */
    void look() {
        lookAsked = false;
        // The driver replaces the stored state of a topic that has become a mirror's copy.
        boolean replaced = core.isLoaded() && place.partition().state().copy().copied();
        tell(
                replaced
                        ? new ShareEvent.Ended()
                        : new ShareEvent.LogStartMoved(
                                place.partition().replica().logStart()));
    }

    @Override
    public void retired() {
        step(new ShareEvent.Ended());
    }

    private void close() {
        whenEnded.run();
        timer.cancel();
        loop.readers().unwatch(watch);
        place.partition().receive(new ReplicaEvent.Unwatch(watch));
        place.partition().coordinator().removeMarkListener(this);
        slots.values().forEach(MemberSlot::dismiss);
        slots.clear();
    }

    // ---- the core ----

    private void tell(ShareEvent event) {
        QueueSettings settings = place.settings();
        step(settings, event);
        proceed(settings);
    }

    private ShareEffect step(ShareEvent event) {
        return step(place.settings(), event);
    }

    /**
     * Passes an event to the core, and carries out the effects, which may lead to the next event at once. Returns the
     * first effect, or null: the caller carries out the answer to a fetch or an acquisition.
     */
    private ShareEffect step(QueueSettings settings, ShareEvent event) {
        List<ShareEffect> effects = core.step(loop.now(), settings.limits(), event);
        for (int i = 0; i < effects.size(); i++) {
            carryOut(effects.get(i));
        }
        return effects.isEmpty() ? null : effects.get(0);
    }

    private void carryOut(ShareEffect effect) {
        if (effect instanceof ShareEffect.Answered answered) {
            acknowledgements.remove(answered.token()).accept(answered.error(), answered.message());
        } else if (effect instanceof ShareEffect.Write write) {
            write(write);
        } else if (effect instanceof ShareEffect.LeaseAnswered lease) {
            dispatcher.leaseAnswered(lease.granted());
        } else if (effect instanceof ShareEffect.WriteLetters write) {
            letters.write(write.runs());
        } else if (effect instanceof ShareEffect.Call call) {
            MemberSlot slot = slots.get(call.member());
            slot.owner().called(slot);
        } else if (effect instanceof ShareEffect.Admitted admitted) {
            slots.get(admitted.member()).admit();
        } else if (effect instanceof ShareEffect.Load) {
            new ShareLoad(place, this).start();
        } else if (effect instanceof ShareEffect.Retire) {
            close();
        }
    }

    private void proceed(QueueSettings settings) {
        if (!core.isRetired()) {
            step(settings, new ShareEvent.Proceed(place.visibleEnd(settings)));
            timer.noLaterThan(core.nextDeadlineMs());
        }
    }

    QueueView view() {
        String trouble = problem != null || !core.isLoaded() || core.records().pendingLetters() == 0
                ? problem
                : letters.problem();
        return QueueView.of(place, core, slots, lastWriteMs, trouble);
    }
}
