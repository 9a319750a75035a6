package io.tidemark.node;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/**
 * Makes Awaitility test a condition at once, and then at growing intervals until {@link TestWaits#PATIENCE} has passed.
 * By default it first waits 100 ms, although most conditions hold sooner, and fails after 10 s, which a busy machine
 * can need. JUnit finds this listener as a service, in all modules.
 */
public final class PromptWaiting implements LauncherSessionListener {
    private static final long FIRST_INTERVAL_MS = 5;
    private static final long LONGEST_INTERVAL_MS = 100;

    @Override
    public void launcherSessionOpened(LauncherSession session) {
        Awaitility.setDefaultTimeout(TestWaits.PATIENCE);
        Awaitility.setDefaultPollDelay(Duration.ZERO);
        Awaitility.setDefaultPollInterval(
                (polls, previous) -> Duration.ofMillis(Math.min(LONGEST_INTERVAL_MS, FIRST_INTERVAL_MS * polls)));
    }
}
