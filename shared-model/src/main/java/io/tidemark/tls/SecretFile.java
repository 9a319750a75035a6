package io.tidemark.tls;

import io.tidemark.config.SavedText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Checks and writes files that only their owner may read (U4.10). */
public final class SecretFile {
    private SecretFile() {}

    /**
     * Returns the problem if other users can read the file. The group may read a file of root, since that is how
     * secrets are mounted into containers.
     */
    public static Optional<String> problem(Path file) throws IOException {
        PosixFileAttributes attributes = Files.readAttributes(file, PosixFileAttributes.class);
        Set<PosixFilePermission> mode = attributes.permissions();
        boolean open = mode.contains(PosixFilePermission.OTHERS_READ)
                || mode.contains(PosixFilePermission.GROUP_READ)
                        && !attributes.owner().getName().equals("root");
        return open
                ? Optional.of("other users can read " + file + " (" + PosixFilePermissions.toString(mode)
                        + "), which holds a secret; run: chmod 600 " + file)
                : Optional.empty();
    }

    /** Writes a properties file like {@link #write(Path, String)}, with the keys in order. */
    public static void write(Path file, Map<String, String> values) throws IOException {
        StringBuilder text = new StringBuilder();
        new TreeMap<>(values)
                .forEach((key, value) -> text.append(SavedText.line(key, value)).append('\n'));
        write(file, text.toString());
    }

    /** Replaces the file in one step, so that a node that reads it never sees a part of it. */
    public static void write(Path file, String text) throws IOException {
        Path directory = Files.createDirectories(file.toAbsolutePath().getParent());
        Path temporary = Files.createTempFile(directory, ".secret", null); // has the mode 600
        // After a power cut the file must not be empty: it may be the only copy of a key.
        Files.writeString(temporary, text, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
        Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
    }
}
