package io.tidemark.quorum.status;

import io.tidemark.config.QuorumVoter;
import io.tidemark.model.Quantities;
import io.tidemark.model.codec.Json;
import io.tidemark.model.codec.QueryCodec;
import io.tidemark.model.codec.UnreadableException;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.node.ClusterCommand;
import io.tidemark.node.Durations;
import io.tidemark.node.FindingKind;
import io.tidemark.node.NodeFacts;
import io.tidemark.node.ResolvedCluster;
import io.tidemark.quorum.ratis.ControllerClient;
import io.tidemark.quorum.ratis.QuorumAdmin;
import io.tidemark.tls.Operator;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Shows the status of a cluster, as its controllers report it. */
@Command(
        name = "status",
        mixinStandardHelpOptions = true,
        description = "Shows controllers, brokers, reassignments, and partitions that lack replicas.",
        exitCodeListHeading = "Exit status:%n",
        exitCodeList = {
            "0:answered; with --health: healthy; with --safe-to-stop or --racks: safe",
            "1:no controller answered; with --health: not healthy; with --safe-to-stop or --racks: not safe",
            "2:usage; with --diff: not everything could be compared"
        })
public final class StatusTool implements Callable<Integer> {
    /** A live controller answers in a fraction of this time. */
    private static final long HEALTH_TIMEOUT_MS = 3_000;

    private static final long LOOK_AGAIN_MS = 200;

    /** A broker that has just started needs about this long to return to its ISRs. */
    private static final Duration FIRST_REASON = Duration.ofSeconds(2);

    private static final Duration NEXT_REASON = Duration.ofSeconds(10);

    /** A live majority elects an active controller in a fraction of this time. */
    private static final long ELECTION_MS = 5_000;

    private static final long ASK_ABOUT_STOP_AGAIN_MS = 1_000;
    /** Limit for the search of the metadata log for how brokers left. */
    private static final long SEARCH_TIMEOUT_MS = 3_000;

    /** A pending roll is only a warning, so {@code health} does not wait long for a machine. */
    private static final Duration LAUNCHES_FOR_HEALTH = Duration.ofSeconds(3);

    private static final Duration LAUNCHES = Duration.ofMinutes(1);

    @Option(names = "--json", description = "print JSON")
    private boolean json;

    @Option(names = "--health", description = "only show whether the cluster is healthy, and what is wrong")
    private boolean health;

