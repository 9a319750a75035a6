package io.tidemark.tool.cli.check;

import io.tidemark.model.Quantities;
import io.tidemark.model.codec.Json;
import io.tidemark.tool.check.bundle.Bundle;
import io.tidemark.tool.cli.common.Failure;
import io.tidemark.tool.cli.common.LatencyText;
import io.tidemark.tool.cli.common.Progress;
import io.tidemark.tool.cli.common.Terminal;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** Runs {@code tidemark cluster bundle}. */
@Command(
        name = "bundle",
        description = "Collects the evidence of an incident in one zip archive, without any record or secret.")
final class BundleCluster implements Callable<Integer> {
    private static final DateTimeFormatter IN_NAME = DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss");

    @Parameters(arity = "0..1", paramLabel = "FILE", description = "the new archive (tidemark-bundle-TIME.zip)")
    private Path named;

    @Option(names = "--since", paramLabel = "TIME", description = "the period of the metadata log, such as 2h (1d)")
    private Duration since = Duration.ofDays(1);

    @Option(names = "--json", description = "JSON in place of text")
    private boolean json;

    @ParentCommand
    private ClusterCommands cluster;

    @Spec
    private CommandSpec spec;

    private record Result(String file, long bytes, List<String> missing) implements Json.Output {}

    @Override
    public Integer call() throws IOException, InterruptedException {
        Terminal terminal = Terminal.of(spec);
        Path file = named != null
                ? named
                : Path.of("tidemark-bundle-" + IN_NAME.format(LocalDateTime.now(ZoneId.systemDefault())) + ".zip");
        Path folder = file.toAbsolutePath().getParent();
        if (Files.exists(file)) {
            throw new Failure(file + " exists already; name a new file");
        } else if (!Files.isWritable(folder)) {
            throw new Failure("the folder " + folder + " is missing or not writable; name a file in another one");
        }
        Bundle bundle = new Bundle(
                cluster.target(terminal),
                Math.max(0, System.currentTimeMillis() - since.toMillis()),
                summary -> LatencyText.of(summary, false));
        // Only its owner can read a temporary file, and the archive gets its name only when it is whole.
        Path unfinished = Files.createTempFile(folder, "tidemark-bundle", ".part");
        unfinished.toFile().deleteOnExit();
        List<String> missing;
        try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(unfinished));
                Progress progress = new Progress(terminal, true, bundle::step)) {
            missing = bundle.writeTo(out);
        }
        Files.move(unfinished, file);
        List<String> lines = new ArrayList<>();
        missing.forEach(line -> lines.add("missing: " + line));
        lines.add("wrote " + file + " (" + Quantities.bytes(Files.size(file)) + ")");
        terminal.print(json, new Result(file.toString(), Files.size(file), missing), lines);
        return 0;
    }
}
