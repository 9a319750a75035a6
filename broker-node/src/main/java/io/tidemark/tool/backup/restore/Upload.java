package io.tidemark.tool.backup.restore;

import com.google.common.base.Throwables;
import com.google.common.collect.Iterables;
import io.tidemark.broker.partition.traffic.CopyRequest;
import io.tidemark.broker.partition.traffic.CopyRequest.Span;
import io.tidemark.common.client.Meter;
import io.tidemark.common.client.Retry;
import io.tidemark.model.PartitionId;
import io.tidemark.model.Quantities;
import io.tidemark.node.KafkaIds;
import io.tidemark.tool.backup.format.Archive;
import io.tidemark.tool.backup.format.BackupException;
import io.tidemark.tool.backup.format.Contents.Log;
import io.tidemark.tool.backup.format.PackBlock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ProduceResponse;

/**
 * Sends the batches of hidden topics to their leaders, until each leader has confirmed its whole log. A row is the part
 * of a request that has the batches of one partition. Other threads read the store meanwhile. The memory does not grow
 * with the backup: only some partitions are open at a time, and reading pauses while too many bytes are unanswered. An
 * instance runs once.
 */
final class Upload {
    private static final int OPEN_PARTITIONS = 512;
    /** The unanswered bytes are limited to this many rows of the usual size. */
    private static final int ROWS_IN_FLIGHT = 24;
    /** How long a leader waits for its followers before it answers with an error. */
    private static final int COMMIT_MS = 10_000;

    private static final Set<Errors> FINAL =
            EnumSet.of(Errors.INVALID_RECORD, Errors.INVALID_REQUEST, Errors.CLUSTER_AUTHORIZATION_FAILED);
    private static final ByteBuffer NO_BATCHES = ByteBuffer.allocate(0);

    private static final class Partition {
        final RestoredTopic topic;
        final PartitionId source;
        final Log log;
        final PartitionProgress progress;
        Archive.Reader reader;
        /** The blocks of the next row; null unless they are being read. */
        CompletableFuture<List<PackBlock>> reading;

        long retryAtMs = Long.MIN_VALUE;
        long bytesLeft;

        Partition(RestoredTopic topic, int number, boolean setsStart) {
            this.topic = topic;
            source = topic.source.topic().partition(number);
            log = topic.source.topic().partitions().get(number);
            progress = new PartitionProgress(setsStart ? log.start() : 0, log.end());
        }

        long bytesFrom(long offset) {
            return topic.source.catalog().piecesOf(source).from(offset).bytes();
        }
    }

    private record Row(Partition partition, Span span, int bytes) {}

    private static final class Request {
        final CopyRequest body = new CopyRequest(COMMIT_MS);
        /** By the partition of the new topic. */
        final Map<PartitionId, Row> rows = new LinkedHashMap<>();

        int bytes;
        CompletableFuture<AbstractResponse> answer;
    }

    private final Archive archive;
    private final Destination cluster;
    private final Retry.Step findLeaders;
    private final Meter meter;
    /** The request that is being filled for each broker. */
    private final Map<Integer, Request> unsent = new TreeMap<>();

    private final List<Request> sent = new ArrayList<>();
    private int reads;
    private long bytesInFlight;
    private long bytesLeft;
    /** When the leaders are looked up again, after a failure. */
    private long findLeadersAtMs = Long.MAX_VALUE;
    /** When a further failure ends the restore, unless a row is accepted before. */
    private long deadlineMs = Long.MAX_VALUE;

    Upload(Archive archive, Destination cluster, Retry.Step findLeaders, Meter meter) {
        this.archive = archive;
        this.cluster = cluster;
        this.findLeaders = findLeaders;
        this.meter = meter;
    }

    /** @param confirming true if the logs should be full already; they then get their log start offsets */
    void run(List<RestoredTopic> topics, boolean confirming) throws IOException {
        Deque<Partition> waiting = new ArrayDeque<>();
        for (RestoredTopic topic : topics) {
            IntStream.range(0, topic.copy.partitions())
                    .filter(number -> !topic.isConfirmed(number))
                    .forEach(number -> waiting.add(new Partition(topic, number, confirming)));
        }
        waiting.forEach(partition -> expect(partition, confirming ? 0 : partition.bytesFrom(0)));
        List<Partition> open = new ArrayList<>();
        while (!waiting.isEmpty() || !open.isEmpty()) {
            while (open.size() < OPEN_PARTITIONS && !waiting.isEmpty()) {
                open.add(waiting.remove());
            }
            long nowMs = cluster.clockMs().getAsLong();
            if (nowMs >= findLeadersAtMs) {
                findLeadersAtMs = Long.MAX_VALUE;
                findLeaders.run();
            }
            for (Partition partition : open) {
                advance(partition, nowMs);
            }
            List.copyOf(unsent.keySet()).forEach(this::send);
            cluster.brokers().poll(reads > 0 ? 1 : Destination.RETRY_MS);
            for (Request request :
                    sent.stream().filter(one -> one.answer.isDone()).toList()) {
                receive(request);
            }
            open.removeIf(partition -> partition.progress.done());
        }
    }

    private void advance(Partition partition, long nowMs) throws IOException {
        PartitionProgress progress = partition.progress;
        if (partition.reading != null) {
            if (!partition.reading.isDone()) {
                return;
            }
            List<PackBlock> blocks = takeBlocks(partition);
            if (progress.sending()) {
                add(
                        partition,
                        progress.send(
                                blocks.isEmpty()
                                        ? partition.log.end()
                                        : Iterables.getLast(blocks).end()),
                        joined(blocks));
            }
        }
        if (progress.mayAsk() && nowMs >= partition.retryAtMs) {
            add(partition, progress.ask(), NO_BATCHES);
        } else if (progress.sending()
                && reads < Destination.READERS
                && bytesInFlight < (long) ROWS_IN_FLIGHT * cluster.rowBytes()) {
            reads++;
            partition.reading = CompletableFuture.supplyAsync(() -> read(partition.reader), cluster.readers());
        }
    }

