package io.tidemark.console.api;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.SetMultimap;
import io.tidemark.common.schema.SchemaRegistry;
import io.tidemark.console.cluster.KafkaCalls;
import io.tidemark.console.cluster.OffsetLookup;
import io.tidemark.console.cluster.User;
import io.tidemark.console.http.Refusal;
import io.tidemark.console.http.Request;
import io.tidemark.console.http.Response;
import io.tidemark.console.records.Filter;
import io.tidemark.console.records.Scan;
import io.tidemark.console.records.Shown;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.node.Position;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.acl.AclOperation;

/**
 * Serves {@code /api/v1/topics/T/records}: searches a topic one page at a time with a {@link Scan}, and downloads
 * single values.
 */
final class RecordApi {
    private static final int PAGE = 50;
    private static final int LONGEST_PAGE = 5_000;

    /** For the newest records, this many are read from all partitions together, and at least one page from each of few. */
    private static final int NEWEST_READ = 5_000;

    /** The time to search for a text grows with its length. */
    private static final int LONGEST_CONTAINS = 200;

    /**
     * @param cursor continues behind this page, also with records that arrive later
     * @param left the number of offsets up to the present end, in the partitions that could be read
     * @param pauseMs above 0 if a quota has interrupted the search, which can go on after this time
     * @param problems of the partitions that could not be read in full
     * @param undecoded the number of records that were searched only as bytes, although they seem to have a schema
     * @param undecodedWhy the reason for one of these, or null
     * @param omitted the number of matches or offsets that a page of the newest records has passed over
     * @param depth the number of offsets before the end of each partition at which the search has begun; else 0
     * @param held the number of offsets that open transactions keep from a search of the committed records; the first
     *     page that reaches a partition counts them
     * @param time the first page's words about the time at which the search has begun; else null
     * @param origin the first page's cursor that repeats the search from the same offsets; else null
     */
    record Page(
            List<Shown> records,
            String cursor,
            long scanned,
            long left,
            long pauseMs,
            List<String> problems,
            long undecoded,
            String undecodedWhy,
            long omitted,
            long depth,
            long held,
            Understood time,
            String origin) {}

    /** The log start offset and the last stable offset of a partition. */
    record Bound(int partition, String start, String stable) {}

    /** @param rows without the partitions whose leaders do not answer */
    record Bounds(List<Bound> rows) {}

    private final KafkaCalls kafka;
    private final Optional<SchemaRegistry> registry;
    private final Cursors cursors = new Cursors();

    RecordApi(KafkaCalls kafka, Optional<SchemaRegistry> registry) {
        this.registry = registry;
        this.kafka = kafka;
    }

    Page page(User user, Request request) {
        TopicState topic = user.needTopic(AclOperation.READ, request.path().get(1));
        long only = request.number("partition", -1, Integer.MAX_VALUE);
        List<Integer> partitions = only < 0
                ? Placement.numbers(topic)
                : List.of(Placement.find(topic, only).id().partition());
        Filter filter =
                Filter.of(request.text("key", null), request.text("header", null), request.text("contains", null));
        String from = request.text("from", filter.equals(Filter.NONE) ? "newest" : "start")
                .strip();
        boolean newest = from.equals("newest") || from.equals("last");
        boolean committed = request.oneOf("committed", "false", "true").equals("true");
        int most = (int) Math.max(1, request.number("limit", PAGE, LONGEST_PAGE));
        int deepest = Math.clamp(NEWEST_READ / partitions.size(), 2, 100);
        // The last offset of a partition may be the marker of a transaction.
        int depth = from.equals("last") && filter.equals(Filter.NONE)
                ? Math.max(2, Math.ceilDiv(PAGE, partitions.size()))
                : deepest;
        Position start = newest ? new Position(-depth, null) : Position.parse(from, request.zone(), Refusal::badInput);
        if (request.text("contains", "").length() > LONGEST_CONTAINS) {
            throw Refusal.badInput("contains may have " + LONGEST_CONTAINS + " characters at most");
        }
        SetMultimap<String, Integer> problems = LinkedHashMultimap.create();
        OffsetLookup lookup = new OffsetLookup(kafka, user, topic, (partition, why) -> problems.put(why, partition));
        Cursors.Cursor cursor = cursors.read(topic, request.text("cursor", null));
        Map<Integer, Long> positions = cursor.positions();
        boolean first = positions.isEmpty();
        // The present ends come first, so that a record that arrives between the two lookups does not count as held.
        Map<Integer, Long> present = lookup.ends(partitions, IsolationLevel.READ_UNCOMMITTED);
        List<Integer> open = partitions.stream()
                .filter(one -> committed && !cursor.ends().containsKey(one))
                .toList();
        Map<Integer, Long> stable = lookup.ends(open, IsolationLevel.READ_COMMITTED);
        cursor.ends().putAll(stable);
        Map<Integer, Long> ends = committed ? cursor.ends() : present;
        positions.putAll(lookup.at(start, Maps.filterKeys(ends, partition -> !positions.containsKey(partition))));
        Understood time = first ? Understood.of(start, request.zone(), Map.of(lookup, positions)) : null;
        String origin = first ? cursors.write(topic, cursor) : null;
        // A browser that tails a busy topic skips the records that would leave its page at once.
        long skipped = newest && filter.equals(Filter.NONE) ? skip(positions, ends, deepest) : 0;
        Scan scan = new Scan(lookup, filter, new Scan.Choice(newest, committed, most), registry);
        scan.read(positions, ends);
        return new Page(
                scan.page(),
                cursors.write(topic, cursor),
                scan.scanned(),
                scan.left(),
                user.pauseMs(),
                sentences(topic, problems),
                scan.undecoded(),
                scan.undecodedWhy(),
                scan.omitted() + skipped,
                newest ? depth : 0,
                distance(stable, present),
                time,
                origin);
    }

