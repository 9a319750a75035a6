package io.tidemark.quorum.ratis.judge;

import com.google.common.util.concurrent.Uninterruptibles;
import io.tidemark.config.QuorumVoter;
import io.tidemark.node.NodeDirectory;
import io.tidemark.quorum.ratis.Insides;
import io.tidemark.quorum.ratis.QuorumServer;
import io.tidemark.quorum.ratis.QuorumSettings;
import io.tidemark.quorum.ratis.judge.Inode.Folder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;

/**
 * A real controller on a {@link ModelDisk}, through all its processes. A thread cannot be killed, so a crashed process
 * is cut off instead: its disk is frozen, nothing that it says counts, and it is closed in the background.
 */
final class Controller {
    static final Executor THREADS = Executors.newCachedThreadPool();

    private final int id;
    private final Path folder;
    private final BiFunction<Path, List<QuorumVoter>, QuorumSettings> settings;
    private final BiFunction<Life, RaftServer, RaftServer> tap;
    private final Judge judge;
    private final Random random;
    private final List<Life> lives = new CopyOnWriteArrayList<>();
    private Folder files = new Folder();
    private volatile Life life;
    private volatile List<QuorumVoter> voters;

    /** True if this controller may end because it was removed. */
    volatile boolean dismissed;

    /** True if this controller has lost a file, and so may refuse to start. */
    volatile boolean damaged;

    /** True if this controller has a new port, which the others may not know yet. */
    volatile boolean moved;

    Controller(
            int id,
            Path folder,
            BiFunction<Path, List<QuorumVoter>, QuorumSettings> settings,
            BiFunction<Life, RaftServer, RaftServer> tap,
            Judge judge,
            Random random) {
        this.id = id;
        this.folder = folder;
        this.settings = settings;
        this.tap = tap;
        this.judge = judge;
        this.random = new Random(random.nextLong());
    }

    int id() {
        return id;
    }

    /** Returns the present or last process; null before the first. */
    Life life() {
        return life;
    }

    boolean runs() {
        return life != null && life.runs();
    }

    /** Returns null unless the controller runs and has read its log. */
    RaftServer.Division division() {
        Life present = life;
        try {
            RaftServer calls = present == null || !present.runs() ? null : present.calls;
            return calls == null || calls.getLifeCycleState() != LifeCycle.State.RUNNING
                    ? null
                    : calls.getDivision(calls.getGroupIds().iterator().next());
        } catch (IOException | RuntimeException e) {
            return null;
        }
    }

    List<QuorumVoter> named() {
        return voters;
    }

    /** Sets {@code controller.quorum.voters} for the next starts. */
    void name(List<QuorumVoter> named) {
        voters = named;
    }

    /** True if a process of this controller has been a member. */
    boolean hasJoined() {
        return lives.stream().anyMatch(one -> one.server != null);
    }

    /** Gives a stopped controller the empty directory of one that joins a quorum. */
    void formatToJoin() {
        files = new Folder();
        files.names().put(NodeDirectory.JOINING, new Inode.Content());
        files.sync();
    }

    /** Returns at once; does nothing if the controller runs. */
    void start() {
        if (runs()) {
            return;
        }
        if (life != null) {
            judge.expect("a controller stops", life.portIsFree::isDone, () -> "controller " + id + " keeps its port");
            if (life.losesPower) {
                ModelDisk.losePower(files, random);
            }
        }
        judge.tell("controller " + id + " starts");
        life = new Life(folder.resolve(id + "-" + lives.size()));
        lives.add(life);
        life.main.start();
    }

    /** Ends the process after so many file operations, or at once if that is 0. */
    void crash(boolean power, int operations) {
        if (life == null) {
            return;
        }
        life.losesPower |= power;
        if (operations == 0) {
            life.end(power ? "loses power" : "is killed");
        } else {
            life.disk.crashAfter(operations - 1);
        }
    }

    /** Kills the controller, and deletes a file with such a name. */
    void lose(String pattern) {
        crash(false, 0);
        String lost = ModelDisk.lose(files, pattern);
        if (lost != null) {
            damaged = true;
            judge.tell("controller " + id + " loses the file " + lost);
        }
    }

    /** Completes when no thread of any process uses the directories. */
    CompletableFuture<?> close() {
        crash(false, 0);
        return CompletableFuture.allOf(lives.stream().map(one -> one.closed).toArray(CompletableFuture<?>[]::new));
    }

    /** One process of the controller. */
    final class Life {
        final ModelDisk disk;
        private final Thread main;
        private final AtomicBoolean ended = new AtomicBoolean();
        private final CompletableFuture<Void> portIsFree = new CompletableFuture<>();
        private final CompletableFuture<Void> closed = new CompletableFuture<>();
        private volatile boolean losesPower;

        /** The transport calls this server. It is null before Ratis is built. */
        volatile RaftServer calls;

        /** Null until the controller has started and is a member. */
        volatile QuorumServer server;

        /** True if the process has ended by itself, on a healthy disk. */
        volatile boolean refused;

        private Life(Path directory) {
            try {
                disk = new ModelDisk(
                        directory,
                        files,
                        new Random(random.nextLong()),
                        operation -> end((losesPower ? "loses power" : "is killed") + " while it " + operation));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            main = new Thread(() -> run(directory), "start-" + id);
        }

        int id() {
            return id;
        }

        boolean runs() {
            return !ended.get();
        }

        private void run(Path directory) {
            try {
                server = Insides.start(
                        settings.apply(directory, voters),
                        (what, cause) -> endsItself("no controller ends without a cause", "ends: " + what),
                        guarded -> {
                            calls = guarded;
                            return tap.apply(this, guarded);
                        });
            } catch (BindException e) {
                end("finds its port in use");
            } catch (IOException | RuntimeException e) {
                endsItself(damaged ? null : "every crash image starts", "does not start: " + e);
            }
        }

        /** @param promise what this breaks unless the disk has failed or the controller was removed; null for nothing */
        private void endsItself(String promise, String how) {
            boolean excused = disk.hasFailed();
            if (runs() && !excused) {
                refused = true;
                if (promise != null && !dismissed) {
                    judge.broken(promise, "controller " + id + " " + how);
                }
            }
            end(how);
        }

        private void end(String how) {
            if (ended.compareAndSet(false, true)) {
                disk.freeze();
                judge.tell("controller " + id + " " + how);
                THREADS.execute(this::close);
            }
        }

        private void close() {
            try {
                main.interrupt();
                Uninterruptibles.joinUninterruptibly(main);
                if (server != null) {
                    calls.getServerRpc().close();
                    portIsFree.complete(null);
                    Insides.closeAbruptly(server);
                }
            } catch (IOException | RuntimeException e) {
                judge.tell("the remains of controller " + id + " cannot be closed: " + e);
            } finally {
                portIsFree.complete(null);
                closed.complete(null);
            }
        }
    }
}
