package io.tidemark.node;

import java.time.Duration;

/** Says how long tests wait for something that must happen. */
public final class TestWaits {
    /** This time only ends a test that hangs. It is no bound of speed, so it must suffice on a very busy machine. */
    public static final Duration PATIENCE = Duration.ofSeconds(60);

    private TestWaits() {}
}
