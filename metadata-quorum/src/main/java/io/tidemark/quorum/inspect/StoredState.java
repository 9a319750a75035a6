package io.tidemark.quorum.inspect;

import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.quorum.files.DirectorySource;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** Reads the last committed metadata from the files of a controller that has not started yet. */
public final class StoredState {
    private StoredState() {}

    /** Returns nothing if the directory has no log or a damaged one, which the controller's start deals with. */
    public static Optional<ClusterImage> in(Path directory) {
        try (DirectorySource source = new DirectorySource(directory, finding -> {})) {
            return Optional.ofNullable(new Timeline(source, finding -> {}).at(source.committed()));
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
