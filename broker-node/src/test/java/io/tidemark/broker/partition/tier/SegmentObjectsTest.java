package io.tidemark.broker.partition.tier;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.core.tier.LeaderView;
import io.tidemark.broker.core.tier.RetentionLimit;
import io.tidemark.broker.core.tier.RetentionUnit;
import io.tidemark.broker.partition.LogTier;
import io.tidemark.broker.storage.log.Batches;
import io.tidemark.broker.storage.log.LogRecovery;
import io.tidemark.broker.storage.log.LogRig;
import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.broker.storage.log.MemoryOffsetIndex;
import io.tidemark.broker.storage.log.SealedLog;
import io.tidemark.broker.storage.log.SealedSegment;
import io.tidemark.broker.storage.log.SegmentLog;
import io.tidemark.broker.storage.log.SimDisk;
import io.tidemark.broker.storage.remote.ObjectWriter;
import io.tidemark.broker.storage.remote.RemoteName;
import io.tidemark.broker.storage.remote.RemoteObject;
import io.tidemark.broker.storage.remote.RemoteSizes;
import io.tidemark.broker.storage.remote.SpareBuffers;
import io.tidemark.model.EpochAndOffset;
import io.tidemark.model.EpochHistory;
import io.tidemark.model.PartitionId;
import io.tidemark.model.Settlement;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.TierPointer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The segment has three batches of ten records, and an object has room for two. */
@Tag("core")
class SegmentObjectsTest {

    private static SealedLog segment() throws IOException {
        SimDisk disk = new SimDisk(new Random(1));
        Path folder = Path.of("/t-0");
        disk.createDirectory(folder);
        SegmentLog log = LogRecovery.open(
                        disk,
                        new MemoryOffsetIndex(),
                        new PartitionId(new TopicId(1, 2), 0),
                        folder,
                        LogSettings.DEFAULTS,
                        LogRig.NEW,
                        (synced, end) -> {})
                .log();
        log.persistEpochs(EpochHistory.of(List.of(new EpochAndOffset(0, 0))));
        for (long base = 0; base < 30; base += 10) {
            log.stage(Batches.batch(base, 0, 10, 1), 0);
        }
        log.write();
        log.roll();
        log.flushNow();
        return log.sealed(30);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a whole segment                      | 0  | 0  | 0-20 20-30
            the remote end between two batches   | 10 | 0  | 10-30
            the remote end inside a batch        | 14 | 0  | 14-30
            the log start inside a batch         | 0  | 14 | 10-30
            """)
    void objectsContinueTheStore(String name, long remoteEnd, long logStart, String expected) throws IOException {
        SealedLog log = segment();
        SealedSegment segment = log.segments().get(0);
        TierPointer pointer = new TierPointer(1, "m", 0, remoteEnd, 0, 0, 0, 0, 0, Settlement.NONE, 0);
        RetentionLimit unset = new RetentionLimit(1, -1, true, 0);
        LeaderView view = new LeaderView(
                pointer,
                new LeaderView.Policy(true, unset, unset, unset),
                new LeaderView.Offsets(logStart, logStart, 30, 30, 0, 30, 0),
                List.of(),
                0,
                0);
        SegmentObjects objects = new SegmentObjects(
                new LogTier.Look(null, view, log, null),
                segment,
                new RemoteSizes(segment.size() - 1, 100, 2),
                new SpareBuffers());

        List<String> ranges = new ArrayList<>();
        while (objects.hasNext()) {
            long twoDaysMs = 2 * RetentionUnit.UNNOTED_DELAY_MS;
            ObjectWriter.Written written = objects.next(RemoteName.object(2, ranges.size()), twoDaysMs);
            RemoteObject object = written.object();
            assertThat(object.arrivedMs()).as("G2.20").isEqualTo(twoDaysMs);
            ranges.add(object.first() + "-" + object.end());
            assertThat(MemoryRecords.readableRecords(written.content().slice(0, object.bytes()))
                            .records())
                    .extracting(record -> record.offset())
                    .isEqualTo(LongStream.range(object.first(), object.end())
                            .boxed()
                            .toList());
        }
        assertThat(String.join(" ", ranges)).as(name).isEqualTo(expected);
    }
}
