package io.tidemark.quorum.status;

import com.google.common.math.LongMath;
import io.tidemark.model.Quantities;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.RackSettings;
import io.tidemark.model.metadata.TopicState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Says for each rack what its loss would cost, now and at the worst that the settings allow (RK10). {@code tidemark cluster
 * racks}, the console, {@code health} and {@code cluster check} all show this. It assumes producers with acks=all, and
 * that no waiver runs at the worst.
 *
 * @param notes what the forecast cannot know, a sentence each
 */
public record RackForecast(List<Row> racks, List<String> notes) {
    /** The default session of a broker, and the time to elect a controller and leaders. */
    private static final long FAILOVER_MS = 4_000;

    /**
     * Says whether the loss of a rack would cost records, and whether it would stop or pause the writes.
     *
     * @param pauseMs about how long writes wait if they go on by themselves; otherwise 0
     */
    public record Outcome(boolean losesRecords, boolean stopsWrites, long pauseMs) {}

    /**
     * One cost that some topics share, or that of the controllers.
     *
     * @param lasting false if it follows only from the present state of the nodes
     * @param topics in alphabetical order; empty for the controllers
     * @param text the cost, its cause and its remedy
     */
    public record Risk(boolean losesRecords, boolean lasting, List<String> topics, String text) {}

    /** @param lines the answer to "if it is lost", in words */
    public record Row(
            String rack,
            List<Integer> brokers,
            List<Integer> controllers,
            Outcome now,
            Outcome worst,
            List<Risk> risks,
            List<String> lines) {}

    /** Returns about how long writes wait if they need a waiver. */
    static long pauseMs(long waiveMs) {
        return LongMath.saturatedAdd(FAILOVER_MS, Math.max(0, waiveMs));
    }

    /** True if every node has a rack, and the loss of no rack loses a record or stops a write. */
    public boolean safe() {
        return notes.isEmpty() && racks.stream().allMatch(row -> row.risks().isEmpty());
    }

    /** @param controllers the members of the quorum, each with true if it is live */
    public static RackForecast of(
            ClusterImage image, Collection<TopicState> topics, Map<Integer, Boolean> controllers) {
        return of(image, topics, controllers, _ -> true);
    }

    /** @param named accepts the topics whose names the reader may see; the others count too */
    public static RackForecast of(
            ClusterImage image,
            Collection<TopicState> topics,
            Map<Integer, Boolean> controllers,
            Predicate<String> named) {
        Map<String, Loss> losses = new TreeMap<>(Comparator.comparing(image.racks()::key));
        Map<Integer, Loss> ofBrokers = new HashMap<>();
        List<Integer> unplaced = new ArrayList<>();
        for (BrokerState broker : new TreeMap<>(image.brokers()).values()) {
            String rack = image.racks().named(broker.id());
            if (rack.isEmpty()) {
                unplaced.add(broker.id());
            } else {
                Loss loss = losses.computeIfAbsent(rack, Loss::new);
                loss.brokers.add(broker.id());
                ofBrokers.put(broker.id(), loss);
                loss.hasLiveBroker |= !broker.fenced();
            }
        }
        for (int id : new TreeSet<>(controllers.keySet())) {
            String rack = image.rackOfController(id);
            (rack.isEmpty() ? unplaced : losses.computeIfAbsent(rack, Loss::new).controllers).add(id);
        }
        if (losses.isEmpty()) {
            return new RackForecast(List.of(), List.of("no node has a broker.rack; see docs/operating/sites.md"));
        }
        for (TopicState topic : topics) {
            long waiveMs = RackSettings.waiveMs(image, topic.name());
            for (PartitionState state : topic.partitions()) {
                state.replicas().stream()
                        .map(ofBrokers::get)
                        .filter(Objects::nonNull)
                        .distinct()
                        .forEach(loss -> loss.add(image, topic.name(), state, waiveMs));
            }
        }
        List<String> notes = unplaced.isEmpty()
                ? List.of()
                : List.of("the nodes " + new TreeSet<>(unplaced) + " have reported no rack, so they count as surviving"
                        + " every loss; set their broker.rack");
        return new RackForecast(
                losses.values().stream()
                        .map(loss -> loss.row(controllers, named))
                        .toList(),
                notes);
    }

