package io.tidemark.quorum.core;

import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.MetadataEntry.Cause;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.MetadataRecord.LevelFinalized;
import io.tidemark.model.metadata.QuorumCommand.FinalizeLevel;
import io.tidemark.model.metadata.QuorumReply;
import java.util.List;

/**
 * Raises the metadata level (R7.99). Every registered broker, fenced ones too, and every voter must have declared that
 * it reads the new level: any other node would stop at the first entry that uses it. Levels never go down, because the
 * log may already hold such entries.
 */
final class FeatureLevels {
    private FeatureLevels() {}

    static Decision decide(ClusterImage image, FinalizeLevel command) {
        Cause cause = Causes.client("FinalizeLevel", command.client());
        String problem = problem(image, command);
        if (problem != null) {
            return Decision.refused(ErrorCode.INVALID_UPDATE_VERSION, problem, cause);
        }
        boolean nothingToDo = command.level() == image.level() || command.validateOnly();
        return Decision.of(
                nothingToDo ? List.of() : List.of(new LevelFinalized(command.feature(), command.level())),
                new QuorumReply.Done(),
                cause);
    }

    private static String problem(ClusterImage image, FinalizeLevel command) {
        if (!command.feature().equals(MetadataLevel.FEATURE)) {
            return "there is no feature " + command.feature() + " with a level that can be changed";
        }
        if (command.level() < image.level()) {
            return "the level of " + command.feature() + " is " + image.level()
                    + " and cannot be lowered: the metadata log may hold records of that level";
        }
        if (command.level() > MetadataLevel.LATEST) {
            return MetadataLevel.FEATURE + "=" + command.level() + " is unknown to the active controller, which reads "
                    + MetadataLevel.OLDEST + " to " + MetadataLevel.LATEST;
        }
        if (image.level() < MetadataLevel.SAFE_RACKS && command.level() >= MetadataLevel.SAFE_RACKS) {
            String unmet = RackChecks.ofSpellings(image);
            if (unmet != null) {
                return unmet;
            }
        }
        List<String> behind = MetadataLevel.nodesBelow(command.level(), command.voters(), image.brokers());
        return behind.isEmpty()
                ? null
                : "not every node can read " + command.feature() + "=" + command.level() + ": "
                        + String.join(", ", behind)
                        + "; restart these nodes with the new version, and unregister brokers that will not return";
    }
}
