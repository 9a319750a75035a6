package io.tidemark.broker.scenario;

import io.tidemark.broker.core.replica.Fetch;
import io.tidemark.broker.core.replica.FetchPosition;
import io.tidemark.broker.core.replica.LeaderProbe;
import io.tidemark.broker.core.replica.OffsetQuery;
import io.tidemark.broker.core.replica.ReadVerdict;
import io.tidemark.broker.core.replica.ReplicaEvent;
import io.tidemark.broker.core.replica.SessionClock;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.model.EpochAndOffset;
import io.tidemark.model.MonoTime;
import io.tidemark.model.metadata.ErrorCode;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Runs fetches between followers and leaders, either at once or with request and answer as separate commands. */
final class Fetches {
    /** A fetch that was sent with the follower's position at that time. */
    private static final class SentFetch {
        final Copy follower;
        final BrokerProcess.Session session;
        final FetchPosition position;
        ReplicaEvent.FetchAnswered answer;
        List<ByteBuffer> batches = List.of();

        SentFetch(Copy follower, FetchPosition position) {
            this.follower = follower;
            this.session = follower.process().session();
            this.position = position;
        }
    }

    private static final int MOST_ROUNDS = 50;

    private final Cluster cluster;
    private final Map<String, SentFetch> named = new LinkedHashMap<>();

    Fetches(Cluster cluster) {
        this.cluster = cluster;
    }

    private SentFetch named(String name) {
        SentFetch fetch = named.get(name);
        if (fetch == null) {
            throw new ScenarioException("no fetch is called " + name + ", only " + named.keySet());
        }
        return fetch;
    }

    /** The follower's next fetch; null if it does not fetch now. */
    private SentFetch next(int broker, int partition) {
        Copy follower = cluster.process(broker).copy(partition);
        FetchPosition position = follower.replica().fetchPosition(new MonoTime(cluster.now()), cluster.ahead);
        if (position == null) {
            cluster.out().say("%d does not fetch now", broker);
        }
        return position == null ? null : new SentFetch(follower, position);
    }

    /** Runs one fetch with its answer. */
    void fetch(int broker, int partition, int most) {
        SentFetch fetch = next(broker, partition);
        if (fetch != null) {
            serve(fetch, "fetch " + broker, fetch.session, most);
            fetch.follower.receive(fetch.answer, fetch.batches);
        }
    }

    /** Fetches until nothing changes, without printing the single fetches. */
    void catchUp(int broker, int partition) {
        Copy follower = cluster.process(broker).copy(partition);
        for (int i = 0; i < MOST_ROUNDS; i++) {
            long end = follower.log().logEndOffset();
            long mark = follower.replica().highWatermark();
            List<String> said = cluster.out().during(() -> fetch(broker, partition, Integer.MAX_VALUE));
            said.removeIf(line -> line.startsWith("fetch "));
            cluster.out().sayAll(said);
            if (said.isEmpty()
                    && follower.log().logEndOffset() == end
                    && follower.replica().highWatermark() == mark) {
                cluster.out().say("%d: caught up at %d", broker, end);
                return;
            }
        }
        throw new AssertionError("no end of fetching");
    }

    void send(Command command) {
        SentFetch fetch = next(command.broker(0), command.integer("p", 0));
        if (fetch != null) {
            String name = command.option("as", null);
            name = name == null ? cluster.newName('f') : name;
            named.put(name, fetch);
            cluster.out().say("%d: sends %s: %s", command.broker(0), name, Words.of(fetch.position));
        }
    }

    void serve(Command command) {
        String name = command.argument(0);
        SentFetch fetch = named(name);
        BrokerProcess.Session own = fetch.session;
        long epoch = command.number("epoch", own.brokerEpoch());
        BrokerProcess.Session session =
                epoch == own.brokerEpoch() ? own : new BrokerProcess.Session(own.follower(), epoch, own.number());
        serve(fetch, name, session, command.integer("max", Integer.MAX_VALUE));
    }

    void receive(Command command) {
        SentFetch fetch = named(command.argument(0));
        if (fetch.answer == null) {
            throw new ScenarioException(command.argument(0) + " has not been served");
        }
        fetch.follower.receive(fetch.answer, fetch.batches);
    }

    /** Makes the leader that the fetch was sent to handle it. */
    private void serve(SentFetch fetch, String name, BrokerProcess.Session session, int most) {
        FetchPosition position = fetch.position;
        BrokerProcess process = cluster.process(position.leader());
        Copy leader = process.copy(fetch.follower.replica().id().partition());
        SessionClock clock = process.clockOf(session);
        clock.fetched(cluster.now(), session.brokerEpoch());
        Fetch request = LeaderProbe.fetchAt(session.follower(), position, clock);
        ReadVerdict[] found = new ReadVerdict[1];
        List<String> said = cluster.out().during(() -> found[0] = leader.read(request));
        cluster.out()
                .say(
                        "%s -> %d: %s = %s",
                        name, position.leader(), Words.of(position), answer(fetch, leader, found[0], most));
        cluster.out().sayAll(said);
    }

