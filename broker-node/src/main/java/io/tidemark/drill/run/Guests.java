package io.tidemark.drill.run;

import io.tidemark.drill.plan.ClusterPlan;
import io.tidemark.drill.plan.Layout;
import io.tidemark.drill.soak.Breach;
import io.tidemark.drill.soak.Breaches;
import io.tidemark.drill.soak.SoakTopic;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;

/**
 * Adds further brokers to the cluster of a soak and retires them, one at a time. Their ids count up to 100, so that anything
 * that the cluster keeps of former brokers adds up.
 */
final class Guests {
    private final SoakSite site;
    private final DrillCluster cluster;
    private final Admins admins;
    private final Semaphore oneCopy;
    private final Breaches breaches;
    private final Consumer<String> tell;
    private final SplittableRandom random;

    /** The partitions that were reassigned to the present guest. */
    private final List<TopicPartition> given = new ArrayList<>();

    private int id;

    /** @param oneCopy must be held to destroy a copy of records */
    Guests(SoakSite site, Admins admins, long seed, Semaphore oneCopy, Breaches breaches, Consumer<String> tell) {
        this.oneCopy = oneCopy;
        this.breaches = breaches;
        this.site = site;
        this.cluster = site.cluster();
        this.admins = admins;
        this.tell = tell;
        random = new SplittableRandom(seed);
        id = cluster.brokers().last();
    }

    /** Chooses the id of the next guest. */
    int next() {
        id = id + 1 < ClusterPlan.FIRST_CONTROLLER ? id + 1 : cluster.brokers().last() + 1;
        return id;
    }

    /**
     * Starts the guest in the rack of the first broker, and gives it a replica of each topic. The balancer would not: it rests
     * after each restart.
     */
    void add(List<SoakTopic> topics) {
        site.enlist(id, cluster.brokers().first(), ClusterMaker.directories("broker-" + id, 2));
        SoakSite.insist("the start of broker " + id, tell, () -> cluster.query("start", Integer.toString(id), "--new"));
        given.clear();
        Layout layout = cluster.layout();
        List<String> ownRack = List.of(layout.rackOf(cluster.brokers().first()));
        for (SoakTopic topic : topics) {
            List<Integer> replicas =
                    layout.replicas(random.nextInt(layout.brokers().size()), 2, ownRack);
            replicas.add(random.nextInt(2), id);
            TopicPartition partition = new TopicPartition(topic.name(), random.nextInt(topic.partitions()));
            given.add(partition);
            SoakSite.insist("the move of " + partition, tell, () -> admins.reassign(partition, replicas));
        }
    }

    /** Retires the guest, sometimes after it was killed, and removes its network and its disks. */
    void retire() {
        List<Path> disks = cluster.directories(id);
        boolean killed = false;
        if (!cluster.running().contains(id)) {
            breaches.add(Breach.DIED, "broker " + id + " has ended; its log says why");
        } else if (random.nextInt(3) == 0 && oneCopy.tryAcquire()) {
            killed = true;
            tell.accept("broker " + id + " is killed for good");
            cluster.signal(Set.of(id), "KILL");
        }
        try {
            if (killed) {
                // A move to a dead broker never ends, and a retirement waits for the moves of clients.
                given.forEach(partition -> SoakSite.insist(
                        "the cancellation of the move of " + partition, tell, () -> admins.cancelMove(partition)));
            }
            // A storm can keep the only broker down to which the replicas may go.
            SoakSite.whileItProgresses(
                    this::replicasLeft,
                    () -> SoakSite.insist(
                            "the retirement of broker " + id,
                            tell,
                            () -> Tool.output(cluster.command("retire", Integer.toString(id), "--wait"))));
        } finally {
            oneCopy.release(killed ? 1 : 0);
        }
        site.dismiss(id, disks);
    }

    /** Counts the guest's replicas in the topics that it was given. */
    private long replicasLeft() {
        List<String> topics = given.stream().map(TopicPartition::topic).toList();
        AtomicLong left = new AtomicLong();
        SoakSite.insist(
                "the count of replicas",
                _ -> {},
                () -> left.set(admins.glance(topics).values().stream()
                        .filter(view -> view.replicas().contains(id))
                        .count()));
        return left.get();
    }
}
