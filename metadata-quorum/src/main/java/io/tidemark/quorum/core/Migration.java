package io.tidemark.quorum.core;

import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.MetadataEntry.Cause;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.RackSettings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Brings the metadata of an old release to {@link MetadataLevel#LOWEST}, with one entry (R7.142). Until then the controllers
 * refuse every other command, so the old release can still run the cluster again.
 */
public final class Migration {
    private Migration() {}

    /** Returns the refusal of a command that has to wait for the migration; null for any other. */
    public static QuorumReply refusal(ClusterImage image, QuorumCommand command) {
        boolean migrates = command instanceof QuorumCommand.FinalizeLevel raise
                && raise.feature().equals(MetadataLevel.FEATURE)
                && raise.level() == MetadataLevel.LOWEST;
        return migrates || !MetadataLevel.needsMigration(image.level())
                ? null
                : new QuorumReply.Refused(ErrorCode.UNSUPPORTED_VERSION, MetadataLevel.migrationAdvice(image.level()));
    }

    /**
     * Says why the migration deletes the cluster's default of {@code min.insync.racks}, if it does. An old release has stored
     * the key unchecked and without an effect, and it would now stop the writes to a topic (RK4).
     */
    public static Optional<String> deletedDefault(ClusterImage image) {
        String stored = image.configs(ConfigResource.CLUSTER_DEFAULT).get(RackSettings.MIN);
        return Optional.ofNullable(RackChecks.ofDefault(image, RackSettings.min(stored)))
                .map(unmet -> "deleted the cluster's default " + RackSettings.MIN + "=" + stored
                        + ", which has had no effect so far: " + unmet);
    }

    /** Only a broker that runs is in the way. Any other cannot register again with its old version. */
    static Decision decide(ClusterImage image, QuorumCommand.FinalizeLevel command, DecideContext context) {
        Cause cause = Causes.client("FinalizeLevel", command.client());
        QuorumReply otherLevel = refusal(image, command);
        if (otherLevel != null) {
            return Decision.nothing(otherLevel, cause);
        }
        Map<Integer, BrokerState> running = new HashMap<>(image.brokers());
        running.keySet().removeIf(context.sessionAlive().negate()::test);
        List<String> old = MetadataLevel.nodesBelow(MetadataLevel.LOWEST, command.voters(), running);
        if (!old.isEmpty()) {
            return Decision.refused(
                    ErrorCode.INVALID_UPDATE_VERSION,
                    "not every node can read metadata level " + MetadataLevel.LOWEST + ": " + String.join(", ", old)
                            + "; stop these brokers, and start these controllers with this version",
                    cause);
        }
        List<MetadataRecord> records = new ArrayList<>();
        if (deletedDefault(image).isPresent()) {
            records.add(new MetadataRecord.ConfigSet(ConfigResource.CLUSTER_DEFAULT, RackSettings.MIN, null));
        }
        records.add(new MetadataRecord.LevelFinalized(MetadataLevel.LOWEST));
        return Decision.of(command.validateOnly() ? List.of() : records, new QuorumReply.Done(), cause);
    }
}
