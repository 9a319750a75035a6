package io.tidemark.tool.cli.apply;

import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.Ownership;
import io.tidemark.model.metadata.Ownership.Kind;
import io.tidemark.tool.apply.Plan;
import io.tidemark.tool.apply.Step;
import io.tidemark.tool.cli.common.Cluster;
import io.tidemark.tool.cli.common.Confirmation;
import io.tidemark.tool.cli.common.Failure;
import io.tidemark.tool.cli.common.Text;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Runs {@code tidemark apply}: checks the whole plan, asks before a loss of records, and then makes the changes. */
@Command(
        name = "apply",
        description =
                "Makes the topics, users and settings of a cluster match files of Strimzi's KafkaTopic and KafkaUser.",
        footer =
                "%nExit status: 0 applied, 1 an error or a refusal, 2 wrong usage or a missing --yes.%nExample: tidemark apply -f kafka/ --owner payments --commit 4f2a9c1 --prune")
public final class Apply extends PlanCommand {
    @Option(
            names = "--commit",
            paramLabel = "ID",
            description = "the commit of the files, for the metadata log and the audit log")
    private String commit;

    @Option(
            names = "--client-files",
            paramLabel = "DIR",
            description = "takes the generated passwords, as DIR/NAME/password; else the folder of a secured inventory")
    private Path clientFiles;

    @Mixin
    private Confirmation confirmation;

    @Override
    protected void checkUsage() {
        checkName("--commit", commit);
        super.checkUsage();
    }

    @Override
    protected Map<String, String> fixed() {
        return Map.of("client.id", Ownership.clientId(owner(), commit));
    }

    @Override
    protected void run(Cluster cluster) throws IOException {
        ClusterReader reader = new ClusterReader(cluster);
        if (reader.view().level() < MetadataLevel.OWNERS) {
            throw new Failure("apply needs a cluster of Tidemark with metadata level " + MetadataLevel.OWNERS
                    + " (docs/operating/upgrade.md); export and diff also work without it, and with Kafka");
        }
        Planned planned = plan(reader);
        Plan plan = planned.plan();
        Logins logins = new Logins(cluster, planned, inventory(cluster), clientFiles);
        plan.refusals().addAll(planned.passwords().missing().values());
        plan.refusals().addAll(logins.refusals());
        if (!reader.view().mayAlter()
                && plan.steps().stream().anyMatch(step -> step.subject().kind() == Kind.USER)) {
            plan.refusals().add("a change of users needs the right Alter on the cluster");
        } else if (!reader.view().mayAlter() && !planned.passwords().byUser().isEmpty()) {
            plan.refusals().add("a comparison of passwords needs the right Alter on the cluster");
        }
        plan.all(Step.DeleteTopic.class).stream()
                .filter(step ->
                        reader.view().withoutDelete().contains(step.subject().name()))
                .forEach(step -> plan.refusals().add("--prune needs the right Delete on the " + step.subject()));
        plan.refusals()
                .addAll(Changes.tryOut(cluster, plan, planned.files(), true).keySet());
        PlanReport report = PlanReport.of(cluster, planned);
        requireNoRefusal(report);
        terminal.print(json, report, report.lines());
        terminal.out().flush();
        if (report.losing() > 0) {
            confirmation.require(terminal, List.of(report.summary()));
        }
        Changes.make(cluster, plan, planned.files(), logins);
        logins.whereFilesAre().ifPresent(terminal::note);
        if (!json) {
            terminal.out()
                    .println(
                            report.equal()
                                    ? report.summary()
                                    : "applied " + Text.count(report.changes().size(), "change"));
        }
    }
}
