package io.tidemark.broker.security.access;

import com.google.common.base.Ascii;
import com.google.common.base.Strings;
import io.tidemark.model.metadata.Acl;
import io.tidemark.model.metadata.ApplyView.Use;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/**
 * Remembers which rights the open connections of a broker have used, so that {@code tidemark diff} can name the clients that a
 * change of the ACLs would stop. Thread-safe.
 */
public final class UsedRights {
    /** Clients choose the names and their number, so both are bounded. */
    static final int MOST_USES = 20_000;

    private static final int LONGEST_NAME = 300;

    private final Set<OfConnection> open = ConcurrentHashMap.newKeySet();
    private final AtomicInteger count = new AtomicInteger();

    private record Right(AclOperation operation, ResourceType type, String name) {}

    /** @param whole false if a connection of these principals has used more than could be remembered */
    public record Found(List<Use> uses, boolean whole) {}

    /** The rights of one connection. Only the first use of each takes a lock. */
    static final class OfConnection {
        private final Set<Right> rights = ConcurrentHashMap.newKeySet();
        private volatile boolean whole = true;
        private boolean closed;

        // These are set before the connection enters the broker's set.
        private UsedRights broker;
        private AuditEvent.Who who;

        void note(
                UsedRights all,
                AuthorizableRequestContext request,
                AclOperation operation,
                ResourceType type,
                String name) {
            Right right = new Right(operation, type, name);
            if (whole && !rights.contains(right)) {
                add(all, request, right);
            }
        }

        private synchronized void add(UsedRights all, AuthorizableRequestContext request, Right right) {
            if (closed) {
                return;
            } else if (broker == null) {
                broker = all;
                who = AuditEvent.Who.of(
                        request.principal(),
                        request.clientAddress(),
                        Ascii.truncate(Strings.nullToEmpty(request.clientId()), 100, "..."));
                all.open.add(this);
            }
            if (right.name.length() > LONGEST_NAME || all.count.get() >= MOST_USES) {
                whole = false;
            } else if (rights.add(right)) {
                all.count.incrementAndGet();
            }
        }

        synchronized void close() {
            closed = true;
            if (broker != null && broker.open.remove(this)) {
                broker.count.addAndGet(-rights.size());
            }
        }
    }

    /** Returns the uses of these principals; {@code User:*} stands for all. */
    public Found of(Collection<String> principals) {
        Set<String> wanted = new HashSet<>(principals);
        List<Use> uses = new ArrayList<>();
        boolean whole = true;
        for (OfConnection connection : open) {
            AuditEvent.Who who = connection.who;
            if (wanted.contains(who.principal()) || wanted.contains("User:" + Acl.WILDCARD)) {
                whole &= connection.whole;
                connection.rights.forEach(right -> uses.add(new Use(
                        who.principal(),
                        who.client(),
                        who.address(),
                        right.operation.code(),
                        right.type.code(),
                        right.name)));
            }
        }
        return new Found(uses.stream().distinct().toList(), whole);
    }
}
