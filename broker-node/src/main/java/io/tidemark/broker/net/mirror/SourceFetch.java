package io.tidemark.broker.net.mirror;

import com.google.common.primitives.Longs;
import io.tidemark.broker.core.mirror.SourceQuestion;
import io.tidemark.broker.net.peer.PeerResponse;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.loop.Slices;
import io.tidemark.broker.partition.traffic.ReplicationQuota;
import io.tidemark.model.EpochAndOffset;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.model.metadata.MirrorProgress.Cause;
import io.tidemark.node.StoreWaits;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;

/**
 * Fetches as a consumer from one broker of a source, for all partitions of a loop that it leads there (M7). It repeats a
 * round: one Fetch, the delivery of its rows, and then the {@link OffsetQuestions} that have come up.
 *
 * <p>A request that goes by name may reach a new topic of that name without any error. So its answer counts only when
 * the same broker has named the topic's id afterwards (M19).
 */
final class SourceFetch {
    private static final int LONGEST_WAIT_MS = 500;
    private static final int SHORTEST_WAIT_MS = 5;

    /** A row of a response, with the position that it answers. */
    private record Row(SourcePartition partition, SourceQuestion.Records asked, PartitionData data) {}

    private final PartitionLoop loop;
    private final SourceLeaders source;
    private final SourceFetchers.Settings settings;
    private final SourceLink link;
    private final SourceSession session = new SourceSession();
    private final OffsetQuestions questions;
    private final Set<SourcePartition> partitions = new LinkedHashSet<>();

    /** The partitions whose question may differ from the one sent last. */
    private final Set<SourcePartition> moved = new LinkedHashSet<>();

    /**
     * The partitions that have entered the session, and have had no row since. Earlier responses say nothing of them.
     */
    private final Set<SourcePartition> unheard = new HashSet<>();

    /** The partitions whose last row had no records, although they are below the high watermark. */
    private final Map<SourcePartition, SourceQuestion.Records> unserved = new LinkedHashMap<>();
    /** The bytes of records in the last response. */
    private long fetchedBytes;
    /** True from the planning of a round to its end. */
    private boolean running;

    /** The response that waits for the check of its topic ids, or null. */
    private PeerResponse unconfirmed;

    private long roundBeganMs;
    private long contactMs = Long.MIN_VALUE;

    /** When a partition last began a pause. */
    private long pausedMs;

    SourceFetch(PartitionLoop loop, SourceLeaders source, Endpoint broker, SourceFetchers.Settings settings) {
        this.loop = loop;
        this.source = source;
        this.settings = settings;
        this.link = source.link(broker, this::failed);
        this.questions = new OffsetQuestions(link, source, this::moved);
    }

    /** Adds the partition if it is new, and takes its question in the next round. */
    void moved(SourcePartition partition) {
        partitions.add(partition);
        moved.add(partition);
        if (!running) {
            nextRound();
        }
    }

    void remove(SourcePartition partition) {
        partitions.remove(partition);
        moved.remove(partition);
        unheard.remove(partition);
        session.leave(partition);
        unserved.remove(partition);
        questions.remove(partition);
    }

    /**
     * Returns the time of the last response that could have had records of the partition, or {@link Long#MIN_VALUE}.
     */
    long contactMs(SourcePartition partition) {
        return session.has(partition) && !unheard.contains(partition) && !partition.isFailing()
                ? contactMs
                : Long.MIN_VALUE;
    }

    /** True if the broker takes so long that another may have replaced it. */
    boolean isOverdue() {
        return link.busy() && loop.now().ms() - roundBeganMs > 2 * LONGEST_WAIT_MS;
    }

    /** Ends the connection if no partition is left, and returns true then. */
    boolean closeIfUnused() {
        if (partitions.isEmpty()) {
            link.close();
            dropUnconfirmed();
        }
        return partitions.isEmpty();
    }

    private void failed(String reason) {
        running = false;
        dropUnconfirmed();
        List.copyOf(partitions).forEach(partition -> source.retry(partition, Cause.SOURCE_FAILS, reason));
    }

