package io.tidemark.tool.cli.backup;

import io.tidemark.common.store.Store;
import io.tidemark.tool.backup.format.Backups;
import io.tidemark.tool.backup.upkeep.BackupHost;
import io.tidemark.tool.backup.upkeep.LocalHost;
import io.tidemark.tool.cli.common.Failure;
import io.tidemark.tool.cli.common.Terminal;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The base class of the commands that need a store of backups but no cluster. */
abstract class StoreCommand implements Callable<Integer> {
    static final String LOCATION = "a directory, or s3://BUCKET/PREFIX";

    @Parameters(paramLabel = "LOCATION", description = LOCATION)
    private String location;

    @Option(names = "--json", description = "JSON in place of text")
    private boolean json;

    @Spec
    private CommandSpec spec;

    protected Terminal terminal;

    protected abstract void run(Backups backups, BackupHost host) throws IOException;

    @Override
    public final Integer call() {
        terminal = Terminal.of(spec);
        try (Store store = Store.open(location);
                LocalHost host = new LocalHost()) {
            run(new Backups(store), host);
            return 0;
        } catch (IOException e) {
            throw new Failure(e.getMessage());
        }
    }

    protected void print(Object asJson, List<String> asText) {
        terminal.print(json, asJson, asText);
    }
}
