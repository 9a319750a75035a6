package io.tidemark.broker.explore;

import io.tidemark.broker.core.replica.Effect;
import io.tidemark.broker.core.replica.Effects;
import io.tidemark.broker.core.replica.FetchPosition;
import io.tidemark.broker.core.replica.LeaderLease;
import io.tidemark.broker.core.replica.LeaderProbe;
import io.tidemark.broker.core.replica.LogFacts;
import io.tidemark.broker.core.replica.RackDistances;
import io.tidemark.broker.core.replica.ReadVerdict;
import io.tidemark.broker.core.replica.Replica;
import io.tidemark.broker.core.replica.ReplicaEvent;
import io.tidemark.broker.core.replica.ReplicaSettings;
import io.tidemark.broker.core.replica.SessionClock;
import io.tidemark.model.Check;
import io.tidemark.model.EpochAndOffset;
import io.tidemark.model.EpochHistory;
import io.tidemark.model.MonoTime;
import io.tidemark.model.ProducerVerdict;
import io.tidemark.model.metadata.ErrorCode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Runs the real replica on a model of a log. It carries out the effects at once, and keeps what the broker sends in the
 * current step.
 */
final class Broker {
    /** Far from every other number, so that {@link StateCode} can distinguish times from offsets and epochs. */
    static final long CLOCK_START = 1L << 50;

    static final long LAG_MS = 1000;

    final int id;
    final long epoch;
    private final Images images;
    private final boolean synced;
    private final boolean ahead;
    private final Replica replica;
    private final List<Integer> records;
    private EpochHistory epochs;
    /** The session of each follower's latest incarnation, by broker id. */
    private final Map<Integer, SessionClock> sessions = new TreeMap<>();

    private long nowMs = CLOCK_START;
    private int image = -1;
    private long token;
    private List<Integer> atHand = List.of();

    /** Proposals sent in the last step. */
    private final List<Effect.SendAlter> sent = new ArrayList<>();
    /** Records that the last step has truncated, and those of them that it has set aside. */
    private final List<EpochAndOffset> truncated = new ArrayList<>();

    private final List<EpochAndOffset> setAside = new ArrayList<>();
    /** Verdict on the fetch of the last step, or null. */
    private ReadVerdict read;

    Broker(Images images, Input.Start start) {
        this.images = images;
        this.id = start.id();
        this.synced = start.synced();
        this.ahead = start.ahead();
        this.epoch = start.epoch();
        this.records = new ArrayList<>(start.log().records());
        this.epochs = start.log().epochs();
        // All pauses are 0, so that a retry is possible at any moment.
        ReplicaSettings settings =
                new ReplicaSettings(id, LAG_MS, 0, 0, 0, 0, 0, LeaderLease.endless(), new RackDistances());
        this.replica = new Replica(images.partition, settings, 0, records.size(), start.mark(), epochs, LogFacts.NONE);
    }

    void handle(Input input) {
        sent.clear();
        truncated.clear();
        setAside.clear();
        read = null;
        boolean led = replica.leads();
        int ledEpoch = led ? replica.state().leaderEpoch() : -1;
        long mark = replica.highWatermark();
        take(input);
        if (replica.state().copy().copied()) {
            Source.checkCopy(id, log());
        }
        boolean leadsOn = led && replica.leads() && replica.state().leaderEpoch() == ledEpoch;
        if (leadsOn && replica.highWatermark() < mark) {
            throw new Breach("R3.1: the mark of leader " + id + " goes down");
        }
        if (leadsOn && replica.highWatermark() > mark && replica.state().underMinIsr()) {
            throw new Breach("I1: the mark of leader " + id + " rises below the min ISR");
        }
    }

    private void take(Input input) {
        if (input instanceof Input.Learn learn) {
            for (ReplicaEvent event : images.news(image, learn.image(), id)) {
                if (event instanceof ReplicaEvent.MetadataChanged changed && replica.beginsEpoch(changed.state())) {
                    sync();
                }
                step(event);
            }
            image = learn.image();
        } else if (input instanceof Input.Serve serve) {
            serve(serve);
        } else if (input instanceof Input.Receive answer) {
            receive(answer);
        } else if (input instanceof Input.Append) {
            step(new ReplicaEvent.ProduceRequested(token++, (short) 1, Long.MAX_VALUE, 1, ProducerVerdict.FRESH));
        } else if (input instanceof Input.Fill fill) {
            long end = replica.stagedEnd();
            step(replica.leadsMirror() ? Source.fetched(end, fill.to()) : Source.request(end, fill.to()));
        } else if (input instanceof Input.Sync) {
            sync();
        } else if (input instanceof Input.Slow slow) {
            LeaderProbe.slow(replica, slow.replica(), nowMs);
            step(new ReplicaEvent.Tick());
        } else if (input instanceof Input.Tick) {
            step(new ReplicaEvent.Tick());
        } else if (input instanceof Input.Lapse) {
            nowMs += LAG_MS + 1;
        } else if (input instanceof Input.Answered answered) {
            step(answered.event());
        } else {
            throw new Check.Violation("nobody knows what to do with " + input);
        }
    }

    private void serve(Input.Serve serve) {
        SessionClock clock = serve.late() ? null : sessions.get(serve.follower());
        if (clock == null || clock.brokerEpoch() != serve.epoch()) {
            clock = new SessionClock();
            if (!serve.late()) {
                sessions.put(serve.follower(), clock);
            }
        }
        clock.fetched(nowMs, serve.epoch());
        FetchPosition position = serve.position();
        Effects wanted = new Effects();
        read = replica.read(new MonoTime(nowMs), LeaderProbe.fetchAt(serve.follower(), position, clock), wanted);
        obey(wanted);
    }

