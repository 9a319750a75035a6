package io.tidemark.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tidemark.config.ControllerConfig;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.node.NodeDirectory;
import io.tidemark.quorum.app.ControllerNode;
import io.tidemark.quorum.inspect.MetadataTool;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintStream;
import java.util.Collection;
import java.util.Optional;
import java.util.function.Consumer;

/** Runs the only controller of a test cluster of {@code io.tidemark.junit}, inside the caller's process. */
public final class EmbeddedController implements Closeable {
    private final NodeDirectory directory;
    private final ControllerNode node;

    /** @param fatal receives the reason if the controller cannot continue */
    public EmbeddedController(ControllerConfig config, Consumer<String> fatal) throws IOException {
        directory = NodeDirectory.open(config.directory(), config.nodeId());
        try {
            node = ControllerNode.start(config, directory, (what, cause) -> fatal.accept(what));
        } catch (IOException | RuntimeException e) {
            directory.close();
            throw e;
        }
    }

    public ClusterImage image() {
        return node.image();
    }

    /** Returns what {@code tidemark metadata why --entries} prints for the cluster, and then for each of these topics. */
    public String history(Collection<String> topics) {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(text, true, UTF_8);
        MetadataTool.run(
                Optional.empty(),
                out,
                out,
                false,
                false,
                "why",
                "--entries",
                "--dir",
                directory.path().toString());
        for (String topic : topics) {
            out.println("\n" + topic + ":");
            MetadataTool.run(
                    Optional.empty(),
                    out,
                    out,
                    false,
                    false,
                    "why",
                    "--entries",
                    "--dir",
                    directory.path().toString(),
                    "--",
                    topic);
        }
        return text.toString(UTF_8);
    }

    @Override
    public void close() throws IOException {
        node.close();
        directory.close();
    }
}
