package io.tidemark.drill.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tidemark.drill.DrillException;
import io.tidemark.drill.QueueTopic;
import io.tidemark.node.ProcessStart;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;

/**
 * A share consumer in a child process, which acquires the records of one poll and never acknowledges them.
 * {@link QueueFaults} kills it, because a consumer that is closed would release its records.
 */
public final class QueueHolder implements AutoCloseable {
    private static final String SAYS = "holder: ";

    private final Process process;
    private final Iterator<String> lines;

    /** Returns when the member fetches. The queue must be empty. */
    QueueHolder(QueueTopic queue) {
        try {
            process = new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-Xmx128m",
                            "-XX:TieredStopAtLevel=1",
                            "-cp",
                            System.getProperty("java.class.path"),
                            QueueHolder.class.getName(),
                            queue.bootstrap(),
                            queue.name())
                    .redirectErrorStream(true)
                    .start();
        } catch (IOException e) {
            throw new DrillException("cannot start a member: " + e.getMessage(), e);
        }
        lines = process.inputReader(UTF_8)
                .lines()
                .filter(line -> line.startsWith(SAYS))
                .iterator();
        awaitHolding(0);
    }

    void awaitHolding(int records) {
        if (!lines.hasNext() || !lines.next().equals(SAYS + records)) {
            close();
            throw new DrillException("a member has not come to hold " + records + " records");
        }
    }

    /** Sends SIGKILL. */
    @Override
    public void close() {
        process.destroyForcibly();
    }

    /** Takes the bootstrap servers and the name of the queue. Ends with its parent, and never closes its client. */
    public static void main(String[] arguments) throws IOException {
        ProcessStart.begin();
        KafkaShareConsumer<byte[], byte[]> member = new QueueTopic(arguments[0], arguments[1]).member(Map.of());
        QueueTopic.awaitFetching(member);
        System.out.println(SAYS + 0);
        System.out.println(SAYS + QueueTopic.next(member::poll).count());
        System.in.transferTo(OutputStream.nullOutputStream());
    }
}
