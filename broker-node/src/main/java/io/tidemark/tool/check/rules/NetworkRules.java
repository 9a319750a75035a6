package io.tidemark.tool.check.rules;

import static io.tidemark.common.check.Finding.Level.DANGER;
import static io.tidemark.common.check.Finding.Level.UNKNOWN;
import static io.tidemark.common.check.Finding.Level.WARNING;
import static io.tidemark.model.Quantities.bytes;
import static io.tidemark.model.Quantities.count;
import static io.tidemark.model.Quantities.millis;

import io.tidemark.common.check.Finding;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.RackSettings;
import io.tidemark.node.check.LinkSpeed;
import io.tidemark.node.check.NodeProfile;
import io.tidemark.node.check.Reach;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Judges the connections between the nodes, the addresses for clients, and the clocks. */
public final class NetworkRules {
    /** A follower that always lags by more than this part of {@code replica.slow.time.min.ms} stays out of the ISR. */
    private static final int SLOW_PARTS = 5;

    /** A follower leaves the ISR if it holds a high watermark back for so many times that setting. */
    private static final int STALL_TIMES = 10;

    /** An election timeout and a session must have room for this many round trips. */
    private static final int ROUND_TRIPS = 4;

    /** The default of {@code replica.fetch.response.max.bytes}. */
    private static final long FETCH_BYTES = 10L << 20;

    private static final long CLOCKS_APART_MS = 1_000;

    private NetworkRules() {}

    /**
     * A port of another node.
     *
     * @param ofController true for the port of the quorum, and false for a broker's listener
     */
    public record Peer(NodeProfile node, boolean ofController) {
        public String address() {
            return ofController ? node.controller().address() : node.broker().address();
        }
    }

    /** Returns the ports that a node must reach. Every node calls all others: the active controller watches the brokers' ports. */
    public static List<Peer> peersOf(Survey survey, int id) {
        List<Peer> peers = new ArrayList<>();
        for (NodeProfile other : survey.nodes().values()) {
            boolean called = other.id() != id && !survey.portless().contains(other.id());
            if (called && other.controller() != null) {
                peers.add(new Peer(other, true));
            }
            if (called && other.broker() != null) {
                peers.add(new Peer(other, false));
            }
        }
        return peers;
    }

    static List<Finding> judge(Survey survey) {
        List<Finding> findings = new ArrayList<>();
        survey.reaches()
                .forEach((id, reaches) ->
                        findings.addAll(ports(survey, survey.nodes().get(id), reaches)));
        survey.speeds()
                .forEach((id, speeds) -> findings.addAll(speeds(survey.nodes().get(id), speeds)));
        for (NodeProfile broker : survey.brokers()) {
            broker.broker()
                    .clientAddresses()
                    .forEach((listener, address) -> Optional.ofNullable(
                                    survey.fromHere().get(address))
                            .ifPresent(reach -> findings.add(advertised(broker, listener, reach))));
        }
        if (survey.clocks().size() > 1) {
            findings.add(clocks(survey));
        }
        return findings;
    }

    private static List<Finding> ports(Survey survey, NodeProfile from, List<Reach> reaches) {
        List<Finding> findings = new ArrayList<>();
        Map<String, Reach> byAddress = new TreeMap<>();
        reaches.forEach(reach -> byAddress.put(reach.address(), reach));
        for (Peer to : peersOf(survey, from.id())) {
            Reach reach = byAddress.get(to.address());
            String subject = Survey.name(from) + " to " + Survey.name(to.node);
            if (reach == null) {
                findings.add(UNKNOWN.of(
                        "port",
                        subject,
                        "The node does not know " + to.address() + " as an address of its cluster.",
                        "It has not tried to connect.",
                        "Repeat the check once both nodes have started with the present inventory."));
            } else if (!reach.problem().isEmpty()) {
                findings.add(blocked(subject, from, to, reach));
            } else {
                roundTrip(subject, from, to, reach.roundTripMs())
                        .filter(finding -> to.ofController || !toleratesDistance(survey.image(), from, to.node))
                        .ifPresent(findings::add);
            }
        }
        if (findings.isEmpty() && !reaches.isEmpty()) {
            Reach farthest = Collections.max(reaches, Comparator.comparingDouble(Reach::roundTripMs));
            findings.add(Finding.ok(
                    "port",
                    Survey.name(from),
                    "It reaches " + count(reaches.size(), "port") + " of other nodes. The longest round trip takes "
                            + millis(farthest.roundTripMs()) + "."));
        }
        return findings;
    }

    private static Finding blocked(String subject, NodeProfile from, Peer to, Reach reach) {
        String consequence;
        if (to.ofController) {
            consequence = from.controller() != null
                    ? "These controllers cannot form a majority together, so one more failure can stop the quorum."
                    : "The broker is fenced whenever that controller is the active one.";
        } else {
            consequence = from.broker() != null
                    ? "The first broker cannot copy the partitions that the second leads, so they lack a replica."
                    : "The controller cannot watch the broker's port, so a failover can take a whole session.";
        }
        return (to.ofController || from.broker() != null ? DANGER : WARNING)
                .of(
                        "port",
                        subject,
                        "It cannot connect to " + reach.address() + ": " + reach.problem() + ".",
                        consequence,
                        "Open that port in this direction, and check that the address is the node's own.");
    }

