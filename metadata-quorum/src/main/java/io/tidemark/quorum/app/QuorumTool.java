package io.tidemark.quorum.app;

import io.tidemark.config.QuorumVoter;
import io.tidemark.model.codec.Json;
import io.tidemark.model.metadata.QuorumQuery.Member;
import io.tidemark.model.metadata.QuorumQuery.MembersAnswer;
import io.tidemark.node.ClusterCommand;
import io.tidemark.node.DirectoryException;
import io.tidemark.node.Durations;
import io.tidemark.node.ResolvedCluster;
import io.tidemark.node.Uuids;
import io.tidemark.quorum.ratis.MigrationOrder;
import io.tidemark.quorum.ratis.NewQuorum;
import io.tidemark.quorum.ratis.QuorumAdmin;
import io.tidemark.tls.Operator;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Shows and changes the members of a running quorum, and prepares a new quorum from an image after a majority was lost.
 */
@Command(
        name = "quorum",
        mixinStandardHelpOptions = true,
        description = "Shows and changes the members of the quorum.",
        exitCodeListHeading = "Exit status:%n",
        exitCodeList = {"0:done", "1:refused or impossible, with the reason", "2:usage"})
public final class QuorumTool {
    /** A question waits this long for an active controller. */
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private final ResolvedCluster cluster;
    private final PrintStream out;
    private final PrintStream err;

    private QuorumTool(ResolvedCluster cluster, PrintStream out, PrintStream err) {
        this.cluster = cluster;
        this.out = out;
        this.err = err;
    }

    /** Returns the exit status. */
    public static int run(ResolvedCluster cluster, PrintStream out, PrintStream err, String... arguments) {
        CommandLine line = new CommandLine(new QuorumTool(cluster, out, err));
        line.registerConverter(
                Duration.class, text -> Durations.timeout(text, CommandLine.TypeConversionException::new));
        // The usage would list options that the script sets, and that its users do not know.
        line.setParameterExceptionHandler((wrong, words) -> {
            err.println("tidemark: " + wrong.getMessage());
            return CommandLine.ExitCode.USAGE;
        });
        line.setExecutionExceptionHandler((problem, command, parsed) -> {
            if (problem instanceof IOException
                    || problem instanceof IllegalArgumentException
                    || problem instanceof DirectoryException) {
                err.println(problem.getMessage());
                return 1;
            }
            throw problem;
        });
        return line.execute(arguments);
    }

    private QuorumAdmin open(Duration patience) throws IOException {
        return new QuorumAdmin(
                cluster.controllers(),
                cluster.id(),
                cluster.rpc(),
                Operator.current().identity(),
                patience.toMillis());
    }

    /** The option of the commands that retry. */
    static final class Timeout {
        private static final Duration DEFAULT = Duration.ofSeconds(60);

        @Option(names = "--timeout", paramLabel = "TIME", description = "how long to retry, 60 s by default")
        private Duration given;

        Duration orDefault() {
            return given == null ? DEFAULT : given;
        }
    }

    /** Returns a client that retries until the timeout, and says meanwhile what it waits for. */
    private QuorumAdmin retrying(Timeout timeout) throws IOException {
        QuorumAdmin quorum = open(timeout.orDefault());
        quorum.reportWaitsTo(this::reportWait);
        return quorum;
    }

    private void reportWait(String obstacle) {
        err.println("retrying until --timeout: " + obstacle);
    }

    @Command(
            name = "members",
            mixinStandardHelpOptions = true,
            description = "shows the members and how much of the log each has")
    int members(@Option(names = "--json") boolean json) throws IOException {
        try (QuorumAdmin quorum = open(PATIENCE)) {
            MembersAnswer members = quorum.members();
            if (json) {
                out.println(Json.of(row(members)));
            } else {
                print(members);
            }
            return 0;
        }
    }

