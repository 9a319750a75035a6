package io.tidemark.broker.core.transaction;

import static io.tidemark.broker.core.transaction.Samples.A;
import static io.tidemark.broker.core.transaction.Samples.B;
import static io.tidemark.broker.core.transaction.Samples.ID;
import static io.tidemark.model.metadata.ErrorCode.NONE;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.core.transaction.CoordinatorEffect.SendMarker;
import io.tidemark.model.MonoTime;
import io.tidemark.model.PartitionId;
import io.tidemark.model.WallTime;
import io.tidemark.model.metadata.ErrorCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Runs the successive coordinators of one partition by hand: a test decides when records replicate and time passes. */
final class DrivenCoordinator {
    static final long WALL_AT_START_MS = 1_700_000_000_000L;
    static final long FIRST_FREE_ID = 100;

    final List<StateRecord> log = new ArrayList<>();

    /** The markers that were sent and not answered yet. */
    final List<SendMarker> markers = new ArrayList<>();

    final List<String> said = new ArrayList<>();
    Coordinator core;
    TransactionSettings settings = TransactionSettings.DEFAULTS;
    int coordinatorEpoch = -1;
    long newestConnection;
    long wallMs = WALL_AT_START_MS;
    boolean grantsIds = true;

    private final Map<PartitionId, Leaders.Leader> leaders =
            new HashMap<>(Map.of(A.id(), new Leaders.Leader(1, 0), B.id(), new Leaders.Leader(2, 0)));
    private final Map<Long, Answer> answers = new HashMap<>();
    private long nowMs = 5_000;
    private long tokens;
    private long freeId = FIRST_FREE_ID;
    private int highWatermark;
    private boolean writable = true;
    private int lastLoss = StateRecord.NO_LOSS;

    /** Starts a coordinator that has loaded these states of {@link Samples#ID}. */
    DrivenCoordinator(Transaction... states) {
        for (Transaction state : states) {
            log.add(new StateRecord(log.size(), ID, state));
        }
        highWatermark = log.size();
        elect();
    }

    /** Starts the next leader epoch with the whole log, and replicates nothing. */
    void elect() {
        if (core != null) {
            step(new CoordinatorEvent.Resigned());
        }
        markers.clear();
        Map<String, StateRecord> last = new LinkedHashMap<>();
        log.forEach(record -> last.put(record.id(), record));
        last.values().removeIf(record -> record.transaction() == null);
        core = new Coordinator(
                settings,
                new Coordinator.Loaded(
                        ++coordinatorEpoch, newestConnection, last.values(), RestingIds.NONE, log.size(), lastLoss),
                new MonoTime(nowMs),
                new WallTime(wallMs));
        writable(writable);
        turn(new CoordinatorEvent.HighWatermarkMoved(highWatermark));
    }

    /** Starts the next leader epoch with the replicated records only. */
    void electWithoutTail() {
        log.subList(highWatermark, log.size()).clear();
        elect();
    }

    /** Starts the next leader epoch with only so many records, although more were replicated. */
    void electUncleanly(int kept) {
        lastLoss = coordinatorEpoch + 1;
        highWatermark = kept;
        electWithoutTail();
    }

    void writable(boolean now) {
        writable = now;
        turn(new CoordinatorEvent.MetadataChanged(Map.copyOf(leaders)::get, writable));
    }

    void leader(TransactionPartition partition, int broker, int leaderEpoch) {
        leaders.put(partition.id(), new Leaders.Leader(broker, leaderEpoch));
        writable(writable);
    }

    /** Seals exactly these partitions, until the next change of the metadata. */
    void seal(TransactionPartition... sealed) {
        Leaders image = new Leaders() {
            @Override
            public Leader of(PartitionId id) {
                return leaders.get(id);
            }

            @Override
            public boolean refusesRecords(PartitionId id) {
                return Stream.of(sealed).anyMatch(one -> one.id().equals(id));
            }
        };
        turn(new CoordinatorEvent.MetadataChanged(image, writable));
    }

