package io.tidemark.broker.sim;

import java.util.ArrayList;
import java.util.List;

/** Owns one transactional id, and starts a new {@link TransactionalProducer} when the newest one has ended. */
final class Application {
    /** The course that a transaction takes, unless it meets an error. */
    enum Course {
        COMMIT,
        ABORT,
        /** Commits, and begins the next transaction at once. */
        HURRY,
        /** Commits several batches in every partition, all sent at the same time. */
        WIDE,
        /** Aborts as soon as a batch needs a retry. */
        IMPATIENT,
        /** Commits, and asks for a new epoch (KIP-360). */
        NEW_EPOCH,
        /** An old client writes to a partition that it has not added. */
        UNADDED,
        /** Pauses at some step for longer than its timeout. */
        STALL,
        /** Pauses at some step while another producer starts with the same id. */
        RIVAL,
        /** Ends at some step without a word. The next producer starts seconds later. */
        VANISH
    }

    final String id;
    final int node;
    private final Simulation sim;
    private final Chance chance;
    private final List<TransactionalProducer> running = new ArrayList<>();
    private TransactionalProducer newest;
    private boolean newClient;
    private Course planned;
    private boolean committedInTheEnd;

    /** True once a request may fence a producer at any time: that of a rival, or an abandoned InitProducerId. */
    boolean contested;

    Application(Simulation sim, String id, int node, boolean newClient, Chance chance) {
        this.sim = sim;
        this.id = id;
        this.node = node;
        this.newClient = newClient;
        this.chance = chance;
    }

    boolean isNew() {
        return newClient;
    }

    void start() {
        contested |= !running.isEmpty();
        if (newest != null && chance.oneIn(3)) {
            newClient = !newClient;
        }
        newest = new TransactionalProducer(sim, this, newClient, chance.fork());
        running.add(newest);
        newest.start();
    }

    void ended(TransactionalProducer producer, long restartMicros) {
        running.remove(producer);
        sim.queue().after(restartMicros, () -> {
            if (producer == newest && !committedInTheEnd) {
                start();
            }
        });
    }

    /** Sets the course of the next transaction. */
    void plan(Course course) {
        planned = course;
    }

    /** Delays the next request of the newest producer to its coordinator. */
    void freeze(long micros) {
        newest.freeze(micros);
    }

    /** Returns null if the producer is to end. After the faults, the newest one goes on until it has committed. */
    Course nextCourse(TransactionalProducer producer) {
        if (!sim.faultsGoOn()) {
            return committedInTheEnd || producer != newest ? null : Course.COMMIT;
        }
        Course course = planned;
        planned = null;
        if (course != null) {
            return course;
        } else if (sim.transactions().profile().erratic() && chance.oneIn(4)) {
            return chance.of(List.of(Course.values()));
        }
        return chance.oneIn(4) ? Course.ABORT : Course.COMMIT;
    }

    void committed() {
        committedInTheEnd |= !sim.faultsGoOn();
    }

    /** True once a transaction has committed after the faults. */
    boolean committedInTheEnd() {
        return committedInTheEnd;
    }

    boolean done() {
        return committedInTheEnd && running.isEmpty();
    }
}