    private void dropUnconfirmed() {
        if (unconfirmed != null) {
            unconfirmed.releaseFrame();
            unconfirmed = null;
        }
    }

    /**
     * Schedules the next round for the moment when the loop has written the fetched batches, because most partitions
     * know their next question then.
     */
    private void nextRound() {
        running = true;
        loop.post(() -> loop.atTurnEnd(this::beginRound));
    }

    private void beginRound() {
        roundBeganMs = loop.now().ms();
        if (partitions.isEmpty()) {
            running = false;
        } else if (!link.connected()) {
            session.startOver();
            source.describe(link, List.of(), rightCluster -> nextRound());
        } else if (source.responses.tooMany(link.connection().tight())) {
            loop.at(roundBeganMs + SHORTEST_WAIT_MS, this::beginRound);
        } else if (!source.quota().open(roundBeganMs)) {
            loop.at(source.quota().askAgainMs(roundBeganMs), this::beginRound);
        } else {
            boolean entered = takeQuestions();
            if (session.size() > 0) {
                fetch(entered || !moved.isEmpty() || !questions.isEmpty() ? 0 : waitMs());
                return;
            }
            session.startOver();
            running = !moved.isEmpty() || !questions.isEmpty();
            if (running) {
                questions.ask(this::nextRound);
            }
        }
    }

    /** Returns true if a partition has entered the session. It waits for its first row, also if that is empty. */
    private boolean takeQuestions() {
        boolean entered = false;
        List<SourcePartition> due = List.copyOf(moved);
        moved.clear();
        for (SourcePartition partition : due) {
            SourceQuestion question = partition.copy.next();
            if (question instanceof SourceQuestion.Records position) {
                if (!session.has(partition)) {
                    entered = true;
                    unheard.add(partition);
                }
                if (!session.ask(partition, position)) {
                    moved.add(partition);
                }
                continue;
            }
            session.leave(partition);
            unserved.remove(partition);
            if (question == null) {
                pausedMs = roundBeganMs;
                partition.recovered();
            } else {
                questions.add(partition, question);
            }
        }
        return entered;
    }

    /**
     * Returns how long the next fetch may wait at the source. Nothing can end that wait, so it is short while a
     * partition has just paused and may soon need to fetch again.
     */
    private int waitMs() {
        return session.size() == partitions.size()
                ? LONGEST_WAIT_MS
                : (int) Longs.constrainToRange((roundBeganMs - pausedMs) / 2, SHORTEST_WAIT_MS, LONGEST_WAIT_MS);
    }

    private void fetch(int waitMs) {
        short version = link.version(SourceLink.Api.FETCH);
        ReplicationQuota quota = source.quota();
        FetchRequestData data = session.request(settings.partitionMaxBytes())
                .setIsolationLevel(IsolationLevel.READ_UNCOMMITTED.id())
                .setMaxWaitMs(waitMs)
                .setMinBytes(1)
                .setMaxBytes(quota.portion(link.connection().portion(settings.responseMaxBytes()), roundBeganMs));
        StoreWaits.askFor(data);
        link.send(new FetchRequest(data, version), response -> {
            FetchResponse body = (FetchResponse) response.body();
            if (body.error() == Errors.NONE) {
                session.answered(body.sessionId());
                confirm(rowsOf(body, version, quota), response, version);
            } else if (data.sessionEpoch() != 0) {
                session.startOver();
                nextRound();
            } else {
                link.fail("it refuses fetches with " + body.error());
            }
        });
    }

    private List<Row> rowsOf(FetchResponse body, short version, ReplicationQuota quota) {
        List<Row> rows = new ArrayList<>();
        fetchedBytes = 0;
        for (FetchResponseData.FetchableTopicResponse topic : body.data().responses()) {
            for (PartitionData data : topic.partitions()) {
                fetchedBytes += FetchResponse.recordsSize(data);
                SourceSession.Member member = session.member(topic, data.partitionIndex(), version);
                if (member != null) {
                    rows.add(new Row(member.partition(), member.asked(), data));
                }
            }
        }
        quota.moved(fetchedBytes, loop.now().ms());
        return rows;
    }

