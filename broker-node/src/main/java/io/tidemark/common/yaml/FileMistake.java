package io.tidemark.common.yaml;

/** Thrown when a user's YAML file contains a mistake; the message names the file and the line. */
public final class FileMistake extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** @param line from 1 */
    public FileMistake(String file, int line, String what) {
        super(file + ", line " + line + ": " + what);
    }
}
