package io.tidemark.tool.cli.mirror;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tidemark.server.BrokerCluster;
import io.tidemark.tool.cli.CliMain;
import io.tidemark.tool.cli.common.Terminal;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.Map;

/** Runs a switch, and lets a test act just before one of its steps. An action that throws ends the command as a kill would. */
record AtStep(int step, Runnable action) {
    /** Returns all that the command has printed. */
    String run(BrokerCluster cluster, String command) {
        var printed = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(printed, true, UTF_8) {
            @Override
            public void println(String line) {
                if (line.startsWith("step " + step)) {
                    action.run();
                }
                super.println(line);
            }
        };
        CliMain.run(
                new Terminal(InputStream.nullInputStream(), out, out, Map.of(), false, false),
                (command + " -b " + cluster.bootstrap()).split(" "));
        return printed.toString(UTF_8);
    }
}
