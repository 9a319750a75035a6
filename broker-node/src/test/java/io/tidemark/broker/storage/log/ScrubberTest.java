package io.tidemark.broker.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.storage.compaction.Cleaner;
import io.tidemark.broker.storage.scrub.Scrubbable;
import io.tidemark.broker.storage.scrub.Scrubber;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the scrubber on a real disk and a virtual clock (G3.1). */
@Tag("core")
class ScrubberTest implements Cleaner.Host, Scrubbable {
    private static final int SEGMENTS = 20;
    private static final long INTERVAL_MS = 100_000;
    private static final long PLAN_MS = Scrubber.planEveryMs(INTERVAL_MS);

    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final List<Long> checked = new ArrayList<>();
    private final List<Long> suspects = new ArrayList<>();
    private boolean compacting;
    private Scrubber scrubber = new Scrubber(this, () -> compacting);
    private LogRig rig;
    private long nowMs = INTERVAL_MS;
    private long pausedNanos;

    @BeforeEach
    void fill(@TempDir Path root) throws IOException {
        rig = LogRig.created(root, LogSettings.DEFAULTS.withRetention(-1, -1));
        for (int i = 0; i < SEGMENTS; i++) {
            new KeyedLog(rig.log).write(0, "a=1").seal();
        }
    }

    @AfterEach
    void close() throws Exception {
        rig.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void everySegmentIsReadInEachIntervalAndTheWorkIsSpread(boolean alwaysCompacting) {
        compacting = alwaysCompacting;
        for (int tour = 0; tour < 3; tour++) {
            checked.clear();
            pass(INTERVAL_MS / 2);
            assertThat(checked).hasSizeBetween(12, 13);
            pass(INTERVAL_MS / 2);
            assertThat(Set.copyOf(checked)).hasSize(SEGMENTS);
        }
    }

    @Test
    void tourContinuesAfterARestart() throws IOException {
        pass(2 * INTERVAL_MS / 5);
        restart();
        pass(2 * INTERVAL_MS / 5);
        assertThat(checked).hasSize(SEGMENTS).isSorted();
    }

    @Test
    void damageIsFoundAndIsTheFirstToBeReadAfterARestart() throws IOException {
        pass(INTERVAL_MS);
        LogRig.damage(rig.segment(4), 65);
        BatchCheck check = rig.log.damage().check(4).ofWholeSegment();
        check.run();
        rig.log.damage().completed(check);
        pass(PLAN_MS);
        restart();
        pass(PLAN_MS);
        assertThat(suspects).containsExactly(4L);
    }

    private void restart() throws IOException {
        rig.killAfterIndexFlush();
        rig.open(LogRig.otherBoot(SEGMENTS));
        scrubber = new Scrubber(this, () -> false);
    }

    private void pass(long ms) {
        for (long until = nowMs + ms; nowMs < until; nowMs += PLAN_MS) {
            scrubber.offer(this, rig.log.sealed(Long.MAX_VALUE));
            tasks.add(() -> scrubber.plan(INTERVAL_MS, PLAN_MS));
            while (!tasks.isEmpty()) {
                tasks.remove().run();
            }
        }
    }

    @Override
    public LogName name() {
        return new LogName("orders", 0);
    }

    @Override
    public void progress(Progress progress) {
        assertThat(progress.segments()).isEqualTo(SEGMENTS);
    }

    @Override
    public void checked(SealedLog log, SealedSegment segment, long wallMs) {
        checked.add(segment.base());
        try {
            segment.checkedAt(wallMs, log.settings());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void suspect(SealedLog log, SealedSegment segment) {
        suspects.add(segment.base());
    }

    @Override
    public void after(long nanos, Runnable task) {
        pausedNanos += nanos;
        tasks.add(task);
    }

    @Override
    public long nanoTime() {
        return pausedNanos;
    }

    @Override
    public long wallMs() {
        return nowMs;
    }

    @Override
    public boolean loopsLate() {
        return false;
    }

    @Override
    public Cleaner.Limits limits() {
        return new Cleaner.Limits(10, 1, Double.MAX_VALUE);
    }
}
