package io.tidemark.quorum.ratis;

import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.MetadataRecord.UserScramCredentialSet;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.ScramUser;
import io.tidemark.node.FirstUsers;
import io.tidemark.node.ScramSecrets;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Holds the first entry that this controller would write, until the cluster has one (U2.7). Used on one thread. */
final class FirstEntry {
    private static final Logger LOG = LoggerFactory.getLogger(FirstEntry.class);

    private final Path directory;
    private final QuorumCommand.Bootstrap command;
    private boolean usersOnDisk;

    /** Throws DirectoryException if the file of the first users is damaged. */
    FirstEntry(QuorumSettings settings) {
        this.directory = settings.directory();
        this.command = new QuorumCommand.Bootstrap(
                MetadataLevel.LATEST, Map.of(), FirstUsers.read(directory), ScramSecrets.random());
        this.usersOnDisk = !command.firstUsers().isEmpty();
    }

    /** Always returns the same command, so that a repeated one is dropped while the first is in flight. */
    QuorumCommand.Bootstrap command() {
        return command;
    }

    /** Deletes the file of the first users once the cluster has begun: its keys would outlive the passwords. */
    void applied(ClusterImage image) {
        if (!usersOnDisk || image.level() == 0) {
            return;
        }
        usersOnDisk = false;
        List<ScramUser> missing = command.firstUsers().stream()
                .map(UserScramCredentialSet::user)
                .filter(user -> !image.access().credentials().containsKey(user))
                .toList();
        if (!missing.isEmpty()) {
            LOG.warn(
                    "this controller was formatted with --add-scram for {}, but the cluster began without them. Give"
                            + " the option on every controller of a new cluster; add later users with 'tidemark kafka configs'",
                    missing);
        }
        try {
            FirstUsers.forget(directory);
        } catch (IOException e) {
            LOG.warn("cannot delete the keys of the first users; the next start tries again: {}", e.toString());
        }
    }
}
