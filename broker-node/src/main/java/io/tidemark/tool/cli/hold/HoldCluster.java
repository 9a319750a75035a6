package io.tidemark.tool.cli.hold;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tidemark.tool.cli.common.Terminal;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Holds a cluster for the script behind {@code tidemark cluster}, until the script's end closes the standard input. For
 * each line of the input, it prints "held" if that is still true, and otherwise ends.
 */
@Command(name = "hold", hidden = true)
public final class HoldCluster implements Callable<Integer> {
    @Mixin
    private HoldOptions options;

    @Option(names = "--any-machines", description = "needs no majority of the machines")
    private boolean anyMachines;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException {
        Terminal terminal = Terminal.of(spec);

        BufferedReader questions = new BufferedReader(new InputStreamReader(terminal.in(), UTF_8));
        try (ClusterHold hold = options.open()) {
            hold.take();
            if (!anyMachines) {
                hold.requireMajority();
            }
            while (questions.readLine() != null && (hold.confirm() || anyMachines)) {
                terminal.out().println("held");
                terminal.out().flush();
            }
        }
        return 0;
    }
}
