package io.tidemark.model.metadata;

/**
 * The directory of one replica on its broker. Only the log there counts (D2).
 *
 * @param directory the id of a data directory
 * @param target the id of the directory that the log moves to, and may have reached (D9); "" without a move
 * @param placedMs when the controller chose the directory for an empty log; 0 if the log came with its records
 */
public record Site(String directory, String target, long placedMs) {
    public static Site in(String directory) {
        return new Site(directory, "", 0);
    }

    public boolean moving() {
        return !target.isEmpty();
    }

    /** True if the log may be in that directory. */
    public boolean names(String id) {
        return directory.equals(id) || target.equals(id);
    }
}
