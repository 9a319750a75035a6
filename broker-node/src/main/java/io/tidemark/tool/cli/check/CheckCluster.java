package io.tidemark.tool.cli.check;

import io.tidemark.tool.check.Report;
import io.tidemark.tool.check.survey.StandIns;
import io.tidemark.tool.check.survey.Surveyor;
import io.tidemark.tool.check.survey.Target;
import io.tidemark.tool.cli.common.Progress;
import io.tidemark.tool.cli.common.Terminal;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** Runs {@code tidemark cluster check}. */
@Command(
        name = "check",
        description = "Examines the disks, the network, the processes, the store and the settings of a cluster.",
        footer =
                "%nThe exit status is 1 if something can lose data or stop a node, and 3 if no node could be examined.")
final class CheckCluster implements Callable<Integer> {
    private static final int NOTHING_EXAMINED = 3;

    @Option(names = "--no-load", description = "leaves out the speed of disks, links and the store")
    private boolean noLoad;

    @Option(names = "--all", description = "also prints what is ok")
    private boolean all;

    @Option(names = "--json", description = "JSON in place of text")
    private boolean json;

    @ParentCommand
    private ClusterCommands cluster;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException {
        Terminal terminal = Terminal.of(spec);
        Target target = cluster.target(terminal);
        Surveyor surveyor = new Surveyor(target);
        try (StandIns standIns = target.standIns();
                Progress progress = new Progress(terminal, true, surveyor::step)) {
            surveyor.readProfiles();
            surveyor.useStandIns();
            surveyor.tryNetwork();
            if (!noLoad) {
                surveyor.tryDisks();
                surveyor.tryLinks();
            }
            surveyor.tryStores(!noLoad);
        }
        Report report = Report.of(surveyor.findings());
        terminal.print(json, report, report.lines(all));
        if (report.dangers() > 0) {
            return 1;
        }
        return surveyor.nodes().isEmpty() ? NOTHING_EXAMINED : 0;
    }
}
