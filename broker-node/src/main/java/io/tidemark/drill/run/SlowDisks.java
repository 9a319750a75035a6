package io.tidemark.drill.run;

import io.tidemark.drill.DrillException;
import io.tidemark.drill.Waiting;
import io.tidemark.drill.plan.Action;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Mounts the directories of nodes through a program (scripts/drill/disk.py) that can delay writes and syncs, or fail. They
 * are mounted from the start, and without a delay until a step slows them. Linux, root and FUSE only.
 */
final class SlowDisks {
    private static final int START_S = 20;
    private static final Pattern OCTAL = Pattern.compile("\\\\([0-7]{3})");

    private final Path program;
    private final Path place;
    private final String python;

    /** By the node's id, which a dot and the disk's number follow if the node has several. */
    private final Map<String, Served> served = new ConcurrentHashMap<>();

    /** A mounted directory, and the program that serves it. */
    private record Served(Path directory, Process program) {}

    /**
     * Throws DrillException if Python or its FUSE module is missing.
     *
     * @param programs directory of the helper programs
     * @param place for the real directories behind the mounted ones
     */
    SlowDisks(Path programs, Path place) {
        this.program = programs.resolve("disk.py");
        this.place = place;
        this.python = Python.with(
                List.of("fusepy", "fuse"),
                "drills that slow disks need Python 3 with fusepy; on Debian: apt-get install -y python3-fusepy");
    }

    /** Returns when the directory is mounted; throws DrillException if this process may not mount it. */
    void mount(int node, Path directory) {
        mount(Integer.toString(node), directory);
    }

    /** Mounts one of a broker's several disks. */
    void mount(int node, int disk, Path directory) {
        mount(node + "." + disk, directory);
    }

    /** Returns the real directory behind a node's only disk. */
    Path behind(int node) {
        return behind(Integer.toString(node));
    }

    /** Returns the real directory behind one of a broker's several disks. */
    Path behind(int node, int disk) {
        return behind(node + "." + disk);
    }

    private Path behind(String node) {
        return place.resolve("disk-" + node);
    }

    private Path delayFile(String node) {
        return place.resolve("disk-" + node + ".delay");
    }

    /** Runs work on the real directories of a node that has no process. The disks keep their delays and failures. */
    void whileUnmounted(int node, Runnable work) {
        List<String> names = served.keySet().stream()
                .filter(name -> name.split("\\.", -1)[0].equals(Integer.toString(node)))
                .toList();
        for (String name : names) {
            Disks.unmount(served.get(name).directory);
            served.get(name).program.destroyForcibly().onExit().join();
        }
        work.run();
        names.forEach(name -> mount(name, served.get(name).directory));
    }

    private void mount(String node, Path directory) {
        Path real = behind(node);
        Path delay = delayFile(node);
        Path log = place.resolve("disk-" + node + ".log");
        try {
            Files.createDirectories(real);
            Files.createDirectories(directory);
            if (!served.containsKey(node)) {
                Files.writeString(delay, "0");
            }
            Path mounted = directory.toRealPath();
            Process process =
                    Python.start(python, program, List.of(real.toString(), mounted.toString(), delay.toString()), log);
            Waiting.until(
                    "the disk of node " + node + " to be mounted",
                    START_S,
                    () -> !process.isAlive() || isMounted(mounted));
            if (!isMounted(mounted)) {
                throw new DrillException("cannot mount a slow disk (this needs root and FUSE): "
                        + Files.readString(log).strip());
            }
            served.put(node, new Served(mounted, process));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean isMounted(Path directory) {
        try {
            return Files.readAllLines(Path.of("/proc/mounts")).stream()
                    .map(line -> line.split(" "))
                    .anyMatch(fields ->
                            unescaped(fields[1]).equals(directory.toString()) && fields[2].startsWith("fuse"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Decodes /proc/mounts, which writes blanks and some other characters as octal numbers. */
    private static String unescaped(String field) {
        return OCTAL.matcher(field)
                .replaceAll(match -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(match.group(1), 8))));
    }

    /** Sets the delay from the next write or sync on; 0 ms removes it. */
    void delay(int node, long delayMs) {
        set(Integer.toString(node), Long.toString(delayMs));
    }

    /** Makes all calls fail with EIO, or syncs hang, or writes too. */
    void breakDown(int node, int disk, Action fault) {
        set(
                node + "." + disk,
                switch (fault) {
                    case HANG_DISK -> "hang";
                    case FREEZE_DISK -> "freeze";
                    default -> "fail";
                });
    }

    void repair(int node, int disk) {
        set(node + "." + disk, "0");
    }

    /** @param state as the first lines of disk.py describe it */
    void set(String node, String state) {
        if (!served.containsKey(node)) {
            throw new DrillException("the disk of node " + node + " cannot be slowed");
        }
        Replacing.write(delayFile(node), state);
    }
}
