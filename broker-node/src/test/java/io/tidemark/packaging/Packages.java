package io.tidemark.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.app.ProcessCluster;
import io.tidemark.broker.app.ProcessCluster.Run;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Packs this build with a runtime, and runs the scripts in the resources that test a package. */
final class Packages {
    private static final int MOST_SECONDS = 900;

    private Packages() {}

    static Path pack(Path out, String... options) throws Exception {
        List<String> command = new ArrayList<>(List.of("../scripts/dist.sh", "--runtime", "--out", out.toString()));
        command.addAll(List.of(options));
        succeeds(command, out.getParent());
        return out;
    }

    /** Runs a script in that folder; {@code launcher} may put it into namespaces. */
    static void test(Path folder, List<String> launcher, String script, Path... arguments) throws Exception {
        List<String> command = new ArrayList<>(launcher);
        command.addAll(List.of(
                "env",
                "-u",
                "TIDEMARK_CLASSPATH",
                "-C",
                folder.toString(),
                "bash",
                Path.of("src/test/resources/package", script).toAbsolutePath().toString()));
        Stream.of(arguments).forEach(path -> command.add(path.toAbsolutePath().toString()));
        succeeds(command, folder);
    }

    /** The jars are those that Maven's phase "package" has left. */
    static void succeeds(List<String> command, Path folder) throws Exception {
        Run run = ProcessCluster.run(command, Map.of("TIDEMARK_BUILT", "yes"), folder, MOST_SECONDS);
        assertThat(run.status()).as(run.output()).isZero();
        System.out.print(run.output());
    }
}
