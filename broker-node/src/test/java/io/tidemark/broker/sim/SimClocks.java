package io.tidemark.broker.sim;

import io.tidemark.model.TrustedTime;
import io.tidemark.node.ClusterClock;
import java.util.HashMap;
import java.util.Map;

/**
 * Gives each node a real {@link ClusterClock}, and one machine a wrong wall clock. Each controller shares its machine
 * with a broker. Checks that no node deletes by a time that is not the true one (R3.18).
 */
final class SimClocks {
    private static final long LEAST_ERROR_MS = 2 * ClusterClock.TOLERANCE_MS;

    private final EventQueue queue;
    /** The clock of each controller, and of the latest process of each broker. */
    private final Map<Integer, ClusterClock> nodes = new HashMap<>();

    private int wrongMachine = -1;
    private long errorMs;
    private boolean wasBehind;

    SimClocks(EventQueue queue) {
        this.queue = queue;
        for (int id = Controllers.FIRST_ID; id < Controllers.FIRST_ID + Controllers.COUNT; id++) {
            start(id).judge();
        }
    }

    private static int machineOf(int node) {
        return node < Controllers.FIRST_ID ? node : node - Controllers.FIRST_ID + 1;
    }

    private long trueMs() {
        return Simulation.WALL_START_MS + queue.now() / 1000;
    }

    /** Sets the wrong clock that far ahead or behind, or right for 0. The first call chooses that node's machine. */
    void setWrong(int node, long ms) {
        wrongMachine = wrongMachine < 0 ? machineOf(node) : wrongMachine;
        errorMs = ms + Long.signum(ms) * LEAST_ERROR_MS;
        wasBehind |= ms < 0;
    }

    boolean wasBehind() {
        return wasBehind;
    }

    /** Returns the clock of a new process of that node. */
    ClusterClock start(int node) {
        ClusterClock clock = new ClusterClock(node, "machine-" + machineOf(node), () -> machineMs(node), queue::mono);
        ClusterClock before = nodes.put(node, clock);
        if (before != null) {
            clock.recall(before.memory());
        }
        return clock;
    }

    long machineMs(int node) {
        return trueMs() + (isWrong(node) ? errorMs : 0);
    }

    boolean isWrong(int node) {
        return machineOf(node) == wrongMachine && errorMs != 0;
    }

    ClusterClock of(int node) {
        return nodes.get(node);
    }

    /** Lets a broker compare its clock with those of the controllers that it reaches. */
    void compare(int broker, Network network) {
        ClusterClock own = of(broker);
        int answers = 0;
        for (int id = Controllers.FIRST_ID; id < Controllers.FIRST_ID + Controllers.COUNT; id++) {
            if (network.reaches(broker, id) && network.reaches(id, broker)) {
                of(id).hear(own.tell(id));
                of(id).judge();
                own.hear(of(id).tell(broker));
                answers++;
            }
        }
        if (answers > Controllers.COUNT / 2) {
            own.judge();
        }
    }

    /** Returns the time by which that node deletes. */
    TrustedTime trusted(int node) {
        TrustedTime time = of(node).trusted();
        if (time.nowMs() >= 0 && time.nowMs() != trueMs()) {
            throw new Violation(
                    "clock",
                    "node " + node + " deletes by a time that is wrong by " + (time.nowMs() - trueMs()) + " ms");
        }
        return time;
    }
}
