package io.tidemark.drill.run;

import io.tidemark.drill.report.RunRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/** Prints each thing that the runner does, and keeps it for the report. Thread-safe. */
final class Journal {
    private final String file;
    private final String source;
    private final String cluster;
    private final Consumer<String> out;
    private final long beganMs = System.currentTimeMillis();
    private final List<RunRecord.Entry> entries = new ArrayList<>();
    private long loadStartMs = -1;

    /** The first three parameters are those of {@link RunRecord}. */
    Journal(String file, String source, String cluster, Consumer<String> out) {
        this.file = file;
        this.source = source;
        this.cluster = cluster;
        this.out = out;
    }

    /** Notes the start of the load, from which the printed times count. Returns the wall clock in ms. */
    synchronized long loadRuns() {
        loadStartMs = System.currentTimeMillis();
        tell("the load is running");
        return loadStartMs;
    }

    synchronized void tell(String words) {
        long nowMs = System.currentTimeMillis();
        entries.add(new RunRecord.Entry(nowMs, words));
        out.accept(
                loadStartMs < 0
                        ? "[ prepare] " + words
                        : String.format(Locale.ROOT, "[%6.1f s] %s", (nowMs - loadStartMs) / 1000.0, words));
    }

    synchronized RunRecord record(String version) {
        return new RunRecord(file, source, version, cluster, beganMs, entries);
    }
}
