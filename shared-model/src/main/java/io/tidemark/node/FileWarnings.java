package io.tidemark.node;

import io.tidemark.config.SecurityConfig;
import io.tidemark.config.Variables;
import io.tidemark.tls.SecretProperties;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns of security gaps and exposed secrets in the properties file of this process's node, at the start and on the
 * health port (U4.4, U4.10).
 */
public final class FileWarnings {
    private static final Logger LOG = LoggerFactory.getLogger(FileWarnings.class);

    private static volatile Supplier<List<String>> ofProcess = List::of;

    private static volatile Optional<Path> fileOfProcess = Optional.empty();

    private FileWarnings() {}

    /** Returns the file that was checked at the start of this process; empty if its node has no file. */
    public static Optional<Path> fileOfProcess() {
        return fileOfProcess;
    }

    /** Logs the warnings and keeps them for the health port. Throws ConfigException instead if the node is strict. */
    public static void check(Path file, SecurityConfig security) {
        fileOfProcess = Optional.of(file);
        if (SecurityConfig.isStrict(security.values())) {
            SecretProperties.check(file);
            return;
        }
        ofProcess = () -> of(file, security);
        for (String warning : current()) {
            LOG.warn(warning);
            System.err.println("warning: " + warning);
        }
    }

    /** Looks at the files again, so that a warning ends with its cause. */
    static List<String> current() {
        return ofProcess.get();
    }

    public static List<String> of(Path file, SecurityConfig security) {
        return Stream.concat(security.gaps().stream(), SecretProperties.exposed(file, security).stream())
                .map(Variables::explain)
                .toList();
    }
}