    /** True if the brokers are in different racks, and partitions that want several allow for the distance (RK8). */
    private static boolean toleratesDistance(ClusterImage image, NodeProfile from, NodeProfile to) {
        BrokerState one = image.broker(from.id());
        BrokerState other = image.broker(to.id());
        return one != null
                && other != null
                && !image.racks().named(one.id()).equals(image.racks().named(other.id()))
                && RackSettings.areUsed(image);
    }

    private static Optional<Finding> roundTrip(String subject, NodeProfile from, Peer to, double ms) {
        String measured = "A round trip takes " + millis(ms) + ".";
        if (to.ofController) {
            NodeProfile.Controller controller = to.node.controller();
            boolean voter = from.controller() != null;
            long limitMs = voter ? controller.electionTimeoutMs() : controller.sessionMs();
            return Optional.of(WARNING.of(
                            "round-trip",
                            subject,
                            measured,
                            voter
                                    ? "With an election timeout of " + limitMs
                                            + " ms, one late message can depose the active controller."
                                    : "With a session of " + limitMs + " ms, one late heartbeat can fence the broker.",
                            "Raise "
                                    + (voter
                                            ? "quorum.election.timeout.min.ms and its maximum"
                                            : "broker.session.timeout.ms")
                                    + " above " + (long) (ms * 2 * ROUND_TRIPS)
                                    + ", or bring the nodes closer together."))
                    .filter(finding -> ms * ROUND_TRIPS > limitMs);
        }
        long slowMs = to.node.broker().slowReplicaMs();
        return Optional.of(WARNING.of(
                        "round-trip",
                        subject,
                        measured,
                        "With replica.slow.time.min.ms=" + slowMs
                                + ", a follower at this distance stays out of the ISR of nearer replicas.",
                        "Set replica.slow.time.min.ms=" + (long) Math.ceil(ms) * 2 * SLOW_PARTS
                                + " on all brokers. Between sites, set broker.rack and min.insync.racks instead."))
                .filter(finding -> from.broker() != null && slowMs > 0 && ms * SLOW_PARTS > slowMs);
    }

    private static List<Finding> speeds(NodeProfile broker, Map<Integer, LinkSpeed> speeds) {
        List<Finding> findings = new ArrayList<>();
        long stallMs = STALL_TIMES * broker.broker().slowReplicaMs();
        speeds.forEach((leader, speed) -> {
            String subject = "broker " + leader + " to " + Survey.name(broker);
            if (!speed.problem().isEmpty()) {
                findings.add(UNKNOWN.of(
                        "link-speed",
                        subject,
                        "The trial has failed: " + Finding.sentence(speed.problem()),
                        "The speed of this link is unknown.",
                        "Let the brokers reach each other's health ports, or use --no-load."));
            } else if (stallMs > 0 && speed.rate() * stallMs < FETCH_BYTES * 1_000) {
                findings.add(WARNING.of(
                        "link-speed",
                        subject,
                        "The link carries " + bytes(speed.rate()) + "/s.",
                        "A full fetch of " + bytes(FETCH_BYTES) + " takes over " + millis(stallMs)
                                + ", so a burst of records pushes the follower out of the ISR.",
                        "Use a faster link, or raise replica.slow.time.min.ms."));
            }
        });
        if (findings.isEmpty() && !speeds.isEmpty()) {
            long slowest =
                    speeds.values().stream().mapToLong(LinkSpeed::rate).min().orElseThrow();
            findings.add(Finding.ok(
                    "link-speed",
                    Survey.name(broker),
                    "It receives at least " + bytes(slowest) + "/s from each other broker."));
        }
        return findings;
    }

    private static Finding advertised(NodeProfile broker, String listener, Reach reach) {
        String subject = Survey.name(broker) + ", listener " + listener;
        return reach.problem().isEmpty()
                ? Finding.ok("advertised-address", subject, "This machine reaches " + reach.address() + ".")
                : WARNING.of(
                        "advertised-address",
                        subject,
                        "This machine cannot connect to " + reach.address() + ": " + reach.problem() + ".",
                        "A client here learns of the broker, but cannot use the partitions that it leads.",
                        "If clients run here, open that port, or correct advertised.listeners.");
    }

    private static Finding clocks(Survey survey) {
        // One slow answer must not hide a certain difference between two other clocks.
        Map.Entry<Integer, Survey.Clock> first = Collections.min(
                survey.clocks().entrySet(),
                Comparator.comparingLong(entry -> entry.getValue().latestMs()));
        Map.Entry<Integer, Survey.Clock> last = Collections.max(
                survey.clocks().entrySet(),
                Comparator.comparingLong(entry -> entry.getValue().earliestMs()));
        long apartMs = last.getValue().earliestMs() - first.getValue().latestMs();
        return apartMs < CLOCKS_APART_MS
                ? Finding.ok(
                        "clocks",
                        count(survey.clocks().size(), "node"),
                        "The measurable difference of their clocks is " + Math.max(0, apartMs) + " ms.")
                : WARNING.of(
                        "clocks",
                        Survey.name(survey.nodes().get(last.getKey())),
                        "Its clock is at least " + millis(apartMs) + " ahead of that of "
                                + Survey.name(survey.nodes().get(first.getKey())) + ".",
                        "Retention, timestamps and the validity of certificates follow each node's own clock.",
                        "Synchronise the clocks of all machines, with chrony or ntpd.");
    }
}
