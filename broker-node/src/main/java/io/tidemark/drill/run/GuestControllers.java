package io.tidemark.drill.run;

import io.tidemark.drill.soak.Breach;
import io.tidemark.drill.soak.Breaches;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * Adds further controllers to the quorum of a soak and removes them, one at a time. Their ids count up, so that anything
 * that the cluster keeps of former members adds up.
 */
final class GuestControllers {
    /** A node's id is the last number of its address, and the clients have the next one. */
    private static final int LAST_ID = 249;

    private final SoakSite site;
    private final DrillCluster cluster;
    private final Breaches breaches;
    private final Consumer<String> tell;
    private final SplittableRandom random;

    private int id;

    GuestControllers(SoakSite site, long seed, Breaches breaches, Consumer<String> tell) {
        this.site = site;
        this.cluster = site.cluster();
        this.breaches = breaches;
        this.tell = tell;
        random = new SplittableRandom(seed);
        id = cluster.controllers().last();
    }

    /** Chooses the id of the next guest. */
    int next() {
        id = id < LAST_ID ? id + 1 : cluster.controllers().last() + 1;
        return id;
    }

    /** Adds the guest in the rack of the last controller. About every second guest becomes the active controller. */
    void add() {
        site.enlist(id, cluster.controllers().last(), "controller-" + id);
        site.changeQuorum(tell, "add", id);
        if (random.nextBoolean()) {
            site.changeQuorum(tell, "transfer", id);
        }
    }

    void remove() {
        if (!cluster.running().contains(id)) {
            breaches.add(Breach.DIED, "controller " + id + " has ended; its log says why");
        }
        site.changeQuorum(tell, "remove", id);
        site.dismiss(id, cluster.directories(id));
    }
}
