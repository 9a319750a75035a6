package io.tidemark.console.records;

import com.google.common.collect.Lists;
import io.tidemark.common.schema.Decoder;
import io.tidemark.common.schema.SchemaRegistry;
import io.tidemark.console.cluster.KafkaCalls;
import io.tidemark.console.cluster.OffsetLookup;
import io.tidemark.console.http.Refusal;
import io.tidemark.node.KafkaIds;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/**
 * One request's search through a topic, for the console's record browser. It fetches from the leaders in the user's
 * name, without a group, until a page of matches is full, the partitions end or the {@link Budget} is spent. It blocks,
 * and is used once.
 */
public final class Scan {
    private static final int FETCH_BYTES = 1 << 20;
    private static final int PARTITIONS_IN_A_FETCH = 64;
    private static final int MOST_DOWNLOAD_BYTES = 16 << 20;
    private static final int MOST_NEW_SCHEMAS = 20;

    /** A fetch without a minimum of bytes waits only for cold records. */
    private static final int STORE_WAIT_MS = 500;

    /** The texts of the schemas of one record; null for a part without one. */
    public record Schemas(String key, String value) {}

    /**
     * Says which of the matching records a page gets.
     *
     * @param newest true to keep the newest records, and drop the others for good
     * @param committed true to pass over aborted records
     * @param most the number of records of a full page
     */
    public record Choice(boolean newest, boolean committed, int most) {
        private static final Choice ONE = new Choice(false, false, 1);
    }

    /** The progress in one partition: the offsets from {@code next} up to {@code end}, exclusive, are left. */
    private static final class Place {
        final int partition;
        final long end;
        long next;
        long rank = Long.MIN_VALUE;
        long scanned;
        long undecoded;

        /** Only read_committed reveals aborted records, so the scan uses it up to the last stable offset. */
        boolean stable = true;

        /** True if the rest belongs to a later page. */
        boolean paused;

        boolean failed;

        Place(int partition, long next, long end) {
            this.partition = partition;
            this.next = next;
            this.end = end;
        }

        boolean open() {
            return next < end && !paused && !failed;
        }
    }

    private final OffsetLookup source;
    private final Filter filter;
    private final Choice choice;
    private final Budget budget = new Budget();
    private final BufferSupplier buffers = BufferSupplier.create();
    private final Map<Integer, Place> places = new LinkedHashMap<>();
    private final Hits hits;
    private final Decoder decoder;
    private int keptOfValue = RecordStream.SHOWN_BYTES;
    private long omitted;
    private String undecodedWhy;
    private boolean spent;

    public Scan(OffsetLookup source, Filter filter, Choice choice, Optional<SchemaRegistry> registry) {
        this.decoder = new Decoder(registry, MOST_NEW_SCHEMAS);
        this.source = source;
        this.filter = filter;
        this.choice = choice;
        this.hits = new Hits(choice.newest(), choice.most());
    }

    /** Returns the whole value of one record; nothing if there is no such record, or it has no value. */
    public static Optional<byte[]> value(OffsetLookup source, int partition, long offset) {
        Scan scan = new Scan(source, Filter.NONE, Choice.ONE, Optional.empty());
        scan.keptOfValue = MOST_DOWNLOAD_BYTES;
        Optional<RecordStream.Bytes> value = scan.one(partition, offset).map(RecordStream.Parsed::value);
        if (value.isPresent() && value.get().size() > MOST_DOWNLOAD_BYTES) {
            throw new Refusal(413, "the value is larger than 16 MB; read it with 'tidemark consume'");
        }
        return value.map(RecordStream.Bytes::head);
    }

    /** Returns nothing if there is no such record. */
    public static Optional<Schemas> schemas(
            OffsetLookup source, int partition, long offset, Optional<SchemaRegistry> registry) {
        Function<RecordStream.Bytes, String> text =
                field -> RecordStream.Bytes.decoded(field).schema();
        return new Scan(source, Filter.NONE, Choice.ONE, registry)
                .one(partition, offset)
                .map(record -> new Schemas(text.apply(record.key()), text.apply(record.value())));
    }

