package io.tidemark.broker.sim;

import com.google.common.collect.Streams;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.RackSettings;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/**
 * The racks of a simulated cluster, and the faults of whole sites. In the mode {@link Schedule.Mode#SITES} every topic
 * wants several racks, so all machines in the rack of the victim may lose their data, at any time and all at once.
 */
final class Sites {
    private static final long LOOK_MICROS = 250_000;
    private static final int FAR_MS = 100;
    /** A schedule with this waiver's time, the default one, sets no key. It needs four replicas in two racks (RK13). */
    static final int KEYS_UNSET_MS = 10_000;

    private final Simulation sim;
    private boolean moved;
    /** The time until which the min ISR of the permanent topic is one higher. */
    private long raisedUntil = -1;

    Sites(Simulation sim) {
        this.sim = sim;
    }

    // ---- what a seed draws ----

    /** Most clusters have four replicas in two racks. The others have three replicas, or three racks. */
    static void draw(Map<Setting, Integer> drawn, Set<Feature> features, Chance chance) {
        int racks = chance.oneIn(5) ? 3 : 2;
        int replicas = chance.oneIn(racks == 3 ? 2 : 5) ? 3 : 4;
        boolean spare = features.contains(Feature.BALANCER) || chance.oneIn(4);
        int brokers = Math.max(4, replicas + (spare ? 1 : 0));
        boolean wholeSite = !chance.oneIn(6);
        int victim = chance.between(1, 4);
        drawn.putAll(Map.of(
                Setting.RACKS,
                racks,
                Setting.REPLICAS,
                replicas,
                Setting.BROKERS,
                brokers,
                Setting.VICTIM,
                victim,
                Setting.MIN_RACKS,
                racks == 3 && chance.oneIn(2) ? 3 : 2,
                Setting.WAIVE_MS,
                wholeSite && chance.oneIn(3) ? -1 : chance.of(List.of(0, 500, 2_000, 4_000)),
                Setting.DISTANCE_MS,
                chance.of(List.of(0, 10, 40, FAR_MS)),
                Setting.PREFERRED,
                chance.oneIn(3) ? chance.between(1, brokers) : 0,
                Setting.WHOLE_SITE,
                wholeSite ? 1 : 0,
                Setting.MOVER,
                racks == 2 && replicas == 4 && chance.oneIn(6) ? (victim + 1) % 4 + 1 : 0));
        if (drawn.get(Setting.DISTANCE_MS) >= FAR_MS) {
            // A follower gets one fetch, within one segment, for each round trip. Tiny ones would carry less than the
            // clients write.
            drawn.put(Setting.REPLICA_FETCH_BYTES, Setting.REPLICA_FETCH_BYTES.usual);
            drawn.merge(Setting.SEGMENT_BYTES, 2_048, Math::max);
        }
    }

    /** Returns the brokers whose machines may lose data. */
    static List<Integer> victims(Schedule cluster) {
        int victim = cluster.get(Setting.VICTIM);
        int racks = cluster.get(Setting.RACKS);
        return cluster.get(Setting.WHOLE_SITE) == 0
                ? List.of(victim)
                : IntStream.rangeClosed(1, cluster.get(Setting.BROKERS))
                        .filter(id -> id % racks == victim % racks && id != cluster.get(Setting.MOVER))
                        .boxed()
                        .toList();
    }

    /** True if the settings promise that writes go on without the site of the victim, and without an operator. */
    static boolean outlivesVictim(Schedule cluster) {
        boolean twoRemain = cluster.get(Setting.RACKS) == 3 || cluster.get(Setting.REPLICAS) == 4;
        return cluster.get(Setting.WHOLE_SITE) == 1
                && twoRemain
                && (cluster.get(Setting.WAIVE_MS) >= 0 || cluster.get(Setting.MIN_RACKS) < cluster.get(Setting.RACKS));
    }

    // ---- the cluster ----

    private int get(Setting setting) {
        return sim.plan().get(setting);
    }

    boolean areWanted() {
        return get(Setting.MIN_RACKS) > 1;
    }

