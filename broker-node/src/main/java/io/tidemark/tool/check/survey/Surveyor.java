package io.tidemark.tool.check.survey;

import static io.tidemark.common.check.Finding.Level.DANGER;
import static io.tidemark.common.check.Finding.Level.UNKNOWN;
import static io.tidemark.common.check.Finding.Level.WARNING;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.type.TypeReference;
import io.tidemark.common.check.Finding;
import io.tidemark.common.json.Mappers;
import io.tidemark.config.HostPort;
import io.tidemark.node.NodeFacts;
import io.tidemark.node.Threads;
import io.tidemark.node.check.CheckPages;
import io.tidemark.node.check.DiskTimes;
import io.tidemark.node.check.LinkSpeed;
import io.tidemark.node.check.NetworkTrials;
import io.tidemark.node.check.NodeProfile;
import io.tidemark.node.check.Reach;
import io.tidemark.tool.check.rules.NetworkRules;
import io.tidemark.tool.check.rules.Survey;
import java.io.IOException;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Fills a {@link Survey} step by step, and notes each node that it cannot ask. Trials that would disturb each other take turns: the
 * disks of one machine, the links to one broker, and the brokers at the store.
 */
public final class Surveyor {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    /** Allows for many disks, and for the largest file on a slow way to the store. */
    private static final Duration LONG_PATIENCE = Duration.ofMinutes(3);

    private static final int CLOCK_READS = 3;

    /** The rate of a younger broker would project one burst over the whole retention. */
    private static final long LEAST_UPTIME_MS = Duration.ofMinutes(10).toMillis();

    private static final Pattern BYTES_IN =
            Pattern.compile("kafka_server_brokertopicmetrics_bytesin_total\\{topic=\"([^\"]+)\"} (\\d+)");

    private final Target target;
    private final Survey survey;
    private final List<Finding> findings = new CopyOnWriteArrayList<>();
    private volatile String step = "asking the nodes";

    private interface Question {
        void ask(NodeCalls node) throws IOException;
    }

    /** Asks the controllers for the metadata. */
    public Surveyor(Target target) throws InterruptedException {
        this.target = target;
        this.survey = Survey.empty(System.currentTimeMillis(), target.controllerIds(), target.image());
        survey.image().brokers().keySet().stream()
                .filter(id -> !target.states().containsKey(id))
                .forEach(id -> findings.add(UNKNOWN.of(
                        "profile",
                        "node " + id,
                        "The metadata has this broker, but the command did not know it when it began.",
                        "The node was not examined.",
                        "Repeat the check. If you use an inventory, add the node to it.")));
    }

    /** Returns the step that runs now, for a line of progress. May be called on any thread. */
    public String step() {
        return step;
    }

    /** Returns the findings of all steps so far. */
    public List<Finding> findings() {
        List<Finding> all = new ArrayList<>(survey.findings());
        findings.stream().sorted(Comparator.comparing(Finding::subject)).forEach(all::add);
        if (survey.image().isEmpty() && !target.clusterId().isEmpty()) {
            all.add(withoutMetadata());
        }
        return all;
    }

    /** If no node answers either, this machine may only lack the way or the rights. */
    private Finding withoutMetadata() {
        boolean othersAnswer = survey.nodes().values().stream().anyMatch(node -> !node.standIn());
        return othersAnswer
                ? DANGER.of(
                        "metadata",
                        "the cluster",
                        "No controller answers, although other nodes do.",
                        "No leader can be elected, and the topics and backups were not examined.",
                        "See tidemark cluster health.")
                : UNKNOWN.of(
                        "metadata",
                        "the cluster",
                        "No controller answers.",
                        "The topics and backups were not examined.",
                        "Repeat the check when the cluster runs, and this machine may ask it.");
    }

    public Map<Integer, NodeProfile> nodes() {
        return Collections.unmodifiableMap(survey.nodes());
    }

    /** Adds a stopped node whose facts were read in another way. */
    public void add(NodeProfile node) {
        put(survey.nodes(), node.id(), node);
        survey.portless().add(node.id());
    }

    /** Reads the facts of the running nodes that need no load. */
    public void readProfiles() {
        forAll(
                target.states().keySet().stream()
                        .filter(id -> !target.isStopped(id))
                        .toList(),
                this::askForProfile);
    }

