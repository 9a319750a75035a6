package io.tidemark.drill;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Finds, measures and signals the server processes of a cluster on this machine. The cluster's script leaves their
 * process ids in {@code run/}. The system may have reused such an id, so a process counts as the node's only if its
 * command line names the node's properties file. Node ids above 100 are controllers. Linux only: it reads /proc.
 */
public final class Servers implements NodeProcesses {
    private static final int FIRST_CONTROLLER = 101;
    /** USER_HZ: Linux always reports CPU times in /proc in 1/100 s. */
    private static final double TICKS_PER_SECOND = 100;

    private static final int FIELDS_BEFORE_UTIME_AFTER_NAME = 11;
    private static final int THREADS_AFTER_NAME = 17;
    /** Process id of kthreadd, the parent of all kernel threads. */
    private static final String KERNEL = "2";

    private final Path data;
    private final List<String> script;

    /** @param script the cluster's script and its options, to which a command is added */
    public Servers(Path data, List<String> script) {
        this.data = data;
        this.script = List.copyOf(script);
    }

    /** Returns the CPU time, user and system, of all running servers in seconds. */
    public double cpuSeconds() {
        return cpuSeconds(pids().values());
    }

    /** Returns the CPU time of the running brokers in seconds. */
    public double brokerCpuSeconds() {
        return cpuSeconds(pids().headMap(FIRST_CONTROLLER).values());
    }

    /** Returns the resident memory of all brokers in MB (1e6 bytes). */
    public double brokerResidentMb() {
        return residentMb(pids().headMap(FIRST_CONTROLLER).values());
    }

    /** Returns the resident memory of all controllers in MB (1e6 bytes). */
    public double controllerResidentMb() {
        return residentMb(pids().tailMap(FIRST_CONTROLLER).values());
    }

    @Override
    public Set<Integer> running() {
        return pids().keySet();
    }

    @Override
    public void signal(int node, String name) {
        // Uses the shell's built-in kill: not every machine has /bin/kill.
        call(List.of("bash", "-c", "kill -" + name + " " + pid(node)));
    }

    /** Sends SIGSTOP to running nodes at the same moment, and returns when all have stopped. */
    public void pauseTogether(Collection<Integer> nodes) {
        List<String> pids = nodes.stream().map(node -> Long.toString(pid(node))).toList();
        if (!pids.isEmpty()) {
            call(List.of("bash", "-c", "kill -STOP " + String.join(" ", pids)));
        }
        for (String pid : pids) {
            Waiting.until(
                    "process " + pid + " to pause",
                    60,
                    () -> afterName(read(Long.parseLong(pid), "stat")).startsWith("T"));
        }
    }

    /** Throws DrillException if the node has no process. */
    public long pid(int node) {
        Long pid = pids().get(node);
        if (pid == null) {
            throw new DrillException("node " + node + " is not running");
        }
        return pid;
    }

    /** Waits until the process has ended; throws DrillException after 60 s. */
    @Override
    public void awaitGone(int node) {
        Waiting.until("node " + node + " to stop", 60, () -> !runs(node) && !isEnding(node));
    }

    /** Starts a node and returns when the script reports that it is ready. */
    public void start(int node) {
        script("start", Integer.toString(node));
    }

    /** Runs a command of the cluster's script. */
    public void script(String... command) {
        List<String> words = new ArrayList<>(script);
        words.addAll(List.of(command));
        call(words);
    }

    /** True if the node's process exists, paused or not. */
    public boolean runs(int node) {
        return pids().containsKey(node);
    }

    /** Returns the process ids of the running nodes, by node id. */
    private TreeMap<Integer, Long> pids() {
        TreeMap<Integer, Long> pids = written();
        pids.entrySet()
                .removeIf(entry ->
                        commandLine(entry.getValue()).stream().noneMatch(word -> isPropertiesOf(entry.getKey(), word)));
        return pids;
    }

