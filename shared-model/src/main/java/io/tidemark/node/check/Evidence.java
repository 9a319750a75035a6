package io.tidemark.node.check;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tidemark.config.SavedText;
import io.tidemark.config.SecretKeys;
import io.tidemark.node.FileWarnings;
import io.tidemark.node.Page;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The files that a node gives to {@code tidemark cluster bundle}: its settings, the ends of its logs, and a dump of its threads.
 * The node removes its secrets itself, so they never leave its machine.
 *
 * @param file the node's properties; empty if the node was not started from a file
 */
public record Evidence(Optional<Path> file, Path logs) {
    public static final String SETTINGS = "node.properties";
    public static final String THREADS = "threads.txt";

    /** The crash reports of Java are left out, because they quote the process's memory and environment. */
    public static final List<String> LOGS = List.of("node.log", "stderr.log", "stdout.log", "authorizer.log");

    /** The most bytes that are taken from the end of one log. */
    public static final int LOG_BYTES = 4 << 20;

    public static Evidence ofProcess() {
        return new Evidence(FileWarnings.fileOfProcess(), logsOfProcess());
    }

    public static Path logsOfProcess() {
        return Path.of(System.getProperty("tidemark.log.dir", "logs"));
    }

    Page.Answer page(String name) {
        try {
            return Page.Answer.text(200, read(String.valueOf(name)));
        } catch (IOException e) {
            return Page.Answer.text(410, e.getMessage() + "\n");
        }
    }

    /** Returns the text of one of the files. Throws IOException with the reason if it cannot be had. */
    public String read(String name) throws IOException {
        if (name.equals(THREADS)) {
            return threads();
        }
        Path properties = file.orElseThrow(() -> new IOException("the node was not started from a file"));
        if (name.equals(SETTINGS)) {
            return settings(properties);
        } else if (LOGS.contains(name)) {
            return Secrets.ofNode(properties).removeFrom(log(name));
        }
        throw new IOException("a node has no such evidence");
    }

    /** Leaves out the file's comments, which may hold an old password. */
    private static String settings(Path properties) throws IOException {
        StringBuilder text =
                new StringBuilder("# Time zone of the logs: " + ZoneId.systemDefault() + "\n# Options of Java:");
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option -> option.matches("-Xm[xsn]\\w+|-XX:[+-]\\w+|-XX:\\w+=[\\d.]+[kmgKMG]?"))
                .forEach(option -> text.append(' ').append(option));
        text.append('\n');
        new TreeMap<>(SavedText.properties(properties))
                .forEach((key, value) -> text.append(SavedText.line(key, SecretKeys.shown(key, value)))
                        .append('\n'));
        return text.toString();
    }

    private static String threads() {
        StringBuilder text = new StringBuilder();
        for (ThreadInfo thread : ManagementFactory.getThreadMXBean().dumpAllThreads(false, false)) {
            text.append('"').append(thread.getThreadName()).append("\" ").append(thread.getThreadState());
            if (thread.getLockOwnerName() != null) {
                text.append(", waits for a lock of \"")
                        .append(thread.getLockOwnerName())
                        .append('"');
            }
            Stream.of(thread.getStackTrace())
                    .forEach(frame -> text.append("\n\tat ").append(frame));
            text.append("\n\n");
        }
        return text.toString();
    }

    /** Puts the end of the previous file before a log that has just rolled. Only node.log must exist. */
    private String log(String name) throws IOException {
        Path current = logs.resolve(name);
        if (!Files.exists(current) && !name.equals(LOGS.get(0))) {
            return "";
        }
        String text = end(current, LOG_BYTES);
        File[] rolled = logs.toFile().listFiles((folder, other) -> other.matches(name.replace(".", "-\\d+\\.")));
        Optional<File> previous =
                Stream.of(rolled == null ? new File[0] : rolled).max(Comparator.comparingLong(File::lastModified));
        long room = LOG_BYTES - Files.size(current);
        return previous.isPresent() && room > 0 ? end(previous.get().toPath(), (int) room) + text : text;
    }

    /** Returns whole lines only, because the rest of a secret that was cut in two would not be recognized. */
    private static String end(Path log, int bytes) throws IOException {
        try (InputStream in = Files.newInputStream(log)) {
            long skipped = in.skip(Math.max(0, Files.size(log) - bytes));
            String text = new String(in.readNBytes(bytes), UTF_8);
            return text.substring(skipped > 0 ? text.indexOf('\n') + 1 : 0, text.lastIndexOf('\n') + 1);
        } catch (NoSuchFileException e) {
            throw new IOException(log + " does not exist; in a container the node logs to its standard output", e);
        }
    }
}
