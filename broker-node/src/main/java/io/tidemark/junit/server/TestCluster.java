package io.tidemark.junit.server;

import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.server.EmbeddedBroker;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.utils.Utils;

/**
 * One test cluster inside the child JVM. {@link ServerMain} passes it the calls of
 * {@link io.tidemark.junit.TidemarkCluster}, which it carries out one at a time. It keeps a journal of the faults,
 * which a failed test prints.
 */
final class TestCluster {
    private static final Pattern TOPIC = Pattern.compile("([^:]+)(?::(\\d{1,9}))?");
    private static final Set<String> UNRECORDED =
            Set.of("leader", "waitingFaults", "history", "findings", "watchJson", "endTest", "recover");

    private final Layout layout;
    private final Queue<String> journal = new ConcurrentLinkedQueue<>();
    private final RequestFaults faults = new RequestFaults(this::note);
    private final Nodes nodes;
    private final TestWatches watches = new TestWatches();
    /** The topics that faults have named. */
    private final Set<String> named = new TreeSet<>();

    /** True once a test has ended. Faults from the set-up of the class thus stay for its first test. */
    private boolean tested;

    private boolean closed;

    TestCluster(Layout layout, ExecutorService threads) {
        this.layout = layout;
        this.nodes = new Nodes(layout, faults, threads);
    }

    synchronized void open(List<String> topics) throws InterruptedException, ExecutionException {
        nodes.startAll();
        if (!topics.isEmpty()) {
            create(topics);
        }
    }

    /** Throws IllegalArgumentException with a text for the test's author. */
    synchronized Object run(String method, List<String> arguments)
            throws IOException, InterruptedException, ExecutionException {
        if (closed) {
            throw new IllegalArgumentException("this cluster has ended with its test class");
        }
        if (!UNRECORDED.contains(method)) {
            note(method + "(" + String.join(", ", arguments) + ")");
        }
        String first = arguments.isEmpty() ? "" : arguments.get(0);
        return switch (method) {
            case "leader" ->
                partition(first, Integer.parseInt(arguments.get(1))).leader();
            case "killLeader" -> killLeader(first, Integer.parseInt(arguments.get(1)));
            case "moveLeader" -> moveLeader(first, Integer.parseInt(arguments.get(1)));
            case "killCoordinator" -> killCoordinator(Topic.GROUP_METADATA_TOPIC_NAME, first);
            case "killTransactionCoordinator" -> killCoordinator(Topic.TRANSACTION_STATE_TOPIC_NAME, first);
            case "watch" -> watches.begin(layout.bootstrap(Layout.NODES), first, arguments.get(1));
            case "findings" -> watches.findings(first);
            case "watchJson" -> watches.json(first);
            case "waitingFaults" -> faults.count();
            case "history" -> String.join("\n", journal) + "\n\n" + nodes.history(named);
            default -> {
                act(method, first, arguments);
                yield "";
            }
        };
    }

    private void act(String method, String first, List<String> arguments)
            throws IOException, InterruptedException, ExecutionException {
        switch (method) {
            case "createTopic" -> create(arguments);
            case "kill" -> nodes.end(Integer.parseInt(first), EmbeddedBroker::kill);
            case "stop" -> nodes.end(Integer.parseInt(first), EmbeddedBroker::stop);
            case "start" -> nodes.start(Integer.parseInt(first));
            case "pause" -> nodes.pause(Integer.parseInt(first));
            case "resume" -> nodes.resume(Integer.parseInt(first));
            case "failNext" -> faults.failNext(first, arguments.get(1));
            case "loseNextResponse" -> faults.loseNextResponse(first);
            case "endTest" -> {
                watches.endAll();
                faults.clear();
                tested = true;
            }
            case "recover" -> {
                if (tested) {
                    nodes.startAll();
                }
            }
            default -> throw new IllegalStateException("unknown method " + method);
        }
    }

    private void note(String event) {
        journal.add(String.format(Locale.ROOT, "%tT.%<tL %s", System.currentTimeMillis(), event));
    }

