package io.tidemark.tool.cli.record;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Iterables;
import com.google.common.primitives.Bytes;
import io.tidemark.tool.cli.common.Causes;
import io.tidemark.tool.cli.common.ClientCommand;
import io.tidemark.tool.cli.common.Cluster;
import io.tidemark.tool.cli.common.Failure;
import io.tidemark.tool.cli.common.Progress;
import io.tidemark.tool.cli.common.Table;
import io.tidemark.tool.cli.common.Text;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Runs {@code tidemark produce}: sends each line of the standard input, text or JSON, as a record. It stops at the
 * first failure, and reports how many records were acknowledged.
 */
@Command(
        name = "produce",
        description =
                "Writes each line of the standard input as a record. The exit status is 0 only if all were acknowledged.",
        footer = {
            "%nExamples: tidemark produce orders --key-separator : < lines",
            "          tidemark consume orders --until end --json | tidemark produce copy --json"
        })
public final class Produce extends ClientCommand {
    /** The assumed {@code max.message.bytes} if the topic's configuration cannot be read. */
    private static final int USUAL_LIMIT = 1 << 20;

    private static final int BUFFER_BYTES = 32 << 20;
    private static final int BATCH_BYTES = 64 << 10;

    @Parameters(index = "0", paramLabel = "TOPIC", description = "the topic's name")
    private String name;

    @Option(
            names = {"-K", "--key-separator"},
            paramLabel = "TEXT",
            description = "each line has a key before the first TEXT; \\t is a tab")
    private String separator;

    @Option(
            names = {"-k", "--key"},
            paramLabel = "KEY",
            description = "the key of all records")
    private String key;

    @Option(
            names = {"-H", "--header"},
            paramLabel = "KEY=VALUE",
            description = "a header of all records")
    private List<String> headers = new ArrayList<>();

    @Option(
            names = {"-p", "--partition"},
            paramLabel = "N",
            description = "the partition of all records; else the key decides")
    private Integer partition;

    @Option(names = "--keep-partitions", description = "with --json: each record goes to the partition that it names")
    private boolean keepPartitions;

    @Option(
            names = {"-Z", "--tombstones"},
            description = "an empty value becomes null, which deletes its key from a compacted topic")
    private boolean tombstones;

    @Option(
            names = {"-z", "--compression"},
            paramLabel = "TYPE",
            description = "gzip, snappy, lz4 or zstd")
    private String compression;

    private final AtomicLong acknowledged = new AtomicLong();
    /** The first failure. No line is sent after it. */
    private final AtomicReference<String> problem = new AtomicReference<>();

    private long sent;

    // The options as bytes, which all records share.
    private List<Header> commonHeaders;
    private byte[] commonKey;
    private byte[] between;

    @Override
    protected void checkUsage() {
        commonHeaders = headers.stream()
                .map(Text::pair)
                .<Header>map(header ->
                        new RecordHeader(header.getKey(), header.getValue().getBytes(UTF_8)))
                .toList();
        commonKey = key == null ? null : key.getBytes(UTF_8);
        between = separator == null ? null : separator.replace("\\t", "\t").getBytes(UTF_8);
        if (Stream.of(json, separator != null, key != null)
                        .filter(given -> given)
                        .count()
                > 1) {
            throw Failure.ofUsage("--json, --key-separator and --key exclude each other");
        }
        if ("".equals(separator)) {
            throw Failure.ofUsage("--key-separator is empty");
        }
        if (keepPartitions && (!json || partition != null)) {
            throw Failure.ofUsage("--keep-partitions needs --json, and excludes --partition");
        }
    }

