package io.tidemark.tool.cli.apply;

import io.tidemark.model.metadata.Ownership;
import io.tidemark.tool.apply.ClusterState;
import io.tidemark.tool.apply.DefinitionFiles;
import io.tidemark.tool.apply.Definitions;
import io.tidemark.tool.apply.Documents;
import io.tidemark.tool.apply.Passwords;
import io.tidemark.tool.apply.Plan;
import io.tidemark.tool.apply.Planner;
import io.tidemark.tool.apply.Step;
import io.tidemark.tool.cli.common.ClientCommand;
import io.tidemark.tool.cli.common.Failure;
import io.tidemark.tool.cli.common.Text;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import picocli.CommandLine.Option;

/** The options and the first steps that {@code diff} and {@code apply} share: they read the files and the cluster, and plan. */
abstract class PlanCommand extends ClientCommand {
    private static final String NO_OWNER = "default";

    @Option(
            names = {"-f", "--filename"},
            required = true,
            paramLabel = "PATH",
            description = "a file, a folder with its subfolders, or - for the standard input; can be repeated")
    private List<String> paths;

    @Option(
            names = "--owner",
            paramLabel = "NAME",
            description = "the team or repository of these files (" + NO_OWNER + ")")
    private String owner;

    @Option(
            names = "--prune",
            description = "deletes what an apply of this owner has made, and the files no longer have; needs --owner")
    private boolean prune;

    @Option(names = "--take-over", description = "takes what the files list from other owners")
    private boolean takeOver;

    @Option(
            names = "--secrets",
            paramLabel = "DIR",
            description = "has the passwords of Secrets, as files DIR/NAME/KEY")
    private Path secrets;

    @Option(
            names = "--strimzi-cluster",
            paramLabel = "NAME",
            description = "skips the documents with another label strimzi.io/cluster")
    private String strimziCluster;

    private Documents documents;
    private Passwords passwords;

    /** A plan, and all that it was made from. */
    record Planned(
            Definitions files,
            Map<String, Integer> skipped,
            Passwords passwords,
            ClusterReader reader,
            ClusterState state,
            Plan plan) {}

    String owner() {
        return Objects.requireNonNullElse(owner, NO_OWNER);
    }

    static void checkName(String option, String value) {
        if (value != null && !Ownership.NAME.matcher(value).matches()) {
            throw Failure.ofUsage(option + " needs up to 100 letters, digits and . _ / -");
        }
    }

    /** Also reads the files, so that their mistakes show without a cluster. */
    @Override
    protected void checkUsage() {
        checkName("--owner", owner);
        if (prune && owner == null) {
            throw Failure.ofUsage(
                    "--prune needs --owner, so that it cannot delete what another team has applied without"
                            + " one; earlier applies without that option had the owner " + NO_OWNER);
        } else if (secrets != null && !Files.isDirectory(secrets)) {
            throw new Failure("--secrets needs a folder, and " + secrets + " is none");
        }
        documents = new Documents(strimziCluster);
        try {
            DefinitionFiles.read(paths, terminal.in(), documents);
            passwords = new Passwords(documents, terminal::variable, secrets);
        } catch (IOException e) {
            throw new Failure(Failure.describe(e));
        }
        if (documents.isEmpty()) {
            throw new Failure("there is no KafkaTopic, KafkaUser or ClusterSettings in " + String.join(", ", paths)
                    + (documents.skipped().isEmpty() ? "" : "; " + PlanReport.words(documents.skipped())));
        }
    }

    Planned plan(ClusterReader reader) throws IOException {
        Definitions files = documents.definitions();
        ClusterState state = reader.forPlan(files, owner(), passwords.byUser());
        Plan plan = Planner.plan(files, state, new Planner.Options(owner(), prune, takeOver));
        plan.notes().addAll(documents.notes());
        noteGeneratedPasswords(files, plan);
        if (!plan.all(Step.CreateTopic.class).isEmpty() && state.view().level() > 0) {
            reader.deletedNames().stream()
                    .filter(name ->
                            files.topics().containsKey(name) && !state.topics().containsKey(name))
                    .forEach(name -> plan.notes()
                            .add("the topic " + name
                                    + " would begin empty; to keep the records of the deleted one, first run:"
                                    + " tidemark topic restore " + name));
        }
        return new Planned(files, documents.skipped(), passwords, reader, state, plan);
    }

    private void noteGeneratedPasswords(Definitions files, Plan plan) {
        List<String> users = plan.in(Step.Phase.PASSWORDS, Step.ChangePassword.class).stream()
                .map(step -> step.subject().name())
                .filter(user -> !passwords.byUser().containsKey(user)
                        && files.users().get(user).password().optional())
                .toList();
        if (!users.isEmpty()) {
            plan.notes()
                    .add("no password is given for " + String.join(", ", users)
                            + ", so apply would generate one; clients that have a password need its Secret instead");
        }
    }

    /** Prints a plan that has refusals, and ends the command. */
    void requireNoRefusal(PlanReport report) {
        if (!report.refusals().isEmpty()) {
            terminal.print(json, report, report.lines());
            report.refusals().forEach(refusal -> terminal.note("refused: " + refusal));
            throw new Failure("nothing was changed: the plan has "
                    + Text.count(report.refusals().size(), "refusal"));
        }
    }
}
