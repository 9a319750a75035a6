package io.tidemark.broker.coordinator.share;

import io.tidemark.broker.coordinator.group.ShareSettings;
import io.tidemark.broker.core.share.Run;
import io.tidemark.broker.core.share.ShareEvent;
import io.tidemark.broker.storage.log.FileSlice;
import io.tidemark.broker.storage.log.TopicSettings;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.TopicState;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.ProduceRequest;

/**
 * Writes the dead letters of one share partition for its {@link ShareHost}: records in the group's dead-letter topic
 * that report rejected records and those at the delivery limit (Q6.6). They go through a Produce request with acks=all
 * also if this broker leads their partition, so that all rules of the topic apply. Called on the partition loop only.
 */
public final class DeadLetters {
    private static final String ENABLE = "errors.deadletterqueue.group.enable";
    private static final int TIMEOUT_MS = 5_000;

    private final SharePlace place;
    private final ShareCounts counts;
    private final Consumer<ShareEvent> then;
    private String problem;

    /** @param then receives the outcome of each {@link #write} */
    DeadLetters(SharePlace place, ShareCounts counts, Consumer<ShareEvent> then) {
        this.place = place;
        this.counts = counts;
        this.then = then;
    }

    /** True if the owner of the topic has opened it for dead letters. */
    public static boolean areTakenBy(String topic, ClusterImage image) {
        return Boolean.parseBoolean(image.configs(ConfigResource.topic(topic)).get(ENABLE));
    }

    /** The reason why the last write failed; null if it did not. */
    String problem() {
        return problem;
    }

    void write(List<Run> runs) {
        QueueSettings settings = place.settings();
        ShareSettings broker = place.context().settings();
        ClusterImage image = place.context().image().get();
        String name = settings.letterTopic();
        TopicState topic = image.topic(name);
        if (!name.startsWith(broker.letterPrefix())) {
            failed("the name " + name + " must begin with " + broker.letterPrefix() + " (" + ShareSettings.LETTER_PREFIX
                    + ")");
        } else if (topic == null
                && broker.createsLetterTopics()
                && !image.mirrors().reserves(name)) {
            create(name);
        } else if (topic == null || topic.partitions().isEmpty()) {
            failed(missing(name));
        } else if (!topic.partition(0).copy().writable()) {
            failed("topic " + name + " is sealed or a mirror's copy; they wait until a switch makes it writable");
        } else if (!areTakenBy(name, image)) {
            failed("set " + ENABLE + "=true for topic " + name);
        } else {
            PartitionState target =
                    topic.partition(place.key().partition() % topic.partitions().size());
            int maxBytes = TopicSettings.of(
                            image,
                            name,
                            place.context().brokerId(),
                            place.context().topicDefaults(),
                            (key, value) -> {})
                    .log()
                    .maxMessageBytes();
            LetterBatch batch = new LetterBatch(
                    place.key().group(),
                    place.partition().name(),
                    runs,
                    maxBytes,
                    place.context().wallClock().getAsLong());
            fill(batch, settings.copiesRecords(), records -> send(name, target, batch, records));
        }
    }

    private static String missing(String name) {
        return "create topic " + name + " with " + ENABLE + "=true";
    }

    private void create(String name) {
        QuorumCommand.NewTopic topic = new QuorumCommand.NewTopic(name, -1, -1, List.of(), Map.of(ENABLE, "true"));
        String client = "broker-" + place.context().brokerId() + "-dead-letters";
        // Whatever the answer is, the next attempt looks at the image.
        place.context()
                .policed()
                .submit(new QuorumCommand.CreateTopics(List.of(topic), false, client))
                .whenComplete((answer, failure) -> failed(missing(name)));
    }

    private void fill(LetterBatch batch, boolean copies, Consumer<MemoryRecords> send) {
        Executor threads = place.partition().directory().workers().readers();
        long copiesFrom = copies ? place.partition().replica().logStart() : Long.MAX_VALUE;
        if (batch.next() < copiesFrom) {
            threads.execute(() -> build(batch, null, copiesFrom, send));
            return;
        }
        place.read(batch.next(), LetterBatch.USUAL_BYTES, false, () -> {}, chunk -> {
            if (chunk.slice() == null) {
                failed("offset " + batch.next() + " cannot be read yet (" + chunk.error() + ")");
            } else {
                threads.execute(() -> build(batch, chunk.slice(), copiesFrom, send));
            }
        });
    }

    /** Runs on a reader thread. Without a slice it adds the letters below {@code copiesFrom}, which have no copies. */
    private void build(LetterBatch batch, FileSlice slice, long copiesFrom, Consumer<MemoryRecords> send) {
        try {
            if (slice == null) {
                batch.addBelow(copiesFrom);
            } else {
                batch.addCopies(slice);
            }
            if (batch.size() == 0) {
                throw new IOException("its batch is damaged");
            }
            MemoryRecords records = batch.records();
            place.loop().post(() -> send.accept(records));
        } catch (IOException | RuntimeException e) {
            place.loop().post(() -> place.partition().damage().met(batch.next()));
            failed("offset " + batch.next() + " cannot be read: " + e.getMessage());
        } finally {
            if (slice != null) {
                slice.release();
            }
        }
    }

    private void send(String name, PartitionState target, LetterBatch batch, MemoryRecords records) {
        PartitionId id = target.id();
        ProduceRequestData request =
                new ProduceRequestData().setAcks((short) -1).setTimeoutMs(TIMEOUT_MS);
        request.topicData()
                .add(new ProduceRequestData.TopicProduceData()
                        .setTopicId(new Uuid(id.topicId().high(), id.topicId().low()))
                        .setPartitionData(List.of(new ProduceRequestData.PartitionProduceData()
                                .setIndex(id.partition())
                                .setRecords(records))));
        place.context()
                .peers()
                .send(
                        place.loop(),
                        SharePeers.Lane.LETTERS,
                        target.leader(),
                        ProduceRequest.builder(request).build(),
                        outcome -> {
                            if (outcome.succeeded()) {
                                problem = null;
                                counts.wroteLetters(batch.size());
                                then.accept(new ShareEvent.LettersWritten(batch.next()));
                            } else {
                                failed(name + "-" + id.partition() + " answers " + outcome.error()
                                        + "; check its ISR, and that it is not compacted");
                            }
                        });
    }

    /** May be called on any thread. */
    private void failed(String reason) {
        place.loop().post(() -> {
            problem = "its dead letters cannot be written: " + reason;
            then.accept(new ShareEvent.LettersFailed());
        });
    }
}
