package io.tidemark.console.api;

import io.tidemark.broker.health.BrokerReport;
import io.tidemark.broker.health.WhyPage;
import io.tidemark.broker.health.charts.TrafficMeter;
import io.tidemark.console.cluster.OffsetLookup;
import io.tidemark.console.cluster.Survey;
import io.tidemark.console.cluster.User;
import io.tidemark.console.http.Request;
import io.tidemark.model.metadata.ClientImpact;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Ownership;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.ReplicaDisk;
import io.tidemark.model.metadata.Tiering;
import io.tidemark.model.metadata.TopicState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToDoubleFunction;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Serves the reads of {@code /api/v1/topics}: the list of topics, one topic, its partitions, and the replicas'
 * explanation of one partition's state. It joins this broker's metadata with sizes, rates and offsets from all brokers.
 */
record TopicApi(Sources sources) {
    /**
     * @param bytes of one replica of each partition; null if a leader has not reported
     * @param owner whose files define the topic; null for none
     * @param remoteBytes in the store of the cold tier; null unless the topic is tiered
     */
    record Row(
            String name,
            boolean internal,
            int replicas,
            Placement.Counts partitions,
            Long bytes,
            Long remoteBytes,
            TrafficMeter.Traffic traffic,
            String owner) {}

    record Detail(Row topic, boolean mayWrite, boolean mayDelete, boolean mayConfigure, boolean mayGrow) {}

    /** @param start and {@code end}: the log start offset and the high watermark; null without an answer of the leader */
    record Partition(int partition, Placement placement, String start, String end) {}

    /** @param role null if the broker has not answered */
    record Explanation(int broker, String role, String text) {}

    /**
     * @param impact on clients, or null
     * @param disks empty unless the user may describe the cluster
     */
    record Why(Placement placement, String impact, List<Explanation> brokers, List<ReplicaDisk> disks) {}

    Rows<Row> list(User user, Request request) {
        Map<Integer, BrokerReport> reports = sources.reports().take().answers();
        ToDoubleFunction<Row> weight = switch (request.oneOf("sort", "name", "partitions", "bytes", "in", "out")) {
            case "partitions" -> row -> row.partitions().all();
            case "bytes" -> row -> row.bytes() == null ? -1 : row.bytes();
            case "in" -> row -> row.traffic().in();
            case "out" -> row -> row.traffic().out();
            default -> row -> 0;
        };
        return Rows.matching(
                request,
                user.topicsOf(user.image()).stream()
                        .map(topic -> row(user.image(), topic, reports))
                        .sorted(Comparator.comparingDouble(weight).reversed()),
                Row::name);
    }

    Detail one(User user, Request request) {
        TopicState topic = named(user, request);
        return new Detail(
                row(user.image(), topic, sources.reports().take().answers()),
                user.couldUse(AclOperation.WRITE, topic.name()),
                user.couldUse(AclOperation.DELETE, topic.name()),
                user.couldUse(AclOperation.ALTER_CONFIGS, topic.name()),
                user.couldUse(AclOperation.ALTER, topic.name()));
    }

    private static Row row(ClusterImage image, TopicState topic, Map<Integer, BrokerReport> reports) {
        long bytes = 0;
        TrafficMeter.Traffic traffic = TrafficMeter.Traffic.NONE;
        for (BrokerReport report : reports.values()) {
            bytes += report.ledBytes().getOrDefault(topic.name(), 0L);
            traffic = traffic.plus(report.rates().getOrDefault(topic.name(), TrafficMeter.Traffic.NONE));
        }
        boolean reported = topic.partitions().stream().allMatch(state -> reports.containsKey(state.leader()));
        return new Row(
                topic.name(),
                Topic.isInternal(topic.name()),
                topic.partitions().isEmpty() ? 0 : topic.partition(0).targetReplicas(),
                Placement.Counts.of(List.of(topic)),
                reported ? bytes : null,
                Tiering.covers(image, topic.name())
                        ? topic.partitions().stream()
                                .mapToLong(state ->
                                        image.tier().pointer(state.id()).sizeBytes())
                                .sum()
                        : null,
                traffic,
                Ownership.ownerOf(image, topic).orElse(null));
    }

    /** Partitions with a problem come first. */
    Rows<Partition> partitions(User user, Request request) {
        TopicState topic = named(user, request);
        Rows<Integer> page = Rows.matching(
                request,
                topic.partitions().stream()
                        .sorted(Comparator.comparing(Placement.Health::of))
                        .map(state -> state.id().partition()),
                String::valueOf);
        OffsetLookup offsets = new OffsetLookup(sources.kafka(), user, topic, (partition, why) -> {});
        Map<Integer, Long> starts = offsets.starts(page.rows());
        Map<Integer, Long> ends = offsets.ends(starts.keySet(), IsolationLevel.READ_UNCOMMITTED);
        return page.map(number -> new Partition(
                number,
                Placement.of(topic.partition(number)),
                Objects.toString(starts.get(number), null),
                Objects.toString(ends.get(number), null)));
    }

    /** Asks the replicas, the leader first. */
    Why why(User user, Request request) {
        TopicState topic = named(user, request);
        PartitionState state = Placement.find(topic, request.numberAt(3, "the partition", Integer.MAX_VALUE));
        Survey.Result<WhyPage.Told> told = sources.ask(
                state.replicas(),
                WhyPage.QUESTION,
                new WhyPage.Wanted(
                        topic.name(),
                        state.id().partition(),
                        user.seesCluster(),
                        user.seesCluster() && user.seesEverything(),
                        request.zone().getId()));
        List<Explanation> brokers = new ArrayList<>();
        told.answers()
                .forEach((broker, answer) -> brokers.add(new Explanation(
                        broker,
                        answer.role(),
                        answer.words(
                                id -> user.sees(ResourceType.TRANSACTIONAL_ID, id),
                                group -> user.sees(ResourceType.GROUP, group)))));
        told.silent().forEach((broker, why) -> brokers.add(new Explanation(broker, null, why)));
        brokers.sort(Comparator.comparing(one -> one.broker() != state.leader()));
        return new Why(
                Placement.of(state),
                ClientImpact.of(state, sources.absences(user, request))
                        .map(ClientImpact::words)
                        .orElse(null),
                brokers,
                user.seesCluster() ? ReplicaDisk.of(user.image(), state) : List.of());
    }

    private static TopicState named(User user, Request request) {
        return user.needTopic(AclOperation.DESCRIBE, request.path().get(1));
    }
}
