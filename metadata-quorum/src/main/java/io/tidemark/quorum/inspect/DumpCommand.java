package io.tidemark.quorum.inspect;

import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.quorum.files.MetadataSource;
import io.tidemark.quorum.files.RawEntry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Shows all entries, or the selected ones. */
@Command(
        name = "dump",
        header = "every entry: index, term, time, cause and records",
        description = "Shows the entries of the log: index, term, time, cause, records, and whether they took effect.",
        footer = {
            "",
            "Examples:",
            "  tidemark metadata dump --topic orders-3 --from -5m",
            "  tidemark metadata dump --from 12:00 --to 12:05 --kind FenceBrokers",
            "  tidemark metadata --dir DIR dump --json | jq ."
        })
final class DumpCommand implements Callable<Integer> {
    @Mixin
    private LogOptions options;

    @Mixin
    private FilterOptions filters;

    @Option(names = "--from", paramLabel = "POINT", description = "from that index or time on")
    private String from;

    @Option(names = "--to", paramLabel = "POINT", description = "up to that index or time")
    private String to;

    @Option(names = "--raft", description = "also show the entries of Ratis itself")
    private boolean raft;

    @Override
    public Integer call() throws IOException {
        Output output = options.output();
        Point begin = options.start("--from", from, output.moments());
        Point last = options.point("--to", to, output.moments());
        Point end = last == null ? null : last.end();
        filters.check(options);
        try (MetadataSource source = options.open(output)) {
            EntryFilter filter = filters.filter(source);
            long start = start(source, begin, output);
            Dumping dumping =
                    new Dumping(output, filter, new Chain(source, start), start, source.committed(), begin, end);
            dumping.lines.header();
            if (new EntryStream(source, output::finding).read(start, dumping.lastIndex(), dumping)) {
                dumping.release(-1, Long.MAX_VALUE, -1);
            }
        }
        return output.status();
    }

    /** Returns the index to start reading at: behind the nearest earlier image, from which the chain is known. */
    private static long start(MetadataSource source, Point begin, Output output) throws IOException {
        if (begin == null) {
            return 0;
        }
        if (begin.isTime()) {
            return new Timeline(source, output::finding).before(begin.timeMs() - 1);
        }
        return source.behindImageBefore(begin.index());
    }

    private final class Dumping implements EntryStream.Visitor {
        private final Output output;
        private final EntryFilter filter;
        private final Chain chain;
        private final long committed;
        private final Point begin;
        private final Point end;
        private final EntryLines lines;
        /** Index of the first entry that was requested. */
        private final long first;

        /**
         * Entries of Ratis itself. They have no time and name no leader, so they wait for the next decision, which has
         * both.
         */
        private final List<RawEntry> held = new ArrayList<>();

        /** Time of the last decision. */
        private long lastMs = Long.MIN_VALUE;

        private boolean any;
        private int shown;

        Dumping(Output output, EntryFilter filter, Chain chain, long start, long committed, Point begin, Point end) {
            this.output = output;
            this.filter = filter;
            this.chain = chain;
            this.committed = committed;
            this.begin = begin;
            this.end = end;
            this.first = begin == null || begin.isTime() ? start : begin.index();
            this.lines = new EntryLines(output, chain.names(), filter);
        }

        long lastIndex() {
            return end == null || end.isTime() ? Long.MAX_VALUE : end.index();
        }

        @Override
        public boolean entry(RawEntry raw, MetadataEntry entry, boolean unreadable) throws IOException {
            output.progress(raw.index());
            if (!any && raw.index() > first) {
                output.remark("note: the entries here begin at index " + raw.index());
            }
            any = true;
            EntryView.Effect effect = chain.meet(raw.index(), entry, unreadable);
            if (entry != null && end != null && end.isTime() && entry.timestampMs() > end.timeMs()) {
                return false;
            }
            if (entry == null && !unreadable) {
                if (raft && isFrom(raw.index())) {
                    held.add(raw);
                }
                return true;
            }
            release(
                    raw.term(),
                    entry == null ? Long.MAX_VALUE : entry.timestampMs(),
                    entry == null ? -1 : entry.cause().controllerId());
            lastMs = entry == null ? lastMs : entry.timestampMs();
            if (!isFrom(raw.index()) || entry != null && !shown(entry)) {
                return true;
            }
            return print(new EntryView(raw, entry, effect, raw.index() <= committed));
        }

        /**
         * Prints the entries that wait, unless they were written before the requested time.
         *
         * @param term of the next decision; {@code timeMs} its time, {@code controller} the one that made it
         */
        void release(long term, long timeMs, int controller) {
            for (RawEntry raw : held) {
                // The index of what is committed follows a decision, and a configuration comes before the first one.
                long aboutMs = raw.kind() == RawEntry.Kind.COMMIT ? lastMs : timeMs;
                if (begin == null || !begin.isTime() || aboutMs >= begin.timeMs()) {
                    int leader = raw.term() == term ? controller : -1;
                    print(new EntryView(raw, null, EntryView.Effect.UNKNOWN, raw.index() <= committed, leader));
                }
            }
            held.clear();
        }

        private boolean print(EntryView view) {
            String line = lines.of(view);
            if ((++shown & 0xff) == 0) {
                return output.line(line);
            }
            output.quick(line);
            return true;
        }

        private boolean isFrom(long index) {
            return begin == null || begin.isTime() || index >= begin.index();
        }

        private boolean shown(MetadataEntry entry) {
            return (begin == null || !begin.isTime() || entry.timestampMs() >= begin.timeMs())
                    && filter.takes(entry, chain.names());
        }

        @Override
        public void gap(long first, long last, boolean bridged) {
            release(-1, Long.MAX_VALUE, -1);
            chain.gap();
            any = true;
            if (!output.json()) {
                output.quick(output.style().bad("... entries " + first + " to " + last + " are missing here"));
            }
        }
    }
}
