package io.tidemark.broker.mirror;

import io.tidemark.config.SavedText;
import io.tidemark.model.metadata.Mirror;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.protocol.Errors;

/**
 * Reads the files in {@code mirror.sources.dir}. Each has the Kafka client properties for the source of one mirror. They
 * stay out of the metadata because they hold secrets, and name classes and paths that no request may choose (M3).
 */
public record SourceFiles(Path directory) {
    /** Throws InvalidRequestException for a name that could lead out of the directory. */
    static void checkName(String mirror) {
        String problem = Mirror.nameProblem(Objects.requireNonNullElse(mirror, ""));
        if (problem != null) {
            throw Errors.INVALID_REQUEST.exception(problem);
        }
    }

    Path file(String mirror) {
        checkName(mirror);
        return directory.resolve(mirror + ".properties");
    }

    /**
     * Reads a mirror's file anew, and replaces its references to secrets. Blocks. Throws IOException with a sentence for
     * the user.
     */
    public Map<String, String> clientProperties(String mirror) throws IOException {
        Path file = file(mirror);
        try {
            Map<String, String> written = SavedText.withHome(SavedText.properties(file));
            written.putIfAbsent("client.id", "tidemark-mirror-" + mirror);
            return new TreeMap<>(new AbstractConfig(new ConfigDef(), written, false).originalsStrings());
        } catch (NoSuchFileException e) {
            throw new IOException(file + " is missing; put the client properties for the source there", e);
        } catch (IOException | IllegalArgumentException | KafkaException e) {
            throw new IOException(file + " cannot be read: " + e, e);
        }
    }
}
