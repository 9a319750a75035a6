package io.tidemark.broker.sim;

import java.util.Set;
import java.util.stream.Stream;

/**
 * A moment at which something outside a log has just come to depend on that log's end. A {@link LossPlot} waits for it.
 */
enum TellingMoment {
    ACKNOWLEDGEMENT("an acknowledgement"),
    MARKER("a marker", Feature.TRANSACTIONS),
    /** The log is that of the coordinator. */
    EPOCH("an InitProducerId", Feature.TRANSACTIONS),
    /** The log is that of the coordinator. */
    DECISION("the decision of a transaction", Feature.TRANSACTIONS),
    OFFSET_COMMIT("an offset commit", Feature.TRANSACTIONS),
    /** The queue has stored that it is done with the records up to a marker. */
    JOBS_BEHIND_MARKER("a queue's work behind a marker", Feature.QUEUES, Feature.TRANSACTIONS),
    UPLOAD("an upload", Feature.TIER),
    UPLOAD_BEFORE_MARKER("the upload of an aborted record without its marker", Feature.TIER, Feature.TRANSACTIONS),
    BACKUP("a backup", Feature.BACKUPS),
    /** The log is the copy or, in the twin, its source. */
    COPY("a mirror's copy", Feature.MIRROR),
    COMPACTION("a compaction", Feature.COMPACTION);

    /** The subject of a {@link Step}. */
    final String words;

    @SuppressWarnings("ImmutableEnumChecker") // Set.of returns an immutable set.
    final Set<Feature> needs;

    TellingMoment(String words, Feature... needs) {
        this.words = words;
        this.needs = Set.of(needs);
    }

    /** Returns null if no moment has these words. */
    static TellingMoment of(String words) {
        return Stream.of(values())
                .filter(moment -> moment.words.equals(words))
                .findFirst()
                .orElse(null);
    }
}
