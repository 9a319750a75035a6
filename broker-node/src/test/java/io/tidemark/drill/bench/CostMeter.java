package io.tidemark.drill.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Splitter;
import io.tidemark.drill.Servers;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Measures the {@link Cost} of one call at a time, on a cluster that nothing else uses. */
final class CostMeter {
    private static final Duration LOOK = Duration.ofMillis(50);

    /** Leaves out the requests that brokers send to each other. The fetches of consumers have a name of their own. */
    private static final Pattern REQUESTS = Pattern.compile(
            "kafka_network_requestmetrics_requests_total\\{request=\"(?!Fetch\"|FetchFollower|Envelope)[^}]*} (\\d+)");

    interface Call {
        void run() throws Exception;
    }

    private final Servers servers;
    private final Duration limit;

    private final List<Integer> healthPorts;
    private final String token;
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private double peakMegabytes;
    private long requests;

    /** @param limit a call is ended after this time */
    CostMeter(Servers servers, List<Integer> healthPorts, String token, Duration limit) {
        this.servers = servers;
        this.healthPorts = healthPorts;
        this.token = token;
        this.limit = limit;
    }

    /** Returns the cost without the requests, which {@link #newRequests} has. */
    Cost of(Call call) throws IOException {
        peakMegabytes = 0;
        double ofServers = servers.cpuSeconds();
        double ofChildren = cpuSecondsOfChildren();
        long began = System.nanoTime();
        String failure = null;
        try {
            call.run();
        } catch (Exception e) {
            failure = e.getMessage() == null ? e.toString() : e.getMessage();
        }
        return new Cost(
                (System.nanoTime() - began) / 1e9,
                cpuSecondsOfChildren() - ofChildren,
                peakMegabytes,
                servers.cpuSeconds() - ofServers,
                0,
                failure);
    }

    /** @param statuses those with which the command has given its answer */
    Cost of(ProcessBuilder command, Set<Integer> statuses) throws IOException {
        Path errors = Files.createTempFile("tidemark-bench", ".err");
        try {
            command.redirectOutput(ProcessBuilder.Redirect.DISCARD).redirectError(errors.toFile());
            return of(() -> {
                int status = await(command.start());
                if (!statuses.contains(status)) {
                    List<String> lines = Files.readAllLines(errors);
                    throw new IOException("status " + status + (lines.isEmpty() ? "" : ": " + lines.getLast()));
                }
            });
        } finally {
            Files.delete(errors);
        }
    }

    private int await(Process process) throws IOException, InterruptedException {
        long began = System.nanoTime();
        while (!process.waitFor(LOOK)) {
            List<ProcessHandle> all = Stream.concat(Stream.of(process.toHandle()), process.descendants())
                    .toList();
            all.forEach(one -> peakMegabytes = Math.max(peakMegabytes, Servers.peakResidentMb(one.pid())));
            if (System.nanoTime() - began > limit.toNanos()) {
                all.forEach(ProcessHandle::destroyForcibly);
                process.waitFor();
                throw new IOException("no end within " + limit.toSeconds() + " s");
            }
        }
        return process.exitValue();
    }

    /** Counts the processes that have ended, with their own children. */
    private static double cpuSecondsOfChildren() throws IOException {
        String stat = Files.readString(Path.of("/proc/self/stat"));
        List<String> fields = Splitter.on(' ').splitToList(stat.substring(stat.lastIndexOf(')') + 2));
        // These are cutime and cstime, in hundredths of a second.
        return (Long.parseLong(fields.get(13)) + Long.parseLong(fields.get(14))) / 100.0;
    }

    /** Returns the body of a page of this machine. Throws IOException unless its status is 200. */
    byte[] get(int port, String path) throws IOException, InterruptedException {
        HttpResponse<byte[]> answer = http.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                        .header("X-Tidemark-Console", "1")
                        .header("Authorization", "Bearer " + token)
                        .timeout(limit)
                        .build(),
                HttpResponse.BodyHandlers.ofByteArray());
        if (answer.statusCode() != 200) {
            throw new IOException(answer.statusCode() + " " + new String(answer.body(), UTF_8));
        }
        return answer.body();
    }

    /** Returns the requests that the brokers have received from clients since the last call. */
    long newRequests() throws IOException, InterruptedException {
        long before = requests;
        requests = 0;
        for (int port : healthPorts) {
            requests += REQUESTS.matcher(new String(get(port, "/metrics"), UTF_8))
                    .results()
                    .mapToLong(count -> Long.parseLong(count.group(1)))
                    .sum();
        }
        return requests - before;
    }
}
