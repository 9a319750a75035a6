package io.tidemark.tool.cli.apply;

import io.tidemark.model.metadata.ApplyView;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.tool.apply.Plan;
import io.tidemark.tool.apply.Prechecks;
import io.tidemark.tool.cli.common.Cluster;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.AuthorizationException;
import picocli.CommandLine.Command;

/** Runs {@code tidemark diff}: prints what {@code apply} would change. It needs only rights to describe. */
@Command(
        name = "diff",
        description = "Compares files of Strimzi's KafkaTopic and KafkaUser with a cluster of Tidemark or Kafka.",
        exitCodeOnExecutionException = 2,
        footer = "%nExit status: 0 no difference, 1 a difference, 2 an error or a change that would be refused."
                + "%nExample: tidemark diff -f kafka/ --owner payments")
public final class Diff extends PlanCommand {
    @Override
    protected void run(Cluster cluster) throws IOException {
        Planned planned = plan(new ClusterReader(cluster));
        Plan plan = planned.plan();
        ApplyView view = planned.state().view();
        Map<String, KafkaException> refused =
                Changes.tryOut(cluster, plan, planned.files(), view.level() >= MetadataLevel.OWNERS);
        if (refused.values().removeIf(AuthorizationException.class::isInstance)) {
            plan.notes()
                    .add(
                            "this user may not make all changes, so the cluster has not checked those against its policies");
            if (view.level() > 0) {
                plan.refusals().addAll(Prechecks.of(plan, planned.files(), view));
            }
        }
        plan.refusals().addAll(refused.keySet());
        planned.passwords().missing().forEach((user, sentence) -> {
            if (!planned.state().passwords().contains(user)) {
                plan.notes().add("apply needs what this command lacks: " + sentence);
            }
        });
        Set<String> uncompared = new TreeSet<>(planned.passwords().missing().keySet());
        if (!view.mayAlter()) {
            uncompared.addAll(planned.passwords().byUser().keySet());
        }
        uncompared.retainAll(planned.state().passwords());
        if (!uncompared.isEmpty()) {
            plan.notes()
                    .add("the passwords of " + String.join(", ", uncompared) + " were not compared; that needs their"
                            + " values, and the right Alter on a cluster of Tidemark");
        }
        PlanReport report = PlanReport.of(cluster, planned);
        requireNoRefusal(report);
        List<String> lines = report.lines();
        lines.add(report.summary());
        terminal.print(json, report, lines);
        status = report.equal() ? 0 : 1;
    }
}
