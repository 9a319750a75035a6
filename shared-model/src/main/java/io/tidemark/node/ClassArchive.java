package io.tidemark.node;

import io.tidemark.config.OwnCommand;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * Warns if a node runs without the classes that {@code tidemark cache} has recorded for it. Java ignores an archive
 * that does not fit, and has no API that says so. But Linux lists the files that a process has mapped.
 */
public final class ClassArchive {
    /** The scripts set this property to the node's role if the installation has an archive for that role. */
    private static final String ROLE = "tidemark.class.archive";

    /** Linux names the target of a link, so a node may have mapped the archive of another role. */
    private static final Pattern ARCHIVE = Pattern.compile("/(broker|controller|cli)-\\d+\\.aot");

    private ClassArchive() {}

    public static void check() {
        warning().ifPresent(warning -> {
            LoggerFactory.getLogger(ClassArchive.class).warn(warning);
            System.err.println("warning: " + warning);
        });
    }

    private static Optional<String> warning() {
        String role = System.getProperty(ROLE);
        if (role == null || !isMissing() || sharingIsOff()) {
            return Optional.empty();
        }
        return Optional.of("the class archive of the " + role + " does not fit this Java or these jars, so it starts"
                + " more slowly and needs more memory; record it again with: " + OwnCommand.of("cache"));
    }

    /** False if the system does not tell. */
    private static boolean isMissing() {
        try (Stream<String> mapped = Files.lines(Path.of("/proc/self/maps"), StandardCharsets.ISO_8859_1)) {
            return mapped.noneMatch(ARCHIVE.asPredicate());
        } catch (IOException | UncheckedIOException notLinux) {
            return false;
        }
    }

    private static boolean sharingIsOff() {
        return ManagementFactory.getRuntimeMXBean().getInputArguments().contains("-Xshare:off");
    }
}
