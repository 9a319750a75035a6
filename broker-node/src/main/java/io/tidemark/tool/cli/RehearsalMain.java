package io.tidemark.tool.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tidemark.node.ProcessStart;
import io.tidemark.tool.cli.common.Terminal;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Runs the usual commands against a scratch node: {@code RehearsalMain HOST:PORT [FOLDER]}. With this run,
 * {@code scripts/class-archives.sh} records the JVM's class archive that shortens the start of {@code tidemark}. If a
 * folder is given, it also makes a backup there and restores it.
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

    public static void main(String[] arguments) {
        ProcessStart.begin();
        int status = 0;
        List<String[]> commands =
                new ArrayList<>(COMMANDS.stream().map(line -> line.split(" ")).toList());
        if (arguments.length > 1) {
            commands.add(new String[] {"backup", "create", arguments[1]});
            commands.add(new String[] {"backup", "restore", arguments[1], "--topic", "t", "--as", "u"});
        }
        for (String[] command : commands) {
            InputStream record = new ByteArrayInputStream("{\"value\":\"v\"}".getBytes(UTF_8));
            status |= CliMain.run(
                    new Terminal(
                            record, System.out, System.err, Map.of("TIDEMARK_BOOTSTRAP", arguments[0]), false, false),
                    command);
        }
        System.exit(status);
    }
}
