package io.tidemark.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import com.google.common.util.concurrent.RateLimiter;
import io.tidemark.node.ProcessStart;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Measures the console of a running cluster: {@code ConsoleSpeed ADDRESS BOOTSTRAP WORK [ARGUMENT]...}. The works are in
 * docs/internals/benchmarks.md.
 */
final class ConsoleSpeed {
    /** Completes with the time from which the page shows all its data. */
    private static final String SETTLED = """
            const settled = ready => new Promise(done => {
              const look = () => ready() ? done(performance.now()) : requestAnimationFrame(look);
              requestAnimationFrame(look);
            });
            const entry = () => document.querySelector('.cause')?.dataset.index;
            const before = entry(), began = performance.now();
            """;

    /** The calls with which five pages poll. */
    private static final List<List<String>> POLLS = List.of(
            List.of("cluster", "brokers", "charts"),
            List.of("topics"),
            List.of("groups"),
            List.of("state", "history/outline"),
            List.of("topics/latency", "topics/latency/partitions", "topics/latency/charts"));

    private static final int RECORDS = 20_000;

    private ConsoleSpeed() {}

    public static void main(String[] arguments) throws Exception {
        ProcessStart.begin();
        List<String> more = List.of(arguments).subList(3, arguments.length);
        switch (arguments[2]) {
            case "pages" -> pages(arguments[0], more);
            case "slider" -> slider(arguments[0], more);
            case "latency" -> latency(new ConsoleClient(arguments[0]), arguments[1]);
            default -> throw new IllegalArgumentException("expected pages, slider or latency");
        }
    }

    private static long timed(Browser browser, String deed, String ready, String argument) {
        return ((Number) browser.driver.executeScript(
                        SETTLED + deed + "; return settled(() => " + ready + ").then(at => at - began)", argument))
                .longValue();
    }

    private static void pages(String address, List<String> views) throws Exception {
        try (Browser browser = new Browser(address)) {
            for (int round = 0; round < 4; round++) {
                for (String view : views) {
                    browser.open("none").shows("no such page");
                    System.out.print(view + " "
                            + timed(
                                    browser,
                                    "location.hash = '#/' + arguments[0]",
                                    "document.querySelector('.command') && !document.querySelector('.loading, .failed')",
                                    view)
                            + " ms, ");
                }
                System.out.println();
            }
        }
    }

    private static void slider(String address, List<String> moments) throws Exception {
        try (Browser browser = new Browser(address)) {
            browser.open("none").shows("no such page");
            for (String moment : moments) {
                long jumpMs =
                        timed(browser, "location.hash = '#/history?at=' + arguments[0]", "entry() !== before", moment);
                long[] steps = IntStream.range(0, 40)
                        .mapToLong(i -> timed(
                                browser,
                                "document.querySelector(`[aria-label='Next event']`).click()",
                                "entry() !== before",
                                ""))
                        .sorted()
                        .toArray();
                System.out.printf(
                        "jump to %s: %d ms; steps: median %d ms, slowest %d ms%n",
                        moment, jumpMs, steps[steps.length / 2], steps[steps.length - 1]);
            }
        }
    }

    /** The consoles are their calls only: ten browsers would take the cores from the nodes. */
    private static void latency(ConsoleClient console, String bootstrap) {
        try (KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", bootstrap, "linger.ms", 0),
                new ByteArraySerializer(),
                new ByteArraySerializer())) {
            // These are the calls of about half an hour, after which the JVMs have compiled their code.
            IntStream.range(0, 2_000).forEach(i -> Iterables.concat(POLLS).forEach(path -> poll(console, path)));
            write(producer);
            write(producer);
            for (int consoles : List.of(0, 10, 10, 0, 0, 10, 10, 0)) {
                ScheduledExecutorService browsers = Executors.newScheduledThreadPool(2);
                for (int i = 0; i < consoles; i++) {
                    for (String path : Iterables.concat(POLLS.get(i % POLLS.size()), List.of("cluster/status"))) {
                        long pauseMs = path.matches(".*(charts|status)") ? 5_000 : 2_000;
                        browsers.scheduleWithFixedDelay(
                                () -> poll(console, path), 200L * i, pauseMs, TimeUnit.MILLISECONDS);
                    }
                }
                long[] micros = write(producer);
                browsers.shutdown();
                System.out.printf(
                        "%d consoles: p50 %d us, p99 %d us%n",
                        consoles, micros[RECORDS / 2], micros[RECORDS * 99 / 100]);
            }
        }
    }

    private static void poll(ConsoleClient console, String path) {
        try {
            assertThat(console.status(path)).isEqualTo(200);
        } catch (IOException | InterruptedException | AssertionError e) {
            System.out.println(path + " failed: " + e);
        }
    }

    /** Writes 1,000 records a second, and returns their sorted latencies. */
    private static long[] write(KafkaProducer<byte[], byte[]> producer) {
        RateLimiter pace = RateLimiter.create(1_000);
        long[] micros = new long[RECORDS];
        IntStream.range(0, RECORDS).forEach(i -> {
            pace.acquire();
            long began = System.nanoTime();
            producer.send(
                    new ProducerRecord<>("latency", new byte[1_000]),
                    (written, failure) ->
                            micros[i] = failure == null ? (System.nanoTime() - began) / 1_000 : Long.MAX_VALUE);
        });
        producer.flush();
        Arrays.sort(micros);
        return micros;
    }
}
