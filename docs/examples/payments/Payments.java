import java.io.IOException;
import java.io.PrintWriter;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Map;
import java.util.Properties;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Writes payments, fees, payouts and settlements, each with an id as its key. It makes four mistakes, unless the variable MENDED is
 * set. docs/operating/your-application.md shows how a drill finds them.
 */
public final class Payments {
    private static final boolean MENDED = System.getenv("MENDED") != null;

    /** With these, a client leaves a silent broker after two seconds. */
    private static final Map<String, String> QUICK = Map.of(
            "request.timeout.ms", "2000",
            "socket.connection.setup.timeout.ms", "2000",
            "socket.connection.setup.timeout.max.ms", "2000");

    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(4);
    private KafkaProducer<String, String> settlements;
    private int settled;

    void main() throws IOException {
        Path file = Path.of(System.getenv("TIDEMARK_DRILL_DIR"), "accepted.txt");
        PrintWriter accepted = new PrintWriter(Files.newBufferedWriter(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND), true);

        // Mistake 1: with acks=1, only the leader has a payment when the customer is told that it is safe.
        var checkout = producer("checkout", QUICK, MENDED ? Map.of() : Map.of("acks", "1"));
        every(50, () -> {
            String id = UUID.randomUUID().toString();
            checkout.send(new ProducerRecord<>("payments", id, "12.50"), (_, error) -> {
                if (error == null) {
                    accepted.println(id + " " + System.currentTimeMillis());
                }
            });
        });

        // Mistake 2: the producer gives up sooner than a failover ends, and nobody looks at its error.
        var fees = producer("fees", QUICK, MENDED ? Map.of() : Map.of("delivery.timeout.ms", "2500"));
        every(100, () -> fees.send(record("payments"), MENDED ? failOnError() : null));

        // Mistake 3: by default, a client waits 30 s for a broker that has fallen silent.
        var payouts = producer("payouts", MENDED ? QUICK : Map.of(), Map.of());
        every(100, () -> payouts.send(record("payments"), failOnError()));

        settlements = transactional();
        every(300, this::settle);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            threads.close();
            checkout.close();
            fees.close();
            payouts.close();
            settlements.close();
        }));
    }

    /** The fifth settlement turns out to be invalid after it was written. */
    private void settle() {
        settlements.beginTransaction();
        settlements.send(record("settlements"));
        settlements.flush();
        if (++settled != 5) {
            settlements.commitTransaction();
        } else if (MENDED) {
            settlements.abortTransaction();
        } else {
            // Mistake 4: it begins anew under another id, and the transaction of the old one stays open.
            settlements.close(Duration.ZERO);
            settlements = transactional();
        }
    }

    private static KafkaProducer<String, String> transactional() {
        String id = MENDED ? "settlements" : "settlements-" + UUID.randomUUID();
        var producer = producer("settlements", QUICK, Map.of("transactional.id", id));
        producer.initTransactions();
        return producer;
    }

    private static KafkaProducer<String, String> producer(String name, Map<String, String> timeouts, Map<String, String> more) {
        Properties settings = new Properties();
        try (Reader file = Files.newBufferedReader(Path.of(System.getenv("TIDEMARK_COMMAND_CONFIG")))) {
            settings.load(file);
        } catch (IOException e) {
            throw new IllegalStateException("cannot read the client's file", e);
        }
        settings.put("client.id", name);
        // By default a commit gives up after one minute of an outage, and a write after two.
        settings.put("max.block.ms", "600000");
        settings.put("delivery.timeout.ms", "600000");
        settings.put("transaction.timeout.ms", "600000");
        settings.putAll(timeouts);
        settings.putAll(more);
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    private static ProducerRecord<String, String> record(String topic) {
        return new ProducerRecord<>(topic, UUID.randomUUID().toString(), "0.30");
    }

    private void every(long ms, Runnable work) {
        threads.scheduleWithFixedDelay(
                () -> {
                    try {
                        work.run();
                    } catch (RuntimeException e) {
                        fail(e);
                    }
                },
                0,
                ms,
                TimeUnit.MILLISECONDS);
    }

    private static Callback failOnError() {
        return (_, error) -> {
            if (error != null) {
                fail(error);
            }
        };
    }

    private static void fail(Exception error) {
        error.printStackTrace();
        Runtime.getRuntime().halt(1);
    }
}
