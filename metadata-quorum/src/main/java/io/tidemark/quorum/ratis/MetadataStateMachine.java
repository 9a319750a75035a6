package io.tidemark.quorum.ratis;

import io.tidemark.model.TopicId;
import io.tidemark.model.codec.CommandCodec;
import io.tidemark.model.codec.RecordCodec;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.QuorumQuery;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.Requester;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.quorum.files.NodeFiles;
import io.tidemark.quorum.ratis.guard.GuardedStateMachine;
import io.tidemark.quorum.ratis.guard.RatisSyncs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.util.LifeCycle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides on commands as the leader of the metadata log, and applies its entries on every replica.
 *
 * <pre>
 * startTransaction   any thread     parse the command; refuse what needs no state (no entry)
 * preAppend          leader, serial decide on the pending image; the entry holds the decision
 * apply              serial         compare the entry's stamp; fold its bytes: void unless it was decided on the image's tip
 * query, queryStale  any thread     see {@link QueryAnswers}
 * </pre>
 *
 * If an entry cannot be applied, the node stops: a replica that skipped an entry would diverge from the others.
 */
final class MetadataStateMachine extends GuardedStateMachine {
    private static final Logger LOG = LoggerFactory.getLogger(MetadataStateMachine.class);

    /** A partition in the text of a cause, which names its topic by id. */
    private static final Pattern PARTITION = Pattern.compile("([A-Za-z0-9_-]{22})-(\\d+)");

    private static final QuorumReply VOID = new QuorumReply.Refused(
            ErrorCode.VOID_ENTRY, "the metadata changed before this request took effect; nothing was changed, retry");

    private final int nodeId;
    private final DecisionMaker decisions;
    private final NodeClock clock;
    private final FatalHandler fatal;
    private final ControllerClock time;
    private final Proposals proposals;
    private final SnapshotStore snapshots;
    private final RecordFeed feed;
    private final AtomicLong voidEntries = new AtomicLong();
    private final AtomicLong appliedBytes = new AtomicLong();
    private final ControllerCounts counts;
    private final StampCheck stamps = new StampCheck();

    private volatile AppliedState applied = AppliedState.NOTHING;
    private volatile long lastEntryMs;
    private final HistoryReads historyReads;
    private final HistoryKeeper historyKeeper;
    private final QuorumMembers members;
    private final Membership membership;
    private final QueryAnswers answers;
    private volatile Runnable activated = () -> {};
    /** The last recovery of this quorum from an image; a controller that joins learns it from the others. */
    private volatile QuorumQuery.Recovery recovery = QuorumQuery.Recovery.NONE;

    MetadataStateMachine(
            QuorumSettings settings,
            DecisionMaker decisions,
            NodeClock clock,
            RandomGenerator random,
            FatalHandler fatal,
            HistoryKeeper historyKeeper,
            RatisSyncs syncs) {
        super(syncs, fatal::fatal);
        Path directory = settings.directory();
        this.nodeId = settings.nodeId();
        this.snapshots = new SnapshotStore(
                QuorumStorage.group(directory, settings.clusterId()).resolve(NodeFiles.SNAPSHOTS));
        this.decisions = decisions;
        this.clock = clock;
        this.fatal = fatal;
        this.lastEntryMs = clock.mono().ms();
        this.counts = new ControllerCounts(clock.wall().ms());
        this.historyKeeper = historyKeeper;
        this.membership = new Membership(this::division, fatal);
        if (StateRepair.isBegun(directory)) {
            // This server only votes and stores entries until its removal, which may already be committed (R7.123).
            stamps.found(Optional.of(new Difference(-1, true)));
            membership.expectShutdown();
        }
        this.members = new QuorumMembers(this::division, clock, () -> recovery);
        LogHistory history = new LogHistory(this::raftLog, this::applied, this::leaderId);
        String name = "controller-" + nodeId;
        this.feed = new RecordFeed(
                name,
                Math.toIntExact(2 * settings.keptEntries()),
                history,
                this::leaderId,
                members::identity,
                clock,
                random);
        this.historyReads = new HistoryReads(name, directory, () -> raftLog().getLastCommittedIndex());
        this.time = new ControllerClock(settings, clock);
        this.proposals = new Proposals(
                nodeId, decisions, clock, time.cluster(), random, this::term, () -> applied.image(), stamps);
        this.answers = new QueryAnswers(
                settings.clusterId(),
                decisions,
                clock,
                time,
                this::term,
                this::applied,
                this::status,
                feed,
                historyReads,
                members,
                stamps);
    }

    /** The state that this replica has applied. */
    AppliedState applied() {
        return applied;
    }

    ControllerClock time() {
        return time;
    }

