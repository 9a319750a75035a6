package io.tidemark.tool.backup.create;

import com.google.common.collect.Iterables;
import io.tidemark.broker.partition.traffic.CompactionFields;
import io.tidemark.common.client.Brokers;
import io.tidemark.common.client.Environment;
import io.tidemark.model.EpochAndOffset;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.node.KafkaIds;
import io.tidemark.node.StoreWaits;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;

/**
 * Fetches batches from the leaders and passes them to the copies, with one request in flight for each broker (W2). It
 * asks as a debugging consumer, which needs only READ, and also gets the empty batches and the offsets of compaction.
 * It empties one partition after the other, so that pieces are large. One thread calls {@link #step} while it is busy.
 */
final class Fetcher {
    /** The first version that has both topic ids and the replica's state. */
    private static final short VERSION = 15;
    /** Bounds the memory for responses in a large cluster. */
    private static final int MAX_IN_FLIGHT = 6;

    private static final int MIN_ROWS = 16;
    private static final int MAX_RESTARTS = 10;
    private static final long PAUSE_MS = 100;

    /** A fetch without a minimum of bytes waits only for cold records. */
    private static final int STORE_WAIT_MS = 500;

    /** The partitions that one broker leads and whose copies have not reached their target offsets. */
    private static final class Lane {
        private final Map<PartitionId, PartitionCopy> copies = new LinkedHashMap<>();
        /**
         * The first request names all partitions, to learn their ends. Later ones name about as many as get records.
         */
        private int rows = Integer.MAX_VALUE;
        /** Null unless a request is in flight. */
        private CompletableFuture<AbstractResponse> answer;
    }

    private record Trouble(String reason, long sinceMs) {}

    private final Brokers brokers;
    private final Environment environment;
    private final Sizes sizes;
    private final PackWriter packs;
    private final long bytesPerSecond;
    private final Map<Integer, Lane> lanes = new TreeMap<>();
    private final Map<PartitionId, Integer> leaderEpochs = new HashMap<>();
    /** Outlasts a pass, so that a run waits only once for a partition. */
    private final Map<PartitionId, Trouble> troubles = new HashMap<>();

    private final List<PartitionCopy> toRetry = new ArrayList<>();
    /** The rate allows no request before this time. */
    private double nextSendMs;

    Fetcher(Brokers brokers, Environment environment, Sizes sizes, PackWriter packs, long bytesPerSecond) {
        this.brokers = brokers;
        this.environment = environment;
        this.sizes = sizes;
        this.packs = packs;
        this.bytesPerSecond = bytesPerSecond;
        nextSendMs = (double) environment.nowMs();
    }

    /** Groups the copies by leader. Leaves out those that are at their target offsets, and those of deleted topics. */
    void assign(Collection<PartitionCopy> copies, ClusterImage image) {
        for (PartitionCopy copy : copies) {
            if (copy.arrived() || image.topic(copy.id.topicId()) == null) {
                continue;
            }
            PartitionState state = image.partition(copy.id);
            if (state.hasLeader()) {
                leaderEpochs.put(copy.id, state.leaderEpoch());
                lanes.computeIfAbsent(state.leader(), broker -> new Lane())
                        .copies
                        .put(copy.id, copy);
            } else {
                failed(copy, "it has no leader", true);
            }
        }
    }

    boolean isBusy() {
        return !lanes.isEmpty() || needsImage();
    }

    /** True if failed partitions wait for {@link #retry}. */
    boolean needsImage() {
        return !toRetry.isEmpty();
    }

    void retry(ClusterImage image) {
        List<PartitionCopy> copies = List.copyOf(toRetry);
        toRetry.clear();
        assign(copies, image);
    }

    /** Returns why a copy has not reached its target offset. */
    String trouble(PartitionId partition) {
        return troubles.get(partition).reason();
    }

    /** Sends requests, waits briefly, and takes the responses. Returns the bytes of their batches. */
    long step() throws IOException {
        long inFlight =
                lanes.values().stream().filter(lane -> lane.answer != null).count();
        long earlyMs = (long) nextSendMs - environment.nowMs();
        for (Map.Entry<Integer, Lane> lane : lanes.entrySet()) {
            if (lane.getValue().answer == null && inFlight < MAX_IN_FLIGHT && earlyMs <= 0) {
                lane.getValue().answer = brokers.send(lane.getKey(), request(lane.getValue()));
                inFlight++;
            }
        }
        // The brokers work while the last responses are packed.
        brokers.poll(0);
        packs.writeIfFull();
        if (answered().isEmpty()) {
            brokers.poll(earlyMs > 0 ? Math.min(earlyMs, PAUSE_MS) : PAUSE_MS);
        }
        long bytes = 0;
        for (Lane lane : answered()) {
            bytes += receive(lane);
        }
        lanes.values().removeIf(lane -> lane.copies.isEmpty());
        nextSendMs = Math.max(nextSendMs, (double) (environment.nowMs() - PAUSE_MS)) + 1_000.0 * bytes / bytesPerSecond;
        return bytes;
    }

    private List<Lane> answered() {
        return lanes.values().stream()
                .filter(lane -> lane.answer != null && lane.answer.isDone())
                .toList();
    }

