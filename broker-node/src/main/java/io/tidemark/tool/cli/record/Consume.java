package io.tidemark.tool.cli.record;

import io.tidemark.node.Position;
import io.tidemark.tool.cli.common.ClientCommand;
import io.tidemark.tool.cli.common.Cluster;
import io.tidemark.tool.cli.common.Failure;
import io.tidemark.tool.cli.common.Group;
import io.tidemark.tool.cli.common.Offsets;
import io.tidemark.tool.cli.common.PartitionChoice;
import io.tidemark.tool.cli.common.Progress;
import io.tidemark.tool.cli.common.Text;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Runs {@code tidemark consume}: prints the records of a topic until a count or a position is reached, or the user
 * interrupts. With {@code --group} it joins that group, and commits an offset only after printing its record.
 */
@Command(
        name = "consume",
        description = "Prints the committed records of a topic, and waits for more.",
        footer = {
            "%nA POSITION is " + Position.FORMS + ".",
            "%nExample: tidemark consume orders --from -10m --until end --json"
        })
public final class Consume extends ClientCommand {
    private static final Duration POLL = Duration.ofMillis(100);

    @Parameters(index = "0", paramLabel = "TOPIC", description = "the topic's name")
    private String name;

    @Option(
            names = "--from",
            paramLabel = "POSITION",
            description = "where to begin (start); a group begins there only where it has no offset")
    private Position from = Position.START;

    @Option(
            names = "--until",
            paramLabel = "POSITION",
            description = "ends at the present end, before an offset, or after a time")
    private Position until;

    @Option(
            names = {"-n", "--count"},
            paramLabel = "N",
            description = "ends after this many records")
    private long most = Long.MAX_VALUE;

    @Mixin
    private PartitionChoice choice;

    @Option(
            names = {"-g", "--group"},
            paramLabel = "GROUP",
            description = "joins this group, and commits the offsets of the printed records; use -n, not head")
    private String group;

    @Option(names = "--uncommitted", description = "includes the records of open and aborted transactions")
    private boolean uncommitted;

    @Mixin
    private RecordFilter filter;

    @Mixin
    private RecordFormat format;

    @Mixin
    private Decoding decoding;

    private final AtomicLong printed = new AtomicLong();
    private final boolean toFile = Files.isRegularFile(Path.of("/dev/stdout"));
    /** True while the consumer has partitions. Without any, it would seem to have reached all limits. */
    private boolean assigned;

    @Override
    protected void checkUsage() {
        decoding.checkUsage();
        if (group != null && choice.isGiven()) {
            throw Failure.ofUsage(
                    "--group and --partition exclude each other, because the group assigns the partitions");
        }
        if (group != null && filter.isGiven()) {
            throw Failure.ofUsage(
                    "--group excludes --key, --header and --contains, because the group would miss the other records");
        }
        if (json && format.isChosen()) {
            throw Failure.ofUsage(
                    "--json has all parts of a record, and excludes --key-separator, --verbose and --raw");
        }
        if (most < 1) {
            throw Failure.ofUsage("--count needs at least 1");
        }
    }

    /** A member takes fewer records at a time, because it must commit and poll again while a slow reader blocks its output. */
    @Override
    protected Map<String, String> defaults() {
        return group == null ? Map.of("max.poll.records", "10000", "receive.buffer.bytes", "-1") : Map.of();
    }

    @Override
    protected void run(Cluster cluster) {
        IsolationLevel isolation = uncommitted ? IsolationLevel.READ_UNCOMMITTED : IsolationLevel.READ_COMMITTED;
        List<TopicPartition> partitions = choice.in(cluster, name);
        Map<TopicPartition, Long> starts = Offsets.at(from, cluster, partitions, isolation);
        if (group != null) {
            // A consumer would wait for ever for a coordinator.
            Group.find(cluster, group);
        }
        if (from.isInTheFuture()) {
            terminal.note("--from is in the future: "
                    + Instant.ofEpochMilli(from.time().timeMs()));
        }
        decoding.open(cluster);
        Limits limits = new Limits(cluster, partitions, until, isolation);
        // Progress is shown only if the records go to a file: on the same terminal they would break its line.
        try (Interruption interruption = new Interruption();
                Progress progress =
                        new Progress(terminal, toFile, () -> Text.count(printed.get(), "record") + " read");
                KafkaConsumer<byte[], byte[]> consumer = cluster.consumer(
                        group, Map.of("isolation.level", isolation.toString(), "fetch.max.wait.ms", "100"))) {
            begin(consumer, starts);
            while (printed.get() < most && !interruption.happened() && !(assigned && limits.reached(consumer))) {
                printNext(consumer, limits);
            }
        }
    }

    private void begin(KafkaConsumer<byte[], byte[]> consumer, Map<TopicPartition, Long> starts) {
        if (group == null) {
            consumer.assign(starts.keySet());
            starts.forEach(consumer::seek);
            assigned = true;
            return;
        }
        consumer.subscribe(List.of(name), new ConsumerRebalanceListener() {
            @Override
            public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
                assigned = false;
            }

            @Override
            public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
                Map<TopicPartition, OffsetAndMetadata> committed = consumer.committed(Set.copyOf(partitions));
                partitions.stream()
                        .filter(partition -> committed.get(partition) == null && starts.containsKey(partition))
                        .forEach(partition -> consumer.seek(partition, starts.get(partition)));
                assigned = !consumer.assignment().isEmpty();
            }
        });
    }

    private void printNext(KafkaConsumer<byte[], byte[]> consumer, Limits limits) {
        ConsumerRecords<byte[], byte[]> records = consumer.poll(POLL);
        limits.fixIfDue();
        Map<TopicPartition, OffsetAndMetadata> done = new HashMap<>();
        for (TopicPartition partition : records.partitions()) {
            long limit = limits.of(partition);
            long next = -1;
            for (ConsumerRecord<byte[], byte[]> record : records.records(partition)) {
                if (record.offset() >= limit || printed.get() == most) {
                    break;
                }
                Decoding.Texts decoded = decoding.of(record, terminal);
                if (!filter.accepts(record, decoded)) {
                    continue;
                }
                if (json) {
                    terminal.out().println(RecordJson.of(record, decoded));
                } else {
                    format.print(record, decoded, terminal.out());
                }
                printed.incrementAndGet();
                next = record.offset() + 1;
            }
            if (next >= 0) {
                done.put(partition, new OffsetAndMetadata(next));
            }
        }
        // This flushes, so no offset is committed before its record has left.
        if (terminal.out().checkError()) {
            throw new Failure(toFile ? "cannot write the output; is its disk full?" : Failure.SILENT);
        }
        if (group != null && !done.isEmpty()) {
            try {
                consumer.commitSync(done);
            } catch (RebalanceInProgressException | CommitFailedException e) {
                terminal.note("the group " + group + " is rebalancing, so the last records may be read again");
            }
        }
    }
}
