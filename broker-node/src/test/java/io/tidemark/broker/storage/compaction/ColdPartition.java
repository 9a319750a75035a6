package io.tidemark.broker.storage.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.storage.io.AbortedTransaction;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.broker.storage.log.EndMarker;
import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.broker.storage.log.ProducerStates;
import io.tidemark.broker.storage.remote.Compacted;
import io.tidemark.broker.storage.remote.Footer;
import io.tidemark.broker.storage.remote.Manifest;
import io.tidemark.broker.storage.remote.ManifestEdit;
import io.tidemark.broker.storage.remote.ManifestPage;
import io.tidemark.broker.storage.remote.ObjectCursor;
import io.tidemark.broker.storage.remote.ObjectWriter;
import io.tidemark.broker.storage.remote.RemoteName;
import io.tidemark.broker.storage.remote.RemoteObject;
import io.tidemark.broker.storage.remote.RemoteSizes;
import io.tidemark.broker.storage.remote.Rewrite;
import io.tidemark.model.EpochHistory;
import io.tidemark.model.TrustedTime;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/** A tiered partition in memory. It reads its objects with Kafka's classes, as a read_committed consumer does. */
final class ColdPartition {
    private static final RemoteSizes SIZES = new RemoteSizes(1_500, 100, 4);
    private static final Manifest.Topic TOPIC = new Manifest.Topic("t", 1, 1, false, Map.of());

    LogSettings settings = LogSettings.DEFAULTS
            .withRetention(-1, -1)
            .withCompaction(new LogSettings.Compaction(0, 0, Long.MAX_VALUE, 100, true));
    long nowMs = 1_000;
    long tableBytes = 1 << 20;
    int objectsPerCommit = ColdRound.OBJECTS_PER_COMMIT;
    boolean removes = true;
    Manifest manifest =
            new ManifestEdit(0).finish(0, 0, () -> 0, TOPIC, 0, SIZES).manifest();

    private final Random random = new Random(1);
    private final Map<RemoteName, ByteBuffer> files = new HashMap<>();
    private final ManifestPage.Source pages = ref -> ManifestPage.read(ref, files.get(ref.name()));
    private final List<ByteBuffer> waiting = new ArrayList<>();
    private final List<AbortedTransaction> aborted = new ArrayList<>();
    private ProducerStates producers = new ProducerStates();
    private long end;

    /** Appends a batch for each text: {@code a=1 b} has a value and a tombstone, {@code 7:a=1} and {@code 7:abort} are transactional. */
    ColdPartition write(String... batches) {
        for (String text : batches) {
            ByteBuffer batch = batch(text).buffer();
            BatchHeader.assign(batch, 0, end, 0);
            Optional.ofNullable(note(producers, batch)).ifPresent(aborted::add);
            waiting.add(batch);
            end = BatchHeader.read(batch, 0).nextOffset();
        }
        return this;
    }

    private MemoryRecords batch(String text) {
        String[] parts = text.split(":");
        SimpleRecord[] records = Stream.of(parts[parts.length - 1].split(" "))
                .map(record -> record.split("="))
                .map(pair -> new SimpleRecord(nowMs, Utils.utf8(pair[0]), pair.length < 2 ? null : Utils.utf8(pair[1])))
                .toArray(SimpleRecord[]::new);
        if (parts.length == 1) {
            return MemoryRecords.withRecords(Compression.NONE, records);
        }
        long producer = Long.parseLong(parts[0]);
        ControlRecordType marker = Map.of("commit", ControlRecordType.COMMIT, "abort", ControlRecordType.ABORT)
                .get(parts[1]);
        return marker == null
                ? MemoryRecords.withTransactionalRecords(Compression.NONE, producer, (short) 0, 0, records)
                : MemoryRecords.withEndTransactionMarker(
                        nowMs, producer, (short) 0, new EndTransactionMarker(marker, 0));
    }

    private static AbortedTransaction note(ProducerStates states, ByteBuffer batch) {
        BatchHeader header = BatchHeader.read(batch, 0);
        return states.append(header, EndMarker.of(header, batch, 0));
    }

    /** Uploads one object with at most so many of the waiting batches. Returns false if none waits. */
    boolean upload(int batches) {
        if (waiting.isEmpty()) {
            return false;
        }
        ObjectWriter writer = new ObjectWriter(SIZES, manifest.end(), 0);
        ProducerStates atEnd = manifest.producers().copy();
        for (int i = 0; i < batches && !waiting.isEmpty(); i++) {
            note(atEnd, waiting.get(0));
            writer.append(waiting.remove(0), 0);
        }
        ManifestEdit edit = new ManifestEdit(manifest, pages);
        edit.append(put(
                writer.finish(nextName(), new Footer(List.of(), aborted).aborted(writer.first(), writer.end()), 0)));
        edit.endsWith(atEnd, EpochHistory.of(0, 0));
        commit(edit);
        return true;
    }

