package io.tidemark.tool.cli.hold;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tidemark.tool.cli.common.Terminal;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Holds a cluster for the script behind {@code tidemark cluster}, until the script's end closes the standard input. For
 * each line of the input, it prints "held" if that is still true, and otherwise ends.
 */
@Command(name = "hold", hidden = true)
public final class HoldCluster implements Callable<Integer> {
    @Option(names = "--machine", required = true)
    private Map<String, String> machines;

    @Option(names = "--from", required = true)
    private String machine;

    @Option(names = "--process", required = true)
    private String process;

    @Option(names = "--command", required = true)
    private String command;

    @Option(names = "--any-machines", description = "needs no majority of the machines")
    private boolean anyMachines;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException {
        Terminal terminal = Terminal.of(spec);
        Holder holder =
                new Holder(System.currentTimeMillis(), System.getProperty("user.name"), machine, process, command);
        BufferedReader questions = new BufferedReader(new InputStreamReader(terminal.in(), UTF_8));
        try (ClusterHold hold = new ClusterHold(new TreeMap<>(machines), holder, ClusterHold.LEASE)) {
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
