package io.tidemark.broker.sim;

import io.tidemark.model.TopicId;
import io.tidemark.model.WallTime;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.CopyState;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.FenceReasons;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumQuery;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.node.ClusterClock;
import io.tidemark.quorum.core.BalanceSchedule;
import io.tidemark.quorum.core.ControllerSettings;
import io.tidemark.quorum.core.Decision;
import io.tidemark.quorum.core.HeartbeatOutcome;
import io.tidemark.quorum.ratis.CoreDecisions;
import io.tidemark.quorum.ratis.DecisionMaker;
import io.tidemark.quorum.ratis.PendingImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/**
 * Simulates three controllers, with the real rules over one ordered log that stands for Raft. What the leader appends
 * is committed after a while, in order, or is lost with the leader. Every controller applies committed entries in its
 * own time.
 */
final class Controllers {
    static final int FIRST_ID = 101;
    static final int COUNT = 3;
    static final long SESSION_MS = 2_500;
    static final long HEARTBEAT_MS = 250;
    private static final long TICK_MICROS = 100_000;

    /** Receives the answer to a command, or the reason why there is none. */
    interface Reply {
        void answer(QuorumReply.Answer answer);

        /** This controller is not active, and has appended nothing. */
        void notActing();
    }

    private record Entry(long index, long term, MetadataEntry entry, long callId, int decidedBy) {}

    /** One controller. */
    private final class Controller {
        final int id;
        final DecisionMaker decisions;
        final PendingImage pending = new PendingImage();
        final Map<Long, Consumer<QuorumReply.Answer>> waiting = new HashMap<>();
        final List<Runnable> followers = new ArrayList<>();
        ClusterImage applied = ClusterImage.EMPTY;
        int appliedCount;
        /**
         * The term in which this controller is active; -1 if it is not. It may not know yet that a later term has
         * begun.
         */
        long term = -1;
        /** True if the controller has applied all entries from before its term. */
        boolean ready;

        long lastEntryMicros;
        boolean applying;

        Controller(int id, ControllerSettings settings) {
            this.id = id;
            this.decisions = new CoreDecisions(settings, SESSION_MS, HEARTBEAT_MS, new BalanceSchedule(7_000, 0));
        }

        boolean acts() {
            return term >= 0 && ready;
        }

        void apply() {
            if (applying || appliedCount >= committed) {
                return;
            }
            applying = true;
            queue.after(chance.delay(50, slowApply), () -> {
                applying = false;
                applyAll();
            });
        }

        private void applyAll() {
            while (appliedCount < committed) {
                Entry next = log.get(appliedCount++);
                boolean effective = applied.chains(next.entry());
                ClusterImage before = applied;
                applied = applied.apply(next.index(), next.entry());
                lastEntryMicros = queue.now();
                if (!effective) {
                    pending.voided(next.index());
                    voids.add(next.index());
                }
                observer.applied(id, before, applied, next.index(), next.entry(), effective);
                Consumer<QuorumReply.Answer> caller = waiting.remove(next.callId());
                if (caller != null) {
                    caller.accept(new QuorumReply.Answer(
                            next.index(), effective ? next.entry().reply() : VOID));
                }
            }
            if (term >= 0 && !ready && appliedCount >= readyAt) {
                ready = true;
                trace.note("controller acts", id, term);
            }
            List<Runnable> told = List.copyOf(followers);
            followers.clear();
            told.forEach(Runnable::run);
        }

        void submitOwn(QuorumCommand command) {
            append(command, nextCall++, answer -> decisions.finished(command));
        }

        /**
         * Decides on a command and appends the entry. The caller receives an answer only if the entry is committed
         * while this controller leads.
         */
        void append(QuorumCommand command, long callId, Consumer<QuorumReply.Answer> caller) {
            QuorumReply refusal = decisions.refuse(command);
            if (refusal != null) {
                caller.accept(new QuorumReply.Answer(-1, refusal));
                return;
            }
            ClusterClock clock = clocks.of(id);
            ClusterImage image = pending.forTerm(term, () -> applied);
            Decision decided = decisions.decide(
                    term,
                    image,
                    applied,
                    allowed.apply(command, image),
                    new WallTime(clock.wallMs()),
                    queue.mono(),
                    chance.bits());
            MetadataEntry entry = new MetadataEntry(
                    image.tip(),
                    Math.max(image.timestampMs(), clock.earliestMs()),
                    decided.cause().by(id),
                    decided.records(),
                    decided.reply());
            boolean real = term == currentTerm;
            long index = real ? nextIndex() : image.index() + 1;
            pending.appended(index, entry);
            trace.note(
                    "append",
                    id,
                    term,
                    index,
                    entry.cause().kind(),
                    entry.cause().reason(),
                    real);
            if (!real) {
                // The controller has been replaced but does not know it yet: the entry is never committed.
                return;
            }
            waiting.put(callId, caller);
            log.add(new Entry(index, term, entry, callId, id));
            commitLater();
        }

