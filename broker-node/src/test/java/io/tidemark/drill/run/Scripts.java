package io.tidemark.drill.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.server.NodeClasses;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Runs the operator's scripts in a folder, as a user at a terminal does. */
record Scripts(Path folder, Map<String, String> variables) {
    private static final Path TIDEMARK =
            Path.of("..", "scripts", "tidemark").toAbsolutePath().normalize();

    Process start(Path output, String... arguments) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(DrillCluster.with(List.of(TIDEMARK.toString()), arguments))
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .redirectInput(new File("/dev/null"));
        builder.environment().putAll(NodeClasses.environment());
        builder.environment().put("PATH", TIDEMARK.getParent() + File.pathSeparator + System.getenv("PATH"));
        builder.environment().putAll(variables);
        return builder.start();
    }

    /** Returns the output of {@code tidemark}, which must end with that status. */
    String expect(int status, String... arguments) throws IOException, InterruptedException {
        Path file = Files.createTempFile("tidemark", ".out");
        Process process = start(file, arguments);
        try {
            boolean ended = process.waitFor(400, TimeUnit.SECONDS);
            String output = Files.readString(file);
            assertThat(ended ? process.exitValue() : -1).as(output).isEqualTo(status);
            return output;
        } finally {
            process.destroy();
            Files.delete(file);
        }
    }
}
