package io.tidemark.tool.watch;

import io.tidemark.common.watch.WatchPage;
import io.tidemark.tool.watch.judge.Absence;
import io.tidemark.tool.watch.judge.Seen;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The course of the polls of one broker: where the next one goes on, how its clock relates to ours, and when it was absent. */
final class Contact {
    /** A longer time between two answers is an absence. */
    private static final long ABSENT_MS = 700;

    /** A poll that fails faster has met a closed port, and no silence. */
    private static final long REFUSED_MS = 1_000;

    private static final long NEVER = -1;

    private final int broker;
    private final List<Absence> absences = new ArrayList<>();
    private long session;
    private long next;

    /** Our clock minus the broker's. The quickest answer gives the best estimate. */
    private long offsetMs;

    private long answeredMs = NEVER;
    private long firstRefusalMs = NEVER;
    private long lastRefusalMs = NEVER;

    Contact(int broker) {
        this.broker = broker;
    }

    /** Returns the parameters that tell the broker what has arrived. */
    String position() {
        return "&session=" + session + "&next=" + next;
    }

    boolean hasAnswered() {
        return answeredMs != NEVER;
    }

    /** True unless the broker's port was closed at the last poll. */
    boolean mayRun() {
        return firstRefusalMs == NEVER;
    }

    void failed(long sentMs, long nowMs) {
        if (nowMs - sentMs < REFUSED_MS) {
            firstRefusalMs = firstRefusalMs == NEVER ? nowMs : firstRefusalMs;
            lastRefusalMs = sentMs;
        }
    }

    List<Seen<?>> answered(WatchPage page, long nowMs) {
        boolean anew = page.session() != session;
        offsetMs = anew ? nowMs - page.nowMs() : Math.min(offsetMs, nowMs - page.nowMs());
        if (hasAnswered() && (anew || nowMs - answeredMs > ABSENT_MS)) {
            absences.add(absence(nowMs, anew));
        }
        session = page.session();
        next = page.next();
        answeredMs = nowMs;
        firstRefusalMs = NEVER;
        lastRefusalMs = NEVER;
        return page.entries().stream()
                .<Seen<?>>map(entry -> new Seen<>(broker, entry.atMs() + offsetMs, entry.what()))
                .toList();
    }

    /** A last poll may have failed after the end of the watch, and the wall clock may have gone back. */
    private Absence absence(long nowMs, boolean forgot) {
        long toMs = Math.max(answeredMs, nowMs);
        return new Absence(
                broker,
                answeredMs,
                mayRun() ? toMs : Math.clamp(firstRefusalMs, answeredMs, toMs),
                Math.clamp(lastRefusalMs, answeredMs, toMs),
                toMs,
                forgot);
    }

    /** Includes the absence that still lasts. */
    List<Absence> absences(long nowMs) {
        return hasAnswered() && (!mayRun() || nowMs - answeredMs > ABSENT_MS)
                ? Stream.concat(absences.stream(), Stream.of(absence(nowMs, true)))
                        .toList()
                : List.copyOf(absences);
    }
}
