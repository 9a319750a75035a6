package io.tidemark.broker.health.mirror;

import com.google.common.collect.Lists;
import io.tidemark.broker.api.OwnHandler;
import io.tidemark.broker.core.mirror.driver.Driver;
import io.tidemark.broker.mirror.ProgressSurvey;
import io.tidemark.broker.mirror.driver.Drivers;
import io.tidemark.broker.net.relay.Relay;
import io.tidemark.broker.security.access.Rights;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Mirror;
import io.tidemark.model.metadata.MirrorProgress;
import io.tidemark.model.metadata.MirrorStatus;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;

/** Describes {@link MirrorStatus#RESOURCE}: asks the leaders and the driver at the same time, and joins their answers. */
public record MirrorStatusHandler(Supplier<ClusterImage> image, ProgressSurvey survey, Relay relay, Executor workers)
        implements OwnHandler {
    private static final long DRIVER_MS = 1_000;

    @Override
    public CompletionStage<List<MirrorStatus>> describe(Rights rights, Map<String, String> parameters) {
        ClusterImage now = image.get();
        if (!now.mirrors().isEmpty() && !rights.hasOnCluster(AclOperation.ALTER) && !rights.seesEverything(now)) {
            throw Errors.CLUSTER_AUTHORIZATION_FAILED.exception(
                    "the status of a mirror names topics and groups; you need Alter on the cluster, or Describe on all topics, groups and transactional ids");
        }
        List<CompletableFuture<MirrorStatus>> all = now.mirrors().all().stream()
                .filter(mirror -> mirror.name().equals(parameters.getOrDefault("name", mirror.name())))
                .map(mirror -> status(now, mirror, parameters))
                .toList();
        return CompletableFuture.allOf(all.toArray(CompletableFuture[]::new))
                .thenApply(done -> Lists.transform(all, CompletableFuture::join));
    }

    private CompletableFuture<MirrorStatus> status(ClusterImage now, Mirror mirror, Map<String, String> parameters) {
        CompletableFuture<List<MirrorProgress>> progress = "false".equals(parameters.get("partitions"))
                ? CompletableFuture.completedFuture(null)
                : survey.gather(mirror.name());
        return relay.ask(
                        Driver.brokerIn(now),
                        Drivers.QUESTION,
                        new Drivers.Wanted(mirror.name(), parameters.getOrDefault("sync", "")))
                .within(DRIVER_MS, workers)
                .thenCombineAsync(
                        progress,
                        (told, rows) -> MirrorStatus.of(
                                now,
                                mirror,
                                rows,
                                told.map(Drivers.Told::report).orElse(null)),
                        workers);
    }
}
