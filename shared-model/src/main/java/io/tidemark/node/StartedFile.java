package io.tidemark.node;

import io.tidemark.config.SavedText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Remembers the settings with which a node has started, to tell whether its file awaits a restart. */
final class StartedFile {
    private final Path file;
    private final Optional<Map<String, String>> started;

    StartedFile(Path file) {
        this.file = file;
        this.started = settings();
    }

    /** Returns a finding while the file has other settings. A file that cannot be read has no known change. */
    List<HealthFinding> findings() {
        return started.isPresent()
                        && settings().filter(now -> !now.equals(started.get())).isPresent()
                ? List.of(FindingKind.ROLL_PENDING.of(file + " has changed since the start"))
                : List.of();
    }

    private Optional<Map<String, String>> settings() {
        try {
            // A pipe can be read only once, and would block.
            if (!Files.isRegularFile(file)) {
                return Optional.empty();
            }
            Map<String, String> settings = new HashMap<>(SavedText.properties(file));
            // Running nodes learn of new members from the controllers.
            settings.remove("controller.quorum.voters");
            return Optional.of(settings);
        } catch (IOException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