    private void confirm(List<Row> rows, PeerResponse response, short version) {
        response.retainFrame();
        if (version >= SourceSession.WITH_IDS || rows.isEmpty()) {
            deliver(rows.iterator(), response);
            return;
        }
        unconfirmed = response;
        source.confirmIds(link, rows.stream().map(Row::partition).toList(), () -> {
            unconfirmed = null;
            deliver(rows.iterator(), response);
        });
    }

    /** Passes the rows on, over several turns if they are many (X22). Then releases the response, and ends the round. */
    private void deliver(Iterator<Row> rows, PeerResponse response) {
        for (int i = 0; i < Slices.ROWS && rows.hasNext(); i++) {
            Row row = rows.next();
            ByteBuffer records = row.data().records() instanceof MemoryRecords memory ? memory.buffer() : null;
            if (records != null && OldFormats.occurIn(records)) {
                convert(row, records, response, () -> deliver(rows, response));
                return;
            }
            deliver(row, records, response);
        }
        if (rows.hasNext()) {
            loop.slices().next(() -> deliver(rows, response));
            return;
        }
        // Kafka leaves new records out of a throttled response.
        if (response.body().throttleTimeMs() == 0) {
            contactMs = loop.now().ms();
            if (fetchedBytes == 0) {
                new LinkedHashMap<>(unserved).forEach((one, asked) -> one.copy.foundNothing(asked, one.leaderEpoch));
            }
        }
        response.releaseFrame();
        questions.ask(this::nextRound);
    }

    private void deliver(Row row, ByteBuffer records, PeerResponse response) {
        SourcePartition partition = row.partition();
        if (!session.has(partition)) {
            return;
        }
        unserved.remove(partition);
        unheard.remove(partition);
        PartitionData data = row.data();
        Errors error = Errors.forCode(data.errorCode());
        if (error != Errors.NONE && error != Errors.OFFSET_OUT_OF_RANGE) {
            source.retry(partition, error);
            return;
        }
        if (FetchResponse.isPreferredReplica(data)) {
            source.retry(
                    partition,
                    Cause.SOURCE_FAILS,
                    "the source sends the mirror to a follower; its replica.selector.class must let a client without a rack read from the leader");
            return;
        }
        moved.add(partition);
        partition.recovered();
        FetchResponseData.EpochEndOffset diverging = data.divergingEpoch();
        if (error == Errors.OFFSET_OUT_OF_RANGE) {
            partition.copy.outOfRange(row.asked());
        } else if (diverging.endOffset() >= 0) {
            partition.copy.diverged(
                    row.asked(), new EpochAndOffset(diverging.epoch(), diverging.endOffset()), data.logStartOffset());
        } else {
            if (FetchResponse.recordsSize(data) == 0
                    && data.highWatermark() > row.asked().offset()) {
                unserved.put(partition, row.asked());
            }
            partition.copy.fetched(
                    row.asked(),
                    data.highWatermark(),
                    data.logStartOffset(),
                    records,
                    source.responses.hold(partition, response));
        }
    }

    /** Delivers a row with old formats. Another thread converts them, because it compresses them again. */
    private void convert(Row row, ByteBuffer records, PeerResponse response, Runnable then) {
        loop.ports().readers().execute(() -> {
            try {
                ByteBuffer converted = OldFormats.convert(records);
                loop.post(() -> deliver(row, converted, response));
            } catch (RuntimeException e) {
                loop.post(() -> {
                    if (session.has(row.partition())) {
                        source.retry(
                                row.partition(),
                                Cause.SOURCE_FAILS,
                                "the source's batch at offset " + row.asked().offset() + " is damaged: "
                                        + e.getMessage());
                    }
                });
            } finally {
                loop.post(then);
            }
        });
    }
}