    /** Returns the defaults with which the cluster is founded. */
    Map<String, String> defaults() {
        return !areWanted() || get(Setting.WAIVE_MS) == KEYS_UNSET_MS
                ? Map.of()
                : Map.of(
                        RackSettings.MIN, String.valueOf(get(Setting.MIN_RACKS)),
                        RackSettings.WAIVE, String.valueOf(get(Setting.WAIVE_MS)),
                        RackSettings.PREFERRED, get(Setting.PREFERRED) == 0 ? "" : rackOf(get(Setting.PREFERRED)));
    }

    /** Returns the rack in which a broker starts now; "" if the cluster has no racks. */
    String rackOf(int broker) {
        int racks = get(Setting.RACKS);
        return racks == 0 ? "" : "rack-" + (moved && broker == get(Setting.MOVER) ? broker + 1 : broker) % racks;
    }

    String rackOfVictim() {
        return rackOf(get(Setting.VICTIM));
    }

    /**
     * False if writes must outlive the victim's site, and so need the replicas of this broker where they are. The rule
     * without keys always needs two brokers in each rack (RK13).
     */
    boolean mayRetire(int broker) {
        if (get(Setting.WAIVE_MS) == KEYS_UNSET_MS
                && brokers().stream()
                                .filter(id -> rackOf(id).equals(rackOf(broker)))
                                .count()
                        <= 2) {
            return false;
        }
        return !areWanted()
                || rackOf(broker).equals(rackOfVictim())
                || sim.plan().schedule().steps().stream()
                        .noneMatch(step -> step.fault() == Fault.SITE_DESTROYED_FOR_GOOD);
    }

    /** Returns the time that the distance adds to a message, in microseconds. */
    long distanceMicros(int from, int to) {
        int ms = get(Setting.DISTANCE_MS);
        return ms > 0
                        && Math.max(from, to) < Controllers.FIRST_ID
                        && !rackOf(from).equals(rackOf(to))
                ? ms * 500L
                : 0;
    }

    /** Returns the round trips that this broker would measure. */
    Map<String, Long> roundTripsMs(int broker) {
        Map<String, Long> roundTrips = new HashMap<>();
        brokers().forEach(other -> roundTrips.put(rackOf(other), distanceMicros(broker, other) / 500));
        return roundTrips;
    }

    /** Returns the replicas of a partition: the brokers from that one on, counted from 0. */
    List<Integer> replicasFrom(int first, int count) {
        List<Integer> candidates = new ArrayList<>(brokers());
        Collections.rotate(candidates, -first);
        return replicasOf(candidates, count);
    }

    /** Takes the first candidates. If the topics want racks, it skips those that would spread them unevenly. */
    List<Integer> replicasOf(List<Integer> candidates, int count) {
        List<Integer> chosen = new ArrayList<>();
        ToLongFunction<Integer> neighbours = id -> !areWanted()
                ? 0
                : chosen.stream()
                        .filter(other -> rackOf(other).equals(rackOf(id)))
                        .count();
        while (chosen.size() < count) {
            chosen.add(candidates.stream()
                    .filter(id -> !chosen.contains(id))
                    .min(Comparator.comparingLong(neighbours))
                    .orElseThrow());
        }
        return List.copyOf(chosen);
    }

    private List<Integer> brokers() {
        return IntStream.rangeClosed(1, sim.profile().brokers()).boxed().toList();
    }

    /**
     * Holds back the waivers that would leave the commits to a site that may lose its data, as if their time had not come.
     * The manual promises nothing for the loss of that site during a waiver.
     */
    QuorumCommand allowed(QuorumCommand command, ClusterImage image) {
        if (get(Setting.WHOLE_SITE) == 0 || !(command instanceof QuorumCommand.WaiveRacks waive)) {
            return command;
        }
        List<Integer> victims = victims(sim.plan().schedule());
        String rack = rackOfVictim();
        return new QuorumCommand.WaiveRacks(waive.partitions().stream()
                .filter(id -> image.partition(id) != null
                        && image.partition(id).isr().stream()
                                .anyMatch(member -> !victims.contains(member)
                                        && !image.broker(member).rack().equals(rack)))
                .toList());
    }

