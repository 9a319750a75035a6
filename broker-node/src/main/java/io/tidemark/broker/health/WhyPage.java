package io.tidemark.broker.health;

import io.tidemark.broker.core.transaction.Answer;
import io.tidemark.broker.core.transaction.TransactionPartition;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.partition.loop.OnLoops;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.Absences;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Departures;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.PartitionText;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.node.Page;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * {@code /why?topic=T&partition=N[&format=json]}: explains the state of a partition as this broker knows it (B11). The
 * header {@link #ROLE} has the state in one word: leader, follower, idle, opening, failed, none or unknown.
 */
public final class WhyPage implements Page {
    public static final String PATH = "/why";
    public static final String ROLE = "Tidemark-Role";

    private static final long PATIENCE_MS = 5_000;

    private final int brokerId;
    private final Supplier<ClusterImage> image;
    private final Partitions partitions;
    private final Departures departures;
    private final SlowMachine machine;
    private final CoordinatorWatch coordinators;
    private final QueueWatch queues;
    private final SetAsideReport setAside;

    /** @param departures as far as this broker has received the entries about them */
    public WhyPage(
            int brokerId,
            Supplier<ClusterImage> image,
            Partitions partitions,
            Departures departures,
            SlowMachine machine,
            CoordinatorWatch coordinators,
            QueueWatch queues,
            SetAsideReport setAside) {
        this.queues = queues;
        this.setAside = setAside;
        this.coordinators = coordinators;
        this.machine = machine;
        this.brokerId = brokerId;
        this.image = image;
        this.partitions = partitions;
        this.departures = departures;
    }

    @Override
    public Answer answer(Map<String, String> query) {
        String topic = query.getOrDefault("topic", "");
        int partition = number(query.get("partition"));
        if (topic.isEmpty() || partition < 0) {
            return Answer.text(400, "usage: " + PATH + "?topic=TOPIC&partition=NUMBER[&format=json]\n");
        }
        boolean json = "json".equals(query.get("format"));
        ClusterImage cluster = image.get();
        TopicState known = cluster.topic(topic);
        PartitionState state = known == null ? null : known.partition(partition);
        String name = topic + "-" + partition;
        if (state == null) {
            return (json
                            ? Answer.json(404, ExplanationJson.unknown(topic, partition, brokerId))
                            : Answer.text(
                                    404, name + " on broker " + brokerId + ": the partition is not in its metadata\n"))
                    .with(ROLE, "unknown");
        }
        Standing standing = standing(state.id());
        List<CoordinatedTransaction> coordinated =
                coordinators.with(new TransactionPartition(topic, state.id()), PATIENCE_MS);
        List<QueueExplanation> shared = queues.of(state.id(), PATIENCE_MS);
        String role = standing == null ? "none" : standing.role();
        if (json) {
            Map<String, Object> facts = facts(topic, state, standing, departures.in(cluster));
            facts.put(
                    "coordinates",
                    coordinated.stream().map(CoordinatedTransaction::json).toList());
            facts.put("setAside", setAside.json(new LogName(topic, partition)));
            facts.put("shareGroups", shared.stream().map(QueueExplanation::json).toList());
            return Answer.json(200, facts).with(ROLE, role);
        }
        StringBuilder text = new StringBuilder(words(name, state, standing, departures.in(cluster)));
        setAside.words(new LogName(topic, partition))
                .forEach(line -> text.append("  ").append(line).append('\n'));
        coordinated.forEach(
                one -> text.append("  as coordinator: ").append(one.words()).append('\n'));
        shared.forEach(group ->
                group.words().forEach(line -> text.append("  ").append(line).append('\n')));
        return Answer.text(200, text.toString()).with(ROLE, role);
    }

    private Map<String, Object> facts(String topic, PartitionState state, Standing standing, Absences absences) {
        int partition = state.id().partition();
        if (standing == null) {
            return ExplanationJson.notHosted(topic, partition, brokerId, state);
        }
        Map<String, Object> facts = ExplanationJson.of(topic, partition, brokerId, standing, absences);
        facts.put("slowBy", machine.warnings());
        return facts;
    }

    private String words(String name, PartitionState state, Standing standing, Absences absences) {
        if (standing == null) {
            return name + " on broker " + brokerId + ": no replica here; " + PartitionText.of(state) + "\n";
        }
        StringBuilder text = new StringBuilder(ExplanationText.of(name, brokerId, standing, absences));
        if (standing.unstable() != null) {
            text.append("  ").append(coordinators.words(standing.unstable())).append('\n');
        }
        machine.warnings().forEach(line -> text.append("  ").append(line).append('\n'));
        return text.toString();
    }

    /** Returns null if this broker has no replica of the partition. */
    private Standing standing(PartitionId id) {
        List<PartitionLoop> home = List.of(partitions.loopOf(id));
        return OnLoops.ask(
                        home,
                        loop -> {
                            PartitionHost host = loop.host(id);
                            return Optional.ofNullable(host).map(found -> Standing.of(found, loop.now()));
                        },
                        PATIENCE_MS)
                .get(0)
                .orElse(null);
    }

    private static int number(String text) {
        try {
            return text == null ? -1 : Integer.parseInt(text);
        } catch (NumberFormatException e) {
            return -1;
        }
    }
}
