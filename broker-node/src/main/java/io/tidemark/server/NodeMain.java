package io.tidemark.server;

import io.tidemark.config.ConfigException;
import io.tidemark.config.ConfigReader;
import io.tidemark.config.NodeRole;
import io.tidemark.node.ProcessStart;
import io.tidemark.quorum.app.ControllerMain;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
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
        Path file = Path.of(arguments[0]);
        try {
            StartCheck.before(file, StraySecurity.ofProcess(Optional.empty()), List.of());
            ConfigReader.load(file).commentsInPaths().forEach(warning -> System.err.println("warning: " + warning));
        } catch (ConfigException e) {
            System.err.println(e.getMessage());
            System.exit(1);
        }
        run(file);
    }

    /** Runs the node of a file that has passed the {@link StartCheck}. */
    static void run(Path file) throws InterruptedException {
        Set<NodeRole> roles =
                ConfigReader.load(file).value("process.roles", Set.of(NodeRole.BROKER), NodeRole::parseList);
        String[] arguments = {file.toString()};
        if (roles.size() > 1) {
            CombinedMain.run(file, false);
        } else if (roles.contains(NodeRole.CONTROLLER)) {
            ControllerMain.main(arguments);
        } else {
            BrokerMain.main(arguments);
        }
    }
}
