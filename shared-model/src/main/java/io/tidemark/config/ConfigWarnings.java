package io.tidemark.config;

import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the warnings of a reader. */
final class ConfigWarnings {
    private static final Logger LOG = LoggerFactory.getLogger(ConfigWarnings.class);

    private ConfigWarnings() {}

    static void log(Path file, ConfigReader reader) {
        reader.warnings().forEach(warning -> LOG.warn("{}: {}", file, Variables.explain(warning)));
    }
}
