package io.tidemark.broker.api.records;

import io.tidemark.broker.api.ApiHandler;
import io.tidemark.broker.net.Call;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.partition.loop.Slices;
import io.tidemark.broker.partition.traffic.CopyRequest;
import io.tidemark.broker.partition.traffic.Counted;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.TopicState;
import java.util.Collections;
import java.util.Iterator;
import java.util.function.Supplier;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.utils.Time;

/**
 * Handles Produce: passes the batches of each partition to the loop of that partition, and responds when all outcomes
 * are known. A request with many or large batches is passed on in slices (X22). {@link BatchHandler} has the rules for
 * producers, and {@link CopyHandler} those for a {@link CopyRequest}.
 */
public final class ProduceHandler implements ApiHandler {
    /**
     * A slice ends with the batch that takes it to this size. Twice the largest request of Kafka's default producer.
     */
    private static final int SLICE_BYTES = 2 << 20;

    private final Supplier<ClusterImage> image;
    private final Partitions partitions;
    private final RowHandler batches;
    private final RowHandler copies;

    public ProduceHandler(Supplier<ClusterImage> image, Partitions partitions, Time time) {
        this.image = image;
        this.partitions = partitions;
        this.batches = new BatchHandler(image, partitions, time);
        this.copies = new CopyHandler(partitions);
    }

    @Override
    public void handle(Call call) {
        ProduceRequest request = (ProduceRequest) call.body();
        PartitionLoop home = partitions.loop(call.loopIndex());
        long deadlineMs =
                home.refreshTime().plus(Math.max(0, request.timeout())).ms();
        home.tally().add(Counted.PRODUCE_REQUESTS, 1);
        RowHandler handler = request.acks() == CopyRequest.ACKS ? copies : batches;
        Rows rows = new Rows(handler, new ProduceAnswer(call, home, image), deadlineMs);
        if (rows.passSlice()) {
            rows.goOnLater(call.continueLater());
        }
    }

    /** The rows of one request that have not been passed to their partitions yet. */
    private final class Rows {
        private final RowHandler handler;
        private final ProduceAnswer answer;
        private final long deadlineMs;
        private final TopicLookup names = new TopicLookup(image.get());
        private final Errors requestRefusal;
        private final Iterator<ProduceRequestData.TopicProduceData> topics;

        // The topic that is being passed on.
        private Iterator<ProduceRequestData.PartitionProduceData> left = Collections.emptyIterator();
        private TopicState topic;
        private Errors topicRefusal;
        private ProduceResponseData.TopicProduceResponse topicRows;

        private Rows(RowHandler handler, ProduceAnswer answer, long deadlineMs) {
            this.handler = handler;
            this.answer = answer;
            this.deadlineMs = deadlineMs;
            this.requestRefusal =
                    handler.refusal(answer.request(), answer.call().rights());
            this.topics = answer.request().data().topicData().iterator();
        }

        /** Returns true if rows are left. */
        private boolean passSlice() {
            long bytes = 0;
            for (int rows = 0; hasRow(); rows++) {
                if (rows == Slices.ROWS || bytes >= SLICE_BYTES) {
                    return true;
                }
                ProduceRequestData.PartitionProduceData data = left.next();
                bytes += data.records() == null ? 0 : data.records().sizeInBytes();
                ProduceResponseData.PartitionProduceResponse row = ProduceAnswer.row(topicRows, data.index());
                if (topicRefusal != Errors.NONE) {
                    answer.refuse(row, topicRefusal, null);
                } else {
                    handler.pass(topic, data, row, answer, deadlineMs);
                }
            }
            answer.gather().oneDone();
            return false;
        }

        private boolean hasRow() {
            while (!left.hasNext() && topics.hasNext()) {
                ProduceRequestData.TopicProduceData asked = topics.next();
                topic = handler.topic(asked, names);
                topicRefusal = requestRefusal != Errors.NONE
                        ? requestRefusal
                        : handler.refusal(asked, topic, answer.call(), answer.request());
                topicRows = answer.topic(asked);
                left = asked.partitionData().iterator();
            }
            return left.hasNext();
        }

        /** Goes on although the client may have disconnected: a producer with acks=0 does not wait. */
        private void goOnLater(Runnable whenPassedOn) {
            answer.gather().home().slices().nextOfAll(partitions.loops(), () -> {
                boolean more = false;
                try {
                    more = passSlice();
                } catch (RuntimeException e) {
                    answer.call().closeConnection("a Produce request could not be handled: " + e);
                    throw e;
                } finally {
                    if (more) {
                        goOnLater(whenPassedOn);
                    } else {
                        whenPassedOn.run();
                    }
                }
            });
        }
    }
}
