package io.tidemark.ecosystem;

import static org.awaitility.Awaitility.await;

import java.io.BufferedWriter;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.connect.cli.ConnectDistributed;

/**
 * A distributed Connect worker copies a growing file to a topic exactly once, and the topic to another file at least
 * once. The worker is killed in a transaction, and later restarted in order.
 */
final class Connect implements Program {
    private static final String TOPIC = "connect-work";
    private static final String GROUP = "connect-cluster";

    private final HttpClient http = HttpClient.newHttpClient();
    private String address;

    @Override
    public void run(Cluster cluster, Path work, Results results) throws Exception {
        cluster.create(TOPIC, 3);
        address = Worker.freeAddress();
        Path in = Files.createFile(work.resolve("in"));
        Path out = Files.createFile(work.resolve("out"));
        Path file = work.resolve("worker.properties");
        Arrivals arrivals = new Arrivals();
        try (BufferedWriter lines = Files.newBufferedWriter(in);
                RandomAccessFile copied = new RandomAccessFile(out.toFile(), "r");
                CommittedReader topic = new CommittedReader(cluster, TOPIC, Connect::number)) {
            Numbers numbers = new Numbers(0, (key, value) -> append(lines, key + " " + value));
            try (Worker worker = new Worker(ConnectDistributed.class, file, settings(cluster))) {
                start("source", LineSource.class, sourceSettings(in));
                start("sink", LineSink.class, "\"file\": \"" + out + "\", \"topics\": \"" + TOPIC + "\"");
                awaitCopied(copied, arrivals, 1);
                cluster.killLeader(TOPIC);
                cluster.pauseCoordinator(GROUP);
                awaitCopied(copied, arrivals, numbers.sent());
                worker.killInTransaction(cluster, TOPIC);
            }
            try (Worker worker = new Worker(ConnectDistributed.class, file, settings(cluster))) {
                cluster.killTransactionCoordinator(GROUP + "-source");
                awaitCopied(copied, arrivals, numbers.sent());
                worker.stop();
                read(copied, arrivals);
            }
            long repeated = arrivals.repeated();
            long written;
            try (Worker worker = new Worker(ConnectDistributed.class, file, settings(cluster))) {
                awaitCopied(copied, arrivals, arrivals.complete() + 100);
                written = numbers.stop();
                awaitCopied(copied, arrivals, written);
                worker.stop();
                read(copied, arrivals);
            }
            results.held(
                    "exactly-once source: every line of a file is in the topic once, over a kill of the worker",
                    topic.verify(written));
            results.held("a sink writes every committed record to another file, in order", arrivals.told());
            if (arrivals.repeated() != repeated) {
                throw new IllegalStateException("lines came again after an orderly restart of the worker");
            }
            results.held("connectors and their offsets are kept over a restart of the worker", "no line again");
        }
    }

    private static long number(ConsumerRecord<String, byte[]> record) {
        return Long.parseLong(new String(record.value(), StandardCharsets.US_ASCII));
    }

    private static String sourceSettings(Path in) {
        return """
                "file": "%s", "topic": "%s", "exactly.once.support": "required", "transaction.boundary": "interval"
                """.formatted(in, TOPIC);
    }

    private List<String> settings(Cluster cluster) {
        return List.of(
                "bootstrap.servers=" + cluster.bootstrap(),
                "group.id=" + GROUP,
                "exactly.once.source.support=enabled",
                "consumer.isolation.level=read_committed",
                // The tasks of a killed worker wait until its session has expired.
                "session.timeout.ms=6000",
                "heartbeat.interval.ms=1000",
                "scheduled.rebalance.max.delay.ms=0",
                "plugin.discovery=service_load",
                "listeners=" + address,
                "config.storage.topic=connect-configs",
                "offset.storage.topic=connect-offsets",
                "status.storage.topic=connect-status",
                "config.storage.replication.factor=-1",
                "offset.storage.replication.factor=-1",
                "status.storage.replication.factor=-1",
                "offset.flush.interval.ms=1000",
                "key.converter=org.apache.kafka.connect.storage.StringConverter",
                "value.converter=org.apache.kafka.connect.storage.StringConverter");
    }

    private void start(String name, Class<?> connector, String settings) {
        String body = "{\"connector.class\": \"" + connector.getName() + "\", " + settings + "}";
        HttpRequest request = HttpRequest.newBuilder(URI.create(address + "/connectors/" + name + "/config"))
                .header("Content-Type", "application/json")
                .PUT(HttpRequest.BodyPublishers.ofString(body))
                .build();
        // The worker may not listen yet, or may be taking its place in the group.
        await("the connector " + name)
                .atMost(Cluster.PATIENCE)
                .ignoreExceptions()
                .until(() -> {
                    var answer = http.send(request, HttpResponse.BodyHandlers.ofString());
                    System.err.println(answer.statusCode() + " " + answer.body());
                    return answer.statusCode() / 100 == 2;
                });
    }

    private static Future<?> append(BufferedWriter lines, String line) {
        try {
            lines.write(line + "\n");
            lines.flush();
            return CompletableFuture.completedFuture(null);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Blocks until the numbers below {@code end} of each key are copied. */
    private static void awaitCopied(RandomAccessFile copied, Arrivals arrivals, long end) {
        await("the lines below " + end + " in the copy")
                .pollInSameThread()
                .atMost(Cluster.PATIENCE)
                .until(() -> {
                    read(copied, arrivals);
                    return arrivals.complete() >= end;
                });
    }

    /** Takes what is new in the copy up to its last full line. */
    private static void read(RandomAccessFile copied, Arrivals arrivals) throws IOException {
        byte[] bytes = new byte[(int) (copied.length() - copied.getFilePointer())];
        copied.readFully(bytes);
        String text = new String(bytes, StandardCharsets.US_ASCII);
        int end = text.lastIndexOf('\n') + 1;
        copied.seek(copied.getFilePointer() - (bytes.length - end));
        text.substring(0, end).lines().forEach(line -> {
            String[] words = line.split(" ");
            arrivals.add(words[0], Long.parseLong(words[1]));
        });
    }
}
