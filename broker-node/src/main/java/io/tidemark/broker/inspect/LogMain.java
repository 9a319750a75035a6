package io.tidemark.broker.inspect;

import io.tidemark.node.ProcessStart;
import io.tidemark.node.TerminalStream;
import io.tidemark.tools.log.LogTool;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;

/** Starts the tool behind {@code scripts/log.sh}. */
public final class LogMain {
    private LogMain() {}

    public static void main(String[] arguments) {
        ProcessStart.begin();
        PrintStream out = TerminalStream.of(
                new BufferedOutputStream(new FileOutputStream(FileDescriptor.out), 1 << 16), System.console() != null);
        int status = LogTool.run(out, System.err, arguments);
        out.flush();
        System.exit(status);
    }
}
