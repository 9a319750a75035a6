package io.tidemark.broker.health;

import com.google.common.base.CaseFormat;
import io.tidemark.broker.api.share.ShareSessions;
import io.tidemark.broker.coordinator.share.QueueView;
import io.tidemark.broker.coordinator.share.Queues;
import io.tidemark.broker.coordinator.share.ShareCounts;
import io.tidemark.broker.core.share.Acknowledgement;
import io.tidemark.broker.core.share.RecordState;
import io.tidemark.broker.partition.loop.OnLoops;
import io.tidemark.node.MetricName;
import io.tidemark.node.MetricSink;
import io.tidemark.node.MetricSource;
import java.util.function.UnaryOperator;

/** The metrics of share groups (Q6.2). They appear with the first share fetch. Not called on a partition loop. */
public record QueueMetrics(Queues queues, ShareSessions sessions) implements MetricSource {
    /** With a blocked loop, all sources together must answer within the 10 s of a scrape. */
    private static final long PATIENCE_MS = 1_500;

    /** A member that holds records is named only after this time, because each name is a series of its own. */
    private static final long LONG_HOLD_MS = 10_000;

    @Override
    public void collect(MetricSink sink) {
        if (!queues.used()) {
            return;
        }
        ShareCounts counts = queues.counts();
        for (Acknowledgement.Verdict verdict : Acknowledgement.Verdict.values()) {
            sink.count(
                    kafka("ShareGroupMetrics", "RecordAcknowledgementsPerSec")
                            .with("ackType", CaseFormat.UPPER_UNDERSCORE.to(CaseFormat.UPPER_CAMEL, verdict.name())),
                    counts.acknowledged(verdict));
        }
        sink.gauge(kafka("ShareGroupMetrics", "PartitionLoadTimeMs"), counts.lastLoadMs());
        sink.gauge(kafka("ShareGroupMetrics", "TopicPartitionsAcquireTimeMs"), counts.lastAcquisitionMs());
        sink.gauge(kafka("ShareSessionCache", "ShareSessionsCount"), sessions.size());
        sink.gauge(kafka("ShareSessionCache", "SharePartitionsCount"), sessions.partitions());
        sink.count(kafka("ShareSessionCache", "ShareSessionEvictionsPerSec"), sessions.evictions());
        sink.count(own("DeadLettersPerSec"), counts.letters());
        OnLoops.ask(queues.context().partitions().loops(), loop -> queues.views(loop, any -> true), PATIENCE_MS)
                .forEach(views -> views.forEach(view -> collect(sink, view)));
    }

    private static void collect(MetricSink sink, QueueView view) {
        UnaryOperator<MetricName> tagged = name -> name.with("group", view.group())
                .with("topic", view.log().topic())
                .with("partition", view.log().partition());
        sink.gauge(tagged.apply(kafka("SharePartitionMetrics", "InFlightMessageCount")), view.count(any -> true));
        sink.gauge(
                tagged.apply(kafka("SharePartitionMetrics", "InFlightBatchCount")),
                view.runs().size());
        sink.count(tagged.apply(kafka("SharePartitionMetrics", "AcquisitionLockTimeoutPerSec")), view.expiredLocks());
        sink.gauge(tagged.apply(own("HeldRecords")), view.held());
        sink.gauge(tagged.apply(own("PendingDeadLetters")), view.count(RecordState::awaitsLetter));
        long oldestMs = view.holders().isEmpty() ? 0 : view.holders().get(0).heldForMs();
        sink.gauge(tagged.apply(own("OldestHoldMs")), oldestMs);
        if (oldestMs >= LONG_HOLD_MS) {
            QueueView.Holder holder = view.holders().get(0);
            sink.gauge(tagged.apply(own("OldestHolderRecords")).with("client", holder.client()), holder.records());
        }
    }

    private static MetricName kafka(String type, String name) {
        return MetricName.of("kafka.server", type, name);
    }

    private static MetricName own(String name) {
        return MetricName.of("tidemark.server", "ShareGroups", name);
    }
}
