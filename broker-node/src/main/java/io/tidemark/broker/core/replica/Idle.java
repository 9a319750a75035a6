package io.tidemark.broker.core.replica;

/** The role of a replica that has no metadata yet, whose partition has no leader, or that was removed. */
final class Idle extends Role {
    Idle(LogView log, Watchers watchers) {
        super(log, watchers);
    }
}