    @Option(
            names = "--lost",
            paramLabel = "ID",
            split = ",",
            description = "with --health: controllers whose directory is known to be missing")
    private List<Integer> lost = new ArrayList<>();

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            description = "with --health or --safe-to-stop: wait for a good answer, at most this long")
    private Duration patience = Duration.ZERO;

    @Option(names = "--with-reasons", description = "with --health and --wait: say meanwhile what is wrong")
    private boolean withReasons;

    @Option(
            names = "--settle",
            paramLabel = "TIME",
            description = "with --safe-to-stop: --wait also lasts until the other nodes have run this long")
    private Duration settle = Duration.ZERO;

    @Option(names = "--without-pause", description = "with --safe-to-stop: a pause until a waiver is not safe")
    private boolean withoutPause;

    @Option(
            names = "--safe-to-stop",
            paramLabel = "ID",
            split = ",",
            description = "only show whether these nodes can be stopped together, and the reasons against it")
    private List<Integer> toStop;

    @Option(
            names = "--brokers",
            paramLabel = "ID",
            split = ",",
            description = "with --safe-to-stop: nodes that are brokers even if they are controllers")
    private List<Integer> knownBrokers = new ArrayList<>();

    @Option(
            names = "--roll-order",
            paramLabel = "ID",
            split = ",",
            description = "only the order in which to restart those nodes, one id a line")
    private List<Integer> toRoll;

    @Option(
            names = "--launches",
            paramLabel = "ID,...=FILE",
            description = "how these nodes of one machine were started, and would start now")
    private Map<String, String> launches = new LinkedHashMap<>();

    @Option(names = "--diff", description = "only show how the nodes of --launches differ from the inventory")
    private boolean diff;

    @Option(
            names = "--may-restart",
            description =
                    "only fail if a node of --launches would lose its heap in a restart, or could not run the cluster")
    private boolean mayRestart;

    @Option(names = "--racks", description = "only show what the loss of each rack would cost")
    private boolean racks;

    @Option(names = "--partitions", paramLabel = "TOPIC", description = "show the partitions of this topic instead")
    private String topic;

    private final ResolvedCluster cluster;
    private final PrintStream out;

    private StatusTool(ResolvedCluster cluster, PrintStream out) {
        this.cluster = cluster;
        this.out = out;
    }

    /** Returns the exit status. */
    public static int run(ResolvedCluster cluster, PrintStream out, String... arguments) {
        return new CommandLine(new StatusTool(cluster, out))
                .registerConverter(
                        Duration.class,
                        text -> Durations.timeout(text, why -> new CommandLine.TypeConversionException(why)))
                // The usage would list options that the scripts set, and that their users do not know.
                .setParameterExceptionHandler((wrong, words) -> {
                    wrong.getCommandLine().getErr().println("tidemark: " + wrong.getMessage());
                    return CommandLine.ExitCode.USAGE;
                })
                .execute(arguments);
    }

    @Override
    public Integer call() throws InterruptedException {
        if (health) {
            return health();
        }
        if (diff) {
            return diff();
        }
        if (mayRestart) {
            return mayRestart();
        }
        if (toStop != null) {
            return safeToStop();
        }
        if (racks) {
            return racks();
        }
        if (toRoll != null) {
            return rollOrder(askTwiceIfLate());
        }
        if (topic != null) {
            return partitions(ClusterStatus.of(StatusProbe.ask(cluster.controllers(), cluster.id(), cluster.rpc())));
        }
        ClusterStatus status = status();
        if (json) {
            out.println(StatusJson.of(status));
        } else {
            new StatusText(out).print(status);
        }
        return status.image() == null ? 1 : 0;
    }

    private ClusterStatus status() throws InterruptedException {
        List<QuorumVoter> asked = cluster.healthPorts();
        CompletableFuture<Map<Integer, NodeFacts>> facts = CompletableFuture.supplyAsync(() -> NodeAnswer.facts(asked));
        List<StatusProbe.Result> answers = StatusProbe.ask(cluster.controllers(), cluster.id(), cluster.rpc());
        ClusterStatus status = withDepartures(ClusterStatus.of(answers));
        return status.with(facts.join());
    }

    /** Looks up how the absent brokers left, if there are any. */
    private ClusterStatus withDepartures(ClusterStatus status) {
        if (status.brokers().stream().allMatch(BrokerState::active)) {
            return status;
        }
        List<QuorumVoter> controllers = cluster.controllers();
        int best = status.source();
        QuorumVoter asked = controllers.stream()
                .filter(controller -> controller.id() == best)
                .findFirst()
                .orElseThrow();
        try (ControllerClient client =
                new ControllerClient(asked, controllers, cluster.id(), cluster.rpc(), SEARCH_TIMEOUT_MS)) {
            return status.with(DepartureSearch.search(client, status.image(), SEARCH_TIMEOUT_MS));
        } catch (IOException | QueryCodec.QueryFailedException | UnreadableException e) {
            // The brokers are listed as fenced, without the time.
            return status;
        }
    }

    private int diff() throws InterruptedException {
        LaunchReports reports = new LaunchReports(launches);
        ClusterDiff found;
        try {
            found = ClusterDiff.of(reports.await(LAUNCHES), members());
        } catch (IOException e) {
            found = ClusterDiff.withoutMembers(reports.await(LAUNCHES), e.getMessage());
        }
        if (json) {
            out.println(Json.of(found));
        } else {
            found.lines().forEach(out::println);
        }
        return found.exitStatus();
    }

    /** Returns the role of each node that the active controller knows. */
    private Map<Integer, String> members() throws IOException, InterruptedException {
        Map<Integer, String> members = new TreeMap<>();
        // This call waits for an election.
        try (QuorumAdmin quorum = quorum()) {
            quorum.members().voters().forEach(member -> members.put(member.id(), "controller"));
        }
        ClusterStatus status = askTwiceIfLate();
        if (status.leaderId() < 0) {
            throw new IOException("the active controller has not answered");
        }
        status.brokers().forEach(broker -> members.putIfAbsent(broker.id(), "broker"));
        return members;
    }

    private QuorumAdmin quorum() throws IOException {
        return new QuorumAdmin(
                cluster.controllers(),
                cluster.id(),
                cluster.rpc(),
                Operator.current().identity(),
                StatusProbe.TIMEOUT_MS);
    }

    private int mayRestart() throws InterruptedException {
        LaunchReports reports = new LaunchReports(launches);
        ClusterImage image = ClusterStatus.of(ask(HEALTH_TIMEOUT_MS)).image();
        List<String> refusals = new ArrayList<>();
        if (image != null && MetadataLevel.needsMigration(image.level())) {
            refusals.add(MetadataLevel.migrationAdvice(image.level()));
        }
        reports.await(LAUNCHES).forEach(node -> NodeDiff.lostHeap(node).ifPresent(refusals::add));
        refusals.forEach(out::println);
        return refusals.isEmpty() ? 0 : 1;
    }

    private int health() throws InterruptedException {
        LaunchReports reports = new LaunchReports(launches);
        long begun = System.nanoTime();
        long deadline = begun + TimeUnit.SECONDS.toNanos(patience.toSeconds());
        long tellAt = begun + FIRST_REASON.toNanos();
        ClusterStatus status = look(HEALTH_TIMEOUT_MS);
        while (!status.problems().isEmpty() && System.nanoTime() < deadline) {
            if (withReasons && System.nanoTime() >= tellAt) {
                out.println(waitingFor(status.problems()));
                tellAt = System.nanoTime() + NEXT_REASON.toNanos();
            }
            TimeUnit.MILLISECONDS.sleep(LOOK_AGAIN_MS);
            status = look(HEALTH_TIMEOUT_MS);
        }
        status = withDepartures(status);
        List<String> problems = status.problems();
        List<String> warnings = status.warnings(Stream.concat(
                        NodeAnswer.unread(status.nodes()).map(FindingKind.NODE_UNREAD::of).stream(),
                        ClusterDiff.pendingRoll(reports.await(LAUNCHES_FOR_HEALTH))
                                .map(FindingKind.ROLL_PENDING::of)
                                .stream())
                .toList());
        if (json) {
            out.println(StatusJson.of(status, warnings));
        } else {
            print(status, problems, warnings);
        }
        return problems.isEmpty() ? 0 : 1;
    }

    private static String waitingFor(List<String> problems) {
        return "not healthy yet: " + problems.getFirst()
                + (problems.size() > 1 ? " (and " + (problems.size() - 1) + " more)" : "");
    }

    private int safeToStop() throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(patience.toSeconds());
        SafeToStop answer = askAboutStop();
        while (System.nanoTime() < deadline && !(answer.safe() && othersHaveSettled())) {
            TimeUnit.MILLISECONDS.sleep(ASK_ABOUT_STOP_AGAIN_MS);
            answer = askAboutStop();
        }
        if (json) {
            out.println(SafeToStopText.json(toStop, answer));
        } else {
            SafeToStopText.print(out, toStop, answer);
        }
        return answer.safe() ? 0 : 1;
    }

    /**
     * True if no other node has started lately. Such a broker may have a new address, and clients could not reach the
     * partitions that it takes over while their caches have the old one.
     */
    private boolean othersHaveSettled() {
        List<QuorumVoter> others = cluster.healthPorts().stream()
                .filter(node -> !toStop.contains(node.id()))
                .toList();
        return settle.isZero()
                || NodeAnswer.facts(others).values().stream().allMatch(facts -> facts.uptimeMs() >= settle.toMillis());
    }

    private SafeToStop askAboutStop() throws InterruptedException {
        List<Integer> voters = cluster.controllers().stream()
                .map(QuorumVoter::id)
                .filter(toStop::contains)
                .toList();
        List<Integer> brokers = toStop.stream()
                .filter(id -> !voters.contains(id) || knownBrokers.contains(id))
                .toList();
        SafeToStop answer = new SafeToStop(List.of(), List.of(), List.of(), 0);
        if (!voters.isEmpty()) {
            answer = answer.and(controllersToStop(voters));
        }
        if (!brokers.isEmpty()) {
            answer = answer.and(SafeToStop.brokers(look(StatusProbe.TIMEOUT_MS), brokers));
        }
        return withoutPause ? answer.withoutPause() : answer;
    }

    private SafeToStop controllersToStop(List<Integer> ids) {
        try (QuorumAdmin quorum = quorum()) {
            return SafeToStop.controllers(quorum.membersHeardFrom(), ids);
        } catch (IOException e) {
            return SafeToStop.unknown(e.getMessage());
        }
    }

    /** Outlasts an election, such as the one with which a controller hands over to another some seconds after a restart. */
    private ClusterStatus look(long timeoutMs) throws InterruptedException {
        ClusterStatus status = lookOnce(timeoutMs);
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ELECTION_MS);
        while (status.mayBeElecting() && System.nanoTime() < deadline) {
            TimeUnit.MILLISECONDS.sleep(LOOK_AGAIN_MS);
            status = lookOnce(timeoutMs);
        }
        return status;
    }

    private ClusterStatus lookOnce(long timeoutMs) throws InterruptedException {
        List<QuorumVoter> asked = cluster.healthPorts();
        CompletableFuture<List<NodeAnswer>> told = CompletableFuture.supplyAsync(() -> NodeAnswer.ask(asked));
        List<StatusProbe.Result> answers = ask(timeoutMs);
        ClusterStatus status = ClusterStatus.of(answers, told.join());
        if (!status.inDoubt()) {
            return status;
        }
        // By now the controllers have fenced any broker that hangs. Nodes that they still hear from are asked again.
        answers = ask(StatusProbe.TIMEOUT_MS);
        status = ClusterStatus.of(answers, status.nodes());
        Set<Integer> late = status.lateNodes();
        return status.with(NodeAnswer.askPatiently(
                asked.stream().filter(node -> late.contains(node.id())).toList()));
    }

    /** For a controller that cannot run because its directory is missing, the answer is the remedy. */
    private List<StatusProbe.Result> ask(long timeoutMs) throws InterruptedException {
        return StatusProbe.ask(cluster.controllers(), cluster.id(), cluster.rpc(), timeoutMs).stream()
                .map(result -> result.answer() == null
                                && lost.contains(result.controller().id())
                        ? new StatusProbe.Result(
                                result.controller(),
                                null,
                                "its directory is missing. Replace it: "
                                        + ClusterCommand.of("quorum replace "
                                                + result.controller().id()) + " (docs/operating/controllers.md)")
                        : result)
                .toList();
    }

    private void print(ClusterStatus status, List<String> problems, List<String> warnings) throws InterruptedException {
        problems.forEach(out::println);
        warnings.forEach(warning -> out.println("warning: " + warning));
        status.backups().lines().forEach(out::println);
        if (status.image() == null) {
            if (!cluster.healthPorts().isEmpty()) {
                out.println(
                        BrokerTotals.line(cluster.healthPorts(), cluster.controllers(), (int) StatusProbe.TIMEOUT_MS));
            }
            return;
        }
        String healthy =
                NodeAnswer.unread(status.nodes()).isPresent() ? "healthy as far as the nodes tell: " : "healthy: ";
        out.println((problems.isEmpty() ? healthy : "")
                + Quantities.count(status.controllers().size(), "controller") + ", "
                + Quantities.count(status.brokers().size(), "broker") + ", "
                + Quantities.count(status.partitions().size(), "partition"));
    }

    private ClusterStatus askTwiceIfLate() throws InterruptedException {
        List<StatusProbe.Result> answers = ask(StatusProbe.TIMEOUT_MS);
        if (answers.stream().anyMatch(result -> result.answer() == null)) {
            // On a busy machine, the first call of a new process can be late. That controller would count as down.
            answers = ask(StatusProbe.TIMEOUT_MS);
        }
        return ClusterStatus.of(answers);
    }

    private int racks() throws InterruptedException {
        ClusterStatus status = askTwiceIfLate();
        RackForecast forecast = status.image() == null
                ? new RackForecast(
                        List.of(),
                        List.of("no controller answers, so the racks are unknown; try again, or run cluster health"))
                : status.racks();
        if (json) {
            out.println(RackForecastText.json(forecast));
        } else {
            RackForecastText.print(out, forecast);
        }
        return forecast.safe() ? 0 : 1;
    }

    private int rollOrder(ClusterStatus status) {
        if (status.image() == null) {
            return 1;
        }
        Set<Integer> controllerIds =
                cluster.controllers().stream().map(QuorumVoter::id).collect(Collectors.toSet());
        RollOrder.of(toRoll, controllerIds, status.leaderId()).forEach(out::println);
        return 0;
    }

    private int partitions(ClusterStatus status) {
        List<ClusterStatus.Partition> rows = status.partitions().stream()
                .filter(partition -> partition.topic().equals(topic))
                .toList();
        if (json) {
            out.println(Json.of(StatusJson.partitions(rows)));
        } else if (rows.isEmpty()) {
            out.println("unknown topic " + topic);
        } else {
            new StatusText(out).printPartitions(rows);
        }
        return rows.isEmpty() ? 1 : 0;
    }
}
