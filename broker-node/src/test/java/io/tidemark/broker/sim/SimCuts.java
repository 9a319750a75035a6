package io.tidemark.broker.sim;

import io.tidemark.broker.controllers.QuorumPort;
import io.tidemark.broker.coordinator.cut.CutDriver;
import io.tidemark.broker.coordinator.cut.LocalCuts;
import io.tidemark.broker.core.cut.CutQuestion;
import io.tidemark.broker.core.cut.Notes;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/** Connects the real parts that take cuts (W4) in one process, and carries their questions over the simulated network. */
final class SimCuts {
    private static final long TIMEOUT_MICROS = 2_500_000;
    private static final long LOOK_MICROS = 10_000;

    final CutDriver driver;
    final LocalCuts local;
    private final Simulation sim;
    private final Process process;
    private final Chance chance;

    SimCuts(Simulation sim, Process process, LocalCuts local, QuorumPort quorum, Chance chance) {
        this.sim = sim;
        this.process = process;
        this.chance = chance;
        this.local = local;
        this.driver = new CutDriver(
                process.loops().get(0),
                process::image,
                new CutDriver.Ports(
                        this::ask,
                        quorum,
                        index -> whenApplied(index, new CompletableFuture<>()),
                        process.pool(2_000),
                        process::wallMs,
                        chance::bits));
    }

    private CompletableFuture<Void> whenApplied(long index, CompletableFuture<Void> applied) {
        if (process.image().index() >= index) {
            applied.complete(null);
        } else {
            process.later(LOOK_MICROS, () -> whenApplied(index, applied));
        }
        return applied;
    }

    private CompletableFuture<Notes> ask(int broker, CutQuestion question) {
        CompletableFuture<Notes> answer = new CompletableFuture<>();
        Runnable fail = () -> answer.completeExceptionally(new IOException("no answer"));
        Network network = sim.network();
        Network.Fate fate = network.fate(process.id(), broker);
        process.later(TIMEOUT_MICROS, fail);
        if (fate == Network.Fate.LOST) {
            return answer;
        }
        // Whole transactions must fit between the moments at which two brokers take the same step.
        long delay = network.delay(process.id(), broker) + (chance.oneIn(4) ? chance.delay(0, 200_000) : 0);
        sim.queue().after(fate == Network.Fate.LATE ? network.lateness() : delay, () -> {
            Process there = sim.machine(broker).process();
            if (there == null || !there.answers()) {
                process.later(network.delay(broker, process.id()), fail);
                return;
            }
            sim.trace().note("cut step", process.id(), broker, question.step().name());
            there.later(
                    0,
                    () -> there.cuts().local.answer(question).whenComplete((notes, failure) -> {
                        if (fate != Network.Fate.ANSWER_LOST && network.reaches(broker, process.id())) {
                            process.later(
                                    network.delay(broker, process.id()),
                                    notes == null ? fail : () -> answer.complete(notes));
                        }
                    }));
        });
        return answer;
    }
}
