package io.tidemark.tool.backup.format;

import java.io.IOException;

/** A backup is damaged, incomplete, foreign or in use. The message is for the user, and names the remedy. */
public class BackupException extends IOException {
    private static final long serialVersionUID = 1L;

    public BackupException(String message) {
        super(message);
    }

    /** A file of a backup is missing or has wrong bytes. Other backups in the same store may be whole. */
    public static final class Damaged extends BackupException {
        private static final long serialVersionUID = 1L;

        /** @param problem continues a sentence about the file, such as "is missing" */
        public Damaged(String file, String problem) {
            super("the backup's file " + file + " " + problem + "; copy it from another place, or use another backup");
        }
    }
}
