package io.tidemark.broker.health.watch;

import com.google.common.base.Preconditions;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import io.tidemark.broker.api.OwnHandler;
import io.tidemark.broker.net.CallHandler;
import io.tidemark.broker.security.access.Rights;
import io.tidemark.common.watch.WatchPage;
import io.tidemark.common.watch.WatchedTopics;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.node.MonoClock;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Serves {@link OwnResource#WATCH}, and shows each request to the watches that run. The first poll begins a watch. It ends
 * with a poll that says so, or when the polls stay away for its lease. Without a watch, a request costs one volatile read.
 */
public final class Watches implements OwnHandler {
    static final int MOST = 4;
    private static final long LONGEST_LEASE_MS = 120_000;
    private static final String NEEDS =
            "a watch names clients and groups, and slows the broker; it needs Alter on the cluster, and Describe on all"
                    + " topics, groups and transactional ids";

    private final int brokerId;
    private final Supplier<ClusterImage> image;
    private final LongSupplier clockMs = () -> MonoClock.SYSTEM.now().ms();

    /** By id. Replaced as a whole, under the lock of this object. */
    private volatile Map<String, Watch> running = Map.of();

    public Watches(int brokerId, Supplier<ClusterImage> image) {
        this.brokerId = brokerId;
        this.image = image;
    }

    public CallHandler around(CallHandler apis) {
        return call -> {
            Map<String, Watch> now = running;
            if (!now.isEmpty()) {
                now.values().forEach(watch -> new WatchedCall(watch, call, brokerId, image).begin());
            }
            apis.handle(call);
        };
    }

    @Override
    public void authorize(Rights rights, AclOperation operation) {
        // The audit log gets the refusals and the beginning of a watch, but not each poll.
        if (!rights.hasOnCluster(AclOperation.ALTER) && !rights.mayOnCluster(AclOperation.ALTER)) {
            throw Errors.CLUSTER_AUTHORIZATION_FAILED.exception(NEEDS);
        }
    }

    @Override
    public CompletionStage<WatchPage> describe(Rights rights, Map<String, String> parameters) {
        try {
            String id = parameters.getOrDefault("id", "");
            Watch watch = running.get(id);
            watch = watch == null ? begin(id, rights, parameters) : watch;
            watch.noteLeads(image.get(), brokerId);
            WatchPage page = watch.page(
                    number(parameters, "session"),
                    number(parameters, "next"),
                    topic -> rights.has(AclOperation.READ, ResourceType.TOPIC, topic));
            if (parameters.containsKey("end") && !page.more()) {
                end(watch);
            }
            return CompletableFuture.completedFuture(page);
        } catch (IllegalArgumentException e) {
            throw Errors.INVALID_REQUEST.exception(e.getMessage());
        }
    }

    private static long number(Map<String, String> parameters, String name) {
        return Long.parseLong(parameters.getOrDefault(name, "0"));
    }

    private synchronized Watch begin(String id, Rights rights, Map<String, String> parameters) {
        long leaseMs = number(parameters, "lease");
        if (!rights.mayOnCluster(AclOperation.ALTER) || !rights.seesEverything(image.get())) {
            throw Errors.CLUSTER_AUTHORIZATION_FAILED.exception(NEEDS);
        } else if (running.containsKey(id)) {
            return running.get(id);
        }
        Preconditions.checkArgument(
                !id.isEmpty() && leaseMs > 0 && leaseMs <= LONGEST_LEASE_MS,
                "a watch needs an id, and a lease of 1 to %s ms",
                LONGEST_LEASE_MS);
        Preconditions.checkArgument(
                running.size() < MOST,
                "broker %s serves %s watches already; wait until a drill has ended, or a minute if one has died",
                brokerId,
                MOST);
        Watch watch = new Watch(
                new WatchedTopics(parameters.getOrDefault("topics", ""), parameters.getOrDefault("except", "")),
                ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE),
                clockMs);
        running = ImmutableMap.<String, Watch>builder()
                .putAll(running)
                .put(id, watch)
                .build();
        endIfAbandoned(watch, leaseMs);
        return watch;
    }

    private void endIfAbandoned(Watch watch, long leaseMs) {
        long leftMs = leaseMs - watch.unpolledMs();
        if (leftMs <= 0) {
            end(watch);
        } else if (running.containsValue(watch)) {
            CompletableFuture.delayedExecutor(leftMs, TimeUnit.MILLISECONDS, Runnable::run)
                    .execute(() -> endIfAbandoned(watch, leaseMs));
        }
    }

    private synchronized void end(Watch watch) {
        running = Map.copyOf(Maps.filterValues(running, other -> other != watch));
        watch.clear();
    }

    int count() {
        return running.size();
    }
}
