package io.tidemark.broker.app;

import io.tidemark.config.ConfigException;
import io.tidemark.config.ConfigReader;
import io.tidemark.config.NodeRole;
import io.tidemark.node.ProcessStart;
import io.tidemark.quorum.app.ControllerMain;
import java.nio.file.Path;
import java.util.Set;

/** Runs the node that a file describes, a broker, a controller or both: {@code NodeMain FILE.properties}. */
public final class NodeMain {
    private NodeMain() {}

    public static void main(String[] arguments) throws InterruptedException {
        ProcessStart.begin();
        if (arguments.length != 1) {
            System.err.println("usage: NodeMain FILE.properties");
            System.exit(2);
        }
        LogVariables.apply(System.getenv());
        Set<NodeRole> roles = Set.of(NodeRole.BROKER);
        try {
            ConfigReader reader = ConfigReader.load(Path.of(arguments[0]));
            // Each role's own reading reports what is wrong with the file.
            roles = reader.value("process.roles", roles, NodeRole::parseList);
        } catch (ConfigException e) {
            System.err.println(e.getMessage());
            System.exit(1);
        }
        if (roles.size() > 1) {
            StandaloneMain.main(arguments);
        } else if (roles.contains(NodeRole.CONTROLLER)) {
            ControllerMain.main(arguments);
        } else {
            BrokerMain.main(arguments);
        }
    }
}
