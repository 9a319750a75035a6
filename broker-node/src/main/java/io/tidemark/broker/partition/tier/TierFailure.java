package io.tidemark.broker.partition.tier;

import io.tidemark.broker.core.tier.TierStatus;
import io.tidemark.broker.storage.remote.DamagedFileException;
import io.tidemark.common.store.StoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Ends a step for a reason that the status names. */
final class TierFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private static final Logger LOG = LoggerFactory.getLogger(TierFailure.class);

    final TierStatus.Reason reason;

    TierFailure(TierStatus.Reason reason, String message) {
        super(message, null, false, false);
        this.reason = reason;
    }

    /** Returns the failure for a pointer that the store or the log contradicts (H15). */
    static TierFailure outdated(String evidence) {
        return new TierFailure(
                TierStatus.Reason.OUTDATED_POINTER,
                evidence
                        + ", so uploads and deletions have stopped. If the controllers were restored, run tidemark tier adopt;"
                        + " if the store has lost a manifest, run tidemark tier rebuild");
    }

    /** Returns the failure of a check that has ended at this offset (H25). */
    static TierFailure unconfirmed(long offset, Throwable failure) {
        return new TierFailure(
                TierStatus.Reason.STORE,
                "the disks keep the records from offset " + offset
                        + " on, because their copy in the store cannot be read: "
                        + of(failure, TierStatus.Reason.STORE).getMessage());
    }

    /** Converts the failure of a future. An I/O error gets the given reason, and anything unexpected is logged. */
    static TierFailure of(Throwable failure, TierStatus.Reason ofIoError) {
        Throwable cause = unwrapped(failure);
        if (cause instanceof TierFailure known) {
            return known;
        } else if (cause instanceof IOException) {
            return new TierFailure(ofIoError, Objects.toString(cause.getMessage(), cause.toString()));
        }
        LOG.error("a step of the tier failed unexpectedly; the broker retries it", cause);
        return new TierFailure(ofIoError, cause.toString());
    }

    /** True if a read has failed because its file is missing or damaged. */
    static boolean isLoss(Throwable failure) {
        Throwable cause = unwrapped(failure);
        return cause instanceof DamagedFileException
                || (cause instanceof StoreException e && e.kind() == StoreException.Kind.NO_FILE);
    }

    static Throwable unwrapped(Throwable failure) {
        boolean wraps = failure instanceof CompletionException || failure instanceof UncheckedIOException;
        return wraps ? unwrapped(failure.getCause()) : failure;
    }

    /** Returns this failure for a status. It keeps the time of the earlier problem, or null, if the reason is the same. */
    TierStatus.Problem after(TierStatus.Problem earlier, long wallMs) {
        return new TierStatus.Problem(
                reason, getMessage(), earlier != null && earlier.reason() == reason ? earlier.sinceMs() : wallMs);
    }
}