    private void receive(Input.Receive answer) {
        List<ReplicaEvent.FetchedBatch> batches = new ArrayList<>();
        for (int i = 0; i < answer.records().size(); i++) {
            long offset = answer.offset() + i;
            batches.add(new ReplicaEvent.FetchedBatch(
                    offset, offset, answer.records().get(i), i, i + 1));
        }
        atHand = answer.records();
        step(new ReplicaEvent.FetchAnswered(
                answer.leaderEpoch(), answer.offset(), answer.error(), answer.diverging(), answer.mark(), 0, batches));
    }

    private void step(ReplicaEvent event) {
        obey(replica.step(new MonoTime(nowMs), event));
    }

    private void obey(Effects wanted) {
        int before = records.size();
        for (Effect effect : wanted.list()) {
            obey(effect);
        }
        if (!synced) {
            sync();
        } else if (replica.leads() && records.size() > before) {
            step(new ReplicaEvent.Unsynced(replica.stagedEnd()));
        }
    }

    private void sync() {
        if (replica.stagedEnd() > replica.logEnd()) {
            step(new ReplicaEvent.Written(replica.stagedEnd()));
        }
    }

    private void obey(Effect effect) {
        if (effect instanceof Effect.Stage stage) {
            write(stage.baseOffset(), List.of(stage.epoch()));
        } else if (effect instanceof Effect.StageFetched fetched) {
            write(records.size(), atHand.subList(fetched.from(), fetched.to()));
        } else if (effect instanceof Effect.StageCopied copied) {
            write(records.size(), List.of(copied.epoch()));
        } else if (effect instanceof Effect.StageMirrored copied) {
            write(records.size(), List.of(copied.epoch()));
        } else if (effect instanceof Effect.StageFillers gap) {
            write(gap.from(), Collections.nCopies((int) (gap.to() - gap.from()), gap.epoch()));
        } else if (effect instanceof Effect.ProduceAnswered answer && answer.error() == ErrorCode.INVALID_REQUEST) {
            throw new Breach("M11: leader " + id + " refuses the source for good: " + answer.message());
        } else if (effect instanceof Effect.PersistEpochs persist) {
            epochs = persist.epochs();
        } else if (effect instanceof Effect.SetAside aside) {
            setAside.addAll(log().from((int) aside.offset()));
        } else if (effect instanceof Effect.Truncate cut) {
            int end = (int) Math.min(cut.offset(), records.size());
            truncated.addAll(log().from(end));
            records.subList(end, records.size()).clear();
            epochs = epochs.truncateFromEnd(end);
            step(new ReplicaEvent.LogTruncated(0, end, epochs));
        } else if (effect instanceof Effect.SendAlter alter) {
            sent.add(alter);
        } else if (effect instanceof Effect.TruncateFully
                || effect instanceof Effect.AskLeaderOffsets
                || effect instanceof Effect.RaiseLogStart) {
            throw new Breach("no log starts above 0 here, and nothing is out of range: " + effect);
        }
    }

    private void write(long offset, List<Integer> written) {
        Check.that(offset == records.size(), "appends go to the end", offset, records.size());
        records.addAll(written);
    }

    /** The answer to the fetch that was served in this step. */
    Input.Receive answer(FetchPosition position) {
        if (read instanceof ReadVerdict.Allowed allowed) {
            return answer(
                    position,
                    ErrorCode.NONE,
                    EpochAndOffset.UNDEFINED,
                    allowed.highWatermark(),
                    records.subList((int) position.offset(), (int) allowed.limit()));
        }
        if (read instanceof ReadVerdict.Continues next) {
            ReadVerdict.Allowed allowed = next.allowed();
            return allowed.mayWait()
                    ? answer(position, ErrorCode.NONE, EpochAndOffset.UNDEFINED, allowed.highWatermark(), List.of())
                    : new Input.Receive(
                            position.leaderEpoch(),
                            next.from(),
                            ErrorCode.NONE,
                            EpochAndOffset.UNDEFINED,
                            allowed.highWatermark(),
                            records.subList((int) next.from(), (int) allowed.limit()));
        }
        if (read instanceof ReadVerdict.Diverges diverges) {
            EpochAndOffset diverging = new EpochAndOffset(diverges.epoch(), diverges.endOffset());
            return answer(position, ErrorCode.NONE, diverging, diverges.highWatermark(), List.of());
        }
        ErrorCode error = ((ReadVerdict.Refused) read).error();
        return answer(position, error, EpochAndOffset.UNDEFINED, -1, List.of());
    }

    private static Input.Receive answer(
            FetchPosition position, ErrorCode error, EpochAndOffset diverging, long mark, List<Integer> records) {
        return new Input.Receive(position.leaderEpoch(), position.offset(), error, diverging, mark, records);
    }

    List<Effect.SendAlter> sent() {
        return sent;
    }

    Brokers.Cut cut() {
        return new Brokers.Cut(List.copyOf(truncated), List.copyOf(setAside));
    }

    RecordLog log() {
        return new RecordLog(records, epochs);
    }

    Replica replica() {
        return replica;
    }

    /** Number of the last image applied, -1 before the first. */
    int image() {
        return image;
    }

    /** The position of the next fetch; null if the broker follows no leader. */
    FetchPosition position() {
        return replica.fetchPosition(new MonoTime(nowMs), ahead);
    }

    /** Adds everything that determines the broker's further behaviour. */
    void encode(StateCode code) {
        code.now(nowMs);
        code.put(id);
        code.put(epoch);
        code.put(image);
        code.put(records);
        code.put(epochs);
        code.put(sessions);
        code.put(replica);
    }
}
