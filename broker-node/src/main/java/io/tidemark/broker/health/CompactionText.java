package io.tidemark.broker.health;

import io.tidemark.broker.storage.compaction.Backlog;
import io.tidemark.broker.storage.compaction.CompactionStatus;
import io.tidemark.broker.storage.log.SealedLog;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Explains the compaction of one replica (G1.60). */
final class CompactionText {
    private CompactionText() {}

    static List<String> lines(Standing standing) {
        CompactionStatus status = standing.compaction();
        List<String> lines = new ArrayList<>();
        Backlog backlog = status.backlog();
        if (backlog == null) {
            lines.add("compaction: the cleaner has not looked at this log yet (log.cleaner.backoff.ms)");
        } else {
            lines.add(String.format(
                    Locale.ROOT,
                    "compaction: %,d bytes clean, %,d dirty, %,d %s; %s",
                    backlog.cleanBytes(),
                    backlog.dirtyBytes(),
                    backlog.waitingBytes(),
                    limit(backlog),
                    status.running() == null ? due(backlog) : running(status.running())));
            lines.add(RemovalText.line(
                    backlog.settling(),
                    standing.bound(),
                    standing.explanation().state(),
                    backlog.limit() == SealedLog.Limit.LOCAL_START));
        }
        if (status.last() != null) {
            lines.add("last round, at " + Instant.ofEpochMilli(status.last().atMs()) + ": "
                    + status.last().words());
        }
        if (status.failure() != null) {
            lines.add("the last attempt failed and is repeated after "
                    + status.failure().pauseMs() / 1000 + " s: "
                    + status.failure().error());
        }
        return lines;
    }

    /** Returns a line while the last round has failed. */
    static Optional<String> warning(CompactionStatus status) {
        return Optional.ofNullable(status.failure())
                .map(failure -> "cannot be compacted, so its log grows: "
                        + failure.error().replaceAll("\\R", " ") + ". See docs/reference/storage.md#compaction");
    }

    /** Returns the figures for programs, with the sentences; null if the log is not compacted. */
    static Map<String, Object> json(Standing standing) {
        CompactionStatus status = standing.compaction();
        if (status == null) {
            return null;
        }
        Map<String, Object> row = new LinkedHashMap<>();
        if (status.backlog() != null) {
            row.put("cleanBytes", status.backlog().cleanBytes());
            row.put("dirtyBytes", status.backlog().dirtyBytes());
            row.put("waitingBytes", status.backlog().waitingBytes());
            row.put("due", status.backlog().due());
        }
        if (status.backlog() != null && status.backlog().settling() != null) {
            row.put("settledOffset", status.backlog().settling().settledTo());
            row.put("settledBound", standing.bound().offset());
            row.put(
                    "settledBoundHeldBy",
                    standing.bound().holder() < 0 ? null : standing.bound().holder());
            row.put("removableBytes", status.backlog().settling().removables().bytes());
        }
        row.put("running", status.running() != null);
        row.put("lastRoundMs", status.last() == null ? null : status.last().atMs());
        row.put("error", status.failure() == null ? null : status.failure().error());
        row.put("text", lines(standing));
        return row;
    }

    private static String limit(Backlog backlog) {
        if (backlog.youngUntilMs() >= 0) {
            return "wait for min.compaction.lag.ms until " + Instant.ofEpochMilli(backlog.youngUntilMs());
        }
        return switch (backlog.limit()) {
            case ACTIVE_SEGMENT -> "in the active segment (segment.bytes, segment.ms, max.compaction.lag.ms)";
            case HIGH_WATERMARK -> "wait for the high watermark";
            case OPEN_TRANSACTION -> "wait for an open transaction";
            case NOT_SYNCED -> "wait for a sync";
            case INCOMPLETE_COPY -> "wait until this replica has caught up";
            case LOCAL_START -> "wait until local.retention.ms has passed";
        };
    }

    private static String due(Backlog backlog) {
        return backlog.due()
                ? "a round is due"
                : String.format(
                        Locale.ROOT,
                        "not due: ratio %.2f of %.2f (min.cleanable.dirty.ratio)",
                        backlog.ratio(),
                        backlog.neededRatio());
    }

    private static String running(CompactionStatus.Running round) {
        return "a round " + (round.marking() ? "reads the keys, " : "removes records, ") + round.percent() + " %";
    }
}