    SnapshotStore snapshots() {
        return snapshots;
    }

    PendingImage pending() {
        return proposals.pending();
    }

    QueryAnswers answers() {
        return answers;
    }

    StampCheck stamps() {
        return stamps;
    }

    Membership membership() {
        return membership;
    }

    /** Void entries since this process started. Outside of fault tests each one is a bug. */
    long voidEntries() {
        return voidEntries.get();
    }

    ControllerCounts counts() {
        return counts;
    }

    /** Bytes of the entries applied since this process started. */
    long appliedBytes() {
        return appliedBytes.get();
    }

    /** When the last metadata entry was applied, on the monotonic clock. Entries of Ratis itself do not count. */
    long lastEntryMs() {
        return lastEntryMs;
    }

    /** Called before the server starts. */
    void recovery(QuorumQuery.Recovery last) {
        recovery = last;
    }

    // --- life

    @Override
    public void initialize(RaftServer server, RaftGroupId groupId, RaftStorage storage) throws IOException {
        super.initialize(server, groupId, storage);
        getLifeCycle().transition(LifeCycle.State.STARTING);
        restore();
        getLifeCycle().transition(LifeCycle.State.RUNNING);
    }

    /** Called before an installed snapshot replaces the local state. Ratis requires the state PAUSED for that. */
    @Override
    public void pause() {
        super.pause();
        if (getLifeCycleState() == LifeCycle.State.RUNNING) {
            getLifeCycle().transition(LifeCycle.State.PAUSING);
            getLifeCycle().transition(LifeCycle.State.PAUSED);
            keepLog();
        }
    }

    /** Keeps the history before the snapshot replaces the whole log. */
    private void keepLog() {
        long index = applied.index();
        try {
            historyKeeper.keepAll(index);
        } catch (IOException | RuntimeException e) {
            LOG.warn("cannot keep the history of the metadata up to index {}", index, e);
        }
    }

    @Override
    public void reinitialize() throws IOException {
        super.reinitialize();
        restore();
        if (getLifeCycleState() == LifeCycle.State.PAUSED) {
            getLifeCycle().transition(LifeCycle.State.STARTING);
            getLifeCycle().transition(LifeCycle.State.RUNNING);
        }
    }

    private void restore() throws IOException {
        AppliedState loaded = snapshots.load();
        if (loaded != null) {
            applied = loaded;
            setLastAppliedTermIndex(TermIndex.valueOf(loaded.term(), loaded.index()));
            LOG.info("restored the metadata from the snapshot at index {}", loaded.index());
        }
        stamps.trail().restart(applied.image());
        feed.reset(applied.image().index());
    }

    @Override
    public StateMachineStorage getStateMachineStorage() {
        return snapshots;
    }

    /**
     * Adopts the snapshot that {@link Snapshotter} has written. Writes nothing, because it runs on the applying thread.
     */
    @Override
    public long takeSnapshot() {
        return snapshots.adoptWritten();
    }

    @Override
    public void close() {
        super.close();
        historyReads.close();
        feed.close();
    }

    // --- deciding (leader)

    @Override
    public TransactionContext startTransaction(RaftClientRequest request) {
        TransactionContext transaction = TransactionContext.newBuilder()
                .setStateMachine(this)
                .setClientRequest(request)
                .build();
        boolean own = request.getMessage() instanceof InternalCommands.Own;
        proposals.parse(request.getMessage().getContent().toByteArray(), own, transaction);
        return transaction;
    }

    @Override
    public TransactionContext preAppendTransaction(TransactionContext transaction) {
        counts.decides();
        return proposals.decide(transaction);
    }

