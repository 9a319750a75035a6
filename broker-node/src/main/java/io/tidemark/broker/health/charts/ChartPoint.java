package io.tidemark.broker.health.charts;

/** The two values of a chart at one time. The chart's {@link Kind} says what they mean. */
record ChartPoint(double first, double second) {
    /** Returns both values as floats in one long, as a {@link ChartFrame} holds them. */
    long pack() {
        return ((long) Float.floatToIntBits((float) first) << Integer.SIZE)
                | Integer.toUnsignedLong(Float.floatToIntBits((float) second));
    }

    static ChartPoint unpack(long packed) {
        return new ChartPoint(Float.intBitsToFloat((int) (packed >> Integer.SIZE)), Float.intBitsToFloat((int) packed));
    }
}