    private void print(MembersAnswer members) {
        out.printf(
                "controller %d is active in term %d, the log is committed up to index %d%n%n",
                members.leaderId(), members.term(), members.commitIndex());
        out.printf("%-6s %-22s %-8s %12s  %s%n", "node", "address", "role", "log end", "state");
        for (Member member : members.voters()) {
            out.printf(
                    "%-6d %-22s %-8s %12s  %s%n",
                    member.id(),
                    member.address(),
                    member.id() == members.leaderId() ? "active" : "follows",
                    member.endIndex() < 0 ? "-" : member.endIndex(),
                    state(members, member));
        }
        out.printf("%n%s%n", tolerance(members));
    }

    /** Says how many more controllers may fail. */
    private static String tolerance(MembersAnswer members) {
        int spare = QuorumAdmin.spare(members);
        boolean allThere = members.voters().stream().allMatch(member -> QuorumAdmin.isThere(members, member));
        return spare > 0
                ? "the quorum tolerates the loss of " + spare + (spare == 1 ? " more controller" : " more controllers")
                : "the quorum tolerates NO further loss: if one more controller fails, no leader can be elected and no"
                        + " topic changed. " + (allThere ? "To" : "Start the members that are down. To")
                        + " add a controller: " + ClusterCommand.of("quorum add N");
    }

    private static String state(MembersAnswer members, Member member) {
        if (QuorumAdmin.isThere(members, member)) {
            return "has the log";
        }
        return member.seenMs() < 0 ? "not seen in this term" : "behind, or down";
    }

    private static Map<String, Object> row(MembersAnswer members) {
        List<Object> rows = new ArrayList<>();
        for (Member member : members.voters()) {
            Map<String, Object> row = new LinkedHashMap<>();
            row.put("node", member.id());
            row.put("address", member.address());
            row.put("endIndex", member.endIndex());
            row.put("seenMs", member.seenMs());
            row.put("caughtUpMs", member.caughtUpMs());
            row.put("hasLog", QuorumAdmin.isThere(members, member));
            rows.add(row);
        }
        Map<String, Object> all = new LinkedHashMap<>();
        all.put("acting", members.leaderId());
        all.put("term", members.term());
        all.put("commitIndex", members.commitIndex());
        all.put("members", rows);
        return all;
    }

    @Command(
            name = "remove",
            mixinStandardHelpOptions = true,
            description = "removes a member; if it is the active controller, another one takes over first")
    int remove(
            @Mixin Timeout timeout,
            @Parameters(paramLabel = "ID") int id,
            @Option(names = "--force", description = "remove it even if too few of the others are live") boolean force)
            throws IOException {
        try (QuorumAdmin quorum = retrying(timeout)) {
            if (quorum.remove(id, force)) {
                out.println("controller " + id + " is no longer a member");
                out.println(tolerance(quorum.membersHeardFrom()));
            } else {
                out.println("controller " + id + " was not a member");
            }
            return 0;
        }
    }

    @Command(
            name = "transfer",
            mixinStandardHelpOptions = true,
            description = "makes another member the active controller, by default the one with the longest log")
    int transfer(@Mixin Timeout timeout, @Parameters(paramLabel = "ID", arity = "0..1", defaultValue = "-1") int to)
            throws IOException {
        try (QuorumAdmin quorum = retrying(timeout)) {
            out.println("controller " + quorum.transfer(to).leaderId() + " is the active controller");
            return 0;
        }
    }

    @Command(
            name = "may-join",
            mixinStandardHelpOptions = true,
            description = {
                "Tells whether a controller with an empty directory may join: prints 'member' or 'new'.",
                "Refuses a member while another one is down or does not have the whole log."
            })
    int mayJoin(@Parameters(paramLabel = "ID") int id) throws IOException {
        try (QuorumAdmin quorum = open(PATIENCE)) {
            MembersAnswer members = quorum.membersHeardFrom();
            MemberPlan.requireMayJoin(id, members);
            out.println(QuorumAdmin.has(members, id) ? "member" : "new");
            return 0;
        }
    }

