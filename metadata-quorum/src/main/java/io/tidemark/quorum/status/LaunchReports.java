package io.tidemark.quorum.status;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Splitter;
import io.tidemark.node.Threads;
import java.io.BufferedInputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Reads the {@link Launch}es of all machines in the background. They come through pipes, because they hold passwords. */
final class LaunchReports {
    private final Map<List<Integer>, CompletableFuture<String>> answers = new LinkedHashMap<>();

    /** @param pipes the pipe of each machine, by the ids of its nodes with commas */
    LaunchReports(Map<String, String> pipes) {
        pipes.forEach((ids, pipe) -> answers.put(
                Splitter.on(',')
                        .omitEmptyStrings()
                        .splitToStream(ids)
                        .map(Integer::valueOf)
                        .toList(),
                CompletableFuture.supplyAsync(
                        () -> read(pipe),
                        task -> Threads.daemon("launches").newThread(task).start())));
    }

    private static String read(String pipe) {
        try (InputStream in = new BufferedInputStream(new FileInputStream(pipe))) {
            return new String(in.readAllBytes(), UTF_8);
        } catch (IOException e) {
            return "its machine's answer cannot be read: " + e.getMessage();
        }
    }

    /** Returns all nodes. Those of a machine that is still silent after that time are unknown. */
    List<Launch> await(Duration patience) {
        answers.values().forEach(answer -> answer.completeOnTimeout("", patience.toMillis(), TimeUnit.MILLISECONDS));
        return answers.entrySet().stream()
                .flatMap(machine ->
                        Launch.parse(machine.getKey(), machine.getValue().join()).stream())
                .toList();
    }
}
