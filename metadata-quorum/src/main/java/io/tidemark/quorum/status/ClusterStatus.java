package io.tidemark.quorum.status;

import io.tidemark.model.metadata.Absences;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.Departure;
import io.tidemark.model.metadata.Departures;
import io.tidemark.model.metadata.DiskProblems;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.PossibleLoss;
import io.tidemark.model.metadata.QuorumQuery.StatusAnswer;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.node.FindingKind;
import io.tidemark.node.HealthFinding;
import io.tidemark.node.NodeFacts;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A cluster as its controllers describe it, and whether it is healthy.
 *
 * @param leaderId the active controller, -1 if none of the controllers that answered claims to be it
 * @param image that of the active controller, else the latest one; null if no controller answered
 * @param nodes the reports of the nodes about their health; empty if they were not asked
 * @param facts what the nodes report about themselves, by id; without those that were not asked or did not answer
 * @param departures how absent brokers left the service, as far as it was looked up
 */
public record ClusterStatus(
        List<Controller> controllers,
        int leaderId,
        ClusterImage image,
        List<Partition> partitions,
        List<NodeAnswer> nodes,
        Map<Integer, NodeFacts> facts,
        Departures departures) {

    /** A status without the facts and the departures, which are looked up later. */
    ClusterStatus(
            List<Controller> controllers,
            int leaderId,
            ClusterImage image,
            List<Partition> partitions,
            List<NodeAnswer> nodes) {
        this(controllers, leaderId, image, partitions, nodes, Map.of(), new Departures(ZoneId.systemDefault()));
    }

    /**
     * @param lag number of entries that this controller has still to apply, of those known to be committed; -1 if it
     *     did not answer
     * @param answer null if the controller did not answer; then {@code problem} says why
     */
    record Controller(int id, String address, boolean leads, long lag, StatusAnswer answer, String problem) {
        boolean reachable() {
            return answer != null;
        }
    }

    /** One partition under its topic's name. */
    public record Partition(String topic, PartitionState state) {
        public String name() {
            return topic + "-" + state.id().partition();
        }

        /** A replica that a reassignment adds need not be in sync yet. */
        public boolean underReplicated() {
            return state.isr().size() < state.replicas().size() - state.adding().size();
        }

        /** Without a leader, no append is accepted, however large the ISR is. */
        boolean underMinIsr() {
            return offline() || state.underMinIsr();
        }

        public boolean offline() {
            return !state.hasLeader();
        }
    }

    static ClusterStatus of(List<StatusProbe.Result> results) {
        return of(results, List.of());
    }

    static ClusterStatus of(List<StatusProbe.Result> results, List<NodeAnswer> nodes) {
        List<StatusAnswer> answers = results.stream()
                .map(StatusProbe.Result::answer)
                .filter(Objects::nonNull)
                .toList();
        // A deposed controller that does not know it yet answers with an older term.
        StatusAnswer leader = answers.stream()
                .filter(answer -> answer.leaderId() == answer.nodeId())
                .max(Comparator.comparingLong(StatusAnswer::term))
                .orElse(null);
        StatusAnswer best = leader != null
                ? leader
                : answers.stream()
                        .max(Comparator.comparingLong(StatusAnswer::appliedIndex))
                        .orElse(null);
        long committed =
                answers.stream().mapToLong(StatusAnswer::commitIndex).max().orElse(-1);
        List<Controller> controllers = results.stream()
                .map(result -> new Controller(
                        result.controller().id(),
                        result.controller().address(),
                        result.answer() != null && result.answer() == leader,
                        result.answer() == null
                                ? -1
                                : Math.max(0, committed - result.answer().appliedIndex()),
                        result.answer(),
                        result.problem()))
                .toList();
        ClusterImage image = best == null ? null : best.image();
        return new ClusterStatus(
                controllers,
                leader == null ? -1 : leader.nodeId(),
                image,
                image == null ? List.of() : partitions(image),
                nodes);
    }

    private static List<Partition> partitions(ClusterImage image) {
        List<Partition> partitions = new ArrayList<>();
        image.topics().values().stream()
                .sorted(Comparator.comparing(TopicState::name))
                .forEach(topic ->
                        topic.partitions().forEach(state -> partitions.add(new Partition(topic.name(), state))));
        return List.copyOf(partitions);
    }

    /** Returns the controller that {@link #image} comes from, -1 without an image. */
    int source() {
        return leaderId >= 0
                ? leaderId
                : controllers.stream()
                        .filter(controller ->
                                controller.reachable() && controller.answer().image() == image)
                        .map(Controller::id)
                        .findFirst()
                        .orElse(-1);
    }

    List<BrokerState> brokers() {
        return image == null
                ? List.of()
                : image.brokers().values().stream()
                        .sorted(Comparator.comparingInt(BrokerState::id))
                        .toList();
    }

    /**
     * Returns the brokers whose death only the session timer would notice, by id, each with the reason (B5). Empty
     * without an active controller.
     */
    Map<Integer, String> fastPathOff() {
        return controllers.stream()
                .filter(Controller::leads)
                .findFirst()
                .map(controller -> controller.answer().fastPathOff())
                .orElse(Map.of());
    }

    /**
     * Returns the nodes that left a request without an answer, although the controllers hear from them or they answer
     * as controllers. Under load, a live node can be late.
     */
    Set<Integer> lateNodes() {
        Set<Integer> heard = controllers.stream()
                .filter(Controller::reachable)
                .map(Controller::id)
                .collect(Collectors.toSet());
        brokers().stream().filter(BrokerState::active).map(BrokerState::id).forEach(heard::add);
        return nodes.stream()
                .filter(node -> !node.complete() && heard.contains(node.id()))
                .map(NodeAnswer::id)
                .collect(Collectors.toSet());
    }

    /**
     * True if answers contradict each other, because some node was late: the controllers hear from a node whose health
     * port is silent, or a controller is silent while its health port answers.
     */
    boolean inDoubt() {
        return !lateNodes().isEmpty()
                || controllers.stream()
                        .filter(controller -> !controller.reachable())
                        .anyMatch(controller ->
                                nodes.stream().anyMatch(node -> node.id() == controller.id() && node.answered()));
    }

    /** True if no controller is active, although a majority answers and nothing keeps it from electing one. */
    boolean mayBeElecting() {
        return leaderId < 0
                && controllers.stream().filter(Controller::reachable).count() > controllers.size() / 2
                && !MetadataLevel.needsMigration(image.level());
    }

    /** Returns this status with later answers in place of the earlier ones from the same nodes. */
    ClusterStatus with(List<NodeAnswer> later) {
        Map<Integer, NodeAnswer> byId = later.stream().collect(Collectors.toMap(NodeAnswer::id, answer -> answer));
        List<NodeAnswer> all =
                nodes.stream().map(node -> byId.getOrDefault(node.id(), node)).toList();
        return new ClusterStatus(controllers, leaderId, image, partitions, all, facts, departures);
    }

    ClusterStatus with(Map<Integer, NodeFacts> reported) {
        return new ClusterStatus(controllers, leaderId, image, partitions, nodes, reported, departures);
    }

    ClusterStatus with(Departures known) {
        return new ClusterStatus(controllers, leaderId, image, partitions, nodes, facts, known);
    }

    /** Returns null if the version is unknown. */
    String version(Controller controller) {
        return versionOf(controller.id());
    }

    /** Returns null if the version is unknown. */
    String version(BrokerState broker) {
        return versionOf(broker.id());
    }

    private String versionOf(int node) {
        return facts.containsKey(node) ? facts.get(node).version() : null;
    }

    /** How the absent brokers left the service. Must not be called without an image. */
    Absences absences() {
        return departures.in(image);
    }

    PartitionCounts counts() {
        Set<Integer> silent = nodes.stream()
                .filter(node -> !node.answered())
                .map(NodeAnswer::id)
                .collect(Collectors.toSet());
        return PartitionCounts.of(partitions, id -> silent.contains(id) || isDown(id), silent);
    }

    private boolean isDown(int broker) {
        BrokerState state = image.broker(broker);
        return state == null || state.fenced();
    }

    /** Returns the number of partitions that the broker leads. */
    long ledBy(int broker) {
        return image.partitionsOf(broker).stream()
                .filter(id -> image.partition(id).leader() == broker)
                .count();
    }

    /** Must not be called without an image. */
    RackForecast racks() {
        return RackForecast.of(
                image,
                image.topics().values(),
                controllers.stream().collect(Collectors.toMap(Controller::id, Controller::reachable)));
    }

    BackupStatus backups() {
        return new BackupStatus(image == null ? ClusterImage.EMPTY : image, System.currentTimeMillis());
    }

    List<PossibleLoss> losses() {
        return image == null ? List.of() : PossibleLoss.in(image);
    }

    List<Move> moves() {
        return image == null ? List.of() : Move.of(image, partitions, facts);
    }

    /** Groups the partitions that clients cannot use fully. */
    List<ImpactGroup> impacts() {
        return image == null ? List.of() : ImpactGroup.of(partitions, absences());
    }

    /**
     * Returns what keeps the cluster from being healthy, a sentence each; empty if it is healthy. What clients suffer
     * comes first.
     */
    List<String> problems() {
        List<String> problems = new ArrayList<>(HealthFinding.texts(ofCluster()));
        // These nodes already have a line.
        Set<Integer> told = Stream.concat(
                        controllers.stream().filter(one -> !one.reachable()).map(Controller::id),
                        brokers().stream().filter(one -> !one.active()).map(BrokerState::id))
                .collect(Collectors.toSet());
        for (NodeAnswer node : nodes) {
            problems.addAll(told.contains(node.id()) ? node.furtherProblems() : node.problems());
        }
        if (image != null) {
            problems.addAll(HealthFinding.texts(counts().problems()));
        }
        return problems;
    }

    private List<HealthFinding> ofCluster() {
        List<HealthFinding> problems =
                new ArrayList<>(impacts().stream().map(ImpactGroup::finding).toList());
        if (image != null) {
            RackStatus.waivers(partitions, absences())
                    .forEach(line -> problems.add(FindingKind.RACKS_WAIVED.of(line.text())));
        }
        for (Controller controller : controllers) {
            if (!controller.reachable()) {
                problems.add(FindingKind.NODE_DOWN.of("controller " + controller.id() + " (" + controller.address()
                        + ") does not answer: " + controller.problem()));
            }
        }
        if (image != null && MetadataLevel.needsMigration(image.level())) {
            problems.add(FindingKind.NO_ACTIVE_CONTROLLER.of(MetadataLevel.migrationAdvice(image.level())));
        }
        if (leaderId < 0) {
            problems.add(FindingKind.NO_ACTIVE_CONTROLLER.of(
                    MissingLeader.doubt(controllers).orElse(Diagnosis.NO_CONTROLLER)));
        }
        if (replicasDiverge()) {
            problems.add(FindingKind.DIGESTS_DIFFER.of(
                    "controllers that have applied the same entries hold different metadata"));
        }
        membersDiffer().map(FindingKind.MEMBERS_DIFFER::of).ifPresent(problems::add);
        if (image != null && image.brokers().isEmpty()) {
            problems.add(FindingKind.NO_BROKER.of("no broker is registered"));
        }
        for (BrokerState broker : brokers()) {
            if (!broker.active()) {
                problems.add(FindingKind.BROKER_FENCED.of(
                        "broker " + broker.id() + " " + absences().state(broker.id()) + complaint(broker.id())));
            }
            problems.addAll(FindingKind.DISK_OFFLINE.ofEach(diskProblems(broker.id())));
        }
        return problems;
    }

    /** A broker that answers reports these itself, and knows their causes. */
    private List<String> diskProblems(int broker) {
        if (nodes.stream().anyMatch(node -> node.id() == broker && node.ready() && node.complete())) {
            return List.of();
        }
        DiskProblems disks = new DiskProblems(image, broker);
        return Stream.concat(disks.ofDisks().stream(), disks.ofReplicas().stream())
                .map(line -> "broker " + broker + ": " + line)
                .toList();
    }

    /** Returns the second half of a sentence about an absent broker, unless the first half explains it. */
    private String complaint(int broker) {
        Departure departure = absences().departure(broker);
        boolean gone = departure != null
                && (departure.how() == Departure.How.STOPPED || departure.how() == Departure.How.DIED);
        return nodes.stream()
                .filter(node -> node.id() == broker && !node.complaint().isEmpty())
                .filter(node -> node.answered() || !gone)
                .map(node -> ", and " + node.complaint())
                .collect(Collectors.joining());
    }

    /** Returns the records that may be missing and what may become a problem, a sentence each. */
    List<String> warnings() {
        return warnings(List.of());
    }

    /** @param further what the command has found by other means; each needs a kind, and so an alert */
    List<String> warnings(List<HealthFinding> further) {
        List<HealthFinding> found = new ArrayList<>(
                FindingKind.RECORDS_MAY_BE_MISSING.ofEach(LossStatus.warnings(losses(), ZoneId.systemDefault())));
        if (image != null) {
            found.addAll(ImageWarnings.of(
                    image, controllers.stream().map(Controller::id).toList()));
        }
        found.addAll(backups().findings());
        List<String> warnings = new ArrayList<>(HealthFinding.texts(found));
        nodes.forEach(node -> node.warnings().forEach(warning -> warnings.add("node " + node.id() + ": " + warning)));
        warnings.addAll(HealthFinding.texts(further));
        return warnings;
    }

    static Optional<String> minIsrWarning(ClusterImage image, TopicState topic) {
        String asked = image.configs(ConfigResource.topic(topic.name())).get(ClusterImage.MIN_ISR_KEY);
        int replicas = topic.partitions().stream()
                .mapToInt(PartitionState::targetReplicas)
                .max()
                .orElse(0);
        return asked == null || Integer.parseInt(asked) <= replicas
                ? Optional.empty()
                : Optional.of("topic " + topic.name() + " has min.insync.replicas=" + asked + " and only " + replicas
                        + (replicas == 1 ? " replica" : " replicas")
                        + ", all of which must be in sync for a write with acks=all: add replicas or lower the value");
    }

    /** Names two controllers that have applied the same entries, but hold different members of the quorum. */
    private Optional<String> membersDiffer() {
        List<StatusAnswer> answers = controllers.stream()
                .map(Controller::answer)
                .filter(answer -> answer != null && !answer.members().isEmpty())
                .toList();
        return answers.stream()
                .flatMap(left -> answers.stream()
                        .filter(right -> left.appliedIndex() == right.appliedIndex()
                                && !left.members().equals(right.members()))
                        .map(right -> "controller " + left.nodeId() + " takes " + left.members()
                                + " for the members of the quorum, but controller " + right.nodeId() + " takes "
                                + right.members() + ": restart the one that is wrong, and replace it if that does not"
                                + " help"))
                .findFirst();
    }

    private boolean replicasDiverge() {
        List<StatusAnswer> answers = controllers.stream()
                .map(Controller::answer)
                .filter(Objects::nonNull)
                .toList();
        return answers.stream()
                .anyMatch(left -> answers.stream()
                        .anyMatch(right ->
                                left.image().index() == right.image().index() && left.digest() != right.digest()));
    }
}
