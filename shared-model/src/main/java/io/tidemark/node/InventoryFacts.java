package io.tidemark.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.ListMultimap;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The part of a {@link ResolvedCluster} that only an inventory has. The script behind {@code tidemark cluster} knows about
 * processes, ssh and systemd, so commands run it for those. Such calls block.
 *
 * @param script the path of that script, followed by the options that name the cluster
 * @param login the properties with which Kafka's clients log in, if the cluster is secured
 * @param local the nodes of this machine
 * @param directories the data directories of the nodes that the script runs itself
 */
public record InventoryFacts(
        Path file,
        List<String> script,
        Optional<Path> login,
        List<Integer> local,
        ListMultimap<Integer, Path> directories) {
    /** Returns the data directories of a node. Only its machine knows those of a deployed node. */
    public List<Path> directoriesOf(int node) throws IOException {
        return directories.containsKey(node)
                ? directories.get(node)
                : ask("directories", String.valueOf(node)).stream()
                        .map(Path::of)
                        .toList();
    }

    /** Returns the lines that a command of the script prints. */
    public List<String> ask(String... arguments) throws IOException {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        if (run(text, arguments) != 0) {
            throw new IOException("'cluster " + String.join(" ", arguments) + "' has failed; see above");
        }
        return text.toString(UTF_8).lines().toList();
    }

    /** Runs a command of the script, which explains its own failures, and returns its exit status. */
    public int run(OutputStream output, String... arguments) throws IOException {
        List<String> words = new ArrayList<>(script);
        words.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(words).inheritIO().redirectOutput(Redirect.PIPE);
        // The command has already printed the line that names the cluster.
        builder.environment().put("TIDEMARK_NAMED", "yes");
        Process process = builder.start();
        try (InputStream printed = process.getInputStream()) {
            printed.transferTo(output);
        }
        return process.onExit().join().exitValue();
    }
}