    /** Moves each position to at most that many offsets before its end, and returns how far they have moved. */
    private static long skip(Map<Integer, Long> positions, Map<Integer, Long> ends, int depth) {
        Map<Integer, Long> before = Map.copyOf(positions);
        positions.replaceAll((partition, next) -> Math.max(next, ends.getOrDefault(partition, 0L) - depth));
        return distance(before, positions);
    }

    private static long distance(Map<Integer, Long> from, Map<Integer, Long> to) {
        return from.entrySet().stream()
                .mapToLong(one -> Math.max(0, to.getOrDefault(one.getKey(), 0L) - one.getValue()))
                .sum();
    }

    /** Tells a browser which of the records that it shows have been deleted, or decided. */
    Bounds bounds(User user, Request request) {
        TopicState topic = user.needTopic(AclOperation.DESCRIBE, request.path().get(1));
        List<Integer> partitions = request.numbers("partitions", Integer.MAX_VALUE).stream()
                .map(number -> Placement.find(topic, number).id().partition())
                .distinct()
                .toList();
        OffsetLookup lookup = new OffsetLookup(kafka, user, topic, (_, _) -> {});
        Map<Integer, Long> starts = lookup.starts(partitions);
        return new Bounds(lookup.ends(starts.keySet(), IsolationLevel.READ_COMMITTED).entrySet().stream()
                .map(stable -> new Bound(
                        stable.getKey(),
                        starts.get(stable.getKey()).toString(),
                        stable.getValue().toString()))
                .toList());
    }

    private static List<String> sentences(TopicState topic, SetMultimap<String, Integer> problems) {
        List<String> sentences = new ArrayList<>();
        problems.asMap()
                .forEach((why, partitions) -> sentences.add(topic.name() + "-" + Collections.min(partitions)
                        + (partitions.size() == 1 ? "" : " and " + (partitions.size() - 1) + " more") + ": " + why));
        return sentences;
    }

    /** The record that a path names, in a topic that the user may read. */
    private record Address(OffsetLookup lookup, String name, int partition, long offset) {}

    private Address address(User user, Request request) {
        TopicState topic = user.needTopic(AclOperation.READ, request.path().get(1));
        PartitionState state = Placement.find(topic, request.numberAt(3, "the partition", Integer.MAX_VALUE));
        long offset = request.numberAt(4, "the offset", Long.MAX_VALUE - 1);
        String name = topic.name() + "-" + state.id().partition();
        OffsetLookup lookup = new OffsetLookup(kafka, user, topic, (partition, why) -> {
            throw Refusal.unavailable(name + ": " + (state.hasLeader() ? why : "there is no leader"));
        });
        return new Address(lookup, name, state.id().partition(), offset);
    }

    Scan.Schemas schemas(User user, Request request) {
        Address at = address(user, request);
        return Scan.schemas(at.lookup(), at.partition(), at.offset(), registry)
                .orElseThrow(() -> new Refusal(404, at.name() + " has no record at offset " + at.offset()));
    }

    Response download(User user, Request request) {
        Address at = address(user, request);
        return Response.download(
                at.name() + "-" + at.offset() + ".bin",
                Scan.value(at.lookup(), at.partition(), at.offset())
                        .orElseThrow(() -> new Refusal(404, at.name() + " has no value at offset " + at.offset())));
    }
}
