package io.tidemark.quorum.app;

import io.tidemark.config.ConfigException;
import io.tidemark.config.ControllerConfig;
import io.tidemark.model.PartitionId;
import io.tidemark.node.ClassArchive;
import io.tidemark.node.DirectoryException;
import io.tidemark.node.DiskReserve;
import io.tidemark.node.EarlyClasses;
import io.tidemark.node.FileWarnings;
import io.tidemark.node.NodeDirectory;
import io.tidemark.node.OtherClusterException;
import io.tidemark.node.PrivateFiles;
import io.tidemark.node.ProcessStart;
import io.tidemark.node.Rehearsal;
import io.tidemark.node.Threads;
import io.tidemark.quorum.ratis.FatalHandler;
import java.io.IOException;
import java.net.BindException;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one controller: {@code ControllerMain FILE.properties}. Prints {@code TIDEMARK READY} on standard output once
 * the node is the active controller or follows one. Without a majority of the controllers it keeps trying and is not
 * ready. SIGTERM stops it in seconds. Exit status: 1 if it cannot start, 2 if the arguments are wrong, 3 if it fails
 * later; each with a line on standard error.
 */
public final class ControllerMain {
    private static final int CANNOT_START = 1;
    private static final int USAGE = 2;
    private static final int FAILED = 3;
    private static final long STOP_MS = 10_000;
    private static final long LOOK_MS = 20;
    private static final long SAY_AFTER_MS = 5_000;
    private static final long ASK_OTHERS_MS = 2_000;

    private ControllerMain() {}

    public static void main(String[] arguments) throws InterruptedException {
        ProcessStart.begin();
        if (arguments.length != 1) {
            System.err.println("usage: ControllerMain FILE.properties");
            System.exit(USAGE);
        }
        try {
            run(Path.of(arguments[0]));
        } catch (ConfigException | DirectoryException | OtherClusterException e) {
            refuse(e.getMessage(), e);
        } catch (IOException | RuntimeException | Error e) {
            refuse("the controller cannot start: " + ProcessStart.reason(e), e);
        }
        // The process ends by a signal, or by the handler of fatal failures.
        new CountDownLatch(1).await();
    }

    private static void run(Path file) throws IOException, InterruptedException {
        ControllerConfig config = ControllerConfig.load(file);
        FileWarnings.check(file, config.security());
        PrivateFiles.closeLogs();
        ClassArchive.check();
        NodeDirectory directory = NodeDirectory.open(config.directory(), config.nodeId());
        // Producers wait for the first leader change, which would load these classes.
        EarlyClasses.load(PartitionId.class, "io.tidemark.model.");
        EarlyClasses.load(ControllerMain.class, "io.tidemark.quorum.core.", "io.tidemark.quorum.ratis.");
        Rehearsal.begin();
        ControllerNode node;
        try {
            node = ControllerNode.start(config, directory, FatalHandler.halt(FAILED));
        } catch (IOException | RuntimeException e) {
            directory.close();
            if (causedByBind(e)) {
                refuse(
                        "cannot listen on " + config.self().address() + " (quorum): another process may use the port",
                        e);
            }
            throw e;
        }
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(node, directory), "stop"));
        log().info("controller {} of cluster {} started", config.nodeId(), directory.clusterId());
        awaitQuorum(node);
        DiskReserve.keep(directory.path());
        System.out.println("TIDEMARK READY node=" + config.nodeId() + " role=controller");
    }

    private static void awaitQuorum(ControllerNode node) throws IOException, InterruptedException {
        for (int looks = 1; !node.takesPart(); looks++) {
            if (looks * LOOK_MS % ASK_OTHERS_MS == 0) {
                node.requireSameCluster();
            }
            if (looks * LOOK_MS == SAY_AFTER_MS) {
                log().info("no active controller: waiting for a majority of the controllers");
            }
            Thread.sleep(LOOK_MS);
        }
    }

    /** Stops in bounded time: whatever does not stop by itself ends with the process. */
    private static void stop(ControllerNode node, NodeDirectory directory) {
        Thread closing = Threads.daemon("stop-controller").newThread(() -> {
            try {
                node.close();
                directory.close();
            } catch (IOException | RuntimeException e) {
                log().warn("stopping", e);
            }
        });
        closing.start();
        try {
            closing.join(STOP_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static boolean causedByBind(Throwable e) {
        for (Throwable cause = e; cause != null; cause = cause.getCause()) {
            if (cause instanceof BindException) {
                return true;
            }
        }
        return false;
    }

    private static void refuse(String line, Throwable cause) {
        log().error("{}", line, cause);
        System.err.println(line);
        // Not exit: after a failed start, some thread may not end by itself.
        Runtime.getRuntime().halt(CANNOT_START);
    }

    private static Logger log() {
        return LoggerFactory.getLogger(ControllerMain.class);
    }
}
