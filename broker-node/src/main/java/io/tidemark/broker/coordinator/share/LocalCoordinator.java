package io.tidemark.broker.coordinator.share;

import io.tidemark.model.metadata.PartitionState;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;

/**
 * This broker's share coordinator. A broker has {@link KafkasCoordinator}, which has threads of its own; the simulation
 * has one that runs in virtual time. May be called on any thread.
 */
public interface LocalCoordinator {
    /** Returns the partition whose leader is the coordinator of a key; empty if there is none yet. */
    Optional<PartitionState> partitionOf(int keyHash);

    /** Handles one of the five requests about states. The result never fails. */
    CompletableFuture<AbstractResponse> serve(AbstractRequest request);
}
