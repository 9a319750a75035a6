package io.tidemark.quorum.inspect;

import io.tidemark.model.codec.Json;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.quorum.files.MetadataSource;
import java.io.IOException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows the history of the cluster, a topic or a partition. */
@Command(
        name = "why",
        header = "what happened and why, in the whole cluster, to a topic or to a partition",
        description =
                "Tells the incidents of the cluster or of a topic: what failed, what it cost, and when it ended. For a"
                        + " partition, and with --entries, it shows one line for each event. The last line has the present state.",
        footer = {
            "",
            "Examples:",
            "  tidemark metadata why --from 10:40 --to 10:45",
            "  tidemark metadata why --from -5m --entries",
            "  tidemark metadata why orders-3 --at 10:42",
            "  tidemark metadata why orders 3"
        })
final class WhyCommand implements Callable<Integer> {
    @Mixin
    private LogOptions options;

    @Parameters(index = "0", arity = "0..1", paramLabel = "TOPIC", description = "a topic, or a partition: orders-3")
    private String topic;

    @Parameters(index = "1", arity = "0..1", paramLabel = "PARTITION", description = "a partition of the topic")
    private Integer partition;

    @Option(names = "--from", paramLabel = "POINT", description = "leave out what was before this time or index")
    private String from;

    @Option(names = "--to", paramLabel = "POINT", description = "end with this time (10:42: that minute) or index")
    private String to;

    @Option(names = "--at", paramLabel = "POINT", description = "only this minute, second, day or index")
    private String at;

    @Option(names = "--entries", description = "one line for each event, also of settings, topics and controllers")
    private boolean entries;

    @Option(names = "--incidents", description = "the incidents also with --json, which otherwise has the events")
    private boolean incidentsAsked;

    /** Null if the events are told. */
    private Incidents incidents;

    private Named named;
    private Story story;
    private Point begin;
    private Point end;

    /** The time of {@link #begin}. */
    private long beginMs = Long.MIN_VALUE;
    /** The last event before the requested time. */
    private Story.Sentence earlier;

    private String day = "";
    private int told;
    private int toldOutages;

    private final Outage.Watch outages = new Outage.Watch();

    /** The last outage so far, or null. */
    private Outage outage;

    @Override
    public Integer call() throws IOException {
        if (at != null && (from != null || to != null)) {
            throw options.usage("give --at, or --from and --to");
        }
        Output output = options.output();
        begin = options.start(at == null ? "--from" : "--at", at == null ? from : at, output.moments());
        Point last = options.point("--to", at == null ? to : at, output.moments());
        end = last == null ? null : last.end();
        if (begin != null && end != null && begin.isTime() == end.isTime() && isAfter(begin, end)) {
            throw options.usage("--from is after --to");
        }
        try (MetadataSource source = options.open(output)) {
            named = Named.in(source, topic, partition == null ? -1 : partition, false);
            if (incidentsAsked && (entries || named.partition() >= 0)) {
                throw options.usage("--incidents is for the cluster or a topic, and excludes --entries");
            }
            if (named.partition() < 0) {
                Timeline timeline = new Timeline(source, output::finding);
                incidents = incidentsAsked || !entries && !output.json() ? new Incidents() : null;
                story = new ClusterStory(named.topic(), incidents == null ? sentence -> tell(sentence, output) : null);
                return tell(timeline, output);
            }
            StoryReduction reduction = new StoryReduction(named.topic(), named.partition());
            Timeline timeline = new Timeline(source, output::finding, reduction);
            story = new PartitionStory(named.topic(), named.partition(), sentence -> tell(sentence, output));
            return tell(timeline, output);
        }
    }

    private static boolean isAfter(Point from, Point to) {
        return from.isTime() ? from.timeMs() > to.timeMs() : from.index() > to.index();
    }

    private int tell(Timeline timeline, Output output) throws IOException {
        beginMs = begin != null && begin.isTime() ? begin.timeMs() : beginMs;
        timeline.run(
                begin == null ? 0 : begin.isTime() ? timeline.before(begin.timeMs() - 1) : begin.index(),
                end == null || end.isTime() ? Long.MAX_VALUE : end.index(),
                until(output));
        if (incidents != null) {
            tellIncidents(output);
        }
        return conclude(output);
    }

