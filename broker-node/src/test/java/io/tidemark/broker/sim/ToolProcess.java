package io.tidemark.broker.sim;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;

/**
 * Runs blocking code, such as a command of a tool or the driver of a mirror, in virtual time. The code has a thread
 * of its own, which takes turns with the simulation's thread. Only one of them runs at any moment,
 * so a seed still determines its run.
 */
final class ToolProcess {
    /** The code of a command. It may wait only through its process. */
    interface Command {
        void run(ToolProcess process) throws IOException;
    }

    /** Unwinds the stack of a killed command. */
    private static final class Killed extends Error {}

    private final Simulation sim;
    private final Semaphore toolsTurn = new Semaphore(0);
    private final Semaphore simulationsTurn = new Semaphore(0);

    /** Counts the waits, so that the timeout of one cannot end a later one. */
    private long waits;

    private BooleanSupplier awaited = () -> false;
    private boolean killed;
    private boolean ended;

    /** @param then receives the error that the user would see, or null after a success; InterruptedIOException after a kill */
    ToolProcess(Simulation sim, Command command, java.util.function.Consumer<IOException> then) {
        this.sim = sim;
        Thread thread = new Thread(() -> run(command, then), "simulated tool");
        thread.setDaemon(true);
        thread.start();
        sim.queue().after(0, this::resume);
    }

    private void run(Command command, java.util.function.Consumer<IOException> then) {
        toolsTurn.acquireUninterruptibly();
        try {
            requireAlive();
            command.run(this);
            sim.queue().after(0, () -> then.accept(null));
        } catch (IOException e) {
            sim.queue().after(0, () -> then.accept(e));
        } catch (RuntimeException | Error e) {
            if (killed) {
                sim.queue().after(0, () -> then.accept(new InterruptedIOException("killed")));
            } else {
                sim.checks()
                        .breached(
                                e instanceof Violation violation
                                        ? violation
                                        : new IllegalStateException("the tool has crashed", e));
            }
        } finally {
            ended = true;
            simulationsTurn.release();
        }
    }

    // ---- on the command's thread ----

    /** Called before every effect, because the {@code finally} blocks of a killed process must have none. */
    void requireAlive() {
        if (killed) {
            throw new Killed();
        }
    }

    void sleep(long micros) {
        await(() -> false, micros);
    }

    /** Waits until a {@link #wake} finds the condition true, or for that long. */
    void await(BooleanSupplier condition, long micros) {
        requireAlive();
        if (condition.getAsBoolean()) {
            return;
        }
        awaited = condition;
        long mine = ++waits;
        sim.queue().after(micros, () -> {
            if (waits == mine) {
                resume();
            }
        });
        simulationsTurn.release();
        toolsTurn.acquireUninterruptibly();
        requireAlive();
    }

    /** Returns the result; nothing after a failure, or after that time. */
    <T> Optional<T> await(CompletionStage<T> call, long micros) {
        CompletableFuture<T> result = call.exceptionally(failure -> null).toCompletableFuture();
        result.thenRun(() -> sim.queue().after(0, this::wake));
        await(result::isDone, micros);
        return Optional.ofNullable(result.getNow(null));
    }

    // ---- on the simulation's thread ----

    boolean running() {
        return !ended;
    }

    void wake() {
        if (awaited.getAsBoolean()) {
            resume();
        }
    }

    void kill() {
        killed = true;
        resume();
    }

    private void resume() {
        if (!ended) {
            toolsTurn.release();
            simulationsTurn.acquireUninterruptibly();
        }
    }
}
