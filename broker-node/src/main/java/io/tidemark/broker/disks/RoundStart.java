package io.tidemark.broker.disks;

/**
 * Decides whether the {@link DiskKeeper} begins a round. The keeper collects these facts whenever it is woken, and acts
 * on {@link #decide}. Pure.
 *
 * @param drives the number of entries of {@code log.dirs}
 * @param online the number of those that are online
 * @param busy true while a round runs
 * @param unsure true while the last report has no answer, so that it may still take effect
 */
record RoundStart(int drives, int online, boolean stopped, boolean busy, boolean unsure, Metadata metadata) {
    /**
     * The facts from the latest image.
     *
     * @param hasLastReport true if it contains the last report that the controllers have accepted
     * @param listsDisks true if it has a list of this broker's disks, which a broker with one directory does not need
     * @param cordoned true if the first directory is cordoned
     */
    record Metadata(boolean hasLastReport, boolean listsDisks, boolean cordoned) {
        /** Stands for an image without the current broker epoch, which says nothing about this process. */
        static final Metadata UNREGISTERED = new Metadata(false, false, false);
    }

    enum Decision {
        BEGIN,
        /** Another round must follow the running one, which may have missed a change. */
        REPEAT,
        /** Nothing is to be done before the next tick or image. */
        SKIP,
        /** The last of several directories has failed (D5). */
        END_BROKER
    }

    Decision decide() {
        if (stopped) {
            return Decision.SKIP;
        } else if (online == 0) {
            // The only drive of a broker ends the process itself (R7.23).
            return drives > 1 ? Decision.END_BROKER : Decision.SKIP;
        } else if (busy) {
            return Decision.REPEAT;
        }
        boolean needsReports = metadata.listsDisks || metadata.cordoned || unsure;
        return metadata.hasLastReport && needsReports ? Decision.BEGIN : Decision.SKIP;
    }
}