    private void create(List<String> topics) throws InterruptedException, ExecutionException {
        List<QuorumCommand.NewTopic> wanted =
                topics.stream().map(TestCluster::newTopic).toList();
        QuorumReply reply = nodes.broker(nodes.anyServing())
                .submit(new QuorumCommand.CreateTopics(wanted, false, "junit"))
                .toCompletableFuture()
                .get()
                .reply();
        if (reply instanceof QuorumReply.Refused refused) {
            throw new IllegalArgumentException("cannot create the topics " + topics + ": " + refused.message());
        }
        for (QuorumReply.Topics.Result result : ((QuorumReply.Topics) reply).results()) {
            if (result.error() != ErrorCode.NONE) {
                throw new IllegalArgumentException(
                        "cannot create the topic " + result.name() + ": " + result.message());
            }
            nodes.await("the topic " + result.name(), image -> image.topic(result.name()) != null);
        }
    }

    private static QuorumCommand.NewTopic newTopic(String text) {
        List<String> words = List.of(text.strip().split("\\s+"));
        Matcher head = TOPIC.matcher(words.get(0));
        if (!head.matches()) {
            throw new IllegalArgumentException("a topic is NAME[:PARTITIONS][ KEY=VALUE]..., not '" + text + "'");
        }
        return new QuorumCommand.NewTopic(
                head.group(1),
                head.group(2) == null ? -1 : Integer.parseInt(head.group(2)),
                -1,
                List.of(),
                Layout.pairs(words.subList(1, words.size())));
    }

    private PartitionState partition(String topic, int number) {
        TopicState state = nodes.image().topic(topic);
        if (state == null || number < 0 || number >= state.partitions().size()) {
            throw new IllegalArgumentException("there is no partition " + topic + "-" + number);
        }
        return state.partition(number);
    }

    private int killLeader(String topic, int number) throws InterruptedException {
        PartitionState state = partition(topic, number);
        if (!state.hasLeader()) {
            throw new IllegalArgumentException(
                    topic + "-" + number + " has no leader; start one of the brokers " + state.replicas());
        }
        named.add(topic);
        nodes.end(state.leader(), EmbeddedBroker::kill);
        return state.leader();
    }

    private int killCoordinator(String topic, String key) throws InterruptedException {
        nodes.createInternalTopics();
        TopicState state = nodes.image().topic(topic);
        if (state == null) {
            throw new IllegalArgumentException(key + " has no coordinator: there are too few brokers for " + topic);
        }
        return killLeader(topic, Utils.abs(key.hashCode()) % state.partitions().size());
    }

    private int moveLeader(String topic, int number) throws InterruptedException, ExecutionException {
        PartitionState state = partition(topic, number);
        int successor = state.isr().stream()
                .filter(id -> id != state.leader())
                .findFirst()
                .orElseThrow(
                        () -> new IllegalArgumentException(topic + "-" + number + " has no other in-sync replica"));
        named.add(topic);
        List<Integer> order = new ArrayList<>(state.replicas());
        Collections.swap(order, 0, order.indexOf(successor));
        TopicPartition partition = new TopicPartition(topic, number);
        try (Admin admin = Admin.create(
                Map.of("bootstrap.servers", layout.address(Layout.NODES, nodes.anyServing()), "client.id", "junit"))) {
            admin.alterPartitionReassignments(Map.of(partition, Optional.of(new NewPartitionReassignment(order))))
                    .all()
                    .get();
            admin.electLeaders(ElectionType.PREFERRED, Set.of(partition))
                    .partitions()
                    .get();
        }
        nodes.await(
                "broker " + successor + " as the leader of " + partition,
                image -> image.partition(state.id()).leader() == successor);
        return successor;
    }

    synchronized void close() {
        if (closed) {
            return;
        }
        closed = true;
        watches.endAll();
        try {
            nodes.close();
        } catch (IOException e) {
            System.err.println("the controller did not stop cleanly: " + e);
        }
        layout.close();
    }
}
