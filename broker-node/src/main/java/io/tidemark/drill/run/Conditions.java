package io.tidemark.drill.run;

import com.google.common.collect.Sets;
import com.google.common.util.concurrent.RateLimiter;
import io.tidemark.drill.DrillException;
import io.tidemark.drill.PartitionView;
import io.tidemark.drill.Waiting;
import io.tidemark.drill.plan.Action;
import io.tidemark.drill.plan.Step;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/** Waits for the conditions that drill steps name. */
final class Conditions {
    private static final long USUAL_LIMIT_MS = 60_000;
    private static final long DOUBT_MS = 5_000;
    /** How many new acks show that a partition accepts writes again. */
    private static final int SOME_ACKS = 20;

    private final String bootstrap;
    private final Admins admins;
    private final Load load;
    private final Rot rot;
    private final List<TopicPartition> partitions;
    private final Map<TopicPartition, Integer> leadersBefore = new HashMap<>();
    private final Map<TopicPartition, Set<Integer>> targets = new HashMap<>();
    private final Set<String> awaitedTopics = new HashSet<>();
    private volatile long firstStepMs = Long.MAX_VALUE;

    Conditions(String bootstrap, Admins admins, Load load, List<TopicPartition> partitions) {
        this.bootstrap = bootstrap;
        this.admins = admins;
        this.load = load;
        this.rot = new Rot(bootstrap);
        this.partitions = List.copyOf(partitions);
    }

    /**
     * Remembers, before a step, what a later await compares with: the current leaders, and the target of a
     * reassignment.
     */
    void remember(Step step) {
        firstStepMs = Math.min(firstStepMs, System.currentTimeMillis());
        if (step.action() == Action.REASSIGN) {
            targets.put(
                    FaultInjector.partition(step.argument("partition")),
                    new HashSet<>(Arrays.stream(step.argument("to").split(","))
                            .map(Integer::valueOf)
                            .toList()));
        }
        if (step.harms() || step.action() == Action.ELECT) {
            rememberLeaders();
        }
    }

    /** Notes the topics whose leaders these steps wait for, which may be the application's. */
    void expect(List<Step> steps) {
        steps.stream()
                .filter(step ->
                        step.action() == Action.AWAIT && step.argument("until").equals("new-leader"))
                .forEach(step -> awaitedTopics.add(
                        FaultInjector.partition(step.argument("partition")).topic()));
    }

    /** The flipped bits that await repaired waits for. */
    Rot rot() {
        return rot;
    }

    /** Remembers the current leaders: await new-leader waits for another one. */
    void rememberLeaders() {
        try {
            admins.glance(Sets.union(Set.copyOf(topics()), awaitedTopics))
                    .forEach((partition, view) -> leadersBefore.put(partition, view.leader()));
        } catch (DrillException e) {
            // No broker answered in time, so the leaders known before stay.
        }
    }

    /** Throws DrillException if the condition does not hold in time. */
    void await(Step step) {
        await(step, condition(step));
    }

    void await(Step step, BooleanSupplier condition) {
        Waiting.until(step.words(), limitS(step), condition);
    }

    static double limitS(Step step) {
        return Long.parseLong(step.arguments().getOrDefault("within", "" + USUAL_LIMIT_MS)) / 1000.0;
    }

    /** Waits until the first line of {@code tidemark latency} has the step's cause, and returns that line. */
    String awaitExplanation(Step step) {
        Pattern cause = Pattern.compile(Stream.of(step.argument("cause").split("\\*"))
                .map(Pattern::quote)
                .collect(Collectors.joining(".*")));
        RateLimiter rounds = RateLimiter.create(1);
        AtomicReference<String> line = new AtomicReference<>("");
        try {
            await(step, () -> {
                if (rounds.tryAcquire()) {
                    line.set(admins.latency(Math.max(1, (System.currentTimeMillis() - firstStepMs) / 1_000)));
                }
                return cause.matcher(line.get()).find();
            });
        } catch (DrillException e) {
            throw new DrillException(e.getMessage() + "; tidemark latency says: " + line.get(), e);
        }
        return "tidemark latency says: " + line.get();
    }

    private BooleanSupplier condition(Step step) {
        TopicPartition partition =
                step.arguments().containsKey("partition") ? FaultInjector.partition(step.argument("partition")) : null;
        return switch (step.argument("until")) {
            case "full-isr" -> this::isFull;
            case "repaired" -> rot::isRepaired;
            case "acks" -> acks();
            case "commits" -> load.commits();
            case "no-leader" -> () -> looks(partition, view -> view.leader() < 0);
            case "new-leader" -> newLeader(partition);
            case "isr-size" ->
                () -> looks(partition, view -> view.isr().size() == Integer.parseInt(step.argument("size")));
            case "moved" ->
                () -> looks(partition, view -> new HashSet<>(view.replicas()).equals(targets.get(partition)))
                        && !admins.moves(partition);
            default -> throw new IllegalStateException(step.words());
        };
    }

    /** The admin client may keep asking a broker that no controller reaches, so after a while every broker is asked. */
    private BooleanSupplier newLeader(TopicPartition partition) {
        int former = leadersBefore.getOrDefault(partition, -1);
        long doubtMs = System.currentTimeMillis() + DOUBT_MS;
        RateLimiter rounds = RateLimiter.create(1);
        return () -> looks(partition, view -> view.leader() >= 0 && view.leader() != former)
                || System.currentTimeMillis() > doubtMs
                        && rounds.tryAcquire()
                        && EachBroker.namesNewLeader(bootstrap, partition, former);
    }

    /** Returns a condition that holds once every partition has some new acks, counted from now. */
    BooleanSupplier acks() {
        Map<TopicPartition, Long> wanted = new HashMap<>();
        partitions.forEach(partition -> wanted.put(partition, load.promised(partition) + SOME_ACKS));
        return () -> partitions.stream()
                .allMatch(partition -> load.promised(partition) >= wanted.get(partition) || !load.writes(partition));
    }

    /** @param check throws an exception if waiting any longer is useless */
    void awaitFullIsr(int seconds, Runnable check) {
        Waiting.until("all replicas in sync", seconds, () -> {
            check.run();
            return isFull();
        });
    }

    /**
     * Waits until every broker by itself reports that all replicas are in sync, and all brokers report the same
     * leaders.
     */
    void awaitAgreedFullIsr(String brokers, int seconds) {
        Waiting.until(
                "all brokers to report that all replicas are in sync", seconds, () -> isFull() && isAgreed(brokers));
    }

    private boolean isAgreed(String brokers) {
        try {
            return EachBroker.tellsFullIsr(brokers, topics());
        } catch (DrillException e) {
            return false;
        }
    }

    /** True if all replicas of the drill's own partitions are in sync. */
    boolean isFull() {
        try {
            return admins.look(topics()).values().stream().allMatch(PartitionView::isFullyInSync);
        } catch (DrillException e) {
            return false;
        }
    }

    private boolean looks(TopicPartition partition, java.util.function.Predicate<PartitionView> wanted) {
        try {
            return Optional.ofNullable(admins.look(partition)).filter(wanted).isPresent();
        } catch (DrillException e) {
            // The broker is probably shutting down; the next request goes to another one.
            return false;
        }
    }

    private List<String> topics() {
        return partitions.stream().map(TopicPartition::topic).distinct().toList();
    }
}