    private Timeline.Visitor until(Output output) {
        return new Timeline.Visitor() {
            @Override
            public boolean step(Timeline.Step step) throws IOException {
                output.progress(step.raw().index());
                boolean over = end != null
                        && end.isTime()
                        && step.entry() != null
                        && step.entry().timestampMs() > end.timeMs();
                Optional<Outage> ended = outages.meet(step);
                if (ended.isPresent()) {
                    outage = ended.get();
                    tellOutage(step.raw().index(), output);
                }
                if (incidents != null && !over) {
                    // Incidents are selected by their times.
                    beginMs = begin != null && !begin.isTime() && step.raw().index() <= begin.index() && step.known()
                            ? step.after().timestampMs()
                            : beginMs;
                    incidents.step(step);
                }
                return !over && story.step(step);
            }

            @Override
            public void known(ClusterImage image) throws IOException {
                story.known(image);
                if (incidents != null) {
                    incidents.known(image);
                }
            }

            @Override
            public void gap(long first, long last) throws IOException {
                story.gap(first, last);
                if (incidents != null) {
                    output.remark("tidemark metadata: " + Story.Sentence.unknown(first, last));
                }
            }
        };
    }

    /** An outage counts if any part of it lies in the requested time. */
    private void tellOutage(long index, Output output) {
        if (incidents != null) {
            incidents.outage(outage, index);
        } else if (begin == null || (begin.isTime() ? outage.toMs() >= begin.timeMs() : index >= begin.index())) {
            told++;
            toldOutages++;
            String words = outage.words(output.moments().zone());
            print(new Story.Sentence(index, outage.fromMs(), words, null, null, null), output);
        }
    }

    /** An incident counts if any part of it lies in the requested time. */
    private void tellIncidents(Output output) {
        String name = named.topic() == null ? null : story.names().inWords(named.topic());
        for (Incident incident : incidents.all()) {
            IncidentStory one = incident.over && incident.changedMs < beginMs
                    ? null
                    : IncidentStory.of(
                            incident, name, _ -> true, output.moments().zone());

            if (one == null) {
                continue;
            }
            told++;
            if (output.json()) {
                Map<String, Object> row = row(one.index(), one.timeMs());
                row.put("endMs", one.endMs());
                row.put("lines", one.lines());
                output.quick(Json.of(row));
            } else {
                print(new Story.Sentence(one.index(), one.timeMs(), one.lines().getFirst(), null, null, null), output);
                one.lines().stream().skip(1).forEach(line -> output.quick(" ".repeat(13) + line));
            }
        }
    }

    private boolean tell(Story.Sentence sentence, Output output) {
        boolean early = begin != null
                && (begin.isTime() ? sentence.timeMs() < begin.timeMs() : sentence.index() < begin.index());
        if (early) {
            earlier = sentence;
            return true;
        }
        told++;
        return print(sentence, output);
    }

    private boolean print(Story.Sentence sentence, Output output) {
        String text = outage == null ? sentence.text() : outage.explain(sentence.text(), sentence.timeMs());
        if (output.json()) {
            output.quick(json(sentence, text));
            return true;
        }
        String today = output.moments().day(sentence.timeMs());
        if (!today.equals(day)) {
            day = today;
            output.quick(output.style().bold(day + " (" + output.moments().zone() + ")"));
        }
        return output.line(output.moments().time(sentence.timeMs()) + " " + text
                + output.style().dim(" [" + sentence.index() + "]"));
    }

    private static Map<String, Object> row(long index, long timeMs) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("index", index);
        row.put("timestampMs", timeMs);
        row.put("time", Instant.ofEpochMilli(timeMs).toString());
        return row;
    }

    private String json(Story.Sentence sentence, String text) {
        Map<String, Object> row = row(sentence.index(), sentence.timeMs());
        row.put("text", text);
        row.put("cause", sentence.cause() == null ? null : EntryJson.cause(sentence.cause(), story.names()));
        row.put("before", RecordFields.of(sentence.before()));
        row.put("after", RecordFields.of(sentence.after()));
        return Json.of(row);
    }

    private int conclude(Output output) {
        boolean ofPartition = named.partition() >= 0;
        if (told == toldOutages && ofPartition && story.partition() == null) {
            output.remark("tidemark metadata: " + story.conclusion());
            return 1;
        }
        if (output.json()) {
            Map<String, Object> row = new LinkedHashMap<>();
            row.put("now", RecordFields.of(story.partition()));
            row.put("text", story.conclusion());
            output.quick(Json.of(row));
            return output.status();
        }
        if (incidents != null) {
            output.quick((told == 0 ? "no incident; " : "")
                    + "--entries shows each event, also of settings, topics and controllers");
        } else if (told == 0) {
            output.quick("nothing happened in that time" + (earlier == null ? "" : "; the last event before it:"));
            if (earlier != null) {
                print(earlier, output);
            }
        }
        boolean silent = end != null && end.isTime() && outage != null && outage.covers(end.timeMs());
        output.quick((silent ? "before that: " : end == null ? "now: " : "then: ") + story.conclusion());
        return output.status();
    }
}
