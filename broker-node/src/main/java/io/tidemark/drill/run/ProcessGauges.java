package io.tidemark.drill.run;

import io.tidemark.config.QuorumVoter;
import io.tidemark.drill.DrillException;
import io.tidemark.drill.Servers;
import io.tidemark.drill.soak.Gauge;
import io.tidemark.node.HttpProbe;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.ObjDoubleConsumer;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Measures the process of one witness from outside: by /proc, by its health port, and with the JDK's jcmd. */
final class ProcessGauges {
    /**
     * Only native tracking sees the buffers that Netty allocates past Java's own counter. Without the second option, a full
     * collection leaves megabytes of garbage in place, which the histogram counts.
     */
    static final String JVM_OPTIONS = "-XX:NativeMemoryTracking=summary -XX:MarkSweepDeadRatio=0";

    /** A node that storms keep busy takes longer than a command would wait, and a curve without samples fails the soak. */
    private static final int METRICS_PATIENCE_MS = 30_000;

    private static final int SCRAPES = 3;
    private static final Pattern BLOCKED_LOOPS = Pattern.compile("_deadthreadcount\\{[^}]*} [1-9]");
    private static final Pattern LIVE_BYTES = Pattern.compile("(?m)^Total +\\d+ +(\\d+)");
    private static final Pattern DIRECT_KB = Pattern.compile(" Other \\(reserved=\\d+KB, committed=(\\d+)KB");

    private final String jcmd = requireTool();
    private final String role;
    private final long pid;
    private final QuorumVoter healthPort;
    private final Path folder;

    /** @param folder receives what the JVM and /metrics have answered, so that a leak can be traced */
    ProcessGauges(SoakSite site, int node, Path folder) {
        this.role = site.cluster().brokers().contains(node) ? "BROKER" : "CONTROLLER";
        this.pid = site.cluster().pid(node);
        this.healthPort = site.healthPort(node);
        this.folder = folder.resolve("node-" + node);
    }

    /** Throws DrillException if this machine has no jcmd. */
    static String requireTool() {
        return Tool.find("jcmd", System.getProperty("java.home") + "/bin")
                .orElseThrow(() -> new DrillException("a soak needs jcmd of a JDK on the PATH"))
                .toString();
    }

    /**
     * Leaves out what a fault hides at the moment.
     *
     * @param name of the files in the folder; a later sample with the same name replaces them
     */
    void sample(String name, ObjDoubleConsumer<Gauge> values) {
        String[] threads = new File("/proc/" + pid + "/task").list();
        String[] files = new File("/proc/" + pid + "/fd").list();
        if (threads == null || files == null) {
            return;
        }
        values.accept(gauge("THREADS"), threads.length);
        values.accept(gauge("OPEN_FILES"), files.length);
        values.accept(gauge("RESIDENT"), Servers.residentMb(List.of(pid)));
        wholeMetrics(() -> HttpProbe.askOne(healthPort, "/metrics", METRICS_PATIENCE_MS))
                .ifPresent(metrics -> {
                    values.accept(
                            gauge("SERIES"),
                            metrics.lines()
                                    .filter(line -> !line.startsWith("#"))
                                    .count());
                    keep(name + ".metrics", metrics);
                });
        // The histogram of classes begins with a full collection.
        Path commands = keep("jcmd", "GC.class_histogram\nVM.native_memory summary\n");
        String memory = Tool.run(Tool.apart(
                        List.of(jcmd, "-J-XX:TieredStopAtLevel=1", Long.toString(pid), "-f", commands.toString())))
                .out();
        Matcher live = LIVE_BYTES.matcher(memory);
        Matcher direct = DIRECT_KB.matcher(memory);
        if (live.find() && direct.find()) {
            values.accept(gauge("HEAP"), Long.parseLong(live.group(1)) / 1e6);
            values.accept(gauge("DIRECT"), Long.parseLong(direct.group(1)) * 1024 / 1e6);
            keep(name + ".memory", memory);
        }
    }

    /** A broker with a blocked event loop leaves out the series of all partitions, so it is asked again. */
    static Optional<String> wholeMetrics(Supplier<HttpProbe.Reply> scrape) {
        return Stream.generate(scrape)
                .limit(SCRAPES)
                .takeWhile(reply -> reply.status() == 200)
                .map(HttpProbe.Reply::body)
                .filter(body -> !BLOCKED_LOOPS.matcher(body).find())
                .findFirst();
    }

    private Gauge gauge(String kind) {
        return Gauge.valueOf(role + "_" + kind);
    }

    private Path keep(String name, String text) {
        try {
            return Files.writeString(Files.createDirectories(folder).resolve(name), text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