    /** Reads the blocks of one row. Frequent backups leave many small ones. */
    private List<PackBlock> read(Archive.Reader reader) {
        List<PackBlock> blocks = new ArrayList<>();
        try {
            int bytes = 0;
            PackBlock block;
            while (bytes <= cluster.rowBytes() / 4 && (block = reader.next()) != null) {
                blocks.add(block);
                bytes += block.size();
            }
            return blocks;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<PackBlock> takeBlocks(Partition partition) throws IOException {
        try {
            List<PackBlock> blocks = partition.reading.join();
            partition.reading = null;
            reads--;
            partition.topic.oldestMs = blocks.stream()
                    .mapToLong(PackBlock::maxTimestamp)
                    .filter(ms -> ms >= 0)
                    .reduce(partition.topic.oldestMs, Math::min);
            return blocks;
        } catch (CompletionException e) {
            if (e.getCause() instanceof UncheckedIOException failure) {
                throw failure.getCause();
            }
            Throwables.throwIfUnchecked(e.getCause());
            throw e;
        }
    }

    private static ByteBuffer joined(List<PackBlock> blocks) {
        if (blocks.size() == 1) {
            return blocks.get(0).batches();
        }
        ByteBuffer all =
                ByteBuffer.allocate(blocks.stream().mapToInt(PackBlock::size).sum());
        blocks.forEach(block -> all.put(block.batches()));
        return all.flip();
    }

    private void add(Partition partition, Span span, ByteBuffer batches) throws BackupException {
        int number = partition.source.partition();
        int leader = partition.topic.target.leaders().get(number);
        if (leader < 0) {
            partition.progress.failed();
            retryLater(partition, "it has no leader");
            return;
        }
        Request request = unsent.computeIfAbsent(leader, broker -> new Request());
        Uuid id = partition.topic.id();
        request.body.add(id, number, span, batches);
        request.rows.put(new PartitionId(KafkaIds.topicId(id), number), new Row(partition, span, batches.remaining()));
        request.bytes += batches.remaining();
        bytesInFlight += batches.remaining();
        if (request.bytes > cluster.rowBytes() / 2) {
            send(leader);
        }
    }

    private void send(int broker) {
        Request request = unsent.remove(broker);
        request.answer = cluster.brokers().send(broker, request.body);
        sent.add(request);
    }

    private void receive(Request request) throws BackupException {
        sent.remove(request);
        bytesInFlight -= request.bytes;
        String failure = "its leader's answer omits it";
        try {
            for (var topic : ((ProduceResponse) request.answer.join()).data().responses()) {
                for (PartitionProduceResponse answer : topic.partitionResponses()) {
                    receive(
                            request.rows.remove(new PartitionId(KafkaIds.topicId(topic.topicId()), answer.index())),
                            answer);
                }
            }
        } catch (CompletionException e) {
            failure = e.getCause().getMessage();
        }
        for (Row row : request.rows.values()) {
            row.partition.progress.failed();
            retryLater(row.partition, failure);
        }
    }

    private void receive(Row row, PartitionProduceResponse answer) throws BackupException {
        Partition partition = row.partition;
        Errors error = Errors.forCode(answer.errorCode());
        String reason = Objects.requireNonNullElse(answer.errorMessage(), error.message());
        long logEnd = CopyRequest.logEnd(answer);
        if (error == Errors.NONE) {
            partition.progress.accepted(row.span);
            deadlineMs = Long.MAX_VALUE;
            meter.add(row.bytes);
            expect(partition, partition.progress.done() ? 0 : partition.bytesLeft - row.bytes);
        } else if (FINAL.contains(error)) {
            throw failure(partition, reason);
        } else if (error != Errors.OFFSET_OUT_OF_RANGE) {
            partition.progress.failed();
            retryLater(partition, reason);
        } else if (partition.progress.endsAt(row.span, logEnd)) {
            partition.reader = archive.read(
                    partition.topic.source.catalog(), partition.source, Math.max(logEnd, partition.log.start()));
            expect(partition, partition.bytesFrom(logEnd));
        } else {
            retryLater(partition, "its log ends at the offset " + logEnd + ", not at " + row.span.from());
        }
    }

    private void retryLater(Partition partition, String reason) throws BackupException {
        long nowMs = cluster.clockMs().getAsLong();
        if (nowMs >= deadlineMs) {
            throw failure(
                    partition,
                    reason + " (for " + Quantities.time(cluster.patienceMs()) + "; see 'tidemark cluster health')");
        }
        deadlineMs = Math.min(deadlineMs, nowMs + cluster.patienceMs());
        partition.retryAtMs = nowMs + Destination.RETRY_MS;
        findLeadersAtMs = Math.min(findLeadersAtMs, partition.retryAtMs);
    }

    private static BackupException failure(Partition partition, String reason) {
        return new BackupException(
                partition.topic.copy.name() + "-" + partition.source.partition() + " cannot be restored: " + reason);
    }

    /** Tells the meter that the partition has that many bytes left. */
    private void expect(Partition partition, long bytes) {
        bytesLeft += bytes - partition.bytesLeft;
        partition.bytesLeft = bytes;
        meter.left(bytesLeft);
    }
}