    private AbstractRequest.Builder<FetchRequest> request(Lane lane) {
        int maxBytes = (int) Math.min(sizes.fetchBytes(), 1 + bytesPerSecond / MAX_IN_FLIGHT);
        FetchRequestData data = new FetchRequestData()
                .setReplicaState(new FetchRequestData.ReplicaState().setReplicaId(FetchRequest.DEBUGGING_CONSUMER_ID))
                .setMaxWaitMs(STORE_WAIT_MS)
                .setMaxBytes(maxBytes);
        StoreWaits.askFor(data);
        for (PartitionCopy copy : Iterables.limit(lane.copies.values(), lane.rows)) {
            Uuid topic = KafkaIds.uuid(copy.id.topicId());
            if (data.topics().isEmpty()
                    || !Iterables.getLast(data.topics()).topicId().equals(topic)) {
                data.topics().add(new FetchRequestData.FetchTopic().setTopicId(topic));
            }
            Iterables.getLast(data.topics())
                    .partitions()
                    .add(new FetchRequestData.FetchPartition()
                            .setPartition(copy.id.partition())
                            .setCurrentLeaderEpoch(leaderEpochs.get(copy.id))
                            .setFetchOffset(copy.end())
                            .setLastFetchedEpoch(copy.lastEpoch())
                            .setPartitionMaxBytes(maxBytes));
        }
        return new AbstractRequest.Builder<>(ApiKeys.FETCH, VERSION) {
            @Override
            public FetchRequest build(short version) {
                return new FetchRequest(data, version);
            }
        };
    }

    private long receive(Lane lane) throws IOException {
        CompletableFuture<AbstractResponse> answer = lane.answer;
        lane.answer = null;
        String failure = answer.handle((response, thrown) -> thrown != null
                        ? "its leader does not answer: " + thrown.getMessage()
                        : refusal(((FetchResponse) response).error()))
                .join();
        if (failure != null) {
            lane.copies.values().forEach(copy -> failed(copy, failure, true));
            lane.copies.clear();
            return 0;
        }
        long bytes = 0;
        int moved = 0;
        PartitionId first = lane.copies.keySet().iterator().next();
        FetchResponse response = (FetchResponse) answer.join();
        boolean empty = response.throttleTimeMs() == 0
                && response.data().responses().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .allMatch(row -> FetchResponse.recordsSize(row) == 0);
        for (var topic : response.data().responses()) {
            for (PartitionData row : topic.partitions()) {
                PartitionCopy copy =
                        lane.copies.get(new PartitionId(KafkaIds.topicId(topic.topicId()), row.partitionIndex()));
                long end = copy.end();
                boolean goesOn = receive(copy, row, empty && copy.id.equals(first));
                if (!goesOn) {
                    lane.copies.remove(copy.id);
                }
                moved += goesOn && copy.end() == end ? 0 : 1;
                bytes += FetchResponse.recordsSize(row);
            }
        }
        lane.rows = Math.max(MIN_ROWS, 4 * moved);
        return bytes;
    }

    /**
     * Returns true if the partition needs another fetch from this broker.
     *
     * @param owed true if neither the size of the response, nor a quota, nor the store can have held its records back
     */
    private boolean receive(PartitionCopy copy, PartitionData row, boolean owed) throws IOException {
        Errors error = Errors.forCode(row.errorCode());
        ByteBuffer batches =
                ((MemoryRecords) FetchResponse.recordsOrFail(row)).buffer().slice();
        packs.add(copy, batches.limit());
        if (error == Errors.OFFSET_OUT_OF_RANGE && row.logStartOffset() >= 0) {
            copy.outOfRange(row.logStartOffset());
        } else if (error != Errors.NONE) {
            failed(copy, refusal(error), error != Errors.TOPIC_AUTHORIZATION_FAILED);
            return false;
        } else if (FetchResponse.isDivergingEpoch(row)) {
            copy.diverged(new EpochAndOffset(
                    row.divergingEpoch().epoch(), row.divergingEpoch().endOffset()));
        } else if (copy.fetched(new PartitionCopy.Answer(
                leaderEpochs.get(copy.id),
                row.logStartOffset(),
                row.highWatermark(),
                CompactionFields.compactedTo(row),
                batches))) {
            troubles.remove(copy.id);
        } else if (owed || batches.hasRemaining()) {
            failed(
                    copy,
                    "its leader sends no whole batch at offset " + copy.end() + "; run 'tidemark log verify'",
                    true);
            return false;
        }
        if (copy.restarts() > MAX_RESTARTS) {
            failed(copy, "its records are deleted faster than they are copied", false);
            return false;
        }
        return !copy.arrived();
    }

    /** Returns null if there is no error. */
    private static String refusal(Errors error) {
        return switch (error) {
            case NONE -> null;
            case TOPIC_AUTHORIZATION_FAILED -> "this user may not read it; allow READ, or use --exclude";
            default -> "its leader answers " + error + "; 'tidemark cluster why' tells more";
        };
    }

    private void failed(PartitionCopy copy, String reason, boolean retriable) {
        Trouble trouble = troubles.merge(
                copy.id, new Trouble(reason, environment.nowMs()), (old, now) -> new Trouble(reason, old.sinceMs()));
        if (retriable && environment.nowMs() - trouble.sinceMs() < sizes.patienceMs()) {
            toRetry.add(copy);
        }
    }
}