    void delete(TransactionPartition partition) {
        leaders.remove(partition.id());
        writable(writable);
    }

    /** Passes a request in a turn of its own, and returns its token. */
    long send(Request request) {
        turn(new CoordinatorEvent.Requested(tokens, request));
        return tokens++;
    }

    /** Asks for the hold of a cut, and returns the token. */
    long hold(long cut) {
        turn(new CoordinatorEvent.HoldCommits(tokens, cut));
        return tokens++;
    }

    /** Returns true if the cut has had its hold until now. */
    boolean release(long cut) {
        turn(new CoordinatorEvent.ReleaseCommits(tokens, cut));
        return answer(tokens++).error() == NONE;
    }

    /** Passes requests in one turn. */
    void sendTogether(Request... requests) {
        for (Request request : requests) {
            step(new CoordinatorEvent.Requested(tokens++, request));
        }
        step(new CoordinatorEvent.TurnEnded());
    }

    /** Passes a request and replicates the log. Returns the answer, or null if the request still waits. */
    Answer call(Request request) {
        long token = send(request);
        replicate();
        return answer(token);
    }

    /** Passes a request, and returns its answer after all records and markers are replicated. */
    Answer callAndSettle(Request request) {
        long token = send(request);
        settle();
        return answer(token);
    }

    /** Returns null if the request has no answer yet. */
    Answer answer(long token) {
        return answers.get(token);
    }

    long unanswered() {
        return tokens - answers.size();
    }

    /** Moves the high watermark to the present log end offset. */
    void replicate() {
        highWatermark = log.size();
        turn(new CoordinatorEvent.HighWatermarkMoved(highWatermark));
    }

    /** Answers the oldest unanswered marker of this partition. */
    SendMarker answerMarker(TransactionPartition partition, ErrorCode error) {
        SendMarker sent = markers.stream()
                .filter(marker -> marker.partition().equals(partition))
                .findFirst()
                .orElseThrow();
        markers.remove(sent);
        turn(new CoordinatorEvent.MarkerAnswered(sent, error));
        return sent;
    }

    /** Replicates all records and acknowledges all markers, until none is left. */
    void settle() {
        do {
            replicate();
            while (!markers.isEmpty()) {
                answerMarker(markers.get(0).partition(), NONE);
            }
        } while (highWatermark < log.size());
    }

    /** Lets time pass. The coordinator gets a tick only when it has asked for one. */
    void pass(long ms) {
        long untilMs = nowMs + ms;
        while (core.nextDeadlineMs() <= untilMs) {
            moveClocksTo(Math.max(nowMs, core.nextDeadlineMs()));
            turn(new CoordinatorEvent.Tick());
            assertThat(core.nextDeadlineMs()).as("the deadline after a tick").isGreaterThan(nowMs);
        }
        moveClocksTo(untilMs);
    }

    private void moveClocksTo(long ms) {
        wallMs += ms - nowMs;
        nowMs = ms;
    }

    Transaction transaction() {
        return core.transaction(ID);
    }

    TransactionState state() {
        return transaction().state();
    }

    void turn(CoordinatorEvent event) {
        step(event);
        if (core.hasUnwritten()) {
            step(new CoordinatorEvent.TurnEnded());
        }
    }

    private void step(CoordinatorEvent event) {
        for (CoordinatorEffect effect : core.step(new MonoTime(nowMs), new WallTime(wallMs), event)) {
            if (effect instanceof CoordinatorEffect.Append append) {
                for (StateRecord record : append.records()) {
                    assertThat(record.offset()).isEqualTo(log.size());
                    log.add(record);
                }
            } else if (effect instanceof CoordinatorEffect.Answered answered) {
                assertThat(answers.put(answered.token(), answered.answer()))
                        .as("an earlier answer")
                        .isNull();
            } else if (effect instanceof SendMarker marker) {
                markers.add(marker);
            } else if (effect instanceof CoordinatorEffect.Say say) {
                said.add(say.text());
            } else if (grantsIds) {
                step(new CoordinatorEvent.ProducerIdGranted(freeId++));
            }
        }
    }
}
