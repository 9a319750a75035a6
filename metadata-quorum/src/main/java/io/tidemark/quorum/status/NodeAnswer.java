package io.tidemark.quorum.status;

import io.tidemark.config.HealthConfig;
import io.tidemark.config.HostPort;
import io.tidemark.config.QuorumVoter;
import io.tidemark.node.HealthFindings;
import io.tidemark.node.HealthServer;
import io.tidemark.node.HttpProbe;
import io.tidemark.node.NodeFacts;
import io.tidemark.tls.Operator;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A node's report about itself, from its health port.
 *
 * @param answered false if the node did not answer at all; then {@code facts} says why
 * @param facts the body of {@code /readyz}, or the reason why there is none
 * @param troubles further problems with its answers, each the end of a sentence that begins with the node
 * @param failing problems that the node knows of, a line each; that of a partition begins with its name and a colon
 * @param warnings what may become a problem, a sentence each
 * @param guarded true if the node shows this process only whether it is ready, alive and free of problems
 */
record NodeAnswer(
        int id,
        String address,
        boolean answered,
        boolean ready,
        String facts,
        List<String> troubles,
        List<String> failing,
        List<String> warnings,
        boolean guarded) {
    /** Time that a node's event loops may take to respond, milliseconds. */
    private static final int LOOP_PATIENCE_MS = 2_000;
    /** The same for a live node that was late the first time: its machine may be busy. */
    private static final int LONG_LOOP_PATIENCE_MS = 6_000;
    /** Additional time for the answer, so that the node can still report a blocked loop; milliseconds. */
    private static final int MARGIN_MS = 500;

    private static final String READY = "/readyz";
    private static final String ALIVE = "/livez?within=";
    /** More lines of one node are only counted. */
    private static final int MOST_LINES = 5;

    NodeAnswer {
        troubles = List.copyOf(troubles);
        failing = List.copyOf(failing);
        warnings = List.copyOf(warnings);
    }

    /** The answer of a node that hides nothing. */
    NodeAnswer(
            int id,
            String address,
            boolean answered,
            boolean ready,
            String facts,
            List<String> troubles,
            List<String> failing,
            List<String> warnings) {
        this(id, address, answered, ready, facts, troubles, failing, warnings, false);
    }

    /** Says what is missing from a report on these nodes, if some are {@link #guarded}. */
    static Optional<String> unread(List<NodeAnswer> nodes) {
        List<Integer> ids =
                nodes.stream().filter(NodeAnswer::guarded).map(NodeAnswer::id).toList();
        return ids.isEmpty()
                ? Optional.empty()
                : Optional.of("this answer lacks what the nodes " + ids
                        + " report about themselves, because their health ports ask"
                        + " for a token or a certificate. Set " + HealthConfig.TOKEN_FILE
                        + " on the nodes and in the file of "
                        + Operator.VARIABLE + " (docs/operating/own-certificates.md)");
    }

    /** Returns what keeps the node from doing its work, as the end of a sentence; empty if nothing does. */
    String complaint() {
        if (!answered) {
            return "does not answer: " + facts;
        }
        return ready ? "" : "is not ready: " + facts;
    }

    /** Returns all problems of the node, a sentence each. */
    List<String> problems() {
        List<String> problems = new ArrayList<>();
        if (!complaint().isEmpty()) {
            problems.add("node " + id + " " + complaint());
        }
        problems.addAll(furtherProblems());
        return problems;
    }

    /** Returns the problems besides the {@link #complaint}. */
    List<String> furtherProblems() {
        List<String> problems = new ArrayList<>();
        troubles.forEach(trouble -> problems.add("node " + id + " " + trouble));
        failing.stream().limit(MOST_LINES).forEach(line -> problems.add("node " + id + ": " + line));
        if (failing.size() > MOST_LINES) {
            problems.add("node " + id + ": ... and " + (failing.size() - MOST_LINES) + " more with the same problem");
        }
        return problems;
    }

    /** True if the node's replica of that partition, {@code TOPIC-NUMBER}, is out of service. */
    boolean cannotServe(String partition) {
        return failing.stream().anyMatch(line -> line.startsWith(partition + ": "));
    }

    /** False if the node did not answer, or left one of the requests without an answer. */
    boolean complete() {
        return answered && troubles.isEmpty();
    }

    /** Sends all requests to all nodes at once. */
    static List<NodeAnswer> ask(List<QuorumVoter> nodes) {
        return ask(nodes, LOOP_PATIENCE_MS);
    }

    /** Does the same as {@link #ask}, and waits longer for the answers. */
    static List<NodeAnswer> askPatiently(List<QuorumVoter> nodes) {
        return ask(nodes, LONG_LOOP_PATIENCE_MS);
    }

    /** Asks the nodes about themselves. Nodes that do not answer, or are of an earlier version, are left out. */
    static Map<Integer, NodeFacts> facts(List<QuorumVoter> nodes) {
        Map<Integer, NodeFacts> facts = new TreeMap<>();
        for (HttpProbe.Reply reply :
                probe(nodes, List.of(NodeFacts.PATH), LOOP_PATIENCE_MS).get(0)) {
            facts(reply).ifPresent(found -> facts.put(reply.node().id(), found));
        }
        return facts;
    }

    private static Optional<NodeFacts> facts(HttpProbe.Reply reply) {
        try {
            return reply.status() == 200 ? Optional.of(NodeFacts.parse(reply.body())) : Optional.empty();
        } catch (IllegalArgumentException e) {
            // Another program uses the port.
            return Optional.empty();
        }
    }

    private static List<NodeAnswer> ask(List<QuorumVoter> nodes, int loopPatienceMs) {
        List<List<HttpProbe.Reply>> replies = probe(
                nodes,
                List.of(READY, ALIVE + loopPatienceMs, HealthFindings.PROBLEMS, HealthFindings.WARNINGS),
                loopPatienceMs);
        List<NodeAnswer> answers = new ArrayList<>();
        for (int i = 0; i < nodes.size(); i++) {
            answers.add(of(
                    replies.get(0).get(i),
                    replies.get(1).get(i),
                    replies.get(2).get(i),
                    replies.get(3).get(i)));
        }
        return answers;
    }

    private static List<List<HttpProbe.Reply>> probe(List<QuorumVoter> nodes, List<String> paths, int loopPatienceMs) {
        try {
            return HttpProbe.ask(nodes, paths, loopPatienceMs + MARGIN_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    private static NodeAnswer of(
            HttpProbe.Reply ready, HttpProbe.Reply alive, HttpProbe.Reply problems, HttpProbe.Reply warnings) {
        List<String> troubles = new ArrayList<>();
        if (ready.answered()) {
            missing("is not alive: ", alive, troubles);
        }
        boolean guarded = ready.answered() && (problems.denied() || warnings.denied());
        // A node that is not alive is not expected to answer more.
        if (alive.status() == 200 && problems.denied()) {
            // Nodes of 0.5 do not send this header.
            if (Boolean.parseBoolean(problems.header(HealthServer.HAS_PROBLEMS))) {
                troubles.add("has a problem that it names only to a caller with a token or a certificate; see its log");
            }
        } else if (alive.status() == 200) {
            missing("does not report its problems: ", problems, troubles);
            missing("does not report its warnings: ", warnings, troubles);
        }
        return new NodeAnswer(
                ready.node().id(),
                new HostPort(ready.node().host(), ready.node().port()).toString(),
                ready.answered(),
                ready.status() == 200,
                words(ready),
                troubles,
                lines(problems),
                lines(warnings),
                guarded);
    }

    private static void missing(String what, HttpProbe.Reply reply, List<String> troubles) {
        if (reply.status() != 200) {
            troubles.add(what + words(reply));
        }
    }

    private static String words(HttpProbe.Reply reply) {
        if (!reply.answered()) {
            return reply.problem();
        }
        return reply.body().isBlank()
                ? "its health port does not tell why"
                : reply.body().strip();
    }

    private static List<String> lines(HttpProbe.Reply reply) {
        return reply.status() == 200 ? reply.body().lines().toList() : List.of();
    }
}
