package io.tidemark.drill.run;

import io.tidemark.drill.plan.Action;
import io.tidemark.drill.plan.Layout;
import io.tidemark.drill.plan.Step;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/** Applies and removes faults of running nodes: cables that are pulled or bad, slow disks, and clocks that jump. */
final class Hindrances {
    private static final long RIGHT_MS = 0;

    private final Surroundings surroundings;
    private final Layout layout;
    private final Set<Integer> cutOff = new TreeSet<>();
    private final Set<Integer> impaired = new TreeSet<>();
    private final Set<Integer> slowed = new TreeSet<>();
    private final Set<Integer> deaf = new TreeSet<>();
    private final Set<Integer> stuck = new TreeSet<>();
    private final Set<Integer> jumped = new TreeSet<>();

    Hindrances(Surroundings surroundings, Layout layout) {
        this.layout = layout;
        this.surroundings = surroundings;
    }

    /** Returns the nodes that cannot do useful work. */
    Set<Integer> useless() {
        Set<Integer> useless = new TreeSet<>(cutOff);
        useless.addAll(deaf);
        useless.addAll(stuck);
        return useless;
    }

    /** Returns all nodes with a fault that {@code action} would undo. */
    Set<Integer> endedBy(Action action) {
        Set<Integer> nodes = new TreeSet<>();
        switch (action) {
            case PLUG -> {
                nodes.addAll(cutOff);
                nodes.addAll(impaired);
            }
            case RESTORE_DISK -> nodes.addAll(slowed);
            case RESTORE_CLOCK -> nodes.addAll(jumped);
            default -> throw new IllegalArgumentException(action.key());
        }
        return nodes;
    }

    /** Applies a fault. Its nodes are recorded first, so that a fault applied in part is undone in the end. */
    void hinder(Step step, Set<Integer> nodes) {
        switch (step.action()) {
            case UNPLUG -> {
                cutOff.addAll(nodes);
                // Clients use the same cable, so it is not pulled: a program drops the packets of the others.
                if (sparesClients(step) || !peers(step).isEmpty()) {
                    impair(step, nodes, Network.Quality.CUT);
                } else {
                    eachCable(step, nodes, surroundings.network()::unplug);
                }
            }
            case CUT -> {
                cutOff.addAll(nodes);
                impair(step, nodes, Network.Quality.CUT);
            }
            case IMPAIR -> {
                impaired.addAll(nodes);
                if (step.harms()) {
                    deaf.addAll(nodes);
                }
                impair(step, nodes, new Network.Quality(step.number("delay"), (int) step.number("loss")));
            }
            case SLOW_DISK -> {
                slowed.addAll(nodes);
                if (step.harms()) {
                    stuck.addAll(nodes);
                }
                nodes.forEach(node -> surroundings.disks().delay(node, step.number("delay")));
            }
            case JUMP_CLOCK -> {
                jumped.addAll(nodes);
                nodes.forEach(node -> surroundings.clocks().jump(node, step.number("by")));
            }
            default -> throw new IllegalArgumentException(step.action().key());
        }
    }

    private void impair(Step step, Set<Integer> nodes, Network.Quality quality) {
        String way = step.arguments().getOrDefault("way", "both");
        Network.Harm harm = new Network.Harm(
                way.equals("out") ? Network.Quality.GOOD : quality,
                way.equals("in") ? Network.Quality.GOOD : quality,
                sparesClients(step),
                peers(step));
        eachCable(step, nodes, (cable, node) -> surroundings.network().impair(cable, node, harm));
    }

    /** Returns the nodes at the other end of a link that the step harms; empty unless it names a rack with {@code from}. */
    Set<Integer> peers(Step step) {
        return layout.places().getOrDefault(step.arguments().getOrDefault("from", ""), Set.of());
    }

    void end(Action action, Set<Integer> nodes) {
        switch (action) {
            case PLUG -> {
                nodes.forEach(node -> surroundings.network().plug(node));
                cutOff.removeAll(nodes);
                impaired.removeAll(nodes);
                deaf.removeAll(nodes);
            }
            case RESTORE_DISK -> {
                nodes.forEach(node -> surroundings.disks().delay(node, RIGHT_MS));
                slowed.removeAll(nodes);
                stuck.removeAll(nodes);
            }
            case RESTORE_CLOCK -> {
                nodes.forEach(node -> surroundings.clocks().restore(node));
                jumped.removeAll(nodes);
            }
            default -> throw new IllegalArgumentException(action.key());
        }
    }

    /** Returns the kinds of faults that {@link #end} removes for that action. */
    static Action[] endedKinds(Action action) {
        return switch (action) {
            case PLUG -> new Action[] {Action.UNPLUG, Action.CUT, Action.IMPAIR};
            case RESTORE_DISK -> new Action[] {Action.SLOW_DISK};
            case RESTORE_CLOCK -> new Action[] {Action.JUMP_CLOCK};
            default -> throw new IllegalArgumentException(action.key());
        };
    }

    private static boolean sparesClients(Step step) {
        return step.argument("from").equals("other-brokers");
    }

    private static void eachCable(Step step, Set<Integer> nodes, BiConsumer<Network.Cable, Integer> fault) {
        for (int node : nodes) {
            Network.cables(step.argument("from"), node).forEach(cable -> fault.accept(cable, node));
        }
    }
}
