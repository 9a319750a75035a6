package io.tidemark.tool.cli.check;

import io.tidemark.common.check.StoreCheck;
import io.tidemark.common.store.Store;
import io.tidemark.tool.check.Report;
import io.tidemark.tool.cli.common.Progress;
import io.tidemark.tool.cli.common.Terminal;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Runs {@code tidemark store check}. */
@Command(
        name = "check",
        description = "Tries, in a folder of its own, all that backups and the cold tier assume of a store.",
        footer = "%nThe exit status is 1 if the store can lose data, or cannot be used.")
final class CheckStore implements Callable<Integer> {
    @Parameters(paramLabel = "LOCATION", description = "a directory, or s3://BUCKET/PREFIX")
    private String location;

    @Option(names = "--no-load", description = "leaves out the largest file, which has 65 MiB")
    private boolean noLoad;

    @Option(names = "--json", description = "JSON in place of text")
    private boolean json;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        Terminal terminal = Terminal.of(spec);
        StoreCheck check = new StoreCheck(!noLoad);
        CompletableFuture<Void> ended = new CompletableFuture<>();
        // Ctrl-C waits until the check has deleted its files.
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            check.cancel();
            ended.join();
        }));
        Report report;
        try (Progress progress = new Progress(terminal, true, check::step)) {
            report = Report.of(check.run(() -> Store.openForBroker(location)));
        } finally {
            ended.complete(null);
        }
        terminal.print(json, report, report.lines(true));
        return report.dangers() > 0 ? 1 : 0;
    }
}