    @Override
    protected void run(Cluster cluster) throws IOException {
        Map<String, Object> settings =
                cluster.settings(compression == null ? Map.of() : Map.of("compression.type", compression));
        if ("0".equals(settings.get("acks"))) {
            throw Failure.ofUsage("with acks=0 no record is acknowledged; use acks=1 or acks=all");
        }
        requireTopic(cluster);
        int limit = cluster.ifAllowed(cluster.config(ConfigResource.Type.TOPIC, name))
                .map(config -> Integer.valueOf(config.get("max.message.bytes").value()))
                .orElse(USUAL_LIMIT);
        // The topic's limit is the one that counts.
        settings.putIfAbsent("max.request.size", BUFFER_BYTES);
        settings.putIfAbsent("batch.size", Math.min(BATCH_BYTES, limit / 2));
        if (terminal.interactive()) {
            terminal.note("type a record on each line; Ctrl-D ends");
        }
        try (Progress progress = new Progress(
                        terminal,
                        !terminal.interactive(),
                        () -> Text.count(acknowledged.get(), "record") + " acknowledged");
                KafkaProducer<byte[], byte[]> producer =
                        new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            sendAll(producer, limit);
            producer.flush();
        }
        if (problem.get() != null && sent == 0) {
            throw new Failure(problem.get() + ". Nothing was written to " + name);
        }
        if (problem.get() != null || acknowledged.get() < sent) {
            throw new Failure(Objects.requireNonNullElse(problem.get(), "some records got no answer") + ". " + name
                    + " has acknowledged " + acknowledged.get() + " of the first "
                    + Text.count(sent, "record") + ", and no more were sent"
                    + (acknowledged.get() < sent ? Causes.ofRefusals(cluster, name) : ""));
        }
        print(
                Table.object("topic", name, "acknowledged", sent),
                List.of(Text.count(sent, "record") + " acknowledged in the topic " + name));
    }

    private void requireTopic(Cluster cluster) {
        if (cluster.findTopic(name).isPresent()) {
            return;
        }
        Failure unknown = Failure.unknown("topic", name, cluster.topicNames(false));
        boolean refused = cluster.ifAllowed(cluster.config(
                        ConfigResource.Type.BROKER, cluster.liveBrokers().get(0).toString()))
                .map(config -> config.get("auto.create.topics.enable"))
                .filter(entry -> "false".equals(entry.value()))
                .isPresent();
        if (refused) {
            throw unknown;
        }
        terminal.note("the topic " + name
                + " does not exist, so the cluster is asked to create it (auto.create.topics.enable)");
    }

    private void sendAll(KafkaProducer<byte[], byte[]> producer, int limit) throws IOException {
        Lines lines = new Lines(terminal.in());
        try {
            for (byte[] line = lines.next(); line != null && problem.get() == null; line = lines.next()) {
                if (line.length == 0 && (json || separator != null)) {
                    continue;
                }
                ProducerRecord<byte[], byte[]> record = record(line);
                if (record.partition() != null
                        && record.partition() >= producer.partitionsFor(name).size()) {
                    throw new IllegalArgumentException("the topic has no partition " + record.partition());
                }
                long number = lines.number();
                producer.send(record, (place, failure) -> {
                    if (failure == null) {
                        acknowledged.incrementAndGet();
                    } else {
                        failed(number, failure);
                    }
                });
                sent++;
                if (line.length > limit / 2) {
                    // If the next record joined a batch that is too large, the client would split it again and again.
                    producer.flush();
                }
            }
        } catch (IllegalArgumentException | KafkaException e) {
            failed(lines.number(), e);
        }
    }

    private void failed(long line, Exception failure) {
        String limit = failure instanceof RecordTooLargeException ? " (max.message.bytes of the topic)" : "";
        problem.compareAndSet(null, "line " + line + ": " + Failure.describe(failure) + limit);
    }

    private ProducerRecord<byte[], byte[]> record(byte[] line) throws IOException {
        if (json) {
            ProducerRecord<byte[], byte[]> read = RecordJson.parse(name, line);
            return record(
                    keepPartitions ? read.partition() : partition,
                    read.timestamp(),
                    read.key(),
                    read.value(),
                    Iterables.concat(read.headers(), commonHeaders));
        } else if (separator == null) {
            return record(partition, null, commonKey, line, commonHeaders);
        }
        int at = Bytes.indexOf(line, between);
        if (at < 0) {
            throw new IllegalArgumentException("it has no '" + separator + "' between key and value");
        }
        return record(
                partition,
                null,
                Arrays.copyOf(line, at),
                Arrays.copyOfRange(line, at + between.length, line.length),
                commonHeaders);
    }

    private ProducerRecord<byte[], byte[]> record(
            Integer to, Long timestamp, byte[] keyBytes, byte[] value, Iterable<Header> all) {
        boolean deletes = tombstones && value != null && value.length == 0;
        return new ProducerRecord<>(name, to, timestamp, keyBytes, deletes ? null : value, all);
    }
}
