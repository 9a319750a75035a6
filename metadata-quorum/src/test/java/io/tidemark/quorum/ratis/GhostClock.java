package io.tidemark.quorum.ratis;

import io.tidemark.model.MonoTime;
import io.tidemark.model.WallTime;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The clock of controllers of which one can be made to decide on an entry that the log never gets. What it decides then
 * is void.
 */
public final class GhostClock implements NodeClock {
    private final AtomicReference<PendingImage> haunted = new AtomicReference<>();

    /** The next decision of that active controller is void, and so may be others that are under way. */
    public void haunt(QuorumServer leader) {
        haunted.set(leader.machine().pending());
    }

    /** True until that decision is made. */
    boolean waits() {
        return haunted.get() != null;
    }

    /** Called just before a decision, and by other threads that compare clocks. */
    @Override
    public WallTime wall() {
        boolean decides = waits()
                && StackWalker.getInstance()
                        .walk(frames ->
                                frames.anyMatch(frame -> frame.getClassName().equals(Proposals.class.getName())));
        PendingImage pending = decides ? haunted.getAndSet(null) : null;
        if (pending != null) {
            pending.ghost();
        }
        return NodeClock.SYSTEM.wall();
    }

    @Override
    public MonoTime mono() {
        return NodeClock.SYSTEM.mono();
    }
}
