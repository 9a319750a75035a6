package io.tidemark.node;

import io.tidemark.config.ConfigReader;
import io.tidemark.config.ControllerConfig;
import io.tidemark.config.NodeConfig;
import io.tidemark.config.Variables;
import io.tidemark.model.metadata.MetadataRecord.UserScramCredentialSet;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Formats the data directories of a node before its first start: writes the identity of cluster and node into them.
 *
 * @param users the first users of a new cluster
 */
public record Formatting(
        String clusterId, boolean ignoreFormatted, Beginning beginning, List<UserScramCredentialSet> users) {
    /** Throws ConfigException or DirectoryException if the file or a directory is refused. */
    public void apply(Path config, PrintStream out, PrintStream err) {
        NodeConfig node = NodeConfig.load(config);
        ConfigReader.load(config)
                .commentsInPaths()
                .forEach(warning -> err.println("warning: " + Variables.explain(warning)));
        int nodeId = node.nodeId();
        Path log = node.controller().map(ControllerConfig::directory).orElse(null);
        Map<String, String> marks = new HashMap<>();
        if (log != null) {
            marks.putAll(beginning.marks(node.controller().orElseThrow()));
        } else if (!beginning.fitsBrokers()) {
            throw new IllegalArgumentException(config + " is for a broker, and only controllers have first members");
        }
        if (!users.isEmpty()) {
            if (log != null && beginning.beginsCluster()) {
                marks.put(FirstUsers.FILE, FirstUsers.text(users));
            } else {
                out.println("--add-scram has no effect on node " + nodeId
                        + ": only the first controllers of a new cluster take users");
            }
        }
        for (Path directory : node.directories()) {
            boolean written = NodeDirectory.format(
                    directory, clusterId, nodeId, ignoreFormatted, directory.equals(log) ? marks : Map.of());
            out.println((written ? "formatted " : "already formatted, unchanged: ") + directory + " for node " + nodeId
                    + " of cluster " + clusterId);
        }
    }
}