    private Optional<RecordStream.Parsed> one(int partition, long offset) {
        read(new HashMap<>(Map.of(partition, offset)), Map.of(partition, offset + 1));
        return hits.page().stream().findFirst().map(Hits.Hit::record);
    }

    /** Reads the partitions that have an end, and moves their {@code positions} behind the page. */
    public void read(Map<Integer, Long> positions, Map<Integer, Long> ends) {
        positions.forEach((partition, next) ->
                places.put(partition, new Place(partition, next, ends.getOrDefault(partition, next))));
        // Kafka's Java producer would have put the key there, and the search goes on in the others.
        Place likely = filter.key() == null
                ? null
                : places.get(Utils.toPositive(Utils.murmur2(filter.key()))
                        % source.topic().partitions().size());
        while (likely != null && likely.open() && goesOn()) {
            fetch(List.of(likely));
        }
        for (List<List<Place>> round = round(); !round.isEmpty() && goesOn(); round = round()) {
            round.stream().takeWhile(some -> goesOn()).forEach(this::fetch);
        }
        positions.replaceAll((partition, before) -> places.get(partition).next);
    }

    private boolean goesOn() {
        return !spent && budget.lasts();
    }

    private List<List<Place>> round() {
        return places.values().stream()
                .filter(Place::open)
                .collect(Collectors.groupingBy(place -> List.of(leader(place), place.stable)))
                .values()
                .stream()
                .flatMap(alike -> Lists.partition(alike, PARTITIONS_IN_A_FETCH).stream())
                .toList();
    }

    private int leader(Place place) {
        return source.topic().partition(place.partition).leader();
    }

    private void fetch(List<Place> some) {
        FetchRequestData.FetchTopic rows = new FetchRequestData.FetchTopic()
                .setTopicId(KafkaIds.uuid(source.topic().id()));
        some.forEach(place -> rows.partitions()
                .add(new FetchRequestData.FetchPartition()
                        .setPartition(place.partition)
                        .setFetchOffset(place.next)
                        .setPartitionMaxBytes(FETCH_BYTES / some.size())));
        IsolationLevel isolation = some.get(0).stable ? IsolationLevel.READ_COMMITTED : IsolationLevel.READ_UNCOMMITTED;
        FetchRequest request = new FetchRequest(
                new FetchRequestData()
                        .setMaxBytes(FETCH_BYTES)
                        .setMaxWaitMs(STORE_WAIT_MS)
                        .setIsolationLevel(isolation.id())
                        .setTopics(List.of(rows)),
                ApiKeys.FETCH.latestVersion(false));
        FetchResponseData response;
        try {
            response = source.kafka().read(source.user(), leader(some.get(0)), request, FetchResponseData.class);
            KafkaCalls.check("fetch", response.errorCode(), null);
        } catch (Refusal e) {
            some.forEach(place -> fail(place, e.getMessage()));
            return;
        }
        response.responses()
                .forEach(topic -> topic.partitions().forEach(row -> take(places.get(row.partitionIndex()), row)));
    }

    private void take(Place place, FetchResponseData.PartitionData row) {
        Errors error = Errors.forCode(row.errorCode());
        if (error == Errors.OFFSET_OUT_OF_RANGE) {
            // Retention has overtaken the scan, or the offset lies behind the end.
            long start = source.starts(List.of(place.partition)).getOrDefault(place.partition, -1L);
            place.failed = start <= place.next;
            place.next = Math.max(place.next, start);
        } else if (error == Errors.MESSAGE_TOO_LARGE) {
            fail(place, "the batch at offset " + place.next + " is larger than 16 MB; read it with 'tidemark consume'");
        } else if (error != Errors.NONE) {
            fail(place, KafkaCalls.words(error));
        } else {
            Outcomes outcomes = new Outcomes(row, place.stable);
            for (RecordBatch batch : FetchResponse.recordsOrFail(row).batches()) {
                // The first batch is read even if the fetch has used up the time, so that each request gets on.
                if (place.open() && !spent && (budget.used() == 0 || budget.lasts())) {
                    take(place, (DefaultRecordBatch) batch, outcomes.meet(batch));
                }
            }
            place.stable = place.next < row.lastStableOffset();
            // The last stable offset of a new leader can lie before the end of a search of the committed records.
            place.paused |= place.next >= row.highWatermark() || choice.committed() && !place.stable;
        }
    }

