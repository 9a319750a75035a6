package io.tidemark.broker.coordinator.cut;

import io.tidemark.broker.controllers.MetadataWaiter;
import io.tidemark.broker.controllers.QuorumPort;
import io.tidemark.broker.core.cut.CutQuestion;
import io.tidemark.broker.core.cut.Cutter;
import io.tidemark.broker.core.cut.Notes;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.model.Cut;
import io.tidemark.model.WallTime;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.QuorumCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Takes cuts: carries out the actions of a {@link Cutter}, each with a timeout. Thread-safe, and never blocks. */
public final class CutDriver {
    /**
     * The time for a broker's answer. It is longer than the broker waits for its markers, or for the offsets of its
     * groups.
     */
    public static final long BROKER_PATIENCE_MS = 7_000;

    private static final long CONTROLLER_PATIENCE_MS = 4_000;

    /**
     * @param ask passes a question to the {@link LocalCuts} of a broker, this one included
     * @param workers judge the answers, which is too much work for a loop
     */
    public record Ports(
            BiFunction<Integer, CutQuestion, CompletableFuture<Notes>> ask,
            QuorumPort quorum,
            MetadataWaiter waiter,
            Executor workers,
            LongSupplier wallClock,
            LongSupplier randomIds) {}

    private final PartitionLoop loop;
    private final Supplier<ClusterImage> image;
    private final Ports ports;

    /** The callers that wait for the next cut. Like {@link #running}, it is used on the loop only. */
    private final List<CompletableFuture<Cut>> waiting = new ArrayList<>();

    private boolean running;

    public CutDriver(PartitionLoop loop, Supplier<ClusterImage> image, Ports ports) {
        this.loop = loop;
        this.image = image;
        this.ports = ports;
    }

    /** Returns a cut that begins after this call. All callers that arrive during one cut share the next. */
    public CompletableFuture<Cut> take() {
        CompletableFuture<Cut> result = new CompletableFuture<>();
        loop.post(() -> {
            waiting.add(result);
            if (!running) {
                serveWaiting();
            }
        });
        return result;
    }

    private void serveWaiting() {
        List<CompletableFuture<Cut>> callers = List.copyOf(waiting);
        waiting.clear();
        running = !callers.isEmpty();
        if (running) {
            Cutter cutter = new Cutter(ports.randomIds().getAsLong(), loop.now());
            carryOut(cutter, begin(cutter)).whenComplete((cut, failure) -> {
                loop.post(this::serveWaiting);
                callers.forEach(failure == null ? one -> one.complete(cut) : one -> one.completeExceptionally(failure));
            });
        }
    }

    private Cutter.Action begin(Cutter cutter) {
        return cutter.begin(
                image.get(), loop.now(), new WallTime(ports.wallClock().getAsLong()));
    }

    private CompletableFuture<Cut> carryOut(Cutter cutter, Cutter.Action action) {
        CompletableFuture<Cutter.Action> next;
        if (action instanceof Cutter.Done done) {
            return CompletableFuture.completedFuture(done.cut());
        } else if (action instanceof Cutter.Ask ask) {
            next = askAll(ask).thenApplyAsync(answers -> cutter.answered(answers, image.get()), ports.workers());
        } else if (action instanceof Cutter.Pause pause) {
            next = within(pause.ms(), new CompletableFuture<>()).thenApplyAsync(nothing -> begin(cutter), loop::post);
        } else {
            next = within(CONTROLLER_PATIENCE_MS, currentImage())
                    .thenApplyAsync(
                            found -> cutter.confirmed(found.orElseGet(image), found.isPresent()), ports.workers());
        }
        return next.thenCompose(following -> carryOut(cutter, following));
    }

    private CompletableFuture<Map<Integer, Notes>> askAll(Cutter.Ask ask) {
        Map<Integer, Notes> answers = new ConcurrentSkipListMap<>();
        return CompletableFuture.allOf(ask.brokers().stream()
                        .map(broker -> within(BROKER_PATIENCE_MS, ports.ask().apply(broker, ask.question()))
                                .thenAccept(answer -> answer.ifPresent(notes -> answers.put(broker, notes))))
                        .toArray(CompletableFuture[]::new))
                .thenApply(all -> answers);
    }

    /** Commits an empty entry, which a deposed controller cannot do, and waits until this broker has applied it. */
    private CompletionStage<ClusterImage> currentImage() {
        return ports.quorum()
                .submit(new QuorumCommand.NoOp())
                .thenCompose(answer -> answer.error() == ErrorCode.NONE
                        ? ports.waiter().whenApplied(answer.index())
                        : CompletableFuture.failedFuture(
                                new IllegalStateException(answer.error().name())))
                .thenApply(applied -> image.get());
    }

    /** Returns the result of the work; empty if the work fails or takes longer than {@code ms}. */
    private <T> CompletableFuture<Optional<T>> within(long ms, CompletionStage<T> work) {
        CompletableFuture<Optional<T>> result = new CompletableFuture<>();
        work.whenComplete((value, failure) -> result.complete(Optional.ofNullable(value)));
        loop.post(() -> loop.at(loop.now().ms() + ms, () -> result.complete(Optional.empty())));
        return result;
    }
}
