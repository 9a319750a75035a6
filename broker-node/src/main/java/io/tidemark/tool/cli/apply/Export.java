package io.tidemark.tool.cli.apply;

import io.tidemark.tool.apply.ClusterState;
import io.tidemark.tool.apply.ExportText;
import io.tidemark.tool.cli.common.ClientCommand;
import io.tidemark.tool.cli.common.Cluster;
import io.tidemark.tool.cli.common.Failure;
import io.tidemark.tool.cli.common.Table;
import io.tidemark.tool.cli.common.Text;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;

/** Runs {@code tidemark export}: prints a cluster as the documents that {@code diff} finds equal. */
@Command(
        name = "export",
        description =
                "Prints the topics, users and settings of a cluster of Tidemark or Kafka as Strimzi's KafkaTopic and"
                        + " KafkaUser, without passwords.",
        footer = "%nExample: tidemark export > cluster.yaml")
public final class Export extends ClientCommand {
    @Override
    protected void run(Cluster cluster) throws IOException {
        ClusterReader reader = new ClusterReader(cluster);
        ClusterState state = reader.everything();
        List<String> omitted = new ArrayList<>();
        List<Map<String, Object>> documents = ExportText.documents(state, omitted::add);
        reader.otherQuotas().stream()
                .sorted()
                .forEach(entity -> omitted.add("the quotas of " + entity + ", which is not one user"));
        if (!state.view().seesEverything() || (state.view().level() == 0 && state.acls() != null)) {
            omitted.add("any topic that this user may not describe");
        }
        if (json) {
            terminal.print(true, Table.object("apiVersion", "v1", "kind", "List", "items", documents), List.of());
        } else {
            omitted.forEach(what ->
                    terminal.out().println("# left out: " + Text.printable(what).replaceAll("[\\u2028\\u2029]", " ")));
            terminal.out().print(ExportText.yaml(documents));
        }
        omitted.forEach(what -> terminal.note("left out: " + what));
        if (terminal.out().checkError()) {
            throw new Failure("cannot write the output, so the export is incomplete; is the disk full?");
        }
    }
}
