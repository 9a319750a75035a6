package io.tidemark.broker.api.admin;

import io.tidemark.broker.controllers.MetadataWaiter;
import io.tidemark.config.DiskConfig;
import io.tidemark.model.metadata.BrokerDisks;
import io.tidemark.model.metadata.BrokerKeys;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.DiskState;
import io.tidemark.model.metadata.QuorumCommand.ConfigEdit;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/**
 * Checks a client's changes of {@code cordoned.log.dirs}, the directories that take no new replicas, and delays the
 * response until the controllers know of them (D10).
 */
record Cordons(int brokerId, DiskConfig config, Supplier<ClusterImage> image, MetadataWaiter waiter) {
    private static final long PATIENCE_MS = 5_000;

    /** Any broker may lift a cordon, but only the one that has the directories can check a new one. */
    Optional<ApiError> refusal(ConfigResource resource, List<ConfigEdit> edits) {
        return edits.stream()
                .filter(edit -> edit.key().equals(DiskConfig.CORDONED) && edit.kind() != ConfigEdit.Kind.DELETE)
                .findFirst()
                .flatMap(edit -> problem(resource, edit))
                .map(why -> new ApiError(Errors.INVALID_REQUEST, why));
    }

    private Optional<String> problem(ConfigResource resource, ConfigEdit edit) {
        if (resource.equals(ConfigResource.CLUSTER_DEFAULT)) {
            return Optional.of(DiskConfig.CORDONED + " has no default for the cluster; name a broker");
        } else if (edit.kind() == ConfigEdit.Kind.SUBTRACT || edit.value().isBlank()) {
            return Optional.empty();
        } else if (!resource.equals(ConfigResource.broker(brokerId))) {
            return Optional.of("send this change of " + DiskConfig.CORDONED + " to broker " + resource.name());
        }
        // An earlier entry may name a disk that has left log.dirs since. That does not block a new one.
        String before = edit.kind() == ConfigEdit.Kind.APPEND
                ? image.get().configs(resource).getOrDefault(DiskConfig.CORDONED, "")
                : "";
        return config.cordonProblem(edit.value()).or(() -> DiskConfig.starProblem(before + "," + edit.value()));
    }

    /**
     * The controllers place replicas by the broker's report, which follows the setting. Runs {@code then} once they
     * have it, so that the client's next request meets the cordon.
     */
    void whenReported(Runnable then) {
        CompletableFuture<Void> reported = new CompletableFuture<>();
        watch(reported);
        reported.completeOnTimeout(null, PATIENCE_MS, TimeUnit.MILLISECONDS).thenRun(then);
    }

    private void watch(CompletableFuture<Void> reported) {
        ClusterImage now = image.get();
        if (reported.isDone() || isReported(now)) {
            reported.complete(null);
        } else {
            waiter.whenApplied(now.index() + 1).thenRun(() -> watch(reported));
        }
    }

    private boolean isReported(ClusterImage now) {
        String value =
                Objects.requireNonNullElse(BrokerKeys.value(now, brokerId, DiskConfig.CORDONED), config.cordoned());
        BrokerDisks disks = now.disks().of(brokerId);
        return disks == null
                ? !DiskConfig.cordons(value, config.directories().get(0))
                : disks.disks().stream()
                        .filter(DiskState::online)
                        .allMatch(disk -> disk.cordoned() == DiskConfig.cordons(value, Path.of(disk.path())));
    }
}
