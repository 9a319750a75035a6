package io.tidemark.server;

import io.tidemark.config.BrokerConfig;
import io.tidemark.config.ConfigException;
import io.tidemark.config.ConfigReader;
import io.tidemark.config.ControllerConfig;
import io.tidemark.config.NodeConfig;
import io.tidemark.node.ClassArchive;
import io.tidemark.node.DirectoryException;
import io.tidemark.node.DiskReserve;
import io.tidemark.node.DiskSpace;
import io.tidemark.node.FileWarnings;
import io.tidemark.node.FindingKind;
import io.tidemark.node.HealthServer;
import io.tidemark.node.NodeDirectory;
import io.tidemark.node.PrivateFiles;
import io.tidemark.node.ProcessStart;
import io.tidemark.node.SecuredMark;
import io.tidemark.quorum.app.ControllerNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a controller and a broker in one process. They share a data directory,
 * unless {@code metadata.log.dir} names another one for the controller. Prints a line with READY on standard output when
 * the broker is ready. SIGTERM shuts it down in order.
 */
final class CombinedMain {
    private static final Logger LOG = LoggerFactory.getLogger(CombinedMain.class);

    private CombinedMain() {}

    /** @param alone true for {@code tidemark standalone}, which migrates old metadata by itself */
    static void run(Path file, boolean alone) {
        try {
            ControllerConfig controllerConfig = ControllerConfig.load(file);
            // The same file has the same warnings.
            BrokerConfig brokerConfig = BrokerConfig.from(ConfigReader.load(file));
            FileWarnings.check(file, brokerConfig.security());
            PrivateFiles.closeLogs();
            ClassArchive.check();
            NodeDirectory node = brokerConfig.disks().directories().contains(controllerConfig.directory())
                    ? NodeDirectory.open(controllerConfig.directory(), brokerConfig.nodeId())
                    : NodeDirectory.openAny(brokerConfig);
            NodeDirectory metadata = controllerConfig.directory().equals(node.path())
                    ? node
                    : NodeDirectory.open(controllerConfig.directory(), node.nodeId(), node.clusterId());
            HealthServer health = HealthServer.start(brokerConfig.health(), "node-" + brokerConfig.nodeId());
            if (metadata != node && health != null) {
                health.findings()
                        .warnings(
                                FindingKind.DISK_FILLING,
                                () -> DiskSpace.warning(metadata.path()).stream()
                                        .toList());
            }
            DataPathClasses.load();
            ControllerNode controller = ControllerNode.start(
                    controllerConfig,
                    metadata,
                    (what, cause) -> BrokerMain.halt("the controller failed: " + what),
                    health);
            if (metadata != node) {
                SecuredMark.keep(metadata.path(), controllerConfig.protections().has());
            }
            Broker broker = new Broker(
                    brokerConfig,
                    node,
                    controllerConfig.rpc(),
                    BrokerMain::halt,
                    BrokerHealth.on(new NodeConfig(Optional.of(controllerConfig), Optional.of(brokerConfig)), health));
            Runtime.getRuntime()
                    .addShutdownHook(new Thread(() -> stop(broker, controller, node, metadata), "shutdown"));
            if (alone) {
                new OwnMigration(controllerConfig, metadata, controller).run();
            }
            broker.start();
            broker.keepReserves();
            if (metadata != node) {
                DiskReserve.keep(metadata.path());
            }
            System.out.println("TIDEMARK READY node=" + brokerConfig.nodeId() + " role=broker,controller");
        } catch (ConfigException e) {
            fail(StartCheck.explain(file, e));
        } catch (DirectoryException e) {
            fail(e.getMessage());
        } catch (IOException e) {
            LOG.error("the node cannot start", e);
            fail("the node cannot start: " + e.getMessage());
        } catch (RuntimeException | Error e) {
            LOG.error("the node cannot start", e);
            fail("the node cannot start: " + ProcessStart.reason(e));
        } catch (InterruptedException e) {
            fail("interrupted");
        }
    }

    /** Closes the broker first, because its controlled shutdown needs the controller. */
    private static void stop(Broker broker, ControllerNode controller, NodeDirectory node, NodeDirectory metadata) {
        broker.close();
        try {
            controller.close();
        } catch (IOException e) {
            LOG.warn("the controller did not shut down cleanly", e);
        }
        node.close();
        metadata.close();
    }

    private static void fail(String why) {
        System.err.println(why);
        System.exit(1);
    }
}