    /**
     * Examines the stopped nodes through stand-ins. These take the nodes' ports only if the whole cluster is stopped: beside running
     * nodes they would attract clients, and keep a node from restarting.
     */
    public void useStandIns() {
        List<Integer> stopped =
                target.states().keySet().stream().filter(target::isStopped).toList();
        forAll(stopped, id -> useStandIn(id, stopped.size() == target.states().size()));
    }

    private void useStandIn(int id, boolean withPorts) {
        try {
            if (withPorts) {
                target.standIns().serve(id);
                askForProfile(id);
                return;
            }
            add(Mappers.lenient().readValue(target.standIns().read(id, StandIns.PROFILE), NodeProfile.class));
            findings.add(UNKNOWN.of(
                    "port",
                    "node " + id,
                    "It is stopped, while other nodes run.",
                    "Its network, the speed of its disks and its store were not tried.",
                    "Start it, and repeat the check."));
        } catch (IOException e) {
            String reason = String.valueOf(e.getMessage());
            findings.add(
                    reason.startsWith(StandIns.FAILED)
                            ? DANGER.of(
                                    "start",
                                    "node " + id,
                                    Finding.sentence(
                                            "It is stopped, and " + reason.substring(StandIns.FAILED.length())),
                                    "The node cannot start, and was not examined further.",
                                    reason.contains("listen")
                                            ? "Correct its address in the inventory, or free its port."
                                            : "Correct its settings in the inventory.")
                            : UNKNOWN.of(
                                    "profile",
                                    "node " + id,
                                    Finding.sentence("It is stopped, and nothing can run in its place: " + reason),
                                    "The node was not examined.",
                                    "Install this version on its machine with tidemark cluster deploy."));
        }
    }

    private void askForProfile(int id) {
        if (target.states().get(id) == Target.State.PAUSED) {
            findings.add(DANGER.of(
                    "profile",
                    "node " + id,
                    "Its process is paused.",
                    "It serves nothing, and was not examined.",
                    "Continue it with tidemark cluster resume " + id + "."));
        } else {
            ask(id, "profile", "The node", node -> readProfile(id, node));
        }
    }

    private void readProfile(int id, NodeCalls node) throws IOException {
        NodeProfile profile = node.trial(CheckPages.PROFILE, "", PATIENCE, new TypeReference<NodeProfile>() {});
        if (profile.id() != id) {
            throw new IOException(node.port().address() + " belongs to node " + profile.id());
        }
        put(survey.nodes(), id, profile);
        if (profile.broker() == null || profile.standIn()) {
            return;
        }
        NodeFacts facts = NodeFacts.parse(node.text(NodeFacts.PATH));
        put(survey.dataBytes(), id, Math.max(0, facts.dataBytes()));
        Matcher count = BYTES_IN.matcher(facts.uptimeMs() < LEAST_UPTIME_MS ? "" : node.text("/metrics"));
        while (count.find()) {
            synchronized (survey) {
                survey.topicRates()
                        .merge(count.group(1), Long.parseLong(count.group(2)) * 1e3 / facts.uptimeMs(), Double::sum);
            }
        }
    }

    /** Tries all connections between the nodes and from this machine, and reads the clocks. */
    public void tryNetwork() {
        step = "trying the network";
        forAll(survey.nodes().keySet(), id -> {
            String peers = NetworkRules.peersOf(survey, id).stream()
                    .map(NetworkRules.Peer::address)
                    .collect(Collectors.joining(","));
            if (!peers.isEmpty()) {
                ask(
                        id,
                        "port",
                        "The network",
                        node -> put(
                                survey.reaches(),
                                id,
                                node.trial(
                                        CheckPages.REACH,
                                        parameter("to", peers),
                                        PATIENCE,
                                        new TypeReference<List<Reach>>() {})));
            }
            ask(id, "clocks", "The clock", node -> put(survey.clocks(), id, clock(node)));
        });
        forAll(
                listeningBrokers().stream()
                        .flatMap(broker -> broker.broker().clientAddresses().values().stream())
                        .collect(Collectors.toSet()),
                address -> put(survey.fromHere(), address, NetworkTrials.reach(HostPort.parse(address))));
    }

    private List<NodeProfile> listeningBrokers() {
        return survey.brokers().stream()
                .filter(broker -> !survey.portless().contains(broker.id()))
                .toList();
    }

