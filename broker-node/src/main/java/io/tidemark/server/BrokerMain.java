package io.tidemark.server;

import io.tidemark.config.BrokerConfig;
import io.tidemark.config.ConfigException;
import io.tidemark.node.ClassArchive;
import io.tidemark.node.DirectoryException;
import io.tidemark.node.FileWarnings;
import io.tidemark.node.NodeDirectory;
import io.tidemark.node.PrivateFiles;
import io.tidemark.node.ProcessStart;
import io.tidemark.node.Rehearsal;
import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts a broker process: {@code BrokerMain FILE.properties}. Prints a line with READY on standard output when the
 * broker is ready. SIGTERM shuts it down in order.
 */
public final class BrokerMain {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerMain.class);

    private BrokerMain() {}

    public static void main(String[] arguments) {
        ProcessStart.begin();
        if (arguments.length != 1) {
            fail("usage: BrokerMain FILE.properties");
        }
        try {
            Path file = Path.of(arguments[0]);
            BrokerConfig config = BrokerConfig.load(file);
            FileWarnings.check(file, config.security());
            PrivateFiles.closeLogs();
            ClassArchive.check();
            NodeDirectory node = NodeDirectory.openAny(config);
            DataPathClasses.load();
            Rehearsal.begin();
            Broker broker = new Broker(config, node, config.rpc(), BrokerMain::halt);
            Runtime.getRuntime()
                    .addShutdownHook(new Thread(
                            () -> {
                                broker.close(new StopProgress(config.nodeId()));
                                node.close();
                            },
                            "shutdown"));
            broker.start();
            broker.keepReserves();
            System.out.println("TIDEMARK READY node=" + config.nodeId() + " role=broker");
        } catch (ConfigException e) {
            fail(StartCheck.explain(Path.of(arguments[0]), e));
        } catch (DirectoryException e) {
            fail(e.getMessage());
        } catch (IOException e) {
            LOG.error("the broker cannot start", e);
            fail("the broker cannot start: " + e.getMessage());
        } catch (RuntimeException | Error e) {
            LOG.error("the broker cannot start", e);
            fail("the broker cannot start: " + ProcessStart.reason(e));
        } catch (InterruptedException e) {
            fail("interrupted");
        }
    }

    /**
     * Ends the process at once and closes nothing: a broker that cannot continue cannot be trusted to shut down in
     * order.
     */
    static void halt(String why) {
        LOG.error("this broker stops: {}", why);
        System.err.println("this broker stops: " + why);
        Runtime.getRuntime().halt(3);
    }

    private static void fail(String why) {
        System.err.println(why);
        System.exit(1);
    }
}
