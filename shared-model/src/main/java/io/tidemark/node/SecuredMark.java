package io.tidemark.node;

import io.tidemark.config.ProtectionConfig;
import io.tidemark.config.Protections;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The note in a data directory of the protections with which its node last ran (U4.14). A directory without a note is
 * new, has lost it, or is from a release that kept none; then {@link ClusterProtections} decides.
 */
public final class SecuredMark {
    /** Has the {@link Protections#entries}, one in each line. */
    public static final String SECURED = "node.secured";

    /** An empty file in place of {@link #SECURED}, if the node ran without any protection. */
    public static final String OPEN = "node.open";

    private SecuredMark() {}

    /**
     * Compares the node with the note.
     *
     * @return false if the directory has no note
     * @throws DirectoryException if the node lacks a protection that it had
     */
    public static boolean require(Path directory, ProtectionConfig node) throws IOException {
        Optional<String> noted = text(directory);
        Optional<String> refusal = noted.flatMap(text ->
                node.refusal(Protections.parse(text), directory.resolve(SECURED) + " says that this node was secured"));
        if (refusal.isPresent()) {
            throw new DirectoryException(refusal.get());
        }
        return noted.isPresent() || FileLookup.exists(directory.resolve(OPEN));
    }

    /** Replaces the note, unless it says this already. If a crash leaves both files, the secured one counts. */
    public static void keep(Path directory, Protections has) throws IOException {
        String text = String.join("\n", has.entries()) + "\n";
        if (has.any() && !text(directory).equals(Optional.of(text))) {
            DirectoryIdentity.replace(directory, SECURED, text);
        } else if (!has.any() && !FileLookup.exists(directory.resolve(OPEN))) {
            DirectoryIdentity.replace(directory, OPEN, "");
        }
        Files.deleteIfExists(directory.resolve(has.any() ? OPEN : SECURED));
    }

    private static Optional<String> text(Path directory) throws IOException {
        Path file = directory.resolve(SECURED);
        // readString would throw if a damaged file is no valid UTF-8.
        return FileLookup.exists(file)
                ? Optional.of(new String(Files.readAllBytes(file), StandardCharsets.UTF_8))
                : Optional.empty();
    }
}
