package io.tidemark.broker.sim;

import io.tidemark.broker.latency.LoopWatch;
import io.tidemark.broker.partition.loop.HostedLoop;
import io.tidemark.broker.partition.loop.LoopSettings;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.model.MonoTime;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs one partition loop of a process in virtual time, as a network event loop does in production. While the loops share
 * a thread, the first one's driver takes the turns of all.
 */
final class SimLoop implements HostedLoop.Waker {
    private final Simulation sim;
    private final Process process;
    private final Chance chance;
    /** Responses to send at the end of the turn, with one flush; a process that ends before sends none. */
    private final List<Runnable> answers = new ArrayList<>();

    private PartitionLoop loop;
    /** The drivers of the loops that share this one's thread. */
    private List<SimLoop> sharing = List.of(this);

    private boolean running;
    private boolean turnAsked;
    private long armedFor = Long.MAX_VALUE;

    SimLoop(Simulation sim, Process process, Chance chance) {
        this.sim = sim;
        this.process = process;
        this.chance = chance;
    }

    /** Simulated clusters have too few partitions to reach the product's limit, so some draw a lower one. */
    int drawEpochsPerTurn() {
        return sim.plan().postponesEpochs() ? chance.between(0, 1) : LoopSettings.EPOCHS_PER_TURN;
    }

    void drive(PartitionLoop driven) {
        loop = driven;
        driven.hostedBy(this, LoopWatch.none());
        wake();
    }

    PartitionLoop loop() {
        return loop;
    }

    /** Joins all loops on one thread, separates them again, and so on. */
    void regroupNowAndThen(List<SimLoop> all, int meanMs) {
        later(1_000L * chance.between(1, 2 * meanMs), () -> {
            boolean join = sharing.size() == 1;
            regroup(all, join ? List.of(all) : all.stream().map(List::of).toList());
            regroupNowAndThen(all, meanMs);
        });
    }

    private void regroup(List<SimLoop> all, List<List<SimLoop>> threads) {
        running = false;
        all.forEach(driver -> driver.inside(() -> driver.loop.separate()));
        threads.forEach(thread -> thread.forEach(driver -> driver.sharing = thread));
        for (List<SimLoop> thread : threads) {
            SimLoop first = thread.get(0);
            first.inside(() -> first.loop.together(
                    thread.stream().<HostedLoop>map(SimLoop::loop).toList()));
            first.wake();
        }
    }

    @Override
    public void wake() {
        if (sharing.get(0) != this) {
            sharing.get(0).wake();
        } else if (!turnAsked) {
            turnAsked = true;
            later(chance.delay(20, 400), () -> turnAsked = false);
        }
    }

    /** All loops share one thread here, so the thread cannot tell which loop runs. */
    @Override
    public boolean inLoop() {
        return sharing.get(0).running;
    }

    void later(long micros, Runnable task) {
        at(sim.queue().now() + micros, task);
    }

    void at(long micros, Runnable task) {
        sim.queue().at(micros, () -> now(task));
    }

    /** Runs the task on this loop, and then a turn. */
    void now(Runnable task) {
        process.run(() -> inside(task), this);
    }

    private void inside(Runnable task) {
        SimLoop first = sharing.get(0);
        first.running = true;
        try {
            task.run();
        } finally {
            first.running = false;
        }
    }

    /** Sends a response at the end of the turn. */
    void answer(Runnable sending) {
        answers.add(sending);
    }

    void turn() {
        if (loop == null) {
            return;
        }
        List<PartitionLoop> loops = sharing.stream().map(SimLoop::loop).toList();
        sim.checks().beforeTurn(loops);
        inside(() -> loop.runOnce(sim.queue().mono()));
        arm();
        sim.checks().afterTurn(process, loops);
        sharing.forEach(SimLoop::sendAnswers);
    }

    private void sendAnswers() {
        List<Runnable> leaving = List.copyOf(answers);
        answers.clear();
        leaving.forEach(Runnable::run);
    }

    private void arm() {
        MonoTime next = loop.nextDeadline();
        if (next != null && next.ms() * 1000 < armedFor) {
            long due = Math.max(next.ms() * 1000, sim.queue().now() + 100);
            armedFor = due;
            at(due, () -> {
                if (armedFor == due) {
                    armedFor = Long.MAX_VALUE;
                }
            });
        }
    }
}
