package io.tidemark.quorum.ratis;

import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.QuorumCommand.NoteDifference;
import io.tidemark.node.ClusterCommand;
import io.tidemark.node.Threads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Runs a {@link QuorumServer}, and replaces it within the process after a majority has outvoted it (R7.123). The
 * outvoted server runs until the others have removed it. Thread-safe.
 */
public final class RepairingServer implements AutoCloseable {
    /** A machine that keeps computing wrong metadata must not keep changing the members of the quorum. */
    private static final int REPAIRS_AN_HOUR = 3;

    private static final long HOUR_MS = 3_600_000;

    private final QuorumSettings settings;
    private final Supplier<DecisionMaker> decisions;
    private final FatalHandler fatal;

    /** The beginnings of the repairs of the last hour, on the monotonic clock. */
    private final Deque<Long> recent = new ArrayDeque<>();

    /** Held while a server stops and its files move, so that {@link #close} waits for that. Taken before this. */
    private final Object stopping = new Object();

    private QuorumServer server;
    private boolean stopped;
    private boolean repairing;
    private long repairs;
    /** The reason why this controller does not repair itself now; null if there is none. */
    private String obstacle;

    private volatile boolean closed;

    private RepairingServer(QuorumSettings settings, Supplier<DecisionMaker> decisions, FatalHandler fatal) {
        this.settings = settings;
        this.decisions = decisions;
        this.fatal = fatal;
    }

    /**
     * Does the same as {@link QuorumServer#start}. An interrupted repair goes on, in the background if this controller
     * may still be a member.
     *
     * @param decisions creates the decision maker of each server
     */
    public static RepairingServer start(QuorumSettings settings, Supplier<DecisionMaker> decisions, FatalHandler fatal)
            throws IOException {
        RepairingServer started = new RepairingServer(settings, decisions, fatal);
        StateRepair.resume(settings);
        started.serve();
        return started;
    }

    private void serve() throws IOException {
        boolean interrupted = StateRepair.isBegun(settings.directory());
        QuorumServer started = QuorumServer.start(StateRepair.withMembers(settings), decisions.get(), fatal);
        synchronized (this) {
            if (!closed) {
                server = started;
                stopped = false;
                repairing = false;
                if (interrupted) {
                    inBackground(this::replace);
                } else {
                    StateRepair.end(settings.directory());
                    started.inquiry().whenItMayLeave(difference -> begin(started, difference));
                }
                return;
            }
        }
        started.close();
    }

    private synchronized void begin(QuorumServer outvoted, Difference difference) {
        if (closed || repairing || outvoted != server) {
            return;
        }
        long now = NodeClock.SYSTEM.mono().ms();
        recent.removeIf(began -> now - began >= HOUR_MS);
        if (recent.size() >= REPAIRS_AN_HOUR) {
            obstacle = "it has done so " + REPAIRS_AN_HOUR + " times within an hour";
        } else {
            obstacle = null;
            recent.add(now);
            inBackground(() -> {
                StateRepair.begin(settings, outvoted.inquiry().members());
                outvoted.machine().membership().expectShutdown();
                StateRepair.note(StateRepair.withMembers(settings), NoteDifference.Kind.CONTROLLER, difference.index());
                replace();
            });
        }
    }

    private interface Repair {
        void run() throws IOException;
    }

    private synchronized void inBackground(Repair repair) {
        repairing = true;
        repairs++;
        Threads.daemon("controller-" + settings.nodeId() + "-repair")
                .newThread(() -> {
                    try {
                        repair.run();
                    } catch (IOException | RuntimeException | Error e) {
                        if (!closed) {
                            fatal.fatal(
                                    "its metadata differed from the majority's, and its repair failed; start it again",
                                    e);
                        }
                    }
                })
                .start();
    }

    private void replace() throws IOException {
        StateRepair.leave(StateRepair.withMembers(settings), () -> closed);
        synchronized (stopping) {
            if (closed) {
                return;
            }
            stop();
            StateRepair.setAside(settings);
        }
        serve();
    }

    private void stop() throws IOException {
        synchronized (stopping) {
            QuorumServer running;
            synchronized (this) {
                running = stopped ? null : server;
                stopped = true;
            }
            if (running != null) {
                running.close();
            }
        }
    }

    /** Empty during a repair. */
    public synchronized Optional<QuorumServer> current() {
        return repairing ? Optional.empty() : Optional.of(server);
    }

    /** The image of the current server; during a repair that of the former one. */
    public synchronized ClusterImage image() {
        return server.image();
    }

    /** The number of repairs that this process has begun. */
    public synchronized long repairs() {
        return repairs;
    }

    /** Returns a line while this controller differs from another one, or is being repaired. */
    public synchronized Optional<String> problem() {
        if (repairing) {
            return Optional.of("it held other metadata than the majority of the controllers, and is joining the quorum"
                    + " again: if this lasts, see its log");
        }
        return obstacle == null
                ? server.difference().map(Difference::problem)
                : Optional.of("it holds other metadata than the majority of the controllers and serves nobody. It does"
                        + " not repair itself, because " + obstacle + ": check its machine, and run "
                        + ClusterCommand.of("quorum replace " + settings.nodeId()));
    }

    /** Returns a line after a repair, for as long as this process runs and the former files are there. */
    public Optional<String> warning() {
        Path aside = StateRepair.aside(settings.directory());
        return repairs() == 0 || !Files.exists(aside)
                ? Optional.empty()
                : Optional.of("its controller held other metadata than the majority, and has dropped it: report that"
                        + " with its log and " + aside + ", then delete that folder");
    }

    /** Does not wait for a repair, which the next start finishes. */
    @Override
    public void close() throws IOException {
        closed = true;
        stop();
    }
}
