package io.tidemark.tool.watch.judge;

import com.google.common.collect.Maps;
import io.tidemark.common.client.Reasons;
import io.tidemark.common.watch.Sighting;
import io.tidemark.common.watch.Sighting.Write;
import io.tidemark.model.Quantities;
import io.tidemark.tool.watch.judge.Finding.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Judges all clients and groups of a watch. A finding claims only what a broker has seen, or a log holds. */
public final class Judge {
    private final Evidence evidence;
    private final Contents contents;
    private final Scene scene;
    private final SortedMap<String, List<Seen<Write>>> writes;
    private final Map<String, WriterWaits> waits;
    private final Readers readers;
    private final SortedMap<String, GroupJudge> groups = new TreeMap<>();

    public Judge(Evidence evidence, Contents contents, Scene scene) {
        this.evidence = evidence;
        this.contents = contents;
        this.scene = scene;
        this.writes = evidence.by(Write.class, write -> write.producer().client());
        this.waits =
                Maps.toMap(writes.keySet(), client -> new WriterWaits(client, writes.get(client), evidence, scene));
        this.readers = new Readers(evidence);
        readers.deliveries()
                .forEach((group, deliveries) ->
                        groups.put(group, new GroupJudge(group, deliveries, evidence, contents, scene)));
    }

    /** Returns the clients that have not written since a failure, and the groups that have not caught up. */
    public List<String> unrecovered() {
        return Stream.concat(
                        waits.keySet().stream()
                                .filter(client -> waits.get(client).unfinished().isPresent())
                                .map(Names::client),
                        groups.keySet().stream()
                                .filter(group -> groups.get(group).owed() > 0)
                                .map(Names::group))
                .toList();
    }

    /** @param topics the expression for the watched topics */
    public WatchReport report(String topics) {
        Fates fates = new Fates(evidence, contents, scene);
        List<WatchReport.Writer> writerFigures = new ArrayList<>();
        List<WatchReport.Group> groupFigures = new ArrayList<>();
        List<Finding> findings = new ArrayList<>();
        List<String> limits = new ArrayList<>();
        writes.forEach((client, own) -> {
            WriterJudge writer = new WriterJudge(client, own, waits.get(client), fates.of(client), contents.identity());
            writerFigures.add(writer.figures());
            findings.addAll(writer.findings());
            limits.addAll(writer.limits());
        });
        fates.strayCopies()
                .forEach((topic, count) -> findings.add(new Finding(
                        Kind.RESENT,
                        topic,
                        "in topic " + topic + ", " + Names.were(count, "record") + " stored again with the same "
                                + contents.identity() + ", by a client that the brokers cannot name",
                        "let its writers use acks=all and enable.idempotence=true")));
        groups.forEach((group, judge) -> {
            groupFigures.add(judge.figures(readers.isConfused(group)));
            findings.addAll(judge.findings());
            judge.afterStop().ifPresent(limits::add);
            if (readers.isConfused(group)) {
                limits.add("The fetches of " + Names.group(group)
                        + " look like those of another group, which may hide skipped"
                        + " records; give each consumer its own client.id.");
            }
        });
        if (writes.isEmpty() && groups.isEmpty()) {
            findings.add(new Finding(
                    Kind.UNSEEN,
                    topics,
                    "no client has written to a topic that matches '" + topics + "', and no group has read one",
                    "check the expression, and that the application uses this cluster"));
        }
        if (!evidence.missed().isEmpty()) {
            findings.add(new Finding(
                    Kind.UNSEEN,
                    topics,
                    "the brokers had more requests for the topics '" + topics
                            + "' than the watch could take, or one that it could not read",
                    "watch fewer topics, or lower the load"));
        }
        SortedMap<String, Long> unavailableMs = unavailableMs();
        if (unavailableMs.isEmpty() && !(writes.isEmpty() && groups.isEmpty())) {
            limits.add(
                    "No partition of the application was unavailable, so this run does not show how it takes a failover.");
        }
        limits.addAll(limits());
        return new WatchReport(unavailableMs, writerFigures, groupFigures, findings, limits);
    }

    private SortedMap<String, Long> unavailableMs() {
        SortedMap<String, Long> times = new TreeMap<>();
        Stream.concat(
                        evidence.written().stream(),
                        evidence.all(Sighting.Delivery.class)
                                .map(one -> one.what().place()))
                .distinct()
                .forEach(place -> times.put(place.toString(), Waits.length(evidence.outages(List.of(place)))));
        times.values().removeIf(ms -> ms == 0);
        return times;
    }

    private List<String> limits() {
        List<String> limits = new ArrayList<>();
        evidence.absences().stream()
                .filter(Absence::forgot)
                .forEach(absence -> limits.add("Broker " + absence.broker()
                        + " was lost with what it had seen in its last "
                        + Quantities.exactTime(absence.goneMs() - absence.fromMs()) + ", so counts can be too low."));
        if (!readers.withoutGroup().isEmpty()) {
            limits.add("These clients have read, but no group has committed for them, so they are not judged: "
                    + Reasons.some(
                            readers.withoutGroup().stream().map(Names::client).toList()) + ".");
        }
        if (!readers.unread().isEmpty()) {
            limits.add("These groups have committed, but none of their clients has fetched, so they are not judged: "
                    + Reasons.some(
                            readers.unread().stream().map(Names::printable).toList()) + ".");
        }
        List<String> queues = evidence.all(Sighting.QueueReader.class)
                .map(reader -> Names.printable(reader.what().group()))
                .distinct()
                .toList();
        if (!queues.isEmpty()) {
            limits.add("These share groups are not judged: " + Reasons.some(queues) + ".");
        }
        if (contents.identity() == null && !writes.isEmpty()) {
            limits.add(
                    "Records that were stored twice are not counted, because no key or header is named as their id.");
        } else if (contents.logs().values().stream().anyMatch(log -> !log.isOpenBook())) {
            limits.add("Some records were compacted or too many to compare, so more may have been stored twice.");
        }
        limits.add(
                "Brokers cannot see a record that never left its producer, or whether a consumer has worked on what it commits.");
        return limits;
    }
}
