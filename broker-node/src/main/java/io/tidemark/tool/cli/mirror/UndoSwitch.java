package io.tidemark.tool.cli.mirror;

import io.tidemark.tool.cli.common.Table;
import io.tidemark.tool.mirror.MirrorHandle;
import io.tidemark.tool.mirror.Switch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs {@code tidemark mirror undo}. */
@Command(name = "undo", description = "Takes a planned switch back, unless something was written here since.")
final class UndoSwitch extends MirrorCommand {
    @Option(names = "--admin", paramLabel = "FILE", required = true, description = ADMIN)
    private Path admin;

    @Override
    void run(MirrorHandle local) throws IOException {
        try (LiveMirrorCluster source = connect(ClientFile.read(admin))) {
            new Switch(local, source, this::report).undo();
        }
        print(
                Table.object("mirror", name),
                List.of("the source takes writes, and the mirror " + name + " copies them"));
    }
}
