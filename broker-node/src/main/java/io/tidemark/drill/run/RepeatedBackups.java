package io.tidemark.drill.run;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.collect.Streams;
import com.google.common.util.concurrent.RateLimiter;
import io.tidemark.drill.DrillException;
import io.tidemark.drill.Waiting;
import io.tidemark.drill.plan.Step;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/**
 * Carries out the drill steps of backups. It runs {@code tidemark backup create --every} as a process beside the other
 * steps, and learns of each backup from the tool's output.
 */
final class RepeatedBackups {
    private static final int LIMIT_S = 120;

    private final DrillCluster cluster;
    private final String location;
    private final String[] schedule;
    /** Gets a line of JSON for each backup, from all processes of the tool. */
    private final Path output;

    private final Path messages;
    /** Null while the tool does not run. */
    private Process tool;

    /** @param schedule the options of the tool that say when it makes and deletes backups */
    RepeatedBackups(DrillCluster cluster, Path work, String... schedule) {
        this.schedule = schedule;
        this.cluster = cluster;
        this.location = work.resolve("backups").toString();
        this.output = work.resolve("cluster/logs/backups.jsonl");
        this.messages = work.resolve("cluster/logs/backups.log");
    }

    /** Carries out a step, and returns the work that undoes it: none. */
    Runnable run(Step step, Admins admins, Consumer<String> tell) {
        tell.accept(step.words());
        switch (step.action()) {
            case BACK_UP -> tell.accept(awaitNext());
            case KILL_BACKUP -> {
                kill();
                start();
            }
            case REPLACE_BALLAST -> tell.accept(replaceBallast(admins));
            default -> throw new IllegalStateException(step.words() + " does not apply to backups");
        }
        return () -> {};
    }

    String location() {
        return location;
    }

    /** Returns the last message of a tool that has ended by itself. */
    Optional<String> death() {
        return tool == null || tool.isAlive()
                ? Optional.empty()
                : Optional.of(Streams.findLast(read(messages).lines()).orElse("no message"));
    }

    void start() {
        try {
            tool = new ProcessBuilder(
                            DrillCluster.with(cluster.command("backup", "create", location, "--json"), schedule))
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile()))
                    .redirectError(ProcessBuilder.Redirect.appendTo(messages.toFile()))
                    .start();
        } catch (IOException e) {
            throw new DrillException("cannot start the backups: " + e.getMessage(), e);
        }
    }

    /** Ends the tool with SIGKILL, if it runs. */
    void kill() {
        if (tool != null) {
            tool.descendants().forEach(ProcessHandle::destroyForcibly);
            tool.destroyForcibly().onExit().join();
            tool = null;
        }
    }

    /** Waits for a whole backup of a later moment, and says which it is. */
    String awaitNext() {
        long sinceMs = System.currentTimeMillis();
        if (tool == null) {
            start();
        }
        Waiting.until("a whole backup", LIMIT_S, () -> {
            if (!tool.isAlive()) {
                throw new DrillException(
                        "the backups have ended: " + read(messages).strip());
            }
            return newestWhole()
                    .filter(backup -> backup.path("timeMs").asLong() >= sinceMs)
                    .isPresent();
        });
        return "backup " + last().path("id").asText() + " is whole";
    }

    /** Returns the tool's report of the newest backup that is complete and atomic. */
    JsonNode last() {
        return newestWhole().orElseThrow(() -> new DrillException("there is no backup: back-up must come first"));
    }

    Optional<JsonNode> newestWhole() {
        return newestFirst()
                .filter(backup -> backup.path("atomic").asBoolean()
                        && backup.path("complete").asBoolean())
                .findFirst();
    }

    /** Is empty if no backup was taken. */
    OptionalLong longestHoldMs() {
        return newestFirst().mapToLong(backup -> backup.path("heldMs").asLong()).max();
    }

    private Stream<JsonNode> newestFirst() {
        return Lists.reverse(read(output).lines().toList()).stream()
                .filter(line -> line.endsWith("}"))
                .map(Tool::json);
    }

    /** Reads every byte of all backups; throws DrillException if one is damaged. */
    void verify() {
        Tool.output(cluster.commandWithoutCluster("backup", "verify", location));
    }

    /** Restores the {@link #last} backup. */
    void restore(DrillCluster into, String... options) {
        Tool.output(DrillCluster.with(
                into.command(
                        "backup", "restore", location, "--id", last().path("id").asText()),
                options));
    }

    /** Nobody writes to the ballast, so a client must see the same log ends before, during and after the restore. */
    private String replaceBallast(Admins admins) {
        kill();
        Map<TopicPartition, OffsetSpec> latest =
                Maps.toMap(admins.insistOnLook(List.of(Tending.BALLAST)).keySet(), partition -> OffsetSpec.latest());
        Supplier<Map<TopicPartition, Long>> ends = () -> {
            Map<TopicPartition, ListOffsetsResultInfo> answers =
                    admins.ask(admin -> admin.listOffsets(latest, new ListOffsetsOptions().timeoutMs(60_000))
                            .all());
            return Maps.transformValues(answers, ListOffsetsResultInfo::offset);
        };
        Map<TopicPartition, Long> before = ends.get();
        CompletableFuture<Void> restore =
                CompletableFuture.runAsync(() -> restore(cluster, "--topic", Tending.BALLAST, "--replace", "--yes"));
        RateLimiter pace = RateLimiter.create(5);
        int looks = 0;
        for (boolean done = false; !done; looks++) {
            pace.acquire();
            done = restore.isDone();
            if (!ends.get().equals(before)) {
                throw new DrillException("a client has seen a part of " + Tending.BALLAST);
            }
        }
        try {
            restore.join();
        } catch (CompletionException e) {
            throw new DrillException(String.valueOf(e.getCause().getMessage()), e);
        }
        return "the ballast was replaced, and a client saw it whole " + looks + " times";
    }

    private static String read(Path file) {
        try {
            return Files.exists(file) ? Files.readString(file) : "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