    /** Collects the costs of losing one rack. */
    private static final class Loss {
        private final String rack;
        private final List<Integer> brokers = new ArrayList<>();
        private final List<Integer> controllers = new ArrayList<>();
        /** The topics that have each cost, with one of their partitions that has it. */
        private final Map<RackCost, TreeMap<String, PartitionState>> costs = new EnumMap<>(RackCost.class);

        private boolean hasLiveBroker;
        private long pauseNowMs;
        private long pauseAtWorstMs;

        Loss(String rack) {
            this.rack = rack;
        }

        void add(ClusterImage image, String topic, PartitionState state, long waiveMs) {
            Predicate<Integer> lost = brokers::contains;
            Predicate<Integer> live = id -> image.broker(id) != null
                    && image.broker(id).active()
                    && !image.disks().isOffline(id, state.id());
            for (RackCost cost : RackCost.of(state, lost, live, waiveMs != RackSettings.NEVER)) {
                costs.computeIfAbsent(cost, first -> new TreeMap<>()).putIfAbsent(topic, state);
            }
            List<Integer> outside =
                    state.target().stream().filter(lost.negate()).toList();
            long waitMs = pauseMs(waiveMs);
            pauseAtWorstMs =
                    Math.max(pauseAtWorstMs, state.racks().withWaiver(0, 0).isLackedBy(outside) ? waitMs : FAILOVER_MS);
            if (state.isr().stream().anyMatch(lost)) {
                boolean waits =
                        state.racks().isLackedBy(outside.stream().filter(live).toList());
                pauseNowMs = Math.max(pauseNowMs, waits ? waitMs : FAILOVER_MS);
            }
        }

        Row row(Map<Integer, Boolean> members, Predicate<String> named) {
            List<Risk> risks = new ArrayList<>();
            costs.forEach((cost, topics) -> {
                List<String> names = topics.keySet().stream().filter(named).toList();
                int more = topics.size() - 1;
                String where = names.isEmpty()
                        ? Quantities.count(topics.size(), "topic") + " that you may not describe"
                        : names.getFirst() + (more == 0 ? "" : " and " + Quantities.count(more, "more topic"));
                PartitionState example = topics.get(names.isEmpty() ? topics.firstKey() : names.getFirst());
                String text = cost.headline + " in " + where + ": " + cost.words(rack, example);
                risks.add(new Risk(cost.losesRecords, cost.lasting, names, text));
            });
            ofControllers(members).ifPresent(risks::add);
            boolean losesNow = costs.containsKey(RackCost.ALL_REPLICAS) || costs.containsKey(RackCost.ONLY_COPIES);
            boolean stops = losesNow || risks.stream().anyMatch(risk -> !risk.losesRecords());
            boolean loses = risks.stream().anyMatch(Risk::losesRecords);
            Outcome now = new Outcome(losesNow, stops, stops ? 0 : pauseNowMs);
            Outcome worst = new Outcome(loses, stops, stops ? 0 : pauseAtWorstMs);
            List<String> lines = new ArrayList<>(risks.stream().map(Risk::text).toList());
            if (risks.isEmpty()) {
                lines.add(
                        pauseNowMs == 0
                                ? withoutEffect()
                                : "no record is lost; writes pause for about " + Quantities.time(pauseNowMs));
            } else if (!loses) {
                lines.add(0, "no record is lost");
            }
            return new Row(rack, brokers, controllers, now, worst, risks, lines);
        }

        private String withoutEffect() {
            if (brokers.isEmpty()) {
                return "nothing happens";
            }
            return hasLiveBroker
                    ? "nothing happens, because no ISR has a member there"
                    : "its brokers are down already; 'tidemark cluster health' shows the effect";
        }

        private Optional<Risk> ofControllers(Map<Integer, Boolean> members) {
            int needed = members.size() / 2 + 1;
            int left = members.size() - controllers.size();
            long live = members.keySet().stream()
                    .filter(id -> members.get(id) && !controllers.contains(id))
                    .count();
            if (members.isEmpty() || live >= needed) {
                return Optional.empty();
            }
            String text = left < needed
                    ? "ELECTIONS STOP: " + left + " of " + members.size()
                            + " controllers remain; spread them over three places"
                    : "ELECTIONS WOULD STOP NOW: " + live + " of " + members.size()
                            + " controllers would be live; start the others";
            return Optional.of(new Risk(false, left < needed, List.of(), text));
        }
    }
}