        void tick() {
            if (acts() && !paused) {
                duties();
            }
            queue.after(TICK_MICROS, this::tick);
        }

        private void duties() {
            if (applied.level() == 0) {
                submitOwn(bootstrap);
                return;
            }
            List<QuorumCommand.BrokerRef> expired = decisions.expired(term, applied, queue.mono());
            if (!expired.isEmpty()) {
                submitOwn(new QuorumCommand.FenceBrokers(expired, FenceReasons.SESSION_RAN_OUT));
            }
            decisions.duties(term, applied, queue.mono()).forEach(this::submitOwn);
            if (queue.now() - lastEntryMicros > 2_000_000) {
                lastEntryMicros = queue.now();
                submitOwn(new QuorumCommand.NoOp());
            }
        }
    }

    /** Receives every entry that a controller applies. */
    interface Observer {
        void applied(
                int controller,
                ClusterImage before,
                ClusterImage after,
                long index,
                MetadataEntry entry,
                boolean effective);
    }

    private static final QuorumReply VOID =
            new QuorumReply.Refused(ErrorCode.VOID_ENTRY, "the metadata changed before this request took effect");

    private final EventQueue queue;
    private final Trace trace;
    private final Chance chance;
    private final Observer observer;
    private final QuorumCommand.Bootstrap bootstrap;
    private final BiFunction<QuorumCommand, ClusterImage, QuorumCommand> allowed;
    private final List<Controller> all = new ArrayList<>();
    private final List<Entry> log = new ArrayList<>();
    final SimClocks clocks;
    private final Set<Long> voids = new HashSet<>();
    private int committed;
    private int committing;
    private int readyAt;
    private long currentTerm;
    private long lastIndex = -1;
    private long nextCall = 1;
    private long slowApply = 4_000;
    private boolean paused;

    /**
     * @param bootstrap has the metadata level at which the cluster begins and stays
     * @param allowed returns the part of a command that is decided on that image
     */
    Controllers(
            EventQueue queue,
            Trace trace,
            Chance chance,
            Observer observer,
            IntFunction<ControllerSettings> settings,
            QuorumCommand.Bootstrap bootstrap,
            BiFunction<QuorumCommand, ClusterImage, QuorumCommand> allowed) {
        this.allowed = allowed;
        this.bootstrap = bootstrap;
        this.queue = queue;
        this.clocks = new SimClocks(queue);
        this.trace = trace;
        this.chance = chance;
        this.observer = observer;
        for (int i = 0; i < COUNT; i++) {
            Controller controller = new Controller(FIRST_ID + i, settings.apply(FIRST_ID + i));
            all.add(controller);
            queue.after(chance.between(0, (int) TICK_MICROS), controller::tick);
        }
        elect(all.get(0));
    }

    long newCall() {
        return nextCall++;
    }

    private long nextIndex() {
        // Raft writes entries of its own between ours.
        lastIndex += chance.oneIn(8) ? 2 : 1;
        return lastIndex;
    }

    private void commitLater() {
        if (paused || committing >= log.size()) {
            return;
        }
        int upTo = log.size();
        committing = upTo;
        long term = currentTerm;
        queue.after(chance.delay(300, 8_000), () -> {
            if (term == currentTerm && !paused) {
                commit(upTo);
            }
        });
    }

    private void commit(int upTo) {
        if (upTo > committed && upTo <= log.size()) {
            committed = upTo;
            all.forEach(Controller::apply);
        }
    }

    private Controller controller(int id) {
        return all.get(id - FIRST_ID);
    }

    // ---- faults ----

    /**
     * Makes a controller the leader of a new term; some of the entries that are not committed are kept, the others are
     * lost.
     */
    void changeLeader() {
        Controller next = chance.of(all);
        int kept = committed + (log.size() == committed ? 0 : chance.between(0, log.size() - committed));
        while (log.size() > kept) {
            log.removeLast();
        }
        lastIndex = (log.isEmpty() ? -1 : log.getLast().index()) + 1;
        elect(next);
        trace.note("quorum elects", next.id, currentTerm, "entries", kept - committed);
        committing = 0;
        commit(kept);
    }

    private void elect(Controller next) {
        currentTerm++;
        readyAt = log.size();
        for (Controller other : all) {
            if (other != next && other.term >= 0) {
                long term = other.term;
                // The old leader learns a little later that it has been replaced.
                queue.after(chance.delay(0, 800_000), () -> {
                    if (other.term == term) {
                        other.term = -1;
                        other.ready = false;
                        other.waiting.clear();
                    }
                });
            }
        }
        next.term = currentTerm;
        next.ready = next.appliedCount >= readyAt;
        next.waiting.clear();
    }

    /** Stops all controllers until {@link #resume}. */
    void pause() {
        paused = true;
        committing = 0;
        for (Controller controller : all) {
            controller.term = -1;
            controller.ready = false;
            controller.waiting.clear();
        }
        currentTerm++;
    }

