package io.tidemark.broker.api.share;

import io.tidemark.broker.api.ClusterView;
import io.tidemark.broker.coordinator.share.MemberSlot;
import io.tidemark.broker.coordinator.share.Queues;
import io.tidemark.broker.coordinator.share.ShareContext;
import io.tidemark.broker.core.share.Demand;
import io.tidemark.broker.latency.Cause;
import io.tidemark.broker.net.Call;
import io.tidemark.broker.partition.EarliestTimer;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.traffic.Counted;
import io.tidemark.broker.partition.traffic.RackBytes;
import io.tidemark.broker.security.access.Rights;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.node.KafkaIds;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Handles one ShareFetch or ShareAcknowledge request until it is answered. It passes on the acknowledgements, and while
 * those are written it looks at the session's ready partitions in turn (Q5.4, Q5.8). A look is one attempt to acquire
 * records from one partition. Used on the session's loop only.
 */
final class ShareCall {
    /** Clients repeat a request at once, so the same error again is answered only after this time. */
    private static final long REPEATED_ERROR_MS = 100;

    /** Fewer than for a Fetch, because the first look at a partition starts its load. */
    private static final int LOOKS_PER_TURN = 64;

    /** A look may wait for a write of the partition's state, and many such waits must not add up (Q5.13). */
    private static final long MOST_LOOKING_MS = 500;

    private final Call call;
    private final ShareRequest request;
    private final ShareSession session;
    private final Queues queues;
    private final PartitionLoop home;
    private final int maxBytes;
    private final ShareAnswer answer = new ShareAnswer();
    private final EarliestTimer timer;

    /** The partitions that have had records or an error. The next fetch looks at them again, and this one does not. */
    private final Set<ShareSession.Entry> served = new LinkedHashSet<>();

    /** The partitions that have fewer bytes than the client's minimum, with their bytes. */
    private final Map<ShareSession.Entry, Integer> scarce = new LinkedHashMap<>();

    private long scarceBytes;
    private int minBytes;

    /** The acknowledgements that are not answered, and one more until all are passed on. */
    private int unanswered = 1;

    /** True while the request may acquire more records. */
    private boolean fetching;
    /** True while the request waits for records if no partition is ready. */
    private boolean waits;
    /** True while a look is under way, or the next one is put off to let the loop do other work. */
    private boolean looking;
    /** True inside the loop of {@link #advance}, which must not be entered again. */
    private boolean stepping;

    private boolean done;

    private long lookBeganMs;
    /** The time that the finished looks have taken together. */
    private long lookedMs;

    /** @param maxBytes the broker's {@code fetch.max.bytes} */
    ShareCall(Call call, ShareRequest request, ShareSession session, Queues queues, int maxBytes) {
        this.call = call;
        this.request = request;
        this.session = session;
        this.queues = queues;
        this.home = session.home();
        this.maxBytes = request.fetches() ? Math.max(1, Math.min(maxBytes, request.fetch.maxBytes())) : 0;
        this.timer = new EarliestTimer(home, this::expire);
    }

    void start() {
        session.begin(this);
        request.rows.forEach(this::acknowledge);
        if (request.fetches() && session.size() > 0 && call.allowance().takeFetched(0)) {
            fetching = true;
            waits = request.fetch.maxWaitMs() > 0;
            minBytes = waits ? Math.min(request.fetch.minBytes(), maxBytes) : 0;
            timer.noLaterThan(waits ? home.now().ms() + request.fetch.maxWaitMs() : Long.MAX_VALUE);
        }
        unanswered--;
        advance();
    }

    private void acknowledge(ShareName name, ShareRequest.Row row) {
        if (request.fetch != null && !row.acknowledges()) {
            return;
        }
        Errors refusal = refusal(name);
        if (row.malformed) {
            answer.acknowledged(
                    name,
                    Errors.INVALID_REQUEST,
                    "acknowledgements must ascend, and have one valid type, or one for each record");
        } else if (refusal != Errors.NONE || !row.acknowledges()) {
            answer.acknowledged(name, refusal, null);
        } else {
            unanswered++;
            queues.acknowledge(
                    session,
                    name.id(),
                    row.acknowledgements,
                    (error, message) -> home.execute(() -> {
                        answer.acknowledged(name, Errors.forCode(error.clientCode()), message);
                        unanswered--;
                        advance();
                    }));
        }
    }

    private Errors refusal(ShareName name) {
        Rights rights = call.rights();
        // A connection remembers permissions on its own loop only.
        return name.refusal(
                queues.context().image().get(),
                call.loopIndex() == home.index()
                        ? rights::mayRead
                        : topic -> rights.may(AclOperation.READ, ResourceType.TOPIC, topic.name()));
    }

    /**
     * Looks at a partition that may have records for the member. Returns false if this request cannot do so at once.
     */
    boolean answerCall(ShareSession.Entry entry) {
        if (!call.rights().has(AclOperation.READ, ResourceType.GROUP, request.group)) {
            hurry(); // The right was removed during the wait. The next request is refused.
        }
        return lookIfFree(entry);
    }

    private boolean lookIfFree(ShareSession.Entry entry) {
        boolean free = fetching && !looking && !served.contains(entry);
        if (free) {
            look(entry);
        }
        return free;
    }

    /** Answers as soon as the acknowledgements are, and looks at no further partition. */
    void hurry() {
        fetching = false;
        advance();
    }

    private void expire() {
        waits = false;
        takeAnyBytes();
        advance();
    }

    private void takeAnyBytes() {
        minBytes = 0;
        session.makeReady(scarce.keySet());
        scarce.clear();
    }