    /** The node has read its clock between the request and the answer, so the quickest request tells most. */
    private static Survey.Clock clock(NodeCalls node) throws IOException {
        List<Survey.Clock> reads = new ArrayList<>();
        for (int i = 0; i < CLOCK_READS; i++) {
            long before = System.currentTimeMillis();
            long there = Long.parseLong(node.text(CheckPages.CLOCK).strip());
            long after = System.currentTimeMillis();
            reads.add(new Survey.Clock(there - (before + after) / 2, (after - before + 1) / 2));
        }
        return Collections.min(reads, Comparator.comparingLong(Survey.Clock::errorMs));
    }

    public void tryDisks() {
        step = "trying the disks";
        forAll(
                survey.machines(),
                nodes -> nodes.forEach(one -> ask(
                        one.id(),
                        "disk-speed",
                        "The disks",
                        node -> put(
                                survey.diskTimes(),
                                one.id(),
                                node.trial(
                                        CheckPages.DISKS,
                                        "",
                                        LONG_PATIENCE,
                                        new TypeReference<List<DiskTimes>>() {})))));
    }

    /** In each round every broker sends to one other, and receives from one other. */
    public void tryLinks() {
        List<Integer> ids = listeningBrokers().stream().map(NodeProfile::id).toList();
        Map<Integer, Map<Integer, LinkSpeed>> speeds = new ConcurrentHashMap<>();
        for (int round = 1; round < ids.size(); round++) {
            step = "measuring the links, round " + round + " of " + (ids.size() - 1);
            int distance = round;
            forAll(IntStream.range(0, ids.size()).boxed().toList(), i -> {
                int from = ids.get((i + distance) % ids.size());
                String query = parameter("from", target.healthPorts().get(from).address());
                ask(
                        ids.get(i),
                        "link-speed",
                        "The link from broker " + from,
                        node -> speeds.computeIfAbsent(ids.get(i), id -> new TreeMap<>())
                                .put(
                                        from,
                                        node.trial(
                                                CheckPages.SPEED, query, PATIENCE, new TypeReference<LinkSpeed>() {})));
            });
        }
        survey.speeds().putAll(speeds);
    }

    public void tryStores(boolean load) {
        for (NodeProfile broker : survey.brokers()) {
            if (!broker.broker().store().isEmpty()) {
                step = "trying the store from broker " + broker.id();
                ask(
                        broker.id(),
                        "store-access",
                        "The store",
                        node -> node.trial(
                                        CheckPages.STORE,
                                        "&load=" + load,
                                        LONG_PATIENCE,
                                        new TypeReference<List<Finding>>() {})
                                .forEach(finding -> findings.add(finding.on(Survey.name(broker)))));
            }
        }
    }

    /** Turns a failure into a finding about {@code subject}, which begins a sentence. */
    private void ask(int id, String check, String subject, Question question) {
        if (survey.portless().contains(id)) {
            return;
        }
        try {
            if (!target.healthPorts().containsKey(id)) {
                throw new IOException("it has no fixed health port that other machines can reach (health.port)");
            }
            question.ask(new NodeCalls(target.healthPorts().get(id)));
        } catch (NodeCalls.HangsException e) {
            // A store that is only slow loses nothing.
            findings.add((check.startsWith("store") ? WARNING : DANGER)
                    .of(
                            check,
                            "node " + id,
                            subject + " could not be examined: " + e.getMessage() + ".",
                            "A disk or a store that hangs blocks the node's own work too.",
                            "Check the kernel's messages (dmesg), and the node's log."));
        } catch (IOException | IllegalArgumentException e) {
            findings.add(
                    UNKNOWN.of(
                            check,
                            "node " + id,
                            subject + " could not be examined: " + Finding.sentence(String.valueOf(e.getMessage())),
                            "A defect there would not be noticed.",
                            "If the node runs well, let this machine reach its health port with the operator's rights. Otherwise see tidemark cluster health."));
        }
    }

    private static String parameter(String name, String value) {
        return "&" + name + "=" + URLEncoder.encode(value, UTF_8);
    }

    private static <T> void forAll(Collection<T> items, Consumer<T> work) {
        Threads.inParallel(items, "check", item -> {
            work.accept(item);
            return item;
        });
    }

    private <K, V> void put(Map<K, V> map, K key, V value) {
        synchronized (survey) {
            map.put(key, value);
        }
    }
}
