package io.tidemark.model.fuzz;

/**
 * The seed of all tests that draw their input at random. The build derives it from the commit, so every commit tries
 * other input and every run of one commit the same. {@code -Dtidemark.seed=TEXT} selects another one.
 */
public final class TestSeed {
    /** Sources without a git history use this text, and so does a test that Maven has not started. */
    private static final String FALLBACK = "tidemark";

    private static final String TEXT = System.getProperty("tidemark.seed", FALLBACK);

    private TestSeed() {}

    /** Returns the seed, and prints how that test can be repeated with it. */
    public static long of(String test) {
        System.out.println(test + " runs with " + option());
        return TEXT.chars().asLongStream().reduce(0, (seed, letter) -> seed * 1_000_003 + letter);
    }

    /** Returns the option of Maven that selects the seed of this run. */
    public static String option() {
        return "-Dtidemark.seed=" + TEXT;
    }
}
