package io.tidemark.tool.log;

import io.tidemark.broker.storage.io.DamagedLogException;
import io.tidemark.broker.storage.log.BatchCursor;
import io.tidemark.broker.storage.log.BatchCursor.Batch;
import io.tidemark.broker.storage.log.PartitionFiles;
import io.tidemark.broker.storage.log.PartitionFiles.Damage;
import io.tidemark.model.EpochHistory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Shows the segments of logs, and their batches. */
@Command(
        name = "inspect",
        header = "the segments of each log: offsets, records, size, times, leader epochs",
        mixinStandardHelpOptions = true,
        description = {
            "Shows the segments of each log. Reads the headers of the batches; verify reads the records, too. After a",
            "crash, the batches that are only in the journal follow as a last segment with the name journal."
        },
        footer = {"", "Example:", "  tidemark log inspect orders 0 --batches --from 1200 --to 1300"})
final class InspectCommand implements Callable<Integer> {
    @Mixin
    private LogOptions options;

    @Option(names = "--batches", description = "show every batch")
    private boolean batches;

    @Option(names = "--from", paramLabel = "OFFSET", description = "only what ends above this offset")
    private long from;

    @Option(names = "--to", paramLabel = "OFFSET", description = "only what begins below this offset")
    private long to = Long.MAX_VALUE;

    /** What is known about one segment after its batches were read. */
    private static final class Segment {
        final String name;
        final long start;
        long end;
        long batches;
        long records;
        long bytes;
        long newestMs = -1;
        EpochHistory epochs = EpochHistory.EMPTY;

        Segment(Batch first) {
            name = first.segment().getFileName().toString();
            start = first.header().baseOffset();
        }

        void add(Batch batch) {
            end = batch.header().nextOffset();
            batches++;
            records += batch.header().count();
            bytes += batch.header().sizeInBytes();
            newestMs = Math.max(newestMs, batch.header().maxTimestamp());
            epochs = epochs.assign(batch.header().leaderEpoch(), batch.header().baseOffset());
        }
    }

    @Override
    public Integer call() throws IOException {
        boolean damaged = false;
        for (ReplicaFiles replica : options.selected()) {
            // The open segments stay readable if the log moves afterwards.
            Optional<String> headline = options.read(List.of(replica), 1, one -> open(replica));
            damaged |= headline.isPresent() && show(replica, replica.files(), headline.get());
            replica.close();
        }
        return damaged || options.failed() || options.damagedJournals() > 0 ? 1 : 0;
    }

    /** Returns the headline, which JSON does not have. */
    private String open(ReplicaFiles replica) throws IOException {
        PartitionFiles files = replica.files();
        return options.json() ? "" : headline(replica, files);
    }

    private boolean show(ReplicaFiles replica, PartitionFiles files, String headline) throws IOException {
        if (!options.json()) {
            options.out().println(headline);
        }
        List<Segment> segments = new ArrayList<>();
        List<Damage> damage = files.lostFromJournal().stream().toList();
        long next = from;
        BatchCursor cursor = files.batches(next);
        for (Batch batch = null; next < to; next = batch.header().nextOffset()) {
            try {
                batch = cursor.next();
            } catch (DamagedLogException e) {
                damage = files.damage();
                cursor = files.batches(next);
                batch = cursor.next();
            }
            if (batch == null || batch.header().baseOffset() >= to) {
                break;
            }
            take(replica, batch, segments);
        }
        segments.forEach(segment -> show(replica, segment));
        for (Damage damaged : damage) {
            options.finding(replica, damaged);
        }
        return !damage.isEmpty();
    }

    private static String headline(ReplicaFiles replica, PartitionFiles files) throws IOException {
        OptionalLong mark = replica.storedHighWatermark();
        long logStart = replica.storedLogStart();
        return String.format(
                "%s: %d segments, %d bytes, high watermark %s, leader epochs %s%s",
                replica,
                files.segmentCount(),
                files.sizeInBytes(),
                mark.isPresent() ? mark.getAsLong() + " when it was last stored" : "unknown",
                files.epochs().map(InspectCommand::words).orElse("unknown"),
                files.base()
                        .filter(base -> Math.max(logStart, base.logStart()) < base.offset())
                        .map(base -> "; the records below offset " + base.offset() + " are in the cold tier")
                        .orElse(""));
    }

    private static String words(EpochHistory epochs) {
        List<String> starts = epochs.entries().stream()
                .map(entry -> entry.epoch() + " from offset " + entry.offset())
                .toList();
        return starts.isEmpty() ? "none" : String.join(", ", starts);
    }

    private void take(ReplicaFiles replica, Batch batch, List<Segment> segments) {
        if (batches) {
            if (options.json()) {
                Map<String, Object> row = start(replica);
                row.putAll(BatchWords.json(batch));
                options.row(row);
            } else {
                options.out().println(BatchWords.text(batch));
            }
            return;
        }
        String name = batch.segment().getFileName().toString();
        if (segments.isEmpty() || !segments.getLast().name.equals(name)) {
            segments.add(new Segment(batch));
        }
        segments.getLast().add(batch);
    }

    private static Map<String, Object> start(ReplicaFiles replica) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("broker", replica.broker());
        row.put("partition", replica.partition());
        return row;
    }

    private void show(ReplicaFiles replica, Segment segment) {
        if (!options.json()) {
            options.out()
                    .println(String.format(
                            "  %s: offsets %d to %d, %d batches, %d records, %d bytes, newest %s, leader epochs %s",
                            segment.name,
                            segment.start,
                            segment.end - 1,
                            segment.batches,
                            segment.records,
                            segment.bytes,
                            BatchWords.time(segment.newestMs),
                            words(segment.epochs)));
            return;
        }
        Map<String, Object> row = start(replica);
        row.put("segment", segment.name);
        row.put("startOffset", segment.start);
        row.put("endOffset", segment.end);
        row.put("batches", segment.batches);
        row.put("records", segment.records);
        row.put("bytes", segment.bytes);
        row.put("maxTimestamp", segment.newestMs);
        options.row(row);
    }
}
