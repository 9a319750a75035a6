package io.tidemark.tool.backup.upkeep;

import io.tidemark.common.client.Environment;

/** The machine on which a backup command runs. It also identifies processes, which {@link WriterLock} needs. */
public interface BackupHost extends Environment {
    /** Returns a name for this process, of letters, digits and dots. */
    String process();

    /** True if the work for which the process of that name took a lock has certainly ended. */
    boolean hasEnded(String process);
}
