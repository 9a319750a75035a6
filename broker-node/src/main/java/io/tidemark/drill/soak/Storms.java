package io.tidemark.drill.soak;

import io.tidemark.drill.plan.Layout;
import io.tidemark.drill.soak.Trouble.Victim;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Draws the storms of a soak from its seed. A storm is up to four troubles that overlap. Troubles are dealt like cards,
 * so each kind comes once before any comes again.
 *
 * <p>One broker and one controller are the witnesses: they suffer everything but the end of their process. A restart
 * would hide what they leak. So the blackouts, which cut the power of all nodes, come after the other storms.
 */
public final class Storms {
    private static final int SPREAD_MS = 6_000;
    private static final int SHORTEST_MS = 2_000;
    private static final int LONGEST_MS = 15_000;
    private static final long BLACKOUT_EVERY_MS = 900_000;
    private static final int MOST_BLACKOUTS = 10;
    private static final List<Trouble> DEALT = Stream.of(Trouble.values())
            .filter(trouble -> trouble.victim != null)
            .toList();

    private final Layout layout;
    private final Set<Trouble> destroyers;
    private final Random random;
    private final int witnessBroker;
    private final int witnessController;
    private final List<Trouble> deck = new ArrayList<>();

    /**
     * One trouble of a storm.
     *
     * @param node 0 if it is for no single node
     * @param afterMs from the beginning of the storm
     */
    public record Blow(Trouble trouble, int node, int afterMs, int forMs) {}

    /** @param synced true if the brokers acknowledge only records that a cut of power cannot take */
    public Storms(Layout layout, long seed, boolean synced) {
        this.layout = layout;
        destroyers = synced ? Set.of(Trouble.REPLACE_DISK) : Set.of(Trouble.REPLACE_DISK, Trouble.CUT_POWER_OF_BROKER);
        // The first draws of Random are alike for neighbouring seeds.
        random = new Random(new SplittableRandom(seed).nextLong());
        witnessBroker = anyOf(layout.brokers(), node -> true);
        witnessController = anyOf(layout.controllers(), node -> true);
    }

    public int witnessBroker() {
        return witnessBroker;
    }

    public int witnessController() {
        return witnessController;
    }

    public boolean isMortal(int node) {
        return node != witnessBroker && node != witnessController;
    }

    public List<Blow> next() {
        if (deck.isEmpty()) {
            deck.addAll(DEALT);
            Collections.shuffle(deck, random);
        }
        List<Blow> storm = new ArrayList<>();
        for (int wanted = 2 + random.nextInt(3); storm.size() < wanted && !deck.isEmpty(); ) {
            int node = victim(deck.get(0).victim, storm);
            if (node < 0 || destroyers.contains(deck.get(0)) && destroysACopy(storm)) {
                break;
            }
            storm.add(blow(deck.remove(0), node));
        }
        return storm;
    }

    /** Returns the last storms of a soak. Each is a cut of all power and one more trouble, but none of a disk, which needs power. */
    public List<List<Blow>> blackouts(long lengthMs) {
        List<Trouble> others =
                DEALT.stream().filter(trouble -> trouble.victim != Victim.DISK).toList();
        return Stream.generate(() -> others.get(random.nextInt(others.size())))
                .limit(Math.min(MOST_BLACKOUTS, 1 + lengthMs / BLACKOUT_EVERY_MS))
                .map(other -> List.of(blow(Trouble.CUT_ALL_POWER, 0), blow(other, victim(other.victim, List.of()))))
                .toList();
    }

    private Blow blow(Trouble trouble, int node) {
        return new Blow(trouble, node, random.nextInt(SPREAD_MS), random.nextInt(SHORTEST_MS, LONGEST_MS));
    }

    /** True if a broker loses records. Each record has only two sure copies, so one such trouble comes at a time. */
    public boolean destroysACopy(List<Blow> storm) {
        return storm.stream().anyMatch(blow -> destroyers.contains(blow.trouble));
    }

    /** Returns -1 if the storm has no such node left. */
    private int victim(Victim victim, List<Blow> storm) {
        Predicate<Integer> soundDisks = node -> !suffers(node, Victim.DISK, storm);
        Predicate<Integer> heard = node -> !suffers(node, Victim.SILENT_BROKER, storm);
        Predicate<Integer> powered = node -> !suffers(node, Victim.POWERLESS_BROKER, storm);
        return switch (victim) {
            case NONE -> 0;
            case MORTAL_BROKER -> anyOf(layout.brokers(), this::isMortal);
            case POWERLESS_BROKER -> anyOf(layout.brokers(), soundDisks.and(this::isMortal));
            case SILENT_BROKER -> anyOf(layout.brokers(), soundDisks.and(heard));
            case DISK -> anyOf(layout.brokers(), soundDisks.and(heard).and(powered));
            case MORTAL_CONTROLLER -> anyOf(layout.controllers(), this::isMortal);
            case CONTROLLER -> anyOf(layout.controllers(), node -> !suffers(node, Victim.CONTROLLER, storm));
        };
    }

    private static boolean suffers(int node, Victim victim, List<Blow> storm) {
        return storm.stream().anyMatch(blow -> blow.node == node && blow.trouble.victim == victim);
    }

    private int anyOf(List<Integer> nodes, Predicate<Integer> fits) {
        List<Integer> fitting = nodes.stream().filter(fits).toList();
        return fitting.isEmpty() ? -1 : fitting.get(random.nextInt(fitting.size()));
    }
}
