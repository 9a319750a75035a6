package io.tidemark.broker.coordinator.share;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData;
import org.apache.kafka.common.message.WriteShareGroupStateResponseData;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.coordinator.common.runtime.CoordinatorLoader;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRuntime;
import org.apache.kafka.coordinator.common.runtime.MultiThreadedEventProcessor;
import org.apache.kafka.coordinator.common.runtime.PartitionWriter;
import org.apache.kafka.coordinator.share.ShareCoordinatorConfig;
import org.apache.kafka.coordinator.share.ShareCoordinatorRecordSerde;
import org.apache.kafka.coordinator.share.ShareCoordinatorService;
import org.apache.kafka.coordinator.share.ShareCoordinatorShard;
import org.apache.kafka.coordinator.share.metrics.ShareCoordinatorMetrics;
import org.apache.kafka.coordinator.share.metrics.ShareCoordinatorRuntimeMetrics;
import org.apache.kafka.server.share.SharePartitionKey;
import org.apache.kafka.server.util.timer.SystemTimer;
import org.apache.kafka.server.util.timer.SystemTimerReaper;
import org.apache.kafka.server.util.timer.Timer;

/**
 * Kafka's share coordinator with one more operation, the {@link StateReplacement}. An operation needs the coordinator's
 * runtime, which Kafka's builder does not hand out, so this class builds it.
 */
final class ReplacingCoordinator extends ShareCoordinatorService {
    private final CoordinatorRuntime<ShareCoordinatorShard, CoordinatorRecord> runtime;

    private ReplacingCoordinator(
            LogContext log,
            ShareCoordinatorConfig config,
            CoordinatorRuntime<ShareCoordinatorShard, CoordinatorRecord> runtime,
            ShareCoordinatorMetrics metrics,
            Timer timer,
            PartitionWriter writer) {
        super(log, config, runtime, metrics, Time.SYSTEM, timer, writer);
        this.runtime = runtime;
    }

    static ReplacingCoordinator of(
            int brokerId,
            ShareCoordinatorConfig config,
            CoordinatorLoader<CoordinatorRecord> loader,
            PartitionWriter writer) {
        String name = "ShareCoordinator id=" + brokerId;
        LogContext log = new LogContext("[" + name + "] ");
        Timer timer = new SystemTimerReaper("share-coordinator-reaper", new SystemTimer("share-coordinator"));
        Metrics registry = new Metrics(Time.SYSTEM);
        ShareCoordinatorMetrics metrics = new ShareCoordinatorMetrics(registry);
        ShareCoordinatorRuntimeMetrics runtimeMetrics = new ShareCoordinatorRuntimeMetrics(registry);
        CoordinatorRuntime<ShareCoordinatorShard, CoordinatorRecord> runtime = new CoordinatorRuntime.Builder<
                        ShareCoordinatorShard, CoordinatorRecord>()
                .withCoordinatorShardBuilderSupplier(() -> new ShareCoordinatorShard.Builder(config))
                .withLoader(loader)
                .withPartitionWriter(writer)
                .withSerializer(new ShareCoordinatorRecordSerde())
                .withCompression(Compression.of(config.shareCoordinatorStateTopicCompressionType())
                        .build())
                .withAppendLingerMs(config.shareCoordinatorAppendLingerMs())
                .withCachedBufferMaxBytesSupplier(config::shareCoordinatorCachedBufferMaxBytes)
                .withWriteTimeout(Duration.ofMillis(config.shareCoordinatorWriteTimeoutMs()))
                .withEventProcessor(new MultiThreadedEventProcessor(
                        log,
                        "share-coordinator-event-processor-",
                        config.shareCoordinatorNumThreads(),
                        Time.SYSTEM,
                        runtimeMetrics))
                .withExecutorService(Executors.newSingleThreadExecutor())
                .withTime(Time.SYSTEM)
                .withTimer(timer)
                .withLogPrefix(name)
                .withLogContext(log)
                .withCoordinatorMetrics(metrics)
                .withCoordinatorRuntimeMetrics(runtimeMetrics)
                .build();
        return new ReplacingCoordinator(log, config, runtime, metrics, timer, writer);
    }

    @Override
    public CompletableFuture<WriteShareGroupStateResponseData> writeState(
            RequestContext context, WriteShareGroupStateRequestData request) {
        return StateReplacement.in(request).map(this::replace).orElseGet(() -> super.writeState(context, request));
    }

    private CompletableFuture<WriteShareGroupStateResponseData> replace(StateReplacement replacement) {
        StateKey key = replacement.key();
        int partition = partitionFor(SharePartitionKey.getInstance(key.group(), key.topic(), key.partition()));
        return runtime.scheduleWriteOperation(
                "replace-share-group-state",
                new TopicPartition(Topic.SHARE_GROUP_STATE_TOPIC_NAME, partition),
                replacement::decide);
    }
}
