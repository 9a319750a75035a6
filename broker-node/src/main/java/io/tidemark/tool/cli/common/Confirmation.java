package io.tidemark.tool.cli.common;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.List;
import picocli.CommandLine.Option;

/**
 * Asks the user for consent before a command destroys data. A command includes it as a picocli mixin, which adds the
 * option {@code --yes}.
 */
public final class Confirmation {
    @Option(
            names = {"-y", "--yes"},
            description = "does not ask; needed without a terminal")
    private boolean yes;

    /** Shows the loss, and throws Failure unless the user accepts it. */
    public void require(Terminal terminal, List<String> loss) throws IOException {
        loss.forEach(terminal::note);
        if (yes) {
            return;
        }
        if (!terminal.interactive()) {
            throw Failure.ofUsage("nothing was changed: without a terminal this needs --yes");
        }
        terminal.err().print("Go on? [y/N] ");
        String answer = new BufferedReader(new InputStreamReader(terminal.in(), UTF_8)).readLine();
        if (answer == null || !answer.strip().matches("(?i)y(es)?")) {
            throw new Failure("nothing was changed");
        }
    }
}
