package io.tidemark.broker.partition.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.core.replica.ReplicaSettings;
import io.tidemark.broker.net.LogLines;
import io.tidemark.broker.partition.NoFetchers;
import io.tidemark.broker.partition.NotedFailures;
import io.tidemark.broker.partition.PartitionPorts;
import io.tidemark.broker.storage.directory.DataDirectory;
import io.tidemark.broker.storage.directory.LogStore;
import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.broker.storage.log.MemoryOffsetIndex;
import io.tidemark.broker.storage.log.SimDisk;
import io.tidemark.broker.storage.log.TopicSettings;
import io.tidemark.model.MonoTime;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumReply;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.logging.log4j.Level;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A metadata change of a few partitions is logged with a line for each, a change of many with one line. */
@Tag("core")
class ChangeSummaryTest {
    private static final Path ROOT = Path.of("/data");
    private static final TopicId TOPIC = new TopicId(1, 2);

    private PartitionLoop loop;
    private MetadataPublisher publisher;
    private ClusterImage image = ClusterImage.EMPTY;
    private long nowMs = 1_000;

    @BeforeEach
    void broker() throws IOException {
        SimDisk disk = new SimDisk(new Random(1));
        disk.createDirectory(ROOT);
        DataDirectory directory = DataDirectory.open(disk, ROOT, new MemoryOffsetIndex(), "boot", "run");
        directory.startLoading();
        loop = new PartitionLoop(
                0,
                1,
                () -> new MonoTime(nowMs),
                new PartitionPorts(
                        Runnable::run, Runnable::run, null, new LogStore(directory, ROOT), new NotedFailures()),
                LoopSettings.BARE);
        Partitions partitions = new Partitions(List.of(loop));
        loop.wire(partitions, new NoFetchers());
        publisher = new MetadataPublisher(
                ReplicaSettings.defaults(1), TopicSettings.defaults(LogSettings.DEFAULTS), partitions);
    }

    @Test
    void fewPartitionsHaveALineEach() {
        assertThat(linesOf(created(3))).hasSize(3).allMatch(line -> line.contains("] leads with leader epoch 0"));
    }

    @Test
    void manyPartitionsShareALine() {
        assertThat(linesOf(created(30)))
                .singleElement()
                .asString()
                .endsWith("metadata index 0: 30 partitions of this broker changed:"
                        + " now leader of 30 (orders-0, orders-1, orders-2, ...)");
        assertThat(linesOf(changed(i -> i < 2 ? null : i < 20 ? 2 : -1)))
                .singleElement()
                .asString()
                .endsWith("metadata index 1: 28 partitions of this broker changed:"
                        + " no longer leader of 28 (orders-2, orders-3, orders-4, ...)");
        nowMs += 2_000;
        assertThat(linesOf(changed(i -> i == 5 ? 1 : null)))
                .singleElement()
                .asString()
                .contains("[orders-5] leads with leader epoch 2");
    }

    @Test
    void manyRemovedPartitionsShareALine() {
        linesOf(created(12));
        nowMs += 2_000;
        assertThat(linesOf(List.of(new MetadataRecord.TopicDeleted(TOPIC))))
                .singleElement()
                .asString()
                .endsWith("removed 12 (orders-0, orders-1, orders-2, ...)");
    }

    private static List<MetadataRecord> created(int partitions) {
        List<MetadataRecord> records = new ArrayList<>();
        records.add(new MetadataRecord.TopicCreated("orders", TOPIC));
        for (int i = 0; i < partitions; i++) {
            records.add(new MetadataRecord.PartitionCreated(
                    PartitionState.created(new PartitionId(TOPIC, i), List.of(1, 2), List.of(1, 2), 1)));
        }
        return records;
    }

    /** @param leaders by partition, null where nothing changes */
    private List<MetadataRecord> changed(IntFunction<Integer> leaders) {
        return IntStream.range(0, image.topic(TOPIC).partitions().size())
                .filter(i -> leaders.apply(i) != null)
                .<MetadataRecord>mapToObj(i -> new MetadataRecord.PartitionChanged(
                        new PartitionId(TOPIC, i),
                        leaders.apply(i),
                        null,
                        null,
                        null,
                        null,
                        null,
                        null,
                        null,
                        null,
                        null))
                .toList();
    }

    private List<String> linesOf(List<MetadataRecord> records) {
        image = image.apply(
                image.index() + 1,
                new MetadataEntry(
                        image.tip(),
                        0,
                        new MetadataEntry.Cause("test", -1, -1, "", ""),
                        records,
                        new QuorumReply.Done()));
        try (LogLines lines = new LogLines(Level.INFO)) {
            publisher.publish(image);
            for (int i = 0; i < 5; i++) {
                loop.runOnce(new MonoTime(++nowMs));
            }
            return lines.all();
        }
    }
}
