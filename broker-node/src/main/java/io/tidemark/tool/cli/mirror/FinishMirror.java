package io.tidemark.tool.cli.mirror;

import io.tidemark.model.metadata.Mirror;
import io.tidemark.tool.cli.common.Confirmation;
import io.tidemark.tool.cli.common.Table;
import io.tidemark.tool.mirror.MirrorException;
import io.tidemark.tool.mirror.MirrorHandle;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Runs {@code tidemark mirror finish}. */
@Command(
        name = "finish",
        description =
                "Removes a mirror that has switched or has no topic. The topics stay, and so does the source's fence.")
final class FinishMirror extends MirrorCommand {
    @Mixin
    private Confirmation confirmation;

    @Override
    void run(MirrorHandle local) throws IOException {
        Mirror mirror = local.mirror();
        if (mirror.phase() == Mirror.Phase.SWITCHED) {
            try {
                local.sync(patience);
            } catch (MirrorException e) {
                // The source may be shut down by now.
                terminal.note("warning: groups may lack their last offsets from the source: " + e.getMessage());
            }
        }
        List<String> doubts = new ArrayList<>(
                mirror.phase().switched() ? patience.get(local::status).obstacles() : List.of());
        if (mirror.phase() == Mirror.Phase.FORCED
                || (mirror.phase().switched() && mirror.fence().equals(Mirror.SEALED))) {
            doubts.add("Unless the old source has rejoined, it cannot do so after this.");
        }
        if (!doubts.isEmpty()) {
            confirmation.require(terminal, doubts);
        }
        local.finish();
        print(
                Table.object("mirror", name),
                List.of("the mirror " + name + " is finished; the brokers no longer need " + name + ".properties"));
    }
}