    /** H8: a leader that lacks the waiting batches continues at the remote end. */
    ColdPartition electUncleanly() {
        waiting.clear();
        end = manifest.end();
        producers = manifest.producers().copy();
        aborted.removeIf(one -> one.markerOffset() >= end);
        return this;
    }

    void dropBelow(long offset) throws IOException {
        ManifestEdit edit = new ManifestEdit(manifest, pages);
        edit.dropBelow(offset);
        commit(edit);
    }

    ColdLog look(long localStart) throws IOException {
        return ColdLog.of(
                manifest,
                objects(),
                new ColdLog.Terms(settings, localStart, end, removes ? Long.MAX_VALUE : 0),
                TrustedTime.at(nowMs));
    }

    /** Returns null if no round is due. */
    ColdRound begin(long localStart) throws IOException {
        ColdLog log = look(localStart);
        return log.backlog().due() ? new ColdRound(log, SIZES, tableBytes, objectsPerCommit, random) : null;
    }

    /** Runs the round up to its next commit. */
    void advance(ColdRound round) throws IOException {
        List<Rewrite> rewrites;
        do {
            round.startsAt(manifest.start());
            ObjectCursor.Range range = round.needs();
            if (range != null) {
                round.give(files.get(range.file()).slice(range.position(), range.length()));
            }
            rewrites = round.work(200);
        } while (rewrites.isEmpty() && !round.done());
        Compacted state = round.state(manifest.compacted());
        ManifestEdit edit = new ManifestEdit(manifest, pages);
        edit.compacted(state);
        for (Rewrite rewrite : rewrites) {
            edit.replace(put(rewrite.finish(nextName(), state.settlement())));
        }
        commit(edit);
    }

    /** Runs rounds until none is due. */
    void compact(long localStart) throws IOException {
        int rounds = 0;
        for (ColdRound round = begin(localStart); round != null; round = begin(localStart)) {
            assertThat(++rounds).as("rounds in a row").isLessThan(200);
            while (!round.done()) {
                advance(round);
            }
        }
    }

    private RemoteName nextName() {
        return RemoteName.object(manifest.name().commit() + 1, random.nextLong());
    }

    private RemoteObject put(ObjectWriter.Written written) {
        files.put(written.object().name(), written.content());
        return written.object();
    }

    private void commit(ManifestEdit edit) {
        ManifestEdit.Result result = edit.finish(nextName().commit(), 0, random::nextLong, TOPIC, nowMs, SIZES);
        result.pages().forEach(page -> files.put(page.name(), page.write()));
        result.dropped().forEach(files::remove);
        manifest = result.manifest();
    }

    /** Returns the size of the buffer in which the object was built. */
    int heapBytes(RemoteObject object) {
        return files.get(object.name()).array().length;
    }

    List<RemoteObject> objects() throws IOException {
        return manifest.allObjects(pages);
    }

    /** Returns the committed records from the remote start on, such as {@code 2:a=1}, and also the markers if asked. */
    List<String> read(boolean markers) throws IOException {
        List<String> records = new ArrayList<>();
        for (RemoteObject object : objects()) {
            ByteBuffer file = files.get(object.name());
            List<AbortedTransaction> listed =
                    new ArrayList<>(Footer.read(object, file.slice(object.bytes(), object.footerBytes()))
                            .aborted());
            Set<Long> aborting = new HashSet<>();
            for (RecordBatch batch :
                    MemoryRecords.readableRecords(file.slice(0, object.bytes())).batches()) {
                batch.ensureValid();
                listed.stream()
                        .filter(one -> one.firstOffset() <= batch.lastOffset())
                        .forEach(one -> aborting.add(one.producerId()));
                listed.removeIf(one -> one.firstOffset() <= batch.lastOffset());
                for (Record record : batch) {
                    if (batch.isControlBatch() && ControlRecordType.parse(record.key()) == ControlRecordType.ABORT) {
                        aborting.remove(batch.producerId());
                    }
                    boolean shown = batch.isControlBatch()
                            ? markers
                            : !(batch.isTransactional() && aborting.contains(batch.producerId()));
                    if (shown && record.offset() >= manifest.start()) {
                        records.add(record.offset() + ":" + (batch.isControlBatch() ? "marker" : words(record)));
                    }
                }
            }
        }
        return records;
    }

    private static String words(Record record) {
        return Utils.utf8(record.key()) + (record.hasValue() ? "=" + Utils.utf8(record.value()) : "");
    }
}
