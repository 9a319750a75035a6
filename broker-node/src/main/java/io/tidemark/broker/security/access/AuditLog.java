package io.tidemark.broker.security.access;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.util.concurrent.MoreExecutors;
import io.tidemark.broker.security.access.AuditEvent.Kind;
import io.tidemark.broker.security.access.AuditEvent.Who;
import io.tidemark.node.Threads;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.slf4j.LoggerFactory;

/**
 * Writes a broker's {@link AuditEvent}s to the logger {@value #LOGGER}, on a thread of its own, so that no event loop waits
 * for a disk. In each minute, a principal at an address has a bounded room for each kind of event. What does not fit is
 * counted, and {@link #endMinute} writes the counts. Thread-safe.
 */
public final class AuditLog implements AutoCloseable {
    public static final String LOGGER = "tidemark.audit";

    /** The log of a broker with {@code audit.log.enable=false}. */
    public static final AuditLog OFF = new AuditLog(-1, null, null);

    private static final int SENDER_BYTES = 200_000;

    /** Holds the largest request, with its 10,000 changes. */
    private static final int SENDER_BYTES_OF_CHANGES = 6_000_000;

    /** All senders together have the room of this many. */
    private static final int FULL_SENDERS = 5;

    /** A principal is quiet up to this many bytes of a kind. The last fifth of all room is kept for the quiet. */
    private static final int QUIET_BYTES = 10_000;

    private static final int MOST_REPEATS = 10;
    private static final int MOST_COUNTED_SENDERS = 100;
    private static final int MOST_WAITING_BYTES = 16_000_000;

    private record Sender(Kind kind, String principal, String address) {}

    private final int broker;
    private final ExecutorService thread;
    private final Consumer<String> out;
    private final AtomicInteger waitingBytes = new AtomicInteger();

    // The figures of the present minute. Guarded by this.
    private final Multiset<Sender> bytesOfSender = HashMultiset.create();
    private final Multiset<Sender> bytesOfPrincipal = HashMultiset.create();
    private final Multiset<Kind> bytesOfKind = HashMultiset.create();
    private final Multiset<AuditEvent> repeats = HashMultiset.create();
    private final Multiset<Sender> omitted = HashMultiset.create();

    AuditLog(int broker, ExecutorService thread, Consumer<String> out) {
        this.broker = broker;
        this.thread = thread;
        this.out = out;
    }

    public static AuditLog open(int broker) {
        return new AuditLog(
                broker,
                Executors.newSingleThreadExecutor(Threads.daemon("broker-" + broker + "-audit")),
                LoggerFactory.getLogger(LOGGER)::info);
    }

    public boolean enabled() {
        return out != null;
    }

    /** Returns rights that give the same answers, and log refusals and a connection's first access. */
    public Rights watching(Rights rights, AuthorizableRequestContext request, Decisions connection) {
        return enabled() ? new AuditedRights(rights, this, request, connection) : rights;
    }

    /**
     * @param who has no principal if the login has failed
     * @param detail the mechanism, or the reason of a failure
     */
    public void login(Who who, String listener, String detail) {
        boolean failed = who.principal() == null;
        if (enabled()) {
            add(new AuditEvent(
                    failed ? Kind.FAILED_LOGIN : Kind.LOGIN,
                    who,
                    "Login",
                    "listener:" + listener,
                    detail,
                    failed ? AuditEvent.DENIED : AuditEvent.OK));
        }
    }

    /** Requires {@link #enabled}. */
    public synchronized void add(AuditEvent event) {
        Kind kind = event.kind();
        Sender sender = new Sender(kind, event.who().principal(), event.who().address());
        int room = kind == Kind.CHANGE ? SENDER_BYTES_OF_CHANGES : SENDER_BYTES;
        Sender principal = sender.principal == null ? sender : new Sender(kind, sender.principal, null);
        int shares = bytesOfPrincipal.count(principal) < QUIET_BYTES ? FULL_SENDERS : FULL_SENDERS - 1;
        boolean fits = bytesOfSender.count(sender) < room
                && bytesOfKind.count(kind) < shares * room
                && waitingBytes.get() < MOST_WAITING_BYTES / FULL_SENDERS * shares;
        if (fits && (kind == Kind.CHANGE || repeats.add(event, 1) < MOST_REPEATS)) {
            int bytes = write(event);
            bytesOfSender.add(sender, bytes);
            bytesOfPrincipal.add(principal, bytes);
            bytesOfKind.add(kind, bytes);
        } else {
            omitted.add(
                    omitted.contains(sender) || omitted.elementSet().size() < MOST_COUNTED_SENDERS
                            ? sender
                            : new Sender(kind, null, null));
        }
    }

    private int write(AuditEvent event) {
        String line = event.line(broker);
        if (!thread.isShutdown()) {
            waitingBytes.addAndGet(line.length());
            thread.execute(() -> {
                waitingBytes.addAndGet(-line.length());
                out.accept(line);
            });
        }
        return line.length();
    }

    /** Writes the numbers of omitted events, and gives every sender new room. Only counts on while the logger hangs. */
    public synchronized void endMinute() {
        if (waitingBytes.get() < MOST_WAITING_BYTES) {
            omitted.forEachEntry((sender, count) -> write(new AuditEvent(
                    sender.kind,
                    new Who(sender.principal, sender.address, null),
                    "Omitted",
                    null,
                    Integer.toString(count),
                    null)));
            List.of(bytesOfSender, bytesOfPrincipal, bytesOfKind, repeats, omitted)
                    .forEach(Multiset::clear);
        }
    }

    /** Waits a few seconds for the lines that are not written yet. */
    @Override
    public void close() {
        if (enabled()) {
            synchronized (this) {
                endMinute();
                thread.shutdown();
            }
            MoreExecutors.shutdownAndAwaitTermination(thread, Duration.ofSeconds(4));
        }
    }
}
