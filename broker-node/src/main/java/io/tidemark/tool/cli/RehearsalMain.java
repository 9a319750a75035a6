package io.tidemark.tool.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tidemark.node.ProcessStart;
import io.tidemark.tool.cli.common.Terminal;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;

/**
 * Runs the usual commands against a scratch node: {@code RehearsalMain HOST:PORT [HOME]}. With this run,
 * {@code scripts/class-archives.sh} records the JVM's class archive that shortens the start of {@code tidemark}. If the
 * folder with the node's file and data is given, it also reads those, and makes and restores a backup there.
 */
public final class RehearsalMain {
    private static final List<String> COMMANDS = List.of(
            "topic create t",
            "produce t --json",
            "topic list",
            "topic describe t",
            "consume t --until end --json",
            "group seek g -t t --to start --yes",
            "group lag",
            "topic list --help");

    private RehearsalMain() {}

    public static void main(String[] arguments) throws InterruptedException {
        ProcessStart.begin();
        int status = 0;
        List<String[]> commands =
                new ArrayList<>(COMMANDS.stream().map(line -> line.split(" ")).toList());
        if (arguments.length > 1) {
            commands.add(new String[] {"backup", "create", arguments[1] + "/backup"});
            commands.add(new String[] {"backup", "restore", arguments[1] + "/backup", "--topic", "t", "--as", "u"});
        }
        for (String[] command : commands) {
            InputStream record = new ByteArrayInputStream("{\"value\":\"v\"}".getBytes(UTF_8));
            status |= CliMain.run(
                    new Terminal(
                            record, System.out, System.err, Map.of("TIDEMARK_BOOTSTRAP", arguments[0]), false, false),
                    command);
        }
        System.exit(arguments.length > 1 ? status | readNode(arguments[1]) : status);
    }

    private static int readNode(String home) throws InterruptedException {
        int status = 0;
        for (String[] command : List.of(
                new String[] {"node-file", "--node-file", home + "/node.properties", "status"},
                new String[] {"node-file", "--node-file", home + "/node.properties", "health"},
                new String[] {"metadata", "--dir", home + "/node", "why"},
                new String[] {"metadata", "--dir", home + "/node", "show"},
                new String[] {"log", "--dir", home + "/node", "inspect"})) {
            // The classes are loaded also if the scratch node has a problem to report, such as a full disk.
            if (ScriptCommands.run(command).orElseThrow() == CommandLine.ExitCode.USAGE) {
                status = CommandLine.ExitCode.USAGE;
            }
        }
        return status;
    }
}
