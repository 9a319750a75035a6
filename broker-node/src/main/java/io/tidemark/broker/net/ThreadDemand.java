package io.tidemark.broker.net;

import java.util.Arrays;

/**
 * Decides how many threads run the event loops, from how busy the threads are. Loops on different threads cost far more
 * CPU than loops on one: they wake each other for most requests, and each thread fetches from the leaders by itself. So
 * the number doubles only when a thread gets busy, and is halved again after a quiet time. Loop {@code i} runs on thread
 * {@code i % threads}.
 */
final class ThreadDemand {
    /** The time between two samples. */
    static final long SAMPLE_MS = 250;

    /** Beyond this share of its time, requests begin to queue at a thread. */
    static final double BUSY = 0.7;

    /** Threads are joined if the joined thread would need less than this share of its time. */
    static final double QUIET = 0.4;

    /** A single burst, such as the creation of a large topic, is over before more threads could help. */
    static final int BUSY_SAMPLES = 2;

    /** Each change makes the followers connect again, so a load that comes and goes keeps its threads. */
    static final int QUIET_SAMPLES = 60;

    private final int least;
    private final int most;
    private int busySamples;
    private int quietSamples;

    ThreadDemand(int least, int most) {
        this.least = least;
        this.most = most;
    }

    /** @param shares for each thread in use, its {@link ThreadLoad} since the last sample */
    int next(double[] shares) {
        int threads = shares.length;
        int fewer = fewer(threads);
        double[] joined = new double[fewer];
        for (int i = 0; i < threads; i++) {
            joined[i % fewer] += shares[i];
        }
        busySamples = largest(shares) > BUSY ? busySamples + 1 : 0;
        quietSamples = largest(joined) < QUIET ? quietSamples + 1 : 0;
        if (busySamples < BUSY_SAMPLES && quietSamples < QUIET_SAMPLES) {
            return threads;
        }
        int wanted = busySamples > 0 ? more(threads) : fewer;
        busySamples = 0;
        quietSamples = 0;
        return wanted;
    }

    int more(int threads) {
        return Math.min(most, 2 * threads);
    }

    /** Returns the number from which {@link #more} leads to this one, or the least. */
    int fewer(int threads) {
        int fewer = least;
        while (2 * fewer < threads) {
            fewer *= 2;
        }
        return fewer;
    }

    private static double largest(double[] shares) {
        return Arrays.stream(shares).max().orElseThrow();
    }
}
