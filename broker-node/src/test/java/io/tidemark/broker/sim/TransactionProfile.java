package io.tidemark.broker.sim;

import io.tidemark.broker.core.transaction.TransactionSettings;
import java.util.List;
import java.util.stream.Stream;

/**
 * The parameters that a seed determines for its transactions.
 *
 * @param applications the number of transactional ids
 * @param coordinators the number of partitions of {@code __transaction_state}
 * @param compacted true if the topics of the clients are compacted; the two internal topics always are
 * @param idsExpire true if unused transactional ids are forgotten within seconds
 * @param lastEpochs true if the transactional ids begin with few producer epochs left
 * @param troubleOneIn one in this many requests of a producer fails to arrive normally; 0 for none
 * @param erratic true if applications stall, vanish or get rivals without a plot
 */
record TransactionProfile(
        int applications,
        int coordinators,
        long thinkMicros,
        boolean compacted,
        boolean idsExpire,
        boolean lastEpochs,
        int troubleOneIn,
        boolean erratic,
        List<Plot> plots) {
    private static final int MAX_TIMEOUT_MS = 8_000;
    private static final int ID_EXPIRATION_MS = 3_000;
    private static final int CROWD = 200;

    static TransactionProfile of(Chance chance) {
        return new TransactionProfile(
                chance.between(2, 4),
                chance.between(1, 2),
                chance.between(50, 600) * 1000L,
                chance.oneIn(3),
                chance.oneIn(4),
                chance.oneIn(3),
                chance.oneIn(2) ? chance.between(8, 40) : 0,
                chance.oneIn(2),
                Stream.of(Plot.values())
                        .filter(plot -> plot.mixes() && chance.oneIn(4))
                        .toList());
    }

    /** Returns the profile of one slow application, which leaves the time to other work. */
    static TransactionProfile background() {
        return new TransactionProfile(1, 1, 3_000_000, false, false, false, 0, false, List.of());
    }

    /** Returns a profile in which nothing goes wrong but this plot. */
    static TransactionProfile of(Plot plot) {
        return new TransactionProfile(
                plot == Plot.ROLL ? CROWD : 4,
                plot == Plot.ROLL ? 4 : 2,
                plot == Plot.ROLL ? 2_000_000 : 300_000,
                plot == Plot.ABORTS || plot == Plot.ABSENT_REPLICA,
                plot == Plot.VANISHING_PRODUCER,
                plot == Plot.LAST_EPOCHS,
                0,
                false,
                List.of(plot));
    }

    /** Returns this profile for a {@link Schedule}, whose steps start the plots. */
    TransactionProfile withoutPlots() {
        return new TransactionProfile(
                applications,
                coordinators,
                thinkMicros,
                compacted,
                idsExpire,
                lastEpochs,
                troubleOneIn,
                erratic,
                List.of());
    }

    /** True if there is a topic with a single replica, which has no leader while its broker is down. */
    boolean singleReplica() {
        return plots.stream().anyMatch(Plot::needsSingleReplica);
    }

    /** The longest pause before a retry. The waits of a crowd are measured, so it has the pause of the Java client. */
    long backoffMicros() {
        return applications == CROWD ? 100_000 : 400_000;
    }

    TransactionSettings settings() {
        TransactionSettings usual = TransactionSettings.DEFAULTS;
        return new TransactionSettings(
                MAX_TIMEOUT_MS,
                idsExpire ? ID_EXPIRATION_MS : usual.idExpirationMs(),
                1_000,
                usual.retryMs(),
                usual.maxRetryMs(),
                usual.mostIds());
    }
}
