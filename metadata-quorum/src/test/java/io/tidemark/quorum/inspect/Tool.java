package io.tidemark.quorum.inspect;

import io.tidemark.node.ResolvedCluster;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/** Runs the tool once, as the script does, and holds the result. */
record Tool(int status, String out, String err) {
    static Tool run(Object... arguments) {
        return run(new ByteArrayOutputStream(), arguments);
    }

    /** @param out receives the output, so that a test can read it while the tool runs */
    static Tool run(ByteArrayOutputStream out, Object... arguments) {
        return in(Optional.empty(), out, arguments);
    }

    static Tool in(Optional<ResolvedCluster> cluster, ByteArrayOutputStream out, Object... arguments) {
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        String[] words = new String[arguments.length];
        for (int i = 0; i < words.length; i++) {
            words[i] = arguments[i].toString();
        }
        int status = MetadataTool.run(
                cluster,
                new PrintStream(out, true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8),
                false,
                false,
                words);
        return new Tool(status, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }

    List<String> lines() {
        return out.lines().toList();
    }
}