    void resume() {
        if (paused) {
            paused = false;
            changeLeader();
        }
    }

    /** Makes the leader decide on an entry that never reaches the log. */
    void ghost() {
        for (Controller controller : all) {
            if (controller.acts() && controller.term == currentTerm) {
                controller.pending.forTerm(controller.term, () -> controller.applied);
                controller.pending.ghost();
                trace.note("ghost entry", controller.id);
            }
        }
    }

    /** Raises the leader epochs of a writable topic to at least that one, as hundreds of elections would. */
    void raiseEpochs(TopicId id, int epoch) {
        if (acting() < 0) {
            return;
        }
        Controller active = controller(acting());
        ClusterImage image = active.pending.forTerm(active.term, () -> active.applied);
        if (image.topic(id) != null && image.topic(id).mode() == CopyState.Mode.WRITABLE) {
            MetadataEntry entry = new MetadataEntry(
                    image.tip(),
                    image.timestampMs(),
                    log.get(0).entry().cause(),
                    List.of(new MetadataRecord.ModeSet(id, CopyState.Mode.WRITABLE, epoch)),
                    new QuorumReply.Done());
            long index = nextIndex();
            active.pending.appended(index, entry);
            log.add(new Entry(index, active.term, entry, newCall(), active.id));
            commitLater();
        }
    }

    /** Sets how long controllers take at most to apply committed entries, in microseconds. */
    void slowApply(long micros) {
        slowApply = micros;
    }

    // ---- what brokers and clients ask ----

    /** Delivers a command to that controller. */
    void command(int id, long callId, QuorumCommand command, Reply reply) {
        Controller controller = controller(id);
        if (!controller.acts()) {
            reply.notActing();
            return;
        }
        Entry known = find(callId);
        if (known == null) {
            controller.append(command, callId, reply::answer);
        } else if (known.index() <= controller.applied.index()) {
            // Like Ratis' retry cache: a call is carried out once, and its answer is kept.
            boolean effective = !voids.contains(known.index());
            reply.answer(new QuorumReply.Answer(
                    known.index(), effective ? known.entry().reply() : VOID));
        } else {
            controller.waiting.put(callId, reply::answer);
        }
    }

    private Entry find(long callId) {
        for (int i = log.size() - 1; i >= Math.max(0, log.size() - 200); i--) {
            if (log.get(i).callId() == callId) {
                return log.get(i);
            }
        }
        return null;
    }

    /** Delivers a heartbeat; returns null if that controller is not active. */
    QuorumQuery.HeartbeatAnswer heartbeat(int id, QuorumQuery.Heartbeat beat) {
        Controller controller = controller(id);
        if (!controller.acts()) {
            return null;
        }
        HeartbeatOutcome judged =
                controller.decisions.heartbeat(controller.term, controller.applied, beat, queue.mono());
        if (judged.toSubmit() != null) {
            controller.submitOwn(judged.toSubmit());
        }
        return new QuorumQuery.HeartbeatAnswer(
                judged.error(),
                controller.term,
                judged.caughtUp(),
                judged.fenced(),
                judged.shouldShutDown(),
                controller.applied.index(),
                0);
    }

    /**
     * Delivers a broker's request for the entries after {@code position}, which counts entries. {@code news} receives
     * the entries, or the whole image if {@code whole}, as soon as there are any.
     */
    void poll(int id, int position, boolean whole, BiConsumer<Integer, Feed> news) {
        Controller controller = controller(id);
        if (controller.appliedCount <= position) {
            controller.followers.add(() -> poll(id, position, whole, news));
            return;
        }
        List<Feed.Indexed> entries = new ArrayList<>();
        for (Entry entry : log.subList(position, controller.appliedCount)) {
            entries.add(new Feed.Indexed(entry.index(), entry.entry()));
        }
        news.accept(controller.appliedCount, new Feed(whole ? controller.applied : null, entries));
    }

    /** The response to a poll: the whole image, or the entries since the last poll. */
    record Feed(ClusterImage image, List<Indexed> entries) {
        record Indexed(long index, MetadataEntry entry) {}

        ClusterImage after(ClusterImage before) {
            if (image != null) {
                return image;
            }
            ClusterImage folded = before;
            for (Indexed next : entries) {
                folded = folded.apply(next.index(), next.entry());
            }
            return folded;
        }
    }

    /** Returns the active controller; -1 if there is none. */
    int acting() {
        for (Controller controller : all) {
            if (controller.acts() && controller.term == currentTerm) {
                return controller.id;
            }
        }
        return -1;
    }

    /** Returns the image of the controller that has applied most entries. */
    ClusterImage newest() {
        Controller best = all.get(0);
        for (Controller controller : all) {
            if (controller.appliedCount > best.appliedCount) {
                best = controller;
            }
        }
        return best.applied;
    }

    List<ClusterImage> images() {
        return all.stream().map(controller -> controller.applied).toList();
    }
}
