package io.tidemark.broker.coordinator.share;

import io.tidemark.broker.core.replica.ReplicaEvent;
import io.tidemark.broker.core.share.Acknowledgement;
import io.tidemark.broker.core.share.Attempts;
import io.tidemark.broker.core.share.Run;
import io.tidemark.broker.core.share.ShareEffect;
import io.tidemark.broker.core.share.ShareEvent;
import io.tidemark.broker.core.share.ShareMemory;
import io.tidemark.broker.core.share.SharedPartition;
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
 * Runs one {@link SharedPartition} on the loop of its partition: loads it, passes it events, and carries out its
 * effects. {@link Queues} creates it. It ends with this broker's leadership (Q3.11) or the state epoch, or when all is
 * stored and no session has a slot ({@link MemberSlot}) here.
 *
 * <p>A new slot is admitted only after another read of the stored state (Q3.9). The offsets of a group without members
 * may have been altered or deleted, and the leader is not notified of that.
 */
final class ShareHost implements MarkListener, Watcher, ShareLoad.Receiver {
    private static final long LONGEST_LOAD_WAIT_MS = 2_000;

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
    private final Attempts loads = new Attempts(LONGEST_LOAD_WAIT_MS);
    private final Map<String, MemberSlot> slots = new HashMap<>();
    /** The callbacks of unanswered acknowledgements, by token. */
    private final Map<Long, BiConsumer<ErrorCode, String>> acknowledgements = new HashMap<>();

    // Both are null until the state is loaded.
    private SharedPartition core;
    private RecordDispatcher dispatcher;

    private int stateEpoch;
    /** The token under which this host watches the partition for changes. */
    private long watch;

    private boolean loadWanted;

    /** True if the coordinator has no state. Fetches get Kafka's error then, and only they cause another load. */
    private boolean stateless;

    /** True if the first load must end although there is no slot (Q6.7). */
    private boolean seeksLetters;

    /** The slots that the load under way admits, and the start offset that was stored when it began. */
    private List<MemberSlot> admitting = List.of();

    private long startBeforeLoad;

    /** The reason why the last load or write failed; null if it did not. */
    private String problem;

    /** The monotonic time of the last successful write; -1 before the first. */
    private long lastWriteMs = -1;
    /** True while a {@link #look} is scheduled for the end of the loop's turn. */
    private boolean lookAsked;

    private boolean ended;

    ShareHost(SharePlace place, ShareCounts counts, Runnable whenEnded) {
        this.place = place;
        this.loop = place.loop();
        this.counts = counts;
        this.whenEnded = whenEnded;
        this.timer = new EarliestTimer(loop, this::look);
        this.letters = new DeadLetters(place, counts, this::lettersDone);
        this.startedMs = loop.now().ms();
    }

    /** May end this host at once. */
    void start() {
        watch = loop.watch(this);
        place.partition().receive(new ReplicaEvent.Watch(watch, false));
        place.partition().coordinator().addLastingListener(place.epoch(), this);
    }

    /** Loads the state without a slot (Q6.7). This host then stays until the pending letters are written. */
    void takeUpLetters() {
        if (core == null) {
            seeksLetters = true;
            loadWanted = true;
            proceed();
        }
    }

    // ---- members ----

    void take(MemberSlot slot, MemberSlot.Order order, Consumer<MemberSlot.Served> then) {
        if (ended) {
            then.accept(MemberSlot.Served.refused(ErrorCode.NOT_LEADER_OR_FOLLOWER));
            return;
        }
        if (slots.get(slot.member()) != slot) {
            MemberSlot former = slots.get(slot.member());
            unslot(slot.member());
            slots.put(slot.member(), slot);
            loadWanted = true;
            // The end of the former session may still be on its way here.
            tell(former == null ? new ShareEvent.Tick() : endOf(former.owner()));
        }
        if (slot.isAdmitted()) {
            dispatcher.take(slot, order, then);
        } else if (stateless) {
            loadWanted = true;
            proceed();
            then.accept(MemberSlot.Served.refused(ErrorCode.UNKNOWN_SERVER_ERROR));
        } else {
            then.accept(MemberSlot.Served.NOTHING);
        }
    }

    void pass(MemberSlot slot) {
        if (slots.get(slot.member()) == slot && slot.isAdmitted()) {
            dispatcher.pass(slot);
        }
    }

    /** Does nothing if a newer session of the member has a slot here (Q5.3). */
    void leave(MemberSlot.Owner session) {
        MemberSlot slot = slots.get(session.member());
        if (slot == null || slot.owner() == session) {
            unslot(session.member());
            tell(endOf(session));
        }
    }

    private static ShareEvent endOf(MemberSlot.Owner session) {
        return session.givesBack() ? new ShareEvent.SessionOver(session.member()) : new ShareEvent.Tick();
    }

