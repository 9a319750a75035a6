package io.tidemark.node.check;

import com.sun.management.UnixOperatingSystemMXBean;
import io.tidemark.model.codec.Json;
import io.tidemark.node.MemoryBudget;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The resources that the system gives to this process. Java takes cores, memory and swap from the process's cgroup, if that
 * limits them.
 *
 * @param machine equal for all processes of one running kernel, also in different containers; empty if unknown
 * @param memoryPool equal for the processes of a machine that share {@code memoryBytes}
 * @param bufferBytes the limit of the buffers outside the heap
 * @param swappiness the kernel's {@code vm.swappiness}; -1 if unknown
 * @param java the main version of Java, such as 25
 */
public record ProcessFacts(
        String machine,
        String memoryPool,
        int cores,
        long memoryBytes,
        long heapBytes,
        long bufferBytes,
        long swapBytes,
        int swappiness,
        long mostOpenFiles,
        int java)
        implements Json.Output {
    static ProcessFacts read() {
        UnixOperatingSystemMXBean system = (UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
        long memory = system.getTotalMemorySize();
        boolean ofWholeMachine = kernelFile("meminfo").matches("(?s)MemTotal: *" + (memory >> 10) + " kB.*");
        String swappiness = kernelFile("sys/vm/swappiness");
        return new ProcessFacts(
                thisMachine(),
                // Each container sees its own cgroup as the root, so the host name tells containers apart.
                ofWholeMachine ? "" : kernelFile("sys/kernel/hostname") + " " + kernelFile("self/cgroup"),
                Runtime.getRuntime().availableProcessors(),
                memory,
                Runtime.getRuntime().maxMemory(),
                MemoryBudget.ofProcess().bytes(),
                system.getTotalSwapSpaceSize(),
                swappiness.isEmpty() ? -1 : Integer.parseInt(swappiness),
                system.getMaxFileDescriptorCount(),
                Runtime.version().feature());
    }

    /** Names the running kernel, whose clock all its processes and containers share. Empty if the system does not say. */
    public static String thisMachine() {
        return kernelFile("sys/kernel/random/boot_id");
    }

    /** Returns the text of a file below /proc; an empty one if this system lacks the file. */
    static String kernelFile(String name) {
        try {
            // Files.readString begins with a read of one byte, and Linux ends a number of /proc/sys after the first
            // read.
            return String.join("\n", Files.readAllLines(Path.of("/proc", name))).strip();
        } catch (IOException e) {
            return "";
        }
    }
}
