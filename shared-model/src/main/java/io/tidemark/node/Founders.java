package io.tidemark.node;

import io.tidemark.config.QuorumVoter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The first members of a quorum, kept in the directory of each of them. A controller needs them only to found the quorum,
 * and only if its file does not name them; the metadata log has the members after that.
 */
public final class Founders {
    static final String FILE = "quorum.founders";

    private Founders() {}

    /** The content of the file. */
    static String text(List<QuorumVoter> founders) {
        return founders.stream().map(QuorumVoter::toString).collect(Collectors.joining(",")) + "\n";
    }

    /** Empty if the directory was formatted without. Throws DirectoryException if the file is damaged. */
    public static List<QuorumVoter> read(Path directory) {
        Path file = directory.resolve(FILE);
        try {
            if (!FileLookup.exists(file)) {
                return List.of();
            }
            return QuorumVoter.parseList(
                    Files.readString(file, StandardCharsets.UTF_8).strip());
        } catch (IOException | IllegalArgumentException e) {
            throw new DirectoryException(file + " is damaged: " + e.getMessage(), e);
        }
    }
}
