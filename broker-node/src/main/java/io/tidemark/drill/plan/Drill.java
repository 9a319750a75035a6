package io.tidemark.drill.plan;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * One drill, as its file describes it.
 *
 * @param promise what must hold, in one sentence
 * @param lengthMs minimum duration of the load
 * @param bounds the expected range of each measure
 * @param kafkaBounds the expected ranges where a real Kafka differs
 */
public record Drill(
        String name,
        String promise,
        ClusterPlan cluster,
        Optional<SourcePlan> source,
        Optional<TierPlan> tier,
        Optional<SoakPlan> soak,
        Optional<ApplicationPlan> application,
        WorkloadPlan workload,
        Keeps keeps,
        List<Step> steps,
        long lengthMs,
        Expectations bounds,
        Expectations kafkaBounds) {
    public Drill {
        steps = List.copyOf(steps);
    }

    /** Returns the expected range of each measure on Tidemark or on Kafka: the file's, or the measure's default. */
    public Map<Measure, Bound> expected(boolean kafka) {
        Map<Measure, Bound> expected = new EnumMap<>(Measure.class);
        for (Measure measure : Measure.values()) {
            if (workload.lacksFor(measure) != null
                    || measure.isOfAllowedLoss() && !allowsLoss()
                    || measure.isOnRequest() && !bounds.ofAll().containsKey(measure)) {
                continue;
            }
            Bound own = bounds.ofAll().getOrDefault(measure, measure.usual());
            if (kafka && measure.isOfTidemark()) {
                own = Bound.ANY;
            }
            expected.put(measure, kafka ? kafkaBounds.ofAll().getOrDefault(measure, own) : own);
        }
        return expected;
    }

    /** Returns the ranges that the file sets for one partition. They hold besides those of the whole drill. */
    public Map<Measure, Bound> expectedOf(String partition, boolean kafka) {
        Map<Measure, Bound> expected = new EnumMap<>(Measure.class);
        expected.putAll(bounds.byPartition().getOrDefault(partition, Map.of()));
        if (kafka) {
            expected.putAll(kafkaBounds.byPartition().getOrDefault(partition, Map.of()));
        }
        return expected;
    }

    /**
     * Returns the drill's topics, turned so that this broker leads the first partition. A step for its leader then also hits
     * what else the broker leads. A drill that names brokers or their disks keeps its topics as they are.
     */
    public List<ClusterPlan.TopicPlan> topicsLedBy(int broker) {
        Layout layout = cluster.layout();
        boolean placed = !layout.brokers().contains(broker)
                || !cluster.diskMb().isEmpty()
                || !cluster.directories().isEmpty()
                || steps.stream().anyMatch(Step::namesBrokers)
                || !cluster.topics().stream().allMatch(topic -> topic.equals(topic.turned(layout, 0)));
        return placed
                ? cluster.topics()
                : cluster.topics().stream()
                        .map(topic -> topic.turned(layout, layout.brokers().indexOf(broker)))
                        .toList();
    }

    /** True if the nodes need networks of their own. */
    public boolean cutsNetworks() {
        return soak.isPresent()
                || cluster.distanceMs() > 0
                || steps.stream()
                        .map(Step::action)
                        .anyMatch(Set.of(Action.UNPLUG, Action.CUT, Action.IMPAIR)::contains);
    }

    /** True if the disks of all nodes must be on loop devices. */
    public boolean cutsPower() {
        return soak.isPresent() || steps.stream().anyMatch(step -> step.action() == Action.CUT_POWER);
    }

    /** True if a cut of power may lose acknowledged records. */
    public boolean allowsLoss() {
        return steps.stream().anyMatch(step -> step.number("may-lose") > 0);
    }

    /** True if the steps need a secured cluster. */
    public boolean needsSecurity() {
        return steps.stream().map(Step::action).anyMatch(Action::needsSecurity);
    }

    public boolean changesCertificates() {
        return steps.stream().map(Step::action).anyMatch(Action::changesCertificates);
    }

    /** True if some disk is behind FUSE. */
    public boolean needsFuse() {
        return soak.isPresent()
                || !slowDisks().isEmpty()
                || steps.stream().anyMatch(step -> step.action().breaksDisk());
    }

    /** Returns the numbers of the broker's disks that fail or hang in some step. */
    public Set<Integer> breakingDisks(int broker) {
        return new TreeSet<>(steps.stream()
                .filter(step -> step.action().breaksDisk() && step.nodeWords().contains(Integer.toString(broker)))
                .map(step -> (int) step.number("disk"))
                .toList());
    }

    /** True if the nodes need wall clocks of their own. */
    public boolean jumpsClocks() {
        return steps.stream().anyMatch(step -> step.action() == Action.JUMP_CLOCK);
    }

    /**
     * Returns the nodes whose disks must be mounted so that they can be slowed: those that steps name by id, and all
     * brokers if a step names a node in another way.
     */
    public Set<Integer> slowDisks() {
        List<String> words = steps.stream()
                .filter(step -> step.action() == Action.SLOW_DISK)
                .flatMap(step -> step.nodeWords().stream())
                .toList();
        Set<Integer> nodes = new TreeSet<>();
        words.stream()
                .filter(word -> word.matches("[0-9]+"))
                .map(Integer::valueOf)
                .forEach(nodes::add);
        if (nodes.size() < new TreeSet<>(words).size()) {
            nodes.addAll(cluster.layout().brokers());
        }
        return nodes;
    }
}
