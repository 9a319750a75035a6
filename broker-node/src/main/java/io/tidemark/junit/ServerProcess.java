package io.tidemark.junit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * Starts and calls the child JVM that runs all clusters of this JVM's tests, apart from the application's libraries.
 * {@link TidemarkCluster} sends its calls over the child's standard streams ({@link Wire}). The child ends when its
 * standard input closes. Thread-safe.
 */
final class ServerProcess {
    private static final long ANSWER_S = 120;
    /** Maven ends a JVM of tests 30 s after its last test. */
    private static final long END_S = 25;

    private static final int SHOWN_LINES = 20;

    private static final Path HUGE_PAGES = Path.of("/sys/kernel/mm/transparent_hugepage/enabled");
    private static ServerProcess shared;

    private final Process process;
    private final PrintStream requests;
    private final AtomicLong numbers = new AtomicLong();
    /** The unanswered calls, by request number. */
    private final Map<String, CompletableFuture<List<String>>> waiting = new ConcurrentHashMap<>();
    /** Completes with the child's last output when it has ended. */
    private final CompletableFuture<String> ended = new CompletableFuture<>();

    private ServerProcess() throws IOException {
        ServerJars jars = ServerJars.unpack();
        ClassCache cache = new ClassCache(jars);
        Path folder = Files.createTempDirectory("tidemark-junit");
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:MetaspaceSize=128m",
                "-XX:+ExitOnOutOfMemoryError",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-Xms128m",
                "-Xmx1g",
                "-Dio.netty.jfr.enabled=false",
                "-Dio.netty.leakDetection.level=disabled",
                "-Dslf4j.internal.verbosity=WARN",
                "-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider",
                "-Djava.io.tmpdir=" + folder));
        // Huge pages spare the start most of its page faults. Where the system has none, Java objects to the option.
        if (Files.isReadable(HUGE_PAGES)
                && Files.readAllLines(HUGE_PAGES).toString().contains("[madvise]")) {
            command.add("-XX:+UseTransparentHugePages");
        }
        command.addAll(cache.options());
        command.addAll(List.of("-cp", jars.classPath(), "io.tidemark.junit.server.ServerMain", folder.toString()));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        // Their agents, debug ports and collectors are meant for the tests.
        builder.environment().keySet().removeAll(List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"));
        process = builder.start();
        requests = new PrintStream(process.getOutputStream(), true, UTF_8);
        Thread reader = new Thread(this::read, "tidemark-answers");
        reader.setDaemon(true);
        reader.start();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> end(cache), "tidemark-end"));
    }

    static synchronized ServerProcess shared() {
        try {
            if (shared == null || !shared.process.isAlive()) {
                shared = new ServerProcess();
            }
            return shared;
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "cannot start Tidemark's JVM; -Dtidemark.junit.cache=DIR names the folder of its jars", e);
        }
    }

    /** Returns the answer. Throws IllegalStateException with the child's reason. */
    String call(List<String> words) {
        String number = String.valueOf(numbers.incrementAndGet());
        CompletableFuture<List<String>> answer = new CompletableFuture<>();
        waiting.put(number, answer);
        requests.println(
                Wire.line(Stream.concat(Stream.of(number), words.stream()).toList()));
        try {
            CompletableFuture.anyOf(answer, ended).get(ANSWER_S, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(words.get(1) + " was interrupted", e);
        } catch (ExecutionException | TimeoutException e) {
            throw new IllegalStateException(
                    "Tidemark's JVM (process " + process.pid() + ") does not answer " + words.get(1), e);
        }
        if (!answer.isDone()) {
            throw new IllegalStateException("Tidemark's JVM has ended. Its last output:\n" + ended.join());
        }
        if (!answer.join().get(1).equals(Wire.OK)) {
            throw new IllegalStateException(answer.join().get(2));
        }
        return answer.join().get(2);
    }

    private void read() {
        Deque<String> last = new ArrayDeque<>();
        try {
            process.inputReader(UTF_8).lines().forEach(line -> {
                List<String> words = Wire.words(line);
                if (!words.isEmpty()) {
                    waiting.remove(words.get(0)).complete(words);
                } else if (!line.isEmpty() && last.add(line) && last.size() > SHOWN_LINES) {
                    last.remove();
                }
            });
        } finally {
            ended.complete(String.join("\n", last));
        }
    }

    private void end(ClassCache cache) {
        requests.close();
        try {
            boolean inTime = process.waitFor(END_S, TimeUnit.SECONDS);
            if (!inTime) {
                process.descendants().forEach(ProcessHandle::destroyForcibly);
                process.toHandle().destroyForcibly();
            }
            cache.keep(inTime && process.exitValue() == 0);
        } catch (IOException | InterruptedException e) {
            System.err.println("Tidemark keeps no cache of its classes: " + e);
        }
    }
}