    /** Returns the process ids that the script recorded, whether or not these processes still run. */
    private TreeMap<Integer, Long> written() {
        TreeMap<Integer, Long> pids = new TreeMap<>();
        Path directory = data.resolve("run");
        if (!Files.isDirectory(directory)) {
            return pids;
        }
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                String name = file.getFileName().toString();
                if (name.matches("node-[0-9]+\\.pid")) {
                    String text = text(file).strip();
                    if (text.matches("[0-9]+")) {
                        pids.put(Integer.parseInt(name.replaceAll("[^0-9]", "")), Long.parseLong(text));
                    }
                }
            }
        } catch (IOException e) {
            throw new DrillException("cannot read the process ids: " + e.getMessage(), e);
        }
        return pids;
    }

    /** Compares files, not names: the node may have been started with another path to the same directory. */
    private boolean isPropertiesOf(int node, String word) {
        String name = "node-" + node + ".properties";
        if (!word.endsWith("/config/" + name)) {
            return false;
        }
        Path own = data.toAbsolutePath().normalize().resolve("config").resolve(name);
        try {
            return Path.of(word).equals(own) || Files.isSameFile(Path.of(word), own);
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * True if the process was killed but still exists. It has no command line any more, but may still hold its ports.
     * Kernel threads have no command line either, so they are excluded by their parent. A zombie with one thread left
     * counts as gone: there may be no parent that reaps it.
     */
    private boolean isEnding(int node) {
        Long pid = written().get(node);
        if (pid == null || !commandLine(pid).isEmpty()) {
            return false;
        }
        String stat = text(Path.of("/proc", Long.toString(pid), "stat"));
        if (stat.isEmpty()) {
            return false;
        }
        String[] fields = afterName(stat).split(" ");
        boolean zombie = fields[0].equals("Z") || fields[0].equals("X");
        return !fields[1].equals(KERNEL) && !(zombie && fields[THREADS_AFTER_NAME].equals("1"));
    }

    private static List<String> commandLine(long pid) {
        String text = text(Path.of("/proc", Long.toString(pid), "cmdline"));
        return text.isEmpty() ? List.of() : List.of(text.split("\0"));
    }

    /** Returns "" if the file does not exist (any more). */
    private static String text(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            return "";
        }
    }

    private static double cpuSeconds(Collection<Long> pids) {
        double ticks = 0;
        for (long pid : pids) {
            String[] fields = afterName(read(pid, "stat")).split(" ");
            ticks += Long.parseLong(fields[FIELDS_BEFORE_UTIME_AFTER_NAME])
                    + Long.parseLong(fields[FIELDS_BEFORE_UTIME_AFTER_NAME + 1]);
        }
        return ticks / TICKS_PER_SECOND;
    }

    /** Returns the fields after the process name. The name stands in brackets and may contain any character. */
    private static String afterName(String stat) {
        return stat.substring(stat.lastIndexOf(')') + 2);
    }

    /** Returns the resident memory of these processes together, in MB. */
    public static double residentMb(Collection<Long> pids) {
        return pids.stream()
                .mapToDouble(pid -> megabytes(read(pid, "status"), "VmRSS:"))
                .sum();
    }

    /** Returns the most memory that a process has had resident so far, or 0 if it has ended. */
    public static double peakResidentMb(long pid) {
        return megabytes(text(Path.of("/proc", Long.toString(pid), "status")), "VmHWM:");
    }

    private static double megabytes(String status, String field) {
        return status.lines()
                .filter(line -> line.startsWith(field))
                .mapToDouble(line -> Long.parseLong(line.replaceAll("[^0-9]", "")) * 1024 / 1e6)
                .sum();
    }

    private static String read(long pid, String file) {
        try {
            return Files.readString(Path.of("/proc", Long.toString(pid), file));
        } catch (IOException e) {
            throw new DrillException("process " + pid + " ended: " + e.getMessage(), e);
        }
    }

    private static void call(List<String> words) {
        try {
            Path output = Files.createTempFile("bench", ".out");
            // A file, not a pipe: the nodes that a script starts inherit the output, and would keep a pipe open.
            Process process = new ProcessBuilder(words)
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .redirectInput(ProcessBuilder.Redirect.from(new File("/dev/null")))
                    .start();
            boolean ended = process.waitFor(180, TimeUnit.SECONDS);
            String text = Files.readString(output, StandardCharsets.UTF_8).strip();
            Files.delete(output);
            if (!ended || process.exitValue() != 0) {
                // A class path among the variables would bury the command.
                List<String> command = words.stream()
                        .dropWhile(word -> word.equals("env") || word.contains("="))
                        .toList();
                throw new DrillException(String.join(" ", command) + " failed: " + text);
            }
        } catch (IOException e) {
            throw new DrillException("cannot run " + words + ": " + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new DrillException("interrupted", e);
        }
    }
}
