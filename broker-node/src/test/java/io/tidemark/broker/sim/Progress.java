package io.tidemark.broker.sim;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Demands that a cluster works although one broker is gone for good. It begins when all other faults have ended. Each
 * producer of the permanent topic must then have new batches acknowledged, and each application must commit.
 */
final class Progress {
    /** The first acknowledgement may be for a batch that was replicated before the fault. */
    private static final int BATCHES = 2;

    private final Simulation sim;
    private final Fault lasting;
    private final Map<Producer, Long> goals = new LinkedHashMap<>();

    Progress(Simulation sim, Fault lasting) {
        this.sim = sim;
        this.lasting = lasting;
        sim.producers().stream()
                .filter(producer ->
                        producer.partition().topicId().equals(sim.topic().id()))
                .forEach(producer -> goals.put(producer, producer.acknowledged() + BATCHES));
    }

    /** Returns who has made no progress yet; null if all have. */
    String missing() {
        for (Map.Entry<Producer, Long> goal : goals.entrySet()) {
            if (goal.getKey().acknowledged() < goal.getValue()) {
                return "a producer gets no acknowledgements from "
                        + sim.controllers().newest().partition(goal.getKey().partition());
            }
        }
        // A coordinator must reach the leaders of its transaction, which a cut between two brokers can prevent.
        if (sim.transactions() == null || lasting == Fault.ONE_WAY_CUT_FOR_GOOD) {
            return null;
        }
        return sim.transactions().applications().stream()
                .filter(application -> !application.committedInTheEnd())
                .map(application -> application.id + " cannot commit")
                .findFirst()
                .orElse(null);
    }
}
