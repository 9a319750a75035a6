package io.tidemark.quorum.status;

import io.tidemark.config.HostPort;
import io.tidemark.model.codec.Json;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.Departure;
import io.tidemark.model.metadata.DiskUse;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.model.metadata.PossibleLoss;
import io.tidemark.node.NodeFacts;
import io.tidemark.quorum.status.ClusterStatus.Controller;
import io.tidemark.quorum.status.ClusterStatus.Partition;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Formats a cluster's status as JSON: the same data as the text, under names that do not change. */
final class StatusJson {
    private StatusJson() {}

    static String of(ClusterStatus status) {
        return of(status, status.warnings());
    }

    static String of(ClusterStatus status, List<String> warnings) {
        Map<String, Object> root = new LinkedHashMap<>();
        List<String> problems = status.problems();
        root.put("healthy", problems.isEmpty());
        root.put("problems", problems);
        root.put("leader", status.leaderId());
        root.put(
                "controllers",
                status.controllers().stream()
                        .map(controller -> {
                            Map<String, Object> row = of(controller);
                            facts(status.version(controller), status.facts().get(controller.id()), row);
                            return row;
                        })
                        .toList());
        root.put(
                "brokers",
                status.brokers().stream().map(broker -> of(broker, status)).toList());
        root.put("topics", status.image() == null ? 0 : status.image().topics().size());
        root.put("partitions", status.partitions().size());
        root.put("impacts", status.impacts().stream().map(StatusJson::of).toList());
        root.put("moves", status.moves().stream().map(StatusJson::of).toList());
        PartitionCounts counts = status.counts();
        root.put("underReplicated", partitions(counts.underReplicated()));
        root.put("underMinIsr", partitions(counts.underMinIsr()));
        root.put("atMinIsr", partitions(counts.atMinIsr()));
        root.put("offline", partitions(counts.offline()));
        root.put("elrOnly", partitions(counts.elrOnly()));
        root.put("allReplicasDown", partitions(counts.allReplicasDown()));
        root.put("leaderSilent", partitions(counts.leaderSilent()));
        root.put(
                "possibleLosses",
                status.losses().stream().map(PossibleLoss::json).toList());
        root.put("warnings", warnings);
        root.put("nodes", status.nodes().stream().map(StatusJson::of).toList());
        status.backups().json().ifPresent(last -> root.put("lastBackup", last));
        return Json.of(root);
    }

    private static Map<String, Object> of(Controller controller) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("id", controller.id());
        row.put("address", controller.address());
        row.put("reachable", controller.reachable());
        row.put("leader", controller.leads());
        if (controller.reachable()) {
            row.put("term", controller.answer().term());
            row.put("applied", controller.answer().appliedIndex());
            row.put("lag", controller.lag());
            row.put("voidEntries", controller.answer().voidEntries());
            row.put("digest", String.format("%016x", controller.answer().digest()));
        } else {
            row.put("problem", controller.problem());
        }
        return row;
    }

    private static Map<String, Object> of(NodeAnswer node) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("id", node.id());
        row.put("address", node.address());
        row.put("answered", node.answered());
        row.put("ready", node.ready());
        row.put("problems", node.problems());
        row.put("guarded", node.guarded());
        return row;
    }

    /** Adds the node's version if it is known, and its facts if it was asked and has answered. */
    private static void facts(String version, NodeFacts facts, Map<String, Object> row) {
        if (version != null) {
            row.put("version", version);
        }
        if (facts != null) {
            row.put("uptimeMs", facts.uptimeMs());
            row.put("dataBytes", known(facts.dataBytes()));
            row.put("diskFreeBytes", known(facts.diskFreeBytes()));
            row.put("diskBytes", known(facts.diskBytes()));
            row.put("commit", facts.commit());
        }
    }

    private static Long known(long number) {
        return number == NodeFacts.UNKNOWN ? null : number;
    }

    private static Map<String, Object> of(ImpactGroup group) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("refused", group.impact().kind().name().toLowerCase(Locale.ROOT).replace('_', '-'));
        row.put("why", group.impact().why());
        row.put("partitions", group.partitions().stream().map(Partition::name).toList());
        return row;
    }

    private static Map<String, Object> of(Move move) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("topic", move.partition().topic());
        row.put("partition", move.partition().state().id().partition());
        row.put("removing", move.partition().state().removing());
        row.put("adding", move.partition().state().adding());
        row.put("throttled", move.throttled());
        row.put("copies", move.copies().stream().map(StatusJson::of).toList());
        return row;
    }

    private static Map<String, Object> of(NodeFacts.Copy copy) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("broker", copy.broker());
        row.put("copied", copy.copied());
        row.put("records", copy.records());
        return row;
    }

    private static Map<String, Object> of(BrokerState broker, ClusterStatus status) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("id", broker.id());
        row.put("epoch", broker.epoch());
        row.put("fenced", broker.fenced());
        row.put("shuttingDown", broker.shuttingDown());
        Departure departure = status.absences().departure(broker.id());
        if (departure != null) {
            row.put("left", departure.how().name().toLowerCase(Locale.ROOT).replace('_', '-'));
            row.put("leftMs", departure.timeMs());
            row.put("leftReason", departure.reason());
        }
        row.put("fastPathOff", status.fastPathOff().get(broker.id()));
        Endpoint health = broker.endpoint(Endpoint.HEALTH);
        row.put("healthAddress", health == null ? null : new HostPort(health.host(), health.port()).toString());
        row.put("leaders", status.ledBy(broker.id()));
        row.put("replicas", status.image().partitionsOf(broker.id()).size());
        facts(status.version(broker), status.facts().get(broker.id()), row);
        List<DiskUse> disks = DiskUse.of(status.image(), broker.id());
        if (!disks.isEmpty()) {
            row.put("disks", disks.stream().map(DiskUse::json).toList());
        }
        row.put(
                "endpoints",
                Endpoint.listeners(broker.endpoints()).stream()
                        .map(endpoint -> endpoint.listener() + "://" + endpoint.host() + ":" + endpoint.port())
                        .toList());
        return row;
    }

    static List<Map<String, Object>> partitions(List<Partition> partitions) {
        return partitions.stream().map(StatusJson::of).toList();
    }

    static Map<String, Object> of(Partition partition) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("topic", partition.topic());
        row.put("partition", partition.state().id().partition());
        row.put("leader", partition.state().leader());
        row.put("leaderEpoch", partition.state().leaderEpoch());
        row.put("partitionEpoch", partition.state().partitionEpoch());
        row.put("replicas", partition.state().replicas());
        row.put("isr", partition.state().isr());
        row.put("elr", partition.state().elr());
        row.put("minIsr", partition.state().minIsr());
        row.putAll(partition.state().racks().json());
        return row;
    }
}