    private void take(Place place, DefaultRecordBatch batch, String transaction) {
        boolean first = budget.used() == 0;
        String name = "the batch at offset " + batch.baseOffset();
        try {
            batch.ensureValid();
            boolean wanted = !batch.isControlBatch() && !(choice.committed() && "aborted".equals(transaction));
            if (wanted && batch.countOrNull() > 0 && !takeRecords(place, batch, transaction)) {
                return;
            }
        } catch (Budget.Spent e) {
            spent = true;
            if (!first) {
                return;
            }
            source.problems().accept(place.partition, name + " unpacks to more than 64 MB, so its rest is skipped");
        } catch (IOException | KafkaException | ArithmeticException e) {
            source.problems().accept(place.partition, name + " is damaged, and is skipped");
        }
        place.next = Math.max(place.next, batch.nextOffset());
    }

    /** Returns true if the whole batch was read. */
    private boolean takeRecords(Place place, DefaultRecordBatch batch, String transaction) throws IOException {
        try (RecordStream records =
                new RecordStream(source.topic().name(), batch, buffers, filter, budget, decoder, keptOfValue)) {
            while (place.open() && !spent) {
                RecordStream.Parsed record = records.next(place.next);
                if (record == null) {
                    return true;
                }
                place.rank = choice.newest() ? record.timestampMs() : Math.max(place.rank, record.timestampMs());
                place.next = Math.min(place.end, record.offset() + 1);
                if (record.offset() < place.end) {
                    judge(place, record, transaction);
                }
                // Decoding can take long even for a small batch.
                spent = record.namesSchema() && !budget.lasts();
            }
            return false;
        }
    }

    private void judge(Place place, RecordStream.Parsed record, String transaction) {
        Hits.Counts before = new Hits.Counts(place.scanned++, place.undecoded);
        Hits.Hit hit = new Hits.Hit(place.partition, place.rank, transaction, record, before);
        if (record.matches() && !hits.endsBefore(hit)) {
            hits.add(hit, this::displace);
        } else if (record.matches() || !choice.newest() && hits.endsBefore(hit)) {
            displace(hit);
        } else if (record.problem() != null) {
            place.undecoded++;
            undecodedWhy = record.problem();
        }
    }

    /** Leaves a record to the next page, which also tests and counts all records behind it. */
    private void displace(Hits.Hit hit) {
        if (choice.newest()) {
            omitted++;
            return;
        }
        Place place = places.get(hit.partition());
        place.next = Math.min(place.next, hit.record().offset());
        place.scanned = Math.min(place.scanned, hit.before().scanned());
        place.undecoded = Math.min(place.undecoded, hit.before().undecoded());
        place.paused = true;
    }

    private void fail(Place place, String reason) {
        place.failed = true;
        source.problems().accept(place.partition, reason);
    }

    public List<Shown> page() {
        return hits.page().stream().map(Shown::of).toList();
    }

    /** The number of records that were tested. */
    public long scanned() {
        return places.values().stream().mapToLong(place -> place.scanned).sum();
    }

    /** The number of matching records for which a page of the newest ones had no room. */
    public long omitted() {
        return omitted;
    }

    /** The number of records that did not match, and that could not be decoded. */
    public long undecoded() {
        return places.values().stream().mapToLong(place -> place.undecoded).sum();
    }

    /** The reason for the last of the {@link #undecoded} records, or null. */
    public String undecodedWhy() {
        return undecodedWhy;
    }

    /** The number of offsets that are left in the partitions that can be read. */
    public long left() {
        return places.values().stream()
                .filter(place -> !place.failed)
                .mapToLong(place -> Math.max(0, place.end - place.next))
                .sum();
    }
}
