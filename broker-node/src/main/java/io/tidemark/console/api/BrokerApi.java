package io.tidemark.console.api;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Maps;
import com.google.common.collect.Multiset;
import io.tidemark.broker.health.BrokerReport;
import io.tidemark.broker.health.charts.TrafficMeter;
import io.tidemark.config.HostPort;
import io.tidemark.console.cluster.ControllerWatch;
import io.tidemark.console.cluster.User;
import io.tidemark.console.http.Refusal;
import io.tidemark.console.http.Request;
import io.tidemark.model.metadata.Absences;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Departure;
import io.tidemark.model.metadata.DiskUse;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.node.NodeFacts;
import io.tidemark.quorum.status.Diagnosis;
import io.tidemark.quorum.status.RackForecast;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclOperation;

/**
 * Serves {@code /api/v1/brokers}: lists the brokers and controllers. It joins the cluster's metadata with the load that
 * each broker reports. The user needs Describe on the cluster.
 */
record BrokerApi(Sources sources) {
    /**
     * A broker according to an image.
     *
     * @param why and {@code sinceMs}: how and when it left the service; null if it has not, or that is unknown
     */
    record Standing(
            int id,
            String rack,
            String address,
            String state,
            String why,
            Long sinceMs,
            int leaders,
            int replicas,
            int movesIn,
            int movesOut) {}

    /** The figures that a broker reports; -1 where it does not know one, and null for an unknown commit. */
    record Load(
            String version,
            String commit,
            long uptimeMs,
            long dataBytes,
            long diskFreeBytes,
            long diskBytes,
            TrafficMeter.Traffic traffic) {}

    /**
     * @param load null if the broker does not answer
     * @param disks empty for a broker with one plain directory
     * @param version also of the releases that report no number or no load; null if unknown
     */
    record Row(Standing broker, Load load, boolean retiring, List<DiskUse> disks, String version) {}

    record Nodes(List<Row> brokers, List<ControllerWatch.Member> controllers, int metadataLevel) {}

    record Partition(String topic, int partition, Placement placement) {}

    Nodes nodes(User user, Request request) {
        user.needOnCluster(AclOperation.DESCRIBE);
        sources.controllers().send();
        Map<Integer, BrokerReport> reports = sources.reports().take().answers();
        Map<Integer, Load> loads = Maps.transformValues(reports, BrokerApi::load);
        Map<Integer, NodeFacts> facts = Maps.transformValues(reports, BrokerReport::facts);
        List<Row> rows = standings(
                        user.image(),
                        sources.absences(user, request),
                        user.image().topics().values(),
                        user.caller().listener())
                .stream()
                .map(broker -> new Row(
                        broker,
                        loads.get(broker.id()),
                        user.image().retiring().contains(broker.id()),
                        DiskUse.of(user.image(), broker.id()),
                        facts.containsKey(broker.id()) ? facts.get(broker.id()).version() : null))
                .toList();
        return new Nodes(rows, sources.controllers().members(), user.image().level());
    }

    /** Says what the loss of each rack would cost. It covers all topics, and names those that the user may see. */
    RackForecast racks(User user, Request request) {
        user.needOnCluster(AclOperation.DESCRIBE);
        Map<Integer, Boolean> live = sources.controllers().members().stream()
                .collect(Collectors.toMap(
                        ControllerWatch.Member::id,
                        member -> Set.of("active", "follower").contains(member.state())));
        return RackForecast.of(user.image(), user.image().topics().values(), live, user::topic);
    }

    /** Lists the partitions with a replica on one broker: first those with a problem, then those that it leads. */
    Rows<Partition> partitions(User user, Request request) {
        user.needOnCluster(AclOperation.DESCRIBE);
        int id = (int) request.numberAt(1, "the broker", Integer.MAX_VALUE);
        if (user.image().broker(id) == null) {
            throw new Refusal(404, "broker " + id + " is not registered");
        }
        return Rows.matching(
                request,
                user.topicsOf(user.image()).stream()
                        .flatMap(topic -> topic.partitions().stream()
                                .filter(state -> state.replicas().contains(id))
                                .map(state ->
                                        new Partition(topic.name(), state.id().partition(), Placement.of(state))))
                        .sorted(Comparator.comparing(
                                        (Partition row) -> row.placement().health())
                                .thenComparing(
                                        row -> !Objects.equals(row.placement().leader(), id))),
                row -> row.topic() + "-" + row.partition());
    }

    private static Load load(BrokerReport report) {
        NodeFacts facts = report.facts();
        return new Load(
                facts.version(),
                facts.commit(),
                facts.uptimeMs(),
                facts.dataBytes(),
                facts.diskFreeBytes(),
                facts.diskBytes(),
                Sources.traffic(List.of(report), any -> true));
    }

    /** Counts the partitions of these topics only. */
    static List<Standing> standings(
            ClusterImage image, Absences absences, Collection<TopicState> topics, String listener) {
        Multiset<Integer> leaders = HashMultiset.create();
        Multiset<Integer> replicas = HashMultiset.create();
        Multiset<Integer> adding = HashMultiset.create();
        Multiset<Integer> removing = HashMultiset.create();
        topics.forEach(topic -> topic.partitions().forEach(state -> {
            leaders.add(state.leader());
            replicas.addAll(state.replicas());
            adding.addAll(state.adding());
            removing.addAll(state.removing());
        }));
        List<Standing> standings = new ArrayList<>();
        new TreeMap<>(image.brokers()).forEach((id, broker) -> {
            Departure left = absences.departure(id);
            Endpoint at = broker.endpoint(listener) == null ? broker.interBrokerEndpoint() : broker.endpoint(listener);
            standings.add(new Standing(
                    id,
                    broker.rack(),
                    at == null ? "" : new HostPort(at.host(), at.port()).toString(),
                    Diagnosis.state(broker, left),
                    broker.active() ? null : absences.state(id),
                    left == null ? null : left.timeMs(),
                    leaders.count(id),
                    replicas.count(id),
                    adding.count(id),
                    removing.count(id)));
        });
        return standings;
    }
}
