package io.tidemark.quorum.status;

import io.tidemark.config.OwnCommand;
import io.tidemark.model.Quantities;
import io.tidemark.model.metadata.PossibleLoss;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;

/** Warns of the records that unclean elections may have lost, for the health check and the console. */
public final class LossStatus {
    /** After a loss of power there may be thousands of notices. */
    private static final int NAMED = 10;

    private LossStatus() {}

    /** Returns a line for each of the first notices, and one that counts all and names the remedy; or no line. */
    static List<String> warnings(List<PossibleLoss> losses, ZoneId zone) {
        return warnings(losses, zone, NAMED);
    }

    /** @param named the most notices that get a line of their own */
    public static List<String> warnings(List<PossibleLoss> losses, ZoneId zone, int named) {
        List<String> lines = new ArrayList<>();
        losses.stream().limit(named).forEach(loss -> lines.add(loss.words(zone)));
        if (!losses.isEmpty()) {
            long topics = losses.stream().map(PossibleLoss::topic).distinct().count();
            lines.add("records may be missing in " + Quantities.count(PossibleLoss.partitions(losses), "partition")
                    + " of " + Quantities.count(topics, "topic")
                    + (losses.size() > named ? "; '" + OwnCommand.of("loss", "list") + "' names all" : "")
                    + ". Produce them again if they are needed, then run '" + OwnCommand.of("loss", "dismiss", "--all")
                    + "'. See docs/operating/loss.md");
        }
        return lines;
    }
}