    /** Looks at the ready partitions, and responds when nothing is left to wait for. Never recurses. */
    void advance() {
        if (stepping || done) {
            return;
        }
        stepping = true;
        for (int looks = 0; fetching && !looking && session.readyCount() > 0; looks++) {
            if (looks == LOOKS_PER_TURN) {
                looking = true;
                home.slices().next(this::resume);
            } else {
                lookIfFree(session.takeReady());
            }
        }
        stepping = false;
        if (!looking) {
            fetching &= waits;
            if (!fetching && unanswered == 0) {
                respond();
            } else if (fetching) {
                call.stamps().awaitsRecords(System.nanoTime());
            } else {
                call.stamps().resumes(Cause.COORDINATOR, System.nanoTime());
            }
        }
    }

    private void look(ShareSession.Entry entry) {
        looking = true;
        lookBeganMs = home.now().ms();
        if (call.stamps().isAwaitingRecords()) {
            call.stamps().resumes(Cause.BUSY, System.nanoTime());
        }
        if (isRefused(entry)) {
            looked();
            return;
        }
        PartitionLoop loop =
                queues.context().partitions().loopOf(session.slotOf(entry).partition());
        if (loop != home && session.readyCount() > 0) {
            lookAtLoop(entry, loop);
            return;
        }
        queues.take(
                session.slotOf(entry),
                order(Math.max(1, (maxBytes - answer.bytes()) / (session.readyCount() + 1))),
                outcome -> home.execute(() -> {
                    found(entry, outcome);
                    looked();
                }));
    }

    /** Looks at a partition of another loop, and in the same visit at further ready ones there (Q5.12). */
    private void lookAtLoop(ShareSession.Entry first, PartitionLoop loop) {
        int sharers = session.readyCount() + 1;
        List<ShareSession.Entry> entries = new ArrayList<>(session.takeReady(
                LOOKS_PER_TURN - 1, entry -> entry != first && !served.contains(entry) && isOn(loop, entry.name)));
        entries.removeIf(this::isRefused);
        entries.add(0, first);
        List<MemberSlot> slots = entries.stream().map(session::slotOf).toList();
        loop.execute(new LoopTake(
                queues,
                slots,
                order(maxBytes - answer.bytes()),
                sharers,
                outcomes -> home.execute(() -> {
                    for (int i = 0; i < outcomes.size(); i++) {
                        found(entries.get(i), outcomes.get(i));
                    }
                    session.putBack(entries.subList(outcomes.size(), entries.size()));
                    looked();
                })));
    }

    private boolean isOn(PartitionLoop loop, ShareName name) {
        return name.refusal(queues.context().image().get(), topic -> true) == Errors.NONE
                && queues.context().partitions().loopOf(name.id()) == loop;
    }

    /** Returns true, and notes the error, if the partition does not exist or the client may not read it. */
    private boolean isRefused(ShareSession.Entry entry) {
        Errors refusal = refusal(entry.name);
        if (refusal != Errors.NONE) {
            session.giveUpSlot(entry);
            note(entry, refusal);
        }
        return refusal != Errors.NONE;
    }

    private MemberSlot.Order order(int bytes) {
        ShareFetchRequestData fetch = request.fetch;
        Demand demand = new Demand(
                fetch.maxRecords() - answer.records(),
                fetch.batchSize() > 0 ? fetch.batchSize() : Integer.MAX_VALUE,
                fetch.shareAcquireMode() == 1);
        return new MemberSlot.Order(demand, bytes, minBytes, call.allowance(), session.size() == 1);
    }

    private void found(ShareSession.Entry entry, MemberSlot.Served outcome) {
        note(entry, Errors.forCode(outcome.error().clientCode()));
        if (!outcome.ranges().isEmpty()) {
            served.add(entry);
            answer.acquired(entry.name, outcome);
            TopicState topic = queues.context().image().get().topic(KafkaIds.topicId(entry.name.topic()));
            call.stamps().read(topic == null ? null : topic.name(), entry.name.partition(), null);
            waits = false;
            fetching &= answer.records() < request.fetch.maxRecords() && answer.bytes() < maxBytes;
        } else if (outcome.tooFewBytes() > 0) {
            scarceBytes += outcome.tooFewBytes() - scarce.getOrDefault(entry, 0);
            scarce.put(entry, outcome.tooFewBytes());
        }
        if (!waits || scarceBytes >= minBytes) {
            takeAnyBytes();
        }
    }

    private void note(ShareSession.Entry entry, Errors error) {
        waits &= !session.isNews(entry, error);
        if (error != Errors.NONE) {
            served.add(entry);
            answer.refused(entry.name, error);
            timer.noLaterThan(home.now().ms() + REPEATED_ERROR_MS);
        }
    }

    private void looked() {
        lookedMs += home.now().ms() - lookBeganMs;
        fetching &= lookedMs < MOST_LOOKING_MS;
        resume();
    }

    private void resume() {
        looking = false;
        advance();
    }

    private void respond() {
        done = true;
        timer.cancel();
        takeAnyBytes();
        session.makeReady(served);
        if (request.fetches()) {
            session.report(answer::row);
            home.tally().add(Counted.BYTES_OUT, answer.bytes());
            home.tally().racks().toConsumer(queues.context().image().get(), RackBytes.UNKNOWN, answer.bytes());
            call.allowance().chargeAcquired(answer.bytes());
        }
        session.finished(this);
        ShareContext context = queues.context();
        ClusterView view = new ClusterView(context.image().get(), call.listenerName(), context.brokerId());
        int lockMs = queues.lockMs(request.group);
        call.respond(request.fetch != null ? answer.toFetch(view, lockMs) : answer.toAcknowledge(view, lockMs));
    }
}
