package io.tidemark.quorum.ratis;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apache.ratis.server.RaftServer;

/**
 * Tracks whether this controller is a member of the quorum and can take part. Ends the node if not, unless it is
 * shutting down.
 */
final class Membership {
    /** Founders elect their first leader within this time if they start together. */
    private static final long FOUNDING_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Supplier<RaftServer.Division> division;
    private final FatalHandler fatal;
    private final AtomicBoolean ended = new AtomicBoolean();
    private volatile boolean closing;
    private volatile boolean member;
    private volatile Supplier<Optional<String>> excluded = Optional::empty;
    private final long begun = System.nanoTime();

    Membership(Supplier<RaftServer.Division> division, FatalHandler fatal) {
        this.division = division;
        this.fatal = fatal;
    }

    /** Sets the check that says why this controller is not a member. Called before the server starts. */
    void excludedIf(Supplier<Optional<String>> question) {
        excluded = question;
    }

    /** From this call on, a shutdown of the server is not a failure. */
    void expectShutdown() {
        closing = true;
    }

    /**
     * Called when the division closed: ends a member unless a shutdown was expected. Can block, to ask the others for
     * the reason.
     */
    void divisionClosed() {
        if (member && !closing && ended.compareAndSet(false, true)) {
            fatal.fatal(
                    excluded.get().orElse("the quorum's server closed unexpectedly; check its disk, and see its log"),
                    null);
        }
    }

    /** From this call on, this controller is a member unless it was removed. */
    void expectMembership() {
        member = true;
    }

    /**
     * True if the members known to this controller do not include it, or if no quorum has taken it up. A removed
     * controller that is started again may know this from its own log. Without this check it would wait forever for the quorum to contact it.
     */
    boolean leftOut() {
        boolean unknown = division.get().getRaftConf().getCurrentPeers().stream()
                .noneMatch(peer -> peer.getId().equals(division.get().getId()));
        return member && !closing && (unknown || isBlank() && System.nanoTime() - begun > FOUNDING_NANOS);
    }

    /** True if this controller has never received an entry, so that it knows only the voters of its file. */
    boolean isBlank() {
        return division.get().getRaftConf().getLogEntryIndex() < 0;
    }

    /** Asks the other controllers, and ends this node if it is not a member. */
    void endIfRemoved() {
        Optional<String> reason = excluded.get();
        if (reason.isPresent() && !closing && ended.compareAndSet(false, true)) {
            fatal.fatal(reason.get(), null);
        }
    }
}
