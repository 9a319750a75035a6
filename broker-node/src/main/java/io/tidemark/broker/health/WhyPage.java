package io.tidemark.broker.health;

import com.google.common.collect.Maps;
import io.tidemark.broker.core.transaction.Answer;
import io.tidemark.broker.core.transaction.TransactionPartition;
import io.tidemark.broker.net.relay.Question;
import io.tidemark.broker.net.relay.QuestionId;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.partition.loop.OnLoops;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.Absences;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Departures;
import io.tidemark.model.metadata.DiskProblems;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.PartitionText;
import io.tidemark.model.metadata.PossibleLoss;
import io.tidemark.model.metadata.ReplicaDisk;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.node.Page;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * {@code /why?topic=T&partition=N[&format=json]}: explains the state of a partition as this broker knows it (B11). The
 * header {@link #ROLE} has the state in one word: leader, follower, idle, opening, failed, offline, none or
 * unknown.
 */
public final class WhyPage implements Page {
    public static final String PATH = "/why";
    public static final String ROLE = "Tidemark-Role";

    public static final Question<Wanted, Told> QUESTION = new Question<>(QuestionId.WHY, Wanted.class, Told.class);

    /**
     * @param ofBrokers false to omit how brokers have left, and the state of this one's machine and files
     * @param ofClients false to omit the slow requests, whose causes may name clients and quotas
     * @param zone of the times in the text; null for that of this broker
     */
    public record Wanted(String topic, int partition, boolean ofBrokers, boolean ofClients, String zone) {}

    /** The text of the page, in the parts that need different rights: by transactional id, and by share group. */
    public record Told(String role, String text, Map<String, String> transactions, Map<String, String> shareGroups) {
        /** Joins the parts that the reader may see. */
        public String words(Predicate<String> transactionalId, Predicate<String> group) {
            return text
                    + String.join(
                            "",
                            Maps.filterKeys(transactions, transactionalId::test).values())
                    + String.join("", Maps.filterKeys(shareGroups, group::test).values());
        }
    }

    private static final String OFFLINE = "offline";
    private static final long PATIENCE_MS = 5_000;

    private final int brokerId;
    private final Supplier<ClusterImage> image;
    private final Partitions partitions;
    private final Departures departures;
    private final SlowMachine machine;
    private final CoordinatorWatch coordinators;
    private final QueueWatch queues;
    private final SetAsideReport setAside;

    /** Returns a sentence about the partition's slow requests of the last minute, if this broker has had any. */
    private final Function<LogName, Optional<String>> slowRequests;

    /** @param departures as far as this broker has received the entries about them */
    public WhyPage(
            int brokerId,
            Supplier<ClusterImage> image,
            Partitions partitions,
            Departures departures,
            SlowMachine machine,
            CoordinatorWatch coordinators,
            QueueWatch queues,
            SetAsideReport setAside,
            Function<LogName, Optional<String>> slowRequests) {
        this.slowRequests = slowRequests;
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
        if ("json".equals(query.get("format"))) {
            return json(topic, partition);
        }
        Told told = tell(new Wanted(topic, partition, true, true, null));
        return Answer.text(told.role().equals("unknown") ? 404 : 200, told.words(any -> true, any -> true))
                .with(ROLE, told.role());
    }

    private Answer json(String topic, int partition) {
        ClusterImage cluster = image.get();
        PartitionState state = find(cluster, topic, partition);
        if (state == null) {
            return Answer.json(404, ExplanationJson.unknown(topic, partition, brokerId))
                    .with(ROLE, "unknown");
        }
        Standing standing = standing(state.id());
        Map<String, Object> facts = facts(topic, state, standing, departures.in(cluster));
        facts.put(
                "coordinates",
                coordinated(topic, state).stream()
                        .map(CoordinatedTransaction::json)
                        .toList());
        slowRequests.apply(new LogName(topic, partition)).ifPresent(line -> facts.put("slowRequests", line));
        facts.put("setAside", setAside.json(new LogName(topic, partition)));
        facts.put(
                "possibleLosses",
                losses(cluster, topic, state).map(PossibleLoss::json).toList());
        facts.put(
                "shareGroups",
                queues.of(state.id(), PATIENCE_MS).stream()
                        .map(QueueExplanation::json)
                        .toList());
        Optional<ReplicaDisk> disk = ReplicaDisk.of(cluster, brokerId, state.id());
        disk.ifPresent(known -> facts.put("disk", known.json()));
        String role = role(standing, disk);
        if (role.equals(OFFLINE)) {
            facts.put("role", role);
        }
        return Answer.json(200, facts).with(ROLE, role);
    }

    public Told tell(Wanted wanted) {
        ClusterImage cluster = image.get();
        PartitionState state = find(cluster, wanted.topic(), wanted.partition());
        String name = wanted.topic() + "-" + wanted.partition();
        if (state == null) {
            return new Told(
                    "unknown",
                    name + " on broker " + brokerId + ": the partition is not in its metadata\n",
                    Map.of(),
                    Map.of());
        }
        Standing standing = standing(state.id());
        ZoneId zone = wanted.zone() == null ? ZoneId.systemDefault() : ZoneId.of(wanted.zone());
        Map<String, String> transactions = new LinkedHashMap<>();
        coordinated(wanted.topic(), state)
                .forEach(one -> transactions.put(one.id(), "  as coordinator: " + one.words() + "\n"));
        Map<String, String> groups = new LinkedHashMap<>();
        queues.of(state.id(), PATIENCE_MS)
                .forEach(queue -> groups.put(queue.view().group(), indented(queue.words())));
        Optional<ReplicaDisk> disk = ReplicaDisk.of(cluster, brokerId, state.id());
        String role = role(standing, disk);
        String text = role.equals(OFFLINE)
                ? name + " on broker " + brokerId + ": its disk is offline; " + PartitionText.of(state) + "\n"
                : words(
                        name,
                        state,
                        standing,
                        wanted.ofBrokers()
                                ? departures.in(cluster, zone)
                                : new Absences(cluster, Map.of(), ZoneOffset.UTC));
        if (standing != null && standing.tier() != null) {
            text += indented(standing.tier().words(wanted.ofBrokers()));
        }
        text += indented(losses(cluster, wanted.topic(), state)
                .map(loss -> loss.words(zone))
                .toList());
        if (wanted.ofBrokers()) {
            text += indented(disk.map(known -> where(known, cluster)).stream().toList())
                    + indented(standing == null ? List.of() : machine.warnings())
                    + indented(setAside.words(new LogName(wanted.topic(), wanted.partition())));
        }
        if (wanted.ofClients()) {
            text += indented(slowRequests.apply(new LogName(wanted.topic(), wanted.partition())).stream()
                    .toList());
        }
        return new Told(role, text, transactions, groups);
    }

    private static PartitionState find(ClusterImage cluster, String topic, int partition) {
        TopicState known = cluster.topic(topic);
        return known == null ? null : known.partition(partition);
    }

    private static Stream<PossibleLoss> losses(ClusterImage cluster, String topic, PartitionState state) {
        return cluster.losses().of(state.id()).stream().map(notice -> PossibleLoss.of(topic, notice));
    }

    private List<CoordinatedTransaction> coordinated(String topic, PartitionState state) {
        return coordinators.with(new TransactionPartition(topic, state.id()), PATIENCE_MS);
    }

    private String where(ReplicaDisk disk, ClusterImage cluster) {
        return disk.words()
                + (disk.offline() ? ". " + new DiskProblems(cluster, brokerId).remedy(disk.offlineDisk()) : "");
    }

    private static String role(Standing standing, Optional<ReplicaDisk> disk) {
        return standing != null
                ? standing.role()
                : disk.filter(ReplicaDisk::offline).isPresent() ? OFFLINE : "none";
    }

    private static String indented(List<String> lines) {
        return lines.stream().map(line -> "  " + line + "\n").collect(Collectors.joining());
    }

    private Map<String, Object> facts(String topic, PartitionState state, Standing standing, Absences absences) {
        int partition = state.id().partition();
        if (standing == null) {
            return ExplanationJson.notHosted(topic, partition, brokerId, state);
        }
        Map<String, Object> facts = ExplanationJson.of(topic, partition, brokerId, standing, absences);
        facts.put("slowBy", machine.warnings());
        if (standing.tier() != null) {
            facts.put("tier", standing.tier().json());
        }
        facts.put("mirror", MirrorText.json(standing.mirror()));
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
        return text + indented(MirrorText.words(standing.mirror()));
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
