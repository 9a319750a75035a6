package io.tidemark.broker.storage.journal;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * One file of a journal, and the logs that need it. The journal's thread owns it while it takes frames, and {@link JournalFiles}
 * before and afterwards. Times are monotonic milliseconds.
 */
final class JournalFile {
    private static final long NEVER = Long.MAX_VALUE;

    final int number;

    /** The position of the next frame. */
    int position;

    /** The number of the frame behind the last one of this file, once the file was left. */
    long nextFrame;

    /** True once the logs that need this file were asked to flush. */
    boolean asked;

    /** The end offset of each log's last entry, in an array so that it can change without an allocation. */
    private final Map<JournalTrack, long[]> ends = new LinkedHashMap<>();

    /** The time of the first frame since the file was filled with zeros. No record in it is older. */
    private long firstUsedMs = NEVER;

    private long begunMs;

    JournalFile(int number) {
        this.number = number;
    }

    void begin(long nowMs) {
        position = 0;
        asked = false;
        begunMs = nowMs;
        firstUsedMs = Math.min(firstUsedMs, nowMs);
    }

    /** Returns the time since the file's present use has begun. */
    long usedForMs(long nowMs) {
        return nowMs - begunMs;
    }

    /** Returns the age of the oldest record that the file may still have from any use; 0 if it has only zeros. */
    long dirtyForMs(long nowMs) {
        return nowMs - Math.min(nowMs, firstUsedMs);
    }

    void took(JournalWrite write) {
        ends.computeIfAbsent(write.track, _ -> new long[1])[0] = write.to;
    }

    /** J6: true while an entry lies above the recovery point of its log. */
    boolean isNeeded() {
        for (Iterator<Map.Entry<JournalTrack, long[]>> logs = ends.entrySet().iterator(); logs.hasNext(); ) {
            Map.Entry<JournalTrack, long[]> log = logs.next();
            if (log.getKey().needs(log.getValue()[0])) {
                return true;
            }
            logs.remove();
        }
        return false;
    }

    void askForFlushes() {
        asked = true;
        ends.forEach((track, end) -> {
            if (track.needs(end[0])) {
                track.askForFlush();
            }
        });
    }
}
