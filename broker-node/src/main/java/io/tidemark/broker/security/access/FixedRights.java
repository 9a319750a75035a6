package io.tidemark.broker.security.access;

import io.tidemark.model.metadata.TopicState;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/** Gives the same answer to every question. */
record FixedRights(boolean answer) implements Rights {
    @Override
    public boolean may(AclOperation operation, ResourceType type, String name) {
        return answer;
    }

    @Override
    public boolean has(AclOperation operation, ResourceType type, String name) {
        return answer;
    }

    @Override
    public boolean mayOnCluster(AclOperation operation) {
        return answer;
    }

    @Override
    public boolean hasOnCluster(AclOperation operation) {
        return answer;
    }

    @Override
    public boolean mayRead(TopicState topic) {
        return answer;
    }

    @Override
    public boolean mayWrite(TopicState topic) {
        return answer;
    }

    @Override
    public CompletableFuture<Boolean> mayWriteAnyTopic() {
        return CompletableFuture.completedFuture(answer);
    }

    @Override
    public long version() {
        return 0;
    }

    @Override
    public boolean limited() {
        return !answer;
    }
}
