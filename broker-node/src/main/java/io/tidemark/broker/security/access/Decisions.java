package io.tidemark.broker.security.access;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;

/**
 * Remembers the authorizer's decisions for one connection, whose principal and address never change, until the ACLs
 * change (U3.3). Not thread-safe: a request that a worker handles has decisions of its own.
 */
public final class Decisions {
    /** Most topics that are remembered for one operation. */
    static final int MAX_TOPICS = 10_000;

    private final Set<String> readable = new HashSet<>();
    private final Set<String> writable = new HashSet<>();
    private CompletableFuture<Boolean> writesAnyTopic;
    private long version = Rights.UNVERSIONED;

    /** Forgets everything unless it was decided under this version of the ACLs. */
    Decisions at(long current) {
        if (current != version || current == Rights.UNVERSIONED) {
            version = current;
            readable.clear();
            writable.clear();
            writesAnyTopic = null;
        }
        return this;
    }

    /** @param operation READ or WRITE */
    boolean allowed(AclOperation operation, String topic) {
        return topics(operation).contains(topic);
    }

    void allow(AclOperation operation, String topic) {
        Set<String> topics = topics(operation);
        if (topics.size() < MAX_TOPICS) {
            topics.add(topic);
        }
    }

    private Set<String> topics(AclOperation operation) {
        return operation == AclOperation.READ ? readable : writable;
    }

    /** Returns the answer, which may be a refusal or still in progress; null if there is none. */
    CompletableFuture<Boolean> writesAnyTopic() {
        return writesAnyTopic == null || writesAnyTopic.isCompletedExceptionally() ? null : writesAnyTopic;
    }

    void writesAnyTopic(CompletableFuture<Boolean> answer) {
        writesAnyTopic = answer;
    }
}
