package io.tidemark.node;

/**
 * Computes how often per second a counted event happens: the moving averages of Kafka's meters over 1, 5 and 15
 * minutes, which are exponentially weighted and updated at a fixed interval, and the mean since the first count.
 */
final class MeterRates {
    /** Seconds between two ticks. */
    static final int TICK_S = 5;

    private static final double[] WEIGHTS = {weight(1), weight(5), weight(15)};

    private final long firstCount;
    private final double[] rates = new double[WEIGHTS.length];
    private long lastCount;
    private long ticks;

    MeterRates(long count) {
        firstCount = count;
        lastCount = count;
    }

    private static double weight(int minutes) {
        return 1 - Math.exp(-TICK_S / 60.0 / minutes);
    }

    /** Updates the rates with the count after so many more ticks, over which its increase is spread evenly. */
    synchronized void tick(long count, int passed) {
        double rate = (count - lastCount) / (double) (passed * TICK_S);
        for (int left = passed; left > 0; left--) {
            for (int i = 0; i < rates.length; i++) {
                rates[i] = ticks == 0 ? rate : rates[i] + WEIGHTS[i] * (rate - rates[i]);
            }
            ticks++;
        }
        lastCount = count;
    }

    synchronized double oneMinute() {
        return rates[0];
    }

    synchronized double fiveMinutes() {
        return rates[1];
    }

    synchronized double fifteenMinutes() {
        return rates[2];
    }

    synchronized double mean() {
        return ticks == 0 ? 0 : (lastCount - firstCount) / (double) (ticks * TICK_S);
    }
}
