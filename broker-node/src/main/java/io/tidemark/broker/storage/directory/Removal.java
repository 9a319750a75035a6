package io.tidemark.broker.storage.directory;

/** What happens to the log of a partition that a broker no longer has. */
public enum Removal {
    DELETE("removed"),
    /** The directory is renamed and kept, because the metadata may have lost a topic that was never deleted. */
    SET_ASIDE("removed, its log was set aside"),
    /**
     * The directory is renamed and kept, because the log is damaged and the replica starts again with an empty one
     * (R6.40).
     */
    DAMAGED("damaged log set aside"),
    /** The metadata names another directory. The folder is kept until the replica there has its records (D2). */
    OLD_COPY("old copy set aside");

    private final String words;

    Removal(String words) {
        this.words = words;
    }

    public String inWords() {
        return words;
    }
}
