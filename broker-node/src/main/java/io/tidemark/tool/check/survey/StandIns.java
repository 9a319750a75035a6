package io.tidemark.tool.check.survey;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Iterables;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/**
 * Starts <i>stand-ins</i>: processes that run on the machine of a stopped node, with its settings and its options of Java, and answer in
 * its place. The script of the inventory starts them, over ssh if it must. A stand-in ends when its output is closed, so none outlives
 * a command that is killed.
 */
public final class StandIns implements AutoCloseable {
    /** A stand-in with this task listens on the node's ports, and serves the pages of the check. */
    public static final String SERVE = "serve";

    /** With this task it prints the node's profile as JSON. */
    public static final String PROFILE = "profile";

    /** With this task it prints the node's evidence as JSON. */
    public static final String EVIDENCE = "evidence";

    /** With this task and a time behind it, it prints a controller's metadata log from that time on. */
    public static final String METADATA = "metadata-since-";

    public static final String READY = "TIDEMARK STAND-IN READY";

    /** Begins the line with a reason that would keep the node itself from starting. */
    public static final String FAILED = "TIDEMARK STAND-IN FAILED: ";

    private static final long PATIENCE_S = 120;
    private static final long END_S = 10;

    private final List<String> script;
    private final List<Process> serving = new CopyOnWriteArrayList<>();

    /** @param script the script of {@code tidemark cluster} with the options that name the cluster */
    public StandIns(List<String> script) {
        this.script = List.copyOf(script);
    }

    /** False for a cluster without an inventory. */
    public boolean exist() {
        return !script.isEmpty();
    }

    /** Returns when the stand-in serves. Throws IOException with its last line if it has ended before. */
    void serve(int node) throws IOException {
        Process process = command(node, SERVE).redirectErrorStream(true).start();
        serving.add(process);
        CompletableFuture<Void> ready = killUnlessDone(process);
        BufferedReader output = process.inputReader(UTF_8);
        List<String> lines = new ArrayList<>();
        for (String line = output.readLine(); !READY.equals(line); line = output.readLine()) {
            if (line == null) {
                throw new IOException(lastOf(lines));
            }
            lines.add(line);
        }
        ready.complete(null);
    }

    /** Returns all that a stand-in prints for a task. */
    public byte[] read(int node, String task) throws IOException {
        Process process = command(node, task).start();
        CompletableFuture<Void> done = killUnlessDone(process);
        try (InputStream output = process.getInputStream();
                BufferedReader errors = process.errorReader(UTF_8)) {
            byte[] printed = output.readAllBytes();
            List<String> lines = errors.lines().toList();
            if (process.onExit().join().exitValue() != 0) {
                throw new IOException(lastOf(lines));
            }
            return printed;
        } finally {
            done.complete(null);
        }
    }

    private static String lastOf(List<String> lines) {
        return lines.stream()
                .filter(line -> line.contains(FAILED))
                .map(line -> line.substring(line.indexOf(FAILED)))
                .findFirst()
                .orElse(Iterables.getLast(lines, "it has not answered within " + PATIENCE_S + " s"));
    }

    private ProcessBuilder command(int node, String task) {
        List<String> words = new ArrayList<>(script);
        words.addAll(List.of("stand-in", String.valueOf(node), task));
        ProcessBuilder builder = new ProcessBuilder(words);
        builder.environment().put("TIDEMARK_NAMED", "yes");
        return builder;
    }

    /** Kills the process unless the returned future is completed in time. A disk that hangs could block it for ever. */
    private static CompletableFuture<Void> killUnlessDone(Process process) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        done.orTimeout(PATIENCE_S, TimeUnit.SECONDS).exceptionally(late -> kill(process));
        return done;
    }

    private static Void kill(Process process) {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
        return null;
    }

    /** Returns when the stand-ins have freed the nodes' ports. */
    @Override
    public void close() throws IOException {
        for (Process process : serving) {
            process.getInputStream().close();
        }
        for (Process process : serving) {
            if (process.onExit()
                            .completeOnTimeout(null, END_S, TimeUnit.SECONDS)
                            .join()
                    == null) {
                kill(process);
            }
        }
    }
}