    @Command(
            name = "plan",
            mixinStandardHelpOptions = true,
            description = {
                "Prints the steps that make a controller a member, one a line:",
                "timeout SECONDS, stop ID, format ID, start ID, await ID, remove ID, or say TEXT.",
                "After an interrupted change only the remaining steps."
            })
    int plan(
            @Mixin Timeout timeout,
            @Parameters(paramLabel = "ID") int id,
            @Option(names = "--replaces", paramLabel = "ID", description = "the member to replace; may be the same ID")
                    Integer old,
            @Option(names = "--state", required = true, description = "running, paused or stopped") String state,
            @Option(names = "--pid", required = true, description = "of the node's process") String pid,
            @Option(names = "--marks", required = true, description = "files that tell the state of its directory")
                    String marks,
            @Option(names = "--directory", required = true, description = "the node's data directory") String directory)
            throws IOException {
        MemberPlan.Node node = new MemberPlan.Node(id, state, pid, Set.of(marks.split(",")), directory);
        try (QuorumAdmin quorum = retrying(timeout)) {
            List<String> steps = quorum.decide(
                    members -> old == null ? MemberPlan.add(node, members) : MemberPlan.replace(old, node, members));
            if (timeout.given != null) {
                // The script waits for the start of the node, and counts in whole seconds.
                out.println("timeout " + timeout.given.plusMillis(999).toSeconds());
            }
            steps.forEach(out::println);
            return 0;
        }
    }

    @Command(
            name = "await",
            mixinStandardHelpOptions = true,
            description = "waits until a controller is a member; exit status 1 if it is none in time")
    int await(@Mixin Timeout timeout, @Parameters(paramLabel = "ID") int id) throws IOException {
        try (QuorumAdmin quorum = retrying(timeout)) {
            return quorum.decide(members -> {
                if (!QuorumAdmin.has(members, id)) {
                    throw new IOException("controller " + id + " is not a member yet");
                }
                return 0;
            });
        }
    }

    @Command(
            name = "migrate",
            mixinStandardHelpOptions = true,
            description = "brings the metadata of a release before 0.5 to the lowest level at which this version runs")
    int migrate(@Mixin Timeout timeout) throws IOException {
        new MigrationOrder(
                        cluster.controllers(),
                        cluster.id(),
                        cluster.rpc(),
                        Operator.current().identity())
                .give(timeout.orDefault(), this::reportWait)
                .forEach(out::println);
        return 0;
    }

    @Command(
            name = "check-image",
            mixinStandardHelpOptions = true,
            description = "checks whether controllers can start from that image; changes nothing")
    int checkImage(@Parameters(paramLabel = "FILE") Path image) throws IOException {
        NewQuorum.Beginning from = NewQuorum.Beginning.read(image, Uuids.random());
        out.println(
                image + " is intact: the state at index " + from.recovery().index() + " (term " + from.term() + ")");
        return 0;
    }

    @Command(
            name = "new-quorum",
            mixinStandardHelpOptions = true,
            description = "writes an image into the formatted directories of controllers, after a majority was lost")
    int newQuorum(
            @Option(names = "--image", required = true, paramLabel = "FILE") Path image,
            @Option(names = "--controllers", required = true) String controllers,
            @Option(names = "--cluster-id", required = true) String clusterId,
            @Option(names = "--directory", required = true, paramLabel = "ID=PATH") Map<Integer, Path> directories)
            throws IOException {
        List<QuorumVoter> voters = QuorumVoter.parseList(controllers);
        for (QuorumVoter voter : voters) {
            if (!directories.containsKey(voter.id())) {
                err.println("--directory is missing for controller " + voter.id());
                return 2;
            }
        }
        NewQuorum.Beginning from = NewQuorum.Beginning.read(image, Uuids.random());
        for (QuorumVoter voter : voters) {
            NewQuorum.prepare(directories.get(voter.id()), voter.id(), clusterId);
        }
        for (QuorumVoter voter : voters) {
            NewQuorum.write(directories.get(voter.id()), voter.id(), clusterId, voters, from);
            out.println("controller " + voter.id() + " starts from the image at index "
                    + from.recovery().index() + " (term " + from.term() + ")");
        }
        return 0;
    }
}
