package io.tidemark.quorum.status;

import io.tidemark.model.Quantities;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.DiskUse;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.model.metadata.PartitionText;
import io.tidemark.model.metadata.ReplicaDisk;
import io.tidemark.node.NodeFacts;
import io.tidemark.quorum.status.ClusterStatus.Controller;
import io.tidemark.quorum.status.ClusterStatus.Partition;
import java.io.PrintStream;
import java.util.List;
import java.util.Objects;

/** Prints a cluster's status as text. */
final class StatusText {
    /** Longer lists are cut, so that the rest can be read. */
    private static final int MAX_ROWS = 20;

    private static final String CONTROLLER = "%-12s%-22s%-10s%-11s%-16s%s%-12s%s";
    private static final String BROKER = "%-12s%-22s%-9s%-10s%-11s%-11s%-16s%s%-12s%s";

    private final PrintStream out;

    StatusText(PrintStream out) {
        this.out = out;
    }

    void print(ClusterStatus status) {
        row(
                CONTROLLER,
                "controller",
                "address",
                "role",
                "disk free",
                "version",
                commitColumn("commit", status),
                "up",
                "");
        status.controllers().forEach(controller -> print(controller, status));
        out.println();
        if (status.image() == null) {
            return;
        }
        row(
                BROKER,
                "broker",
                "address",
                "leaders",
                "replicas",
                "data",
                "disk free",
                "version",
                commitColumn("commit", status),
                "up",
                "state");
        status.brokers().forEach(broker -> print(broker, status));
        status.fastPathOff()
                .forEach((id, why) -> out.println(
                        "broker " + id + " " + why + ": its death may be noticed only when its session times out"));
        out.println();
        out.println(Quantities.count(status.image().topics().size(), "topic") + ", "
                + Quantities.count(status.partitions().size(), "partition"));
        status.impacts().forEach(impact -> out.println(impact.words()));
        status.counts().problems().forEach(found -> out.println(found.text()));
        printSome(status.partitions().stream()
                .filter(partition -> partition.underReplicated() || partition.underMinIsr())
                .map(StatusText::line)
                .toList());
        List<Move> moves = status.moves();
        if (!moves.isEmpty()) {
            out.println("reassignments in progress:");
            printSome(moves.stream().map(Move::words).toList());
        }
        printDiskMoves(status);
        status.backups().lines().forEach(out::println);
    }

    private void printDiskMoves(ClusterStatus status) {
        List<String> moves = status.partitions().stream()
                .flatMap(partition -> ReplicaDisk.of(status.image(), partition.state()).stream()
                        .filter(replica -> replica.movingTo() != null)
                        .map(replica -> partition.name() + ": " + replica.words()))
                .toList();
        if (!moves.isEmpty()) {
            out.println("moves between disks:");
            printSome(moves);
        }
    }

    private void print(Controller controller, ClusterStatus status) {
        if (!controller.reachable()) {
            out.printf(
                    "%-12d%-22s%s: %s%n", controller.id(), controller.address(), "unreachable", controller.problem());
            return;
        }
        NodeFacts facts = status.facts().get(controller.id());
        long voids = controller.answer().voidEntries();
        row(
                CONTROLLER,
                controller.id(),
                controller.address(),
                controller.leads() ? "active" : "follower",
                Quantities.bytes(facts == null ? NodeFacts.UNKNOWN : facts.diskFreeBytes()),
                Objects.requireNonNullElse(status.version(controller), "-"),
                commitColumn(commit(facts), status),
                Quantities.time(facts == null ? NodeFacts.UNKNOWN : facts.uptimeMs()),
                (controller.lag() == 0 ? "" : controller.lag() + " entries behind")
                        + (voids == 0 ? "" : " (" + voids + " void entries)"));
    }

    private void print(BrokerState broker, ClusterStatus status) {
        NodeFacts facts = status.facts().get(broker.id());
        row(
                BROKER,
                broker.id(),
                broker.endpoints().isEmpty() ? "-" : address(broker.endpoints().get(0)),
                status.ledBy(broker.id()),
                status.image().partitionsOf(broker.id()).size(),
                Quantities.bytes(facts == null ? NodeFacts.UNKNOWN : facts.dataBytes()),
                Quantities.bytes(facts == null ? NodeFacts.UNKNOWN : facts.diskFreeBytes()),
                Objects.requireNonNullElse(status.version(broker), "-"),
                commitColumn(commit(facts), status),
                Quantities.time(facts == null ? NodeFacts.UNKNOWN : facts.uptimeMs()),
                broker.active() ? "in service" : status.absences().state(broker.id()));
        DiskUse.of(status.image(), broker.id())
                .forEach(disk -> out.println("  disk " + disk.path() + ": " + disk.words()));
    }

    /** Pads a cell to the longest commit, because only some builds have a suffix. */
    private static String commitColumn(String cell, ClusterStatus status) {
        int width = status.facts().values().stream()
                .mapToInt(facts -> commit(facts).length())
                .reduce("commit".length(), Math::max);
        return cell + " ".repeat(width + 2 - cell.length());
    }

    private static String commit(NodeFacts facts) {
        return facts == null || facts.commit() == null ? "-" : facts.commit();
    }

    private void row(String format, Object... columns) {
        out.println(String.format(format, columns).stripTrailing());
    }

    private static String address(Endpoint endpoint) {
        return endpoint.host() + ":" + endpoint.port();
    }

    /** Prints one line for each partition. */
    void printPartitions(List<Partition> partitions) {
        partitions.forEach(partition -> out.println("  " + line(partition)));
    }

    private static String line(Partition partition) {
        return partition.name() + ": " + PartitionText.of(partition.state());
    }

    private void printSome(List<String> lines) {
        lines.stream().limit(MAX_ROWS).forEach(line -> out.println("  " + line));
        if (lines.size() > MAX_ROWS) {
            out.println("  ... and " + (lines.size() - MAX_ROWS) + " more");
        }
    }
}
