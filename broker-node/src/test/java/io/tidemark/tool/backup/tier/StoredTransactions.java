package io.tidemark.tool.backup.tier;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import io.tidemark.broker.storage.io.AbortedTransaction;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.broker.storage.log.EndMarker;
import io.tidemark.broker.storage.log.ProducerStates;
import io.tidemark.broker.storage.remote.Footer;
import io.tidemark.broker.storage.remote.Manifest;
import io.tidemark.broker.storage.remote.ManifestEdit;
import io.tidemark.broker.storage.remote.ObjectWriter;
import io.tidemark.broker.storage.remote.RemoteFiles;
import io.tidemark.broker.storage.remote.RemoteFolder;
import io.tidemark.broker.storage.remote.RemoteName;
import io.tidemark.broker.storage.remote.RemoteSizes;
import io.tidemark.common.store.MemoryStore;
import io.tidemark.model.EpochHistory;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.TierPointer;
import io.tidemark.tool.backup.format.PackBlock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** A stored log in which three producers commit and abort. It has five objects of three blocks of ten offsets. */
abstract class StoredTransactions {
    static final RemoteSizes SIZES = new RemoteSizes(30 * 78, 10 * 78, 2);
    static final EpochHistory EPOCHS = EpochHistory.of(0, 0, 2, 45, 3, 101);
    static final int END = 150;

    final Random random = new Random(1);
    final RemoteFolder folder = new RemoteFolder("c", new PartitionId(new TopicId(1, 1), 0));
    MemoryStore store;
    RemoteFiles files;
    Manifest manifest;
    /** The time of the upload. All records have the timestamp 1. */
    long arrivedMs = -1;

    void write() throws IOException {
        store = new MemoryStore();
        files = new RemoteFiles(store, folder);
        List<AbortedTransaction> aborted = new ArrayList<>();
        List<MemoryRecords> batches = batches(aborted);
        ManifestEdit edit = new ManifestEdit(0);
        for (int first = 0; first < END; first += 30) {
            ObjectWriter writer = new ObjectWriter(SIZES, first, 0).arrivedAt(arrivedMs);
            batches.subList(first, first + 30).forEach(batch -> writer.append(batch.buffer(), 0));
            ObjectWriter.Written written = writer.finish(
                    RemoteName.object(1, first), new Footer(List.of(), aborted).aborted(first, writer.end()), 0);
            store.put(folder.path(written.object().name()), written.content());
            edit.append(written.object());
        }
        ProducerStates producers = new ProducerStates();
        for (MemoryRecords batch : batches) {
            BatchHeader header = BatchHeader.read(batch.buffer(), 0);
            producers.append(header, EndMarker.of(header, batch.buffer(), 0));
        }
        edit.endsWith(producers, EPOCHS);
        ManifestEdit.Result result =
                edit.finish(1, 3, random::nextLong, new Manifest.Topic("t", 1, 1, false, Map.of()), 0, SIZES);
        for (var page : result.pages()) {
            store.put(folder.path(page.name()), page.write());
        }
        manifest = result.manifest();
        store.put(folder.path(manifest.name()), manifest.write());
    }

    private List<MemoryRecords> batches(List<AbortedTransaction> aborted) {
        List<MemoryRecords> batches = new ArrayList<>();
        Map<Long, Long> began = new HashMap<>();
        for (long offset = 0; offset < END; offset++) {
            boolean closing = offset >= END - 3;
            long producer = closing ? offset % 3 : random.nextInt(3);
            int epoch = EPOCHS.epochAt(offset);
            if (closing || random.nextInt(3) == 0) {
                Long first = began.remove(producer);
                boolean aborts = first != null && random.nextBoolean();
                if (aborts) {
                    aborted.add(new AbortedTransaction(producer, first, offset, 0, -1));
                }
                batches.add(MemoryRecords.withEndTransactionMarker(
                        offset,
                        1,
                        epoch,
                        producer,
                        (short) 0,
                        new EndTransactionMarker(aborts ? ControlRecordType.ABORT : ControlRecordType.COMMIT, 0)));
            } else {
                began.putIfAbsent(producer, offset);
                batches.add(MemoryRecords.withTransactionalRecords(
                        offset, Compression.NONE, producer, (short) 0, 0, epoch, new SimpleRecord(1, new byte[10])));
            }
        }
        return batches;
    }

    /** Returns the outcome of each record, as a restore derives it from the markers. */
    TreeMap<Long, ControlRecordType> outcomes(TierPointer pointer) throws IOException {
        TreeMap<Long, ControlRecordType> outcomes = new TreeMap<>();
        ListMultimap<Long, Long> open = ArrayListMultimap.create();
        ObjectBlocks blocks = new ObjectBlocks(
                files,
                files.manifest(RemoteName.parse(pointer.manifest()).orElseThrow())
                        .allObjects(files),
                0);
        for (PackBlock block = blocks.next(); block != null; block = blocks.next()) {
            for (RecordBatch batch :
                    MemoryRecords.readableRecords(block.batches()).batches()) {
                assertThat(batch.partitionLeaderEpoch())
                        .isEqualTo(EPOCHS.epochAt(batch.baseOffset()))
                        .isEqualTo(EPOCHS.epochAt(batch.lastOffset()));
                if (batch.isControlBatch()) {
                    ControlRecordType type =
                            ControlRecordType.parse(batch.iterator().next().key());
                    open.removeAll(batch.producerId()).forEach(offset -> outcomes.put(offset, type));
                } else {
                    batch.forEach(record -> open.put(batch.producerId(), record.offset()));
                }
            }
        }
        return outcomes;
    }

    void flipBitAt(int offset) throws IOException {
        String path = folder.path(RemoteName.object(1, offset - offset % 30));
        ByteBuffer content = store.get(path);
        ByteBuffer copy = ByteBuffer.allocate(content.remaining()).put(content).flip();
        int at = offset % 30 * 78;
        store.put(path, copy.put(at, (byte) (copy.get(at) ^ 1)));
    }
}
