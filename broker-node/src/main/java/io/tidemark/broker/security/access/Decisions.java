package io.tidemark.broker.security.access;

import com.google.common.base.Strings;
import com.google.common.hash.HashFunction;
import com.google.common.hash.Hashing;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Remembers the authorizer's decisions for one connection, whose principal and address never change, until the ACLs
 * change (U3.3). Not thread-safe: a request that a worker handles has decisions of its own.
 */
public final class Decisions {
    /** Most topics that are remembered for one operation. */
    static final int MAX_TOPICS = 10_000;

    /** Its key is random, so that no client can hide an access behind another one. */
    private static final HashFunction USE = Hashing.sipHash24(
            ThreadLocalRandom.current().nextLong(), ThreadLocalRandom.current().nextLong());

    private final Set<String> readable = new HashSet<>();
    private final Set<String> writable = new HashSet<>();
    private CompletableFuture<Boolean> writesAnyTopic;
    private long version = Rights.UNVERSIONED;

    /** Hashes of the accesses that the audit log has, because clients choose how long names are. They outlast changes of the ACLs. */
    private final Set<Long> used = ConcurrentHashMap.newKeySet();

    /** Null unless these are the decisions of a connection, which calls {@link #close}. */
    final UsedRights.OfConnection rights;

    /** Creates the decisions for a single request. */
    public Decisions() {
        this(null);
    }

    private Decisions(UsedRights.OfConnection rights) {
        this.rights = rights;
    }

    public static Decisions ofConnection() {
        return new Decisions(new UsedRights.OfConnection());
    }

    /** Called when the connection has ended. */
    public void close() {
        rights.close();
    }

    /** True unless the connection is known to have used this resource with this API. Any thread may call this method. */
    public boolean isFirstUse(int api, ResourceType type, String name) {
        Long use = USE.newHasher()
                .putInt(api)
                .putByte(type.code())
                .putUnencodedChars(Strings.nullToEmpty(name))
                .hash()
                .asLong();
        return !used.contains(use) && (used.size() >= MAX_TOPICS || used.add(use));
    }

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