    // --- applying

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        LogEntryProto logEntry = transaction.getLogEntry();
        long index = logEntry.getIndex();
        try {
            // On the leader, the transaction's own log entry holds the command; its context holds the bytes that were
            // appended.
            boolean decidedHere = transaction.getStateMachineContext() instanceof byte[];
            byte[] bytes = decidedHere
                    ? (byte[]) transaction.getStateMachineContext()
                    : logEntry.getStateMachineLogEntry().getLogData().toByteArray();
            return CompletableFuture.completedFuture(
                    QueryAnswers.message(CommandCodec.encode(fold(logEntry.getTerm(), index, bytes, decidedHere))));
        } catch (RuntimeException | Error e) {
            fatal.fatal("the metadata entry at index " + index + " cannot be applied", e);
            throw e;
        }
    }

    private QuorumReply.Answer fold(long term, long index, byte[] bytes, boolean decidedHere) {
        MetadataEntry entry = RecordCodec.decode(bytes);
        ClusterImage before = applied.image();
        if (decidedHere) {
            counts.committed(System.currentTimeMillis() - entry.timestampMs());
        }
        ClusterImage after = stamps.apply(before, index, entry);
        boolean effective = after.tip() == index;
        applied = new AppliedState(after, term, index);
        updateLastAppliedTermIndex(term, index);
        if (!effective) {
            proposals.pending().voided(index);
            LOG.warn(
                    "the entry at index {} is void: it was decided {}",
                    index,
                    before.chains(entry)
                            ? "on other metadata, and does not fit this controller's"
                            : "after entry " + entry.basedOn() + ", but follows entry " + before.tip());
            voidEntries.incrementAndGet();
        } else {
            counts.applies(before, entry);
            if (decidedHere && !entry.records().isEmpty()) {
                LOG.info("[{}] {}", index, named(told(entry), before));
            }
        }
        appliedBytes.addAndGet(bytes.length);
        lastEntryMs = clock.mono().ms();
        feed.applied(index, bytes, effective && Urgency.isUrgent(entry));
        return new QuorumReply.Answer(index, effective ? entry.reply() : VOID);
    }

    private static String told(MetadataEntry entry) {
        MetadataEntry.Cause cause = entry.cause();
        return cause.kind() + (cause.brokerId() < 0 ? "" : " by broker " + cause.brokerId())
                + (cause.client().isEmpty() ? "" : " for " + Requester.parse(cause.client()))
                + (cause.reason().isEmpty() ? "" : ": " + cause.reason()) + " ("
                + entry.records().size() + " records)";
    }

    /** Replaces the topic ids of partitions in {@code text} by topic names. */
    private static String named(String text, ClusterImage image) {
        return PARTITION.matcher(text).replaceAll(found -> {
            TopicState topic = image.anyTopic(TopicId.parse(found.group(1)));
            return Matcher.quoteReplacement(topic == null ? found.group() : topic.name() + "-" + found.group(2));
        });
    }

    /** Called for an entry of Ratis itself: moves the position but neither the image nor its tip. */
    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        applied = new AppliedState(applied.image(), term, index);
        super.notifyTermIndexUpdated(term, index);
    }

    // --- reading

    /** Answers queries on the leader once it is ready. */
    @Override
    public CompletableFuture<Message> query(Message request) {
        return answers.answer(request, true);
    }

    /** Answers queries on any replica. */
    @Override
    public CompletableFuture<Message> queryStale(Message request, long minIndex) {
        return answers.answer(request, false);
    }

    /** The answers that clients read in parts. */
    LargeAnswers large() {
        return feed.large();
    }

    /** The followers of the metadata log and their progress; known on the active controller only. */
    QuorumMembers members() {
        return members;
    }

    /** The status of this replica. */
    QuorumQuery.StatusAnswer status() {
        AppliedState state = applied;
        return new QuorumQuery.StatusAnswer(
                nodeId,
                leaderId(),
                term(),
                raftLog().getLastCommittedIndex(),
                state.index(),
                voidEntries.get(),
                state.image().digest(),
                state.image(),
                leaderId() == nodeId ? decisions.fastPathOff(state.image()) : Map.of(),
                membersAt(state));
    }

    /** Returns nothing if the members have changed since that state, or are changing. */
    private List<Integer> membersAt(AppliedState state) {
        RaftConfiguration held = division().getRaftConf();
        return state.image().level() < MetadataLevel.STAMPS
                        || held.getLogEntryIndex() > state.index()
                        || !held.getPreviousPeers().isEmpty()
                ? List.of()
                : held.getCurrentPeers().stream()
                        .map(peer -> Integer.valueOf(peer.getId().toString()))
                        .sorted()
                        .toList();
    }

    // --- the division around it

    /** Id of the active controller as far as this one knows, or -1. */
    int leaderId() {
        RaftPeerId leader = info().getLeaderId();
        return leader == null ? -1 : Integer.parseInt(leader.toString());
    }

    private long term() {
        return info().getCurrentTerm();
    }

    private DivisionInfo info() {
        return division().getInfo();
    }

    private RaftLog raftLog() {
        return division().getRaftLog();
    }

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
        super.notifyLeaderChanged(member, leader);
        LOG.info("the active controller is {}", leader == null ? "unknown" : leader);
        if (leader != null) {
            counts.newLeader(info().getCurrentTerm());
        }
    }

    /** Runs the task now, and whenever this controller has become the active one. The task must not block. */
    void onActive(Runnable task) {
        activated = task;
        task.run();
    }

    @Override
    public void notifyLeaderReady() {
        activated.run();
    }

    @Override
    public void notifyServerShutdown(RoleInfoProto role, boolean allServer) {
        membership.divisionClosed();
    }
}
