package io.tidemark.server;

import io.tidemark.server.ProcessCluster.Run;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Runs a main class in a JVM of its own with a heap of 256 MB, which ends if that heap is full. */
public final class SmallHeap {
    private SmallHeap() {}

    static List<String> command(Class<?> main, Object... arguments) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-Xmn32m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:+ExitOnOutOfMemoryError",
                "-cp",
                System.getProperty("java.class.path"),
                main.getName()));
        List.of(arguments).forEach(argument -> command.add(argument.toString()));
        return command;
    }

    /** @param folder receives a file with the output */
    public static Run run(Path folder, Class<?> main, Object... arguments) throws IOException, InterruptedException {
        return ProcessCluster.run(command(main, arguments), Map.of(), folder, 180);
    }
}