    private void unslot(String member) {
        MemberSlot slot = slots.remove(member);
        if (slot != null && core != null) {
            core.line().leave(member);
            dispatcher.pass(slot);
        }
    }

    boolean isLoaded() {
        return core != null;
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
    public void loaded(int storedEpoch, ShareMemory stored, long start) {
        loads.ended(true, loop.now().ms());
        problem = null;
        stateless = false;
        if (stored.isNew() && core == null && slots.isEmpty()) {
            retired(); // Only the fetch of a member chooses where a group begins.
        } else if (core == null) {
            stateEpoch = storedEpoch;
            core = new SharedPartition(stored, place.settings().limits());
            dispatcher = new RecordDispatcher(place, core, slots, this::tell, counts);
            counts.loaded(loop.now().ms() - startedMs);
            tell(new ShareEvent.StartChosen(start));
        } else if (storedEpoch != stateEpoch || stored.start() < startBeforeLoad) {
            retired();
        }
        for (MemberSlot slot : admitting) {
            if (slots.get(slot.member()) == slot) {
                slot.admit();
                core.line().join(slot.member());
                core.line().waits(slot.member(), null);
            }
        }
        admitting = List.of();
        look();
    }

    @Override
    public void notLoaded(Errors error, String reason) {
        loads.ended(false, loop.now().ms());
        stateless = error == Errors.INVALID_REQUEST;
        loadWanted = !stateless;
        seeksLetters &= !stateless;
        problem = reason;
        if (core != null && FENCES.contains(error)) {
            retired();
        } else if (stateless) {
            slots.values().forEach(slot -> slot.owner().called(slot));
        }
        proceed();
    }

    private void written(PeerOutcome outcome) {
        problem = outcome.succeeded() ? null : place.trouble("written", outcome.error());
        lastWriteMs = outcome.succeeded() ? loop.now().ms() : lastWriteMs;
        if (FENCES.contains(outcome.error())) {
            retired();
        }
        tell(new ShareEvent.Written(outcome.succeeded()));
    }

    private void lettersDone(ShareEvent outcome) {
        // Letters that keep failing would outlive a deleted group.
        loadWanted |= slots.isEmpty() && outcome instanceof ShareEvent.LettersFailed;
        tell(outcome);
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
        tell(new ShareEvent.LogStartMoved(place.partition().replica().logStart()));
    }

    @Override
    public void retired() {
        if (ended) {
            return;
        }
        ended = true;
        whenEnded.run();
        timer.cancel();
        loop.unwatch(watch);
        place.partition().receive(new ReplicaEvent.Unwatch(watch));
        place.partition().coordinator().removeMarkListener(this);
        slots.values().forEach(MemberSlot::dismiss);
        slots.clear();
        if (core != null) {
            core.step(loop.now(), place.settings().limits(), new ShareEvent.Ended())
                    .forEach(this::carryOut);
        }
    }

    // ---- the core ----

    /** Returns the records that the event has acquired. An effect may lead to the next event at once. */
    private List<Run> tell(ShareEvent event) {
        List<ShareEffect> effects = ended || core == null
                ? List.of()
                : core.step(loop.now(), place.settings().limits(), event);
        effects.forEach(this::carryOut);
        proceed();
        return !effects.isEmpty() && effects.get(0) instanceof ShareEffect.Acquired acquired
                ? acquired.ranges()
                : List.of();
    }

    private void carryOut(ShareEffect effect) {
        if (effect instanceof ShareEffect.Answered answered) {
            acknowledgements.remove(answered.token()).accept(answered.error(), answered.message());
        } else if (effect instanceof ShareEffect.Write write) {
            place.askCoordinator(place.key().write(place.epoch(), stateEpoch, write), this::written);
        } else if (effect instanceof ShareEffect.WriteLetters write) {
            letters.write(write.runs());
        }
    }

    private void proceed() {
        if (ended || slots.isEmpty() && (core == null ? !seeksLetters : core.isAtRest())) {
            retired();
            return;
        }
        if (loadWanted && loads.begin(loop.now().ms())) {
            loadWanted = false;
            admitting =
                    slots.values().stream().filter(slot -> !slot.isAdmitted()).toList();
            startBeforeLoad = core == null ? -1 : core.confirmedStart();
            new ShareLoad(place, this).start();
        }
        timer.noLaterThan(loadWanted ? loads.dueMs() : Long.MAX_VALUE);
        if (core != null) {
            timer.noLaterThan(core.nextDeadlineMs());
            dispatcher.callNext();
        }
    }

    QueueView view() {
        String trouble = problem != null || core == null || core.pendingLetters() == 0 ? problem : letters.problem();
        return QueueView.of(place, core, slots, lastWriteMs, trouble);
    }
}
