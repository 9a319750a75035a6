package io.tidemark.broker.health;

import io.tidemark.model.MonoTime;
import io.tidemark.node.FindingKind;
import io.tidemark.node.HealthFinding;
import io.tidemark.node.MonoClock;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Says why this broker is slow, as far as it can tell by itself: its disk, a lack of memory, or pauses of its process.
 * Other brokers only see that it is late (B24). May be called on any thread; work that is fast takes no lock.
 */
public final class SlowMachine {
    /** The time between two calls of {@link #beat}. */
    public static final long BEAT_MS = 250;

    private static final long SLOW_DISK_MS = 20;
    private static final long PAUSE_MS = 200;

    /** A symptom is over when it has not occurred for this long. */
    private static final long OVER_MS = 10_000;

    private final class Symptom {
        private final String words;
        private final int often;
        private volatile int count;
        private long firstMs;
        private long lastMs;
        private long tookMs;

        Symptom(String words, int often) {
            this.words = words;
            this.often = often;
        }

        synchronized void occurred(long ms) {
            long nowMs = clock.now().ms();
            if (count == 0 || nowMs - lastMs > OVER_MS) {
                count = 0;
                firstMs = nowMs - ms;
            }
            count++;
            lastMs = nowMs;
            tookMs = ms;
        }

        void took(long ms) {
            if (ms > SLOW_DISK_MS) {
                occurred(ms);
            } else if (count != 0) {
                count = 0;
            }
        }

        synchronized Stream<String> warning() {
            long nowMs = clock.now().ms();
            return count < often || nowMs - lastMs > OVER_MS
                    ? Stream.empty()
                    : Stream.of("this broker has been slow for " + ExplanationText.time(nowMs - firstMs) + ": "
                            + words.formatted(ExplanationText.time(tookMs)));
        }
    }

    private final MonoClock clock;
    private final Symptom writes = new Symptom("a write takes %s; check its disk", 8);
    private final Symptom syncs = new Symptom("a sync takes %s; check its disk", 8);
    private final Symptom pauses = new Symptom(
            "its process stands still repeatedly, last for %s or more; check its memory, its processors and its host",
            3);
    private volatile MonoTime lastBeat;
    private volatile Supplier<Optional<String>> memory = Optional::empty;

    public SlowMachine(MonoClock clock) {
        this.clock = clock;
    }

    /** @param shortage returns a sentence while the broker lacks memory */
    public void watchMemory(Supplier<Optional<String>> shortage) {
        memory = shortage;
    }

    /** Reports the duration of a small write. */
    public void wrote(long ms) {
        writes.took(ms);
    }

    /** Reports the duration of a sync of few bytes. */
    public void synced(long ms) {
        syncs.took(ms);
    }

    /** Called regularly by a thread that never blocks, so that a late call means a pause of the process. */
    public void beat() {
        MonoTime now = clock.now();
        long lateMs = lastBeat == null ? 0 : now.since(lastBeat) - BEAT_MS;
        lastBeat = now;
        if (lateMs > PAUSE_MS) {
            pauses.occurred(lateMs);
        }
    }

    List<String> warnings() {
        return HealthFinding.texts(findings());
    }

    List<HealthFinding> findings() {
        return Stream.concat(
                        memory.get().map(FindingKind.MEMORY_SHORT::of).stream(),
                        Stream.of(writes, syncs, pauses)
                                .flatMap(Symptom::warning)
                                .map(FindingKind.BROKER_SLOW::of))
                .toList();
    }
}
