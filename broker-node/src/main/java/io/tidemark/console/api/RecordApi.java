package io.tidemark.console.api;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.SetMultimap;
import io.tidemark.console.cluster.KafkaCalls;
import io.tidemark.console.cluster.OffsetLookup;
import io.tidemark.console.cluster.User;
import io.tidemark.console.http.Refusal;
import io.tidemark.console.http.Request;
import io.tidemark.console.http.Response;
import io.tidemark.console.records.Filter;
import io.tidemark.console.records.Scan;
import io.tidemark.console.records.Shown;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.node.Position;
import io.tidemark.schema.SchemaRegistry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.acl.AclOperation;

/**
 * Serves {@code /api/v1/topics/T/records}: searches a topic one page at a time with a {@link Scan}, and downloads
 * single values. The offsets at which a search continues stay in this broker's memory, and the browser gets their id as
 * a cursor.
 */
final class RecordApi {
    private static final int CURSOR_BYTES = 8 << 20;

    /** For the newest records, this many are read from all partitions together, and at least one page from each of few. */
    private static final int NEWEST_READ = 5_000;

    /** The time to search for a text grows with its length. */
    private static final int LONGEST_CONTAINS = 200;

    private static final long UNKNOWN = -1;

    /**
     * @param cursor continues behind this page, also with records that arrive later
     * @param left the number of offsets up to the present end, in the partitions that could be read
     * @param pauseMs above 0 if a quota has interrupted the search, which can go on after this time
     * @param problems of the partitions that could not be read in full
     * @param undecoded the number of records that were searched only as bytes, although they seem to have a schema
     * @param undecodedWhy the reason for one of these, or null
     */
    record Page(
            List<Shown> records,
            String cursor,
            long scanned,
            long left,
            long pauseMs,
            List<String> problems,
            long undecoded,
            String undecodedWhy) {}

    /** The offsets of thousands of partitions would not fit into an address, so the broker keeps them. */
    private record Cursor(TopicId topic, long[] offsets) {}

    private final KafkaCalls kafka;
    private final Optional<SchemaRegistry> registry;
    private final Cache<String, Cursor> cursors = CacheBuilder.newBuilder()
            .concurrencyLevel(1)
            .maximumWeight(CURSOR_BYTES)
            .weigher((String id, Cursor cursor) -> 256 + Long.BYTES * cursor.offsets().length)
            .build();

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
        boolean newest = from.equals("newest");
        Position start = newest
                ? new Position(-Math.max(2, Math.min(100, NEWEST_READ / partitions.size())), null)
                : Position.parse(from, request.zone(), Refusal::badInput);
        if (request.text("contains", "").length() > LONGEST_CONTAINS) {
            throw Refusal.badInput("contains may have " + LONGEST_CONTAINS + " characters at most");
        }
        SetMultimap<String, Integer> problems = LinkedHashMultimap.create();
        OffsetLookup lookup = new OffsetLookup(kafka, user, topic, (partition, why) -> problems.put(why, partition));
        Map<Integer, Long> positions = resume(request.text("cursor", null), topic);
        Map<Integer, Long> ends = lookup.ends(partitions, IsolationLevel.READ_UNCOMMITTED);
        positions.putAll(lookup.at(start, Maps.filterKeys(ends, partition -> !positions.containsKey(partition))));

        if (newest && filter.equals(Filter.NONE)) {
            // A browser that tails a busy topic skips the records that would leave its page at once.
            positions.replaceAll(
                    (partition, next) -> Math.max(next, ends.getOrDefault(partition, 0L) + start.offset()));
        }
        Scan scan = new Scan(lookup, filter, newest, registry);
        scan.read(positions, ends);
        return new Page(
                scan.page(),
                keep(topic, positions),
                scan.scanned(),
                scan.left(),
                user.pauseMs(),
                sentences(topic, problems),
                scan.undecoded(),
                scan.undecodedWhy());
    }

    private Map<Integer, Long> resume(String id, TopicState topic) {
        Cursor cursor = id == null ? new Cursor(topic.id(), new long[0]) : cursors.getIfPresent(id);
        if (cursor == null || !cursor.topic().equals(topic.id())) {
            throw new Refusal(410, "this broker no longer knows the cursor; begin the search again");
        }
        Map<Integer, Long> positions = new TreeMap<>();
        for (int partition = 0; partition < cursor.offsets().length; partition++) {
            positions.put(partition, cursor.offsets()[partition]);
        }
        positions.values().removeIf(offset -> offset == UNKNOWN);
        return positions;
    }

    private String keep(TopicState topic, Map<Integer, Long> positions) {
        String id = UUID.randomUUID().toString();
        cursors.put(
                id,
                new Cursor(
                        topic.id(),
                        Placement.numbers(topic).stream()
                                .mapToLong(partition -> positions.getOrDefault(partition, UNKNOWN))
                                .toArray()));
        return id;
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