    // ---- faults ----

    /** @param micros how long the fault lasts */
    void hit(Step step, long micros) {
        List<Integer> site = brokers().stream()
                .filter(id -> rackOf(id).equals(rackOf(step.broker())))
                .toList();
        switch (step.fault()) {
            case SITE_CUT, SITE_MUTE -> cut(site, step.fault() == Fault.SITE_CUT, micros);
            case HIGHER_MIN_ISR -> raiseMinIsr(micros);
            case RACK_CHANGE -> {
                if (!moved) {
                    spreadAgain();
                }
                moved = true;
                takeDown(sim.machine(step.broker()), Fault.SITE_KILLED, micros);
            }
            default -> site.forEach(id -> takeDown(sim.machine(id), step.fault(), micros));
        }
    }

    /**
     * The mover can have been the only replica of a partition in its former rack, and such a partition then takes no writes. The
     * balancer stops with the faults, so the operator reassigns it afterwards.
     */
    private void spreadAgain() {
        if (!sim.faultsGoOn()) {
            Streams.stream(sim.controllers().newest().allTopics())
                    .flatMap(topic -> topic.partitions().stream())
                    .filter(state -> state.replicas().stream()
                                    .map(this::rackOf)
                                    .distinct()
                                    .count()
                            == 1)
                    .forEach(state -> sim.operator()
                            .submit(new QuorumCommand.AlterReassignments(
                                    List.of(new QuorumCommand.Reassignment(
                                            state.id(), replicasFrom(0, sim.replicas()))),
                                    false,
                                    "operator")));
        }
        sim.queue().after(LOOK_MICROS, this::spreadAgain);
    }

    private void takeDown(Machine machine, Fault fault, long micros) {
        FaultAtlas atlas = sim.operator().atlas();
        boolean losesPower = fault != Fault.SITE_KILLED && atlas.mayCrash(machine.id());
        machine.keptDown |= fault.staysForGood();
        if (machine.up()) {
            sim.operator().restartsAfter(machine, micros);
        }
        sim.operator().crash(machine, losesPower ? Machine.Crash.POWER : Machine.Crash.PROCESS);
        // A machine with several disks keeps them: DiskFaults has their ways to fail.
        if ((fault.losesFiles() || fault.staysForGood()) && atlas.mayLose(machine.id()) && !sim.hasDisks()) {
            machine.loseDisk();
        }
    }

    private void cut(List<Integer> site, boolean wholly, long micros) {
        List<Integer> others = new ArrayList<>(brokers());
        others.removeAll(site);
        IntStream.range(0, wholly ? Controllers.COUNT : 0).forEach(n -> others.add(Controllers.FIRST_ID + n));
        for (int inside : site) {
            for (int other : others) {
                sim.network().cut(inside, other);
                if (wholly) {
                    sim.network().cut(other, inside);
                }
                sim.faultAfter(micros, () -> sim.operator().heal(inside, other));
            }
        }
    }

    private void raiseMinIsr(long micros) {
        boolean first = raisedUntil < 0;
        raisedUntil = sim.queue().now() + micros;
        if (first) {
            keepMinIsr();
        }
    }

    /** Repeats the request for as long as it is needed, because it may get lost, or arrive late. */
    private void keepMinIsr() {
        boolean raised = sim.faultsGoOn() && sim.queue().now() < raisedUntil;
        String wanted = String.valueOf(sim.profile().minIsr() + (raised ? 1 : 0));
        if (!wanted.equals(sim.controllers().newest().topicConfig(Operator.TOPIC, ClusterImage.MIN_ISR_KEY))) {
            sim.operator().alter(Operator.TOPIC, ClusterImage.MIN_ISR_KEY, wanted);
        }
        sim.queue().after(LOOK_MICROS, this::keepMinIsr);
    }
}
