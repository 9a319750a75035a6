package io.tidemark.broker.explore;

import io.tidemark.model.metadata.Floor;
import io.tidemark.model.metadata.PartitionState;

/**
 * Checks what must hold in every state. Each step itself checks that a high watermark rises only at or above the min
 * ISR (I1) and never goes down in one leadership (R3.1), that exposed records do not change (I13), and what the fold
 * and the replicas assert (I5, I6, I11, R1.4).
 */
final class Invariants {
    private Invariants() {}

    /** Throws {@link Breach} if an invariant is broken. */
    static void check(Exposed exposed, Images images, Brokers brokers, Draft state) {
        PartitionState partition = images.partition(state.image());
        if (partition.isr().size() >= partition.minIsr() && !partition.elr().isEmpty()) {
            throw new Breach("B21: an ISR at the min ISR has the ELR " + partition.elr());
        }
        if (exposed.end() == 0) {
            return;
        }
        Floor floor = partition.floor();
        if (floor.kind() == Floor.Kind.KNOWN && exposed.end() > floor.offset()) {
            throw new Breach(
                    "B1: the floor is " + floor.offset() + ", and all below " + exposed.end() + " was exposed");
        }
        for (int id = 1; id <= Cluster.BROKERS; id++) {
            if (!state.up(id)) {
                continue;
            }
            Brokers.Face face = brokers.face(state.broker(id));
            if (face.leads()) {
                int missing = exposed.missing(face.log(), face.leaderEpoch());
                require(missing, "I3: broker " + id + " leads in epoch " + face.leaderEpoch());
            }
            // Check only the registered incarnation: a new one is not a member, and what it has lost is unknown before
            // it registers.
            if (face.epoch() == images.broker(state.image(), id).epoch()) {
                int missing = exposed.missing(face.log(), Integer.MAX_VALUE);
                if (partition.isr().contains(id)) {
                    require(missing, "I4: broker " + id + " is in the ISR");
                } else if (partition.elr().contains(id) && !partition.waitsForFloor(id)) {
                    require(missing, "I4: broker " + id + " is a proven member of the ELR");
                }
            }
        }
    }

    private static void require(int missing, String who) {
        if (missing >= 0) {
            throw new Breach(who + " and lacks offset " + missing + ", which was exposed");
        }
    }
}