    /** Builds the answer, and returns it as text. */
    private String answer(SentFetch fetch, Copy leader, ReadVerdict read, int most) {
        FetchPosition position = fetch.position;
        if (read instanceof ReadVerdict.Allowed allowed) {
            return records(fetch, position, leader, allowed, most);
        }
        if (read instanceof ReadVerdict.Continues next) {
            FetchPosition behind = new FetchPosition(position.leader(), position.leaderEpoch(), next.from(), -1, 0, 0);
            return next.allowed().mayWait()
                    ? records(fetch, position, leader, next.allowed(), 0)
                    : records(fetch, behind, leader, next.allowed(), most);
        }
        fetch.batches = List.of();
        if (read instanceof ReadVerdict.Diverges diverges) {
            fetch.answer = answer(
                    position,
                    ErrorCode.NONE,
                    new EpochAndOffset(diverges.epoch(), diverges.endOffset()),
                    diverges.highWatermark(),
                    diverges.logStart(),
                    List.of());
            return "diverges " + diverges.epoch() + ":" + diverges.endOffset();
        }
        ErrorCode error = ((ReadVerdict.Refused) read).error();
        fetch.answer = answer(position, error, EpochAndOffset.UNDEFINED, -1, -1, List.of());
        return error.name();
    }

    /** Builds an answer with the records from that position on, and returns it as text. */
    private static String records(
            SentFetch fetch, FetchPosition from, Copy leader, ReadVerdict.Allowed allowed, int most) {
        fetch.batches = leader.read(from.offset(), allowed.limit(), most);
        fetch.answer = answer(
                from,
                ErrorCode.NONE,
                EpochAndOffset.UNDEFINED,
                allowed.highWatermark(),
                allowed.logStart(),
                fetch.batches);
        return RecordText.of(fetch.batches) + " HW=" + allowed.highWatermark()
                + (allowed.logStart() > 0 ? " start=" + allowed.logStart() : "");
    }

    private static ReplicaEvent.FetchAnswered answer(
            FetchPosition position,
            ErrorCode error,
            EpochAndOffset diverging,
            long mark,
            long logStart,
            List<ByteBuffer> batches) {
        List<ReplicaEvent.FetchedBatch> rows = new ArrayList<>();
        for (ByteBuffer batch : batches) {
            BatchHeader header = BatchHeader.read(batch, batch.position());
            rows.add(new ReplicaEvent.FetchedBatch(
                    header.baseOffset(), header.nextOffset() - 1, header.leaderEpoch(), rows.size(), rows.size() + 1));
        }
        return new ReplicaEvent.FetchAnswered(
                position.leaderEpoch(), position.offset(), error, diverging, mark, logStart, rows);
    }

    /** Delivers an answer that the script invents. */
    void respond(Command command) {
        Copy follower = cluster.process(command.broker(0)).copy(command.integer("p", 0));
        FetchPosition present = follower.replica().fetchPosition(new MonoTime(cluster.now()));
        long at = present == null ? -1 : present.offset();
        int epoch = present == null ? -1 : present.leaderEpoch();
        FetchPosition position =
                new FetchPosition(-1, command.integer("le", epoch), command.number("at", at), -1, 0, 0);
        List<ByteBuffer> batches = command.arguments().size() > 1 ? RecordText.batches(command.argument(1)) : List.of();
        EpochAndOffset diverging = command.has("diverging")
                ? Words.history(command.option("diverging", "")).entries().get(0)
                : EpochAndOffset.UNDEFINED;
        follower.receive(
                answer(
                        position,
                        ErrorCode.valueOf(command.option("error", "NONE")),
                        diverging,
                        command.number("hw", -1),
                        command.number("start", 0),
                        batches),
                batches);
    }

    /** The leader's record of the follower's session. */
    private SessionClock clock(Copy follower) {
        int leader = follower.replica().state().leader();
        return cluster.process(leader).clockOf(follower.process().session());
    }

    void poll(Command command) {
        Copy follower = cluster.process(command.broker(0)).copy(0);
        clock(follower).fetched(cluster.now(), follower.process().brokerEpoch());
    }

    void leave(Command command) {
        int partition = command.integer("p", 0);
        Copy follower = cluster.process(command.broker(0)).copy(partition);
        int leader = follower.replica().state().leader();
        cluster.process(leader).copy(partition).step(new ReplicaEvent.SessionLeft(clock(follower)));
    }

    void fail(Command command) {
        Copy follower = cluster.process(command.broker(0)).copy(command.integer("p", 0));
        follower.step(new ReplicaEvent.FetchFailed(follower.replica().state().leaderEpoch()));
    }

    /** Delivers the start and end of the leader's log. */
    void ends(Command command) {
        int partition = command.integer("p", 0);
        Copy follower = cluster.process(command.broker(0)).copy(partition);
        int epoch = command.integer("le", follower.replica().state().leaderEpoch());
        long earliest;
        long latest;
        if (command.has("earliest")) {
            earliest = command.number("earliest", 0);
            latest = command.number("latest", 0);
        } else {
            Copy leader = cluster.process(follower.replica().state().leader()).copy(partition);
            earliest = leader.offset(new OffsetQuery(-1, OffsetQuery.Bound.EARLIEST, false))
                    .offset();
            latest = leader.offset(new OffsetQuery(-1, OffsetQuery.Bound.LATEST, false))
                    .offset();
        }
        cluster.out().say("ends %d: %d..%d", command.broker(0), earliest, latest);
        follower.step(new ReplicaEvent.LeaderOffsets(epoch, earliest, latest));
    }
}
