package io.tidemark.broker.health.lag;

import io.tidemark.broker.coordinator.group.CommittedOffsets;
import io.tidemark.broker.coordinator.group.Groups;
import io.tidemark.broker.net.relay.Question;
import io.tidemark.broker.net.relay.QuestionId;
import io.tidemark.broker.net.relay.Relay;
import io.tidemark.broker.net.relay.Reply;
import io.tidemark.config.ClientLimit;
import io.tidemark.model.MonoTime;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.node.MonoClock;
import io.tidemark.node.Threads;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures the lag of the groups that this broker coordinates, and keeps the last result for metrics and consoles. A
 * {@link LagRound} runs every {@link #INTERVAL_MS}, and more often while a console asks and rounds are cheap. The
 * rounds have a thread of their own, because they wait for other brokers. Thread-safe.
 */
public final class LagSampler implements AutoCloseable {
    public static final long INTERVAL_MS = 15_000;
    public static final Question<Wanted, Sample> QUESTION = new Question<>(QuestionId.LAG, Wanted.class, Sample.class);

    private static final Logger LOG = LoggerFactory.getLogger(LagSampler.class);
    private static final long LEADER_PATIENCE_MS = 5_000;
    private static final long CONSOLE_PATIENCE_MS = 200;
    private static final long LEAST_PAUSE_MS = 1_500;

    /** The lag of an offset takes about a kilobyte, several times as much as the offset itself. */
    private static final long MOST_OFFSETS = 100 * ClientLimit.heapMegabytes();

    /** The pause between samples grows with the number of offsets, and reaches {@link #INTERVAL_MS} at 10,000. */
    private static final double OFFSETS_PER_MS = 10_000.0 / INTERVAL_MS;

    /**
     * @param group the group that is wanted with its partitions; null for the sums of all groups
     * @param anew true to wait for a round that begins after this question
     * @param further more groups that are wanted like {@code group}
     */
    public record Wanted(String group, boolean anew, List<String> further) {
        public Wanted {
            further = further == null ? List.of() : further;
        }

        public Wanted(String group, boolean anew) {
            this(group, anew, List.of());
        }
    }

    /** @param complete false while groups are being loaded, and before the first round */
    public record Sample(long atMs, boolean complete, List<GroupLag> groups) {}

    private record Measured(long atMs, boolean complete, Map<String, GroupLag> groups) {}

    private final int brokerId;
    private final Supplier<ClusterImage> image;
    private final CommittedOffsets offsets;
    private final Relay relay;
    private final TransactionNames transactions;
    private final ExecutorService thread;
    private volatile Measured latest = new Measured(0, false, Map.of());
    /** Before this time a console gets the last result, unless it insists on a new round. */
    private volatile MonoTime quietUntil = MonoClock.SYSTEM.now();

    /** The round that has not begun yet, or null. Guarded by this. */
    private CompletableFuture<Void> planned;

    // Only the thread of the rounds uses these. Growth counts from the older of two results that lie an interval apart.
    private Map<LagRound.Place, UnreadQuery.Finding> findings = Map.of();
    private Map<LagRound.Reader, OffsetTrail> trails = Map.of();
    private Measured older = latest;
    private Measured newer = latest;

    public LagSampler(
            int brokerId,
            Supplier<ClusterImage> image,
            CommittedOffsets offsets,
            Relay relay,
            TransactionNames transactions) {
        this.brokerId = brokerId;
        this.image = image;
        this.offsets = offsets;
        this.relay = relay;
        this.transactions = transactions;
        this.thread = new ThreadPoolExecutor(
                1,
                1,
                0,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                Threads.daemon("broker-" + brokerId + "-lag"),
                new ThreadPoolExecutor.DiscardPolicy());
    }

    /** Completes after a round that begins after this call. */
    public synchronized CompletableFuture<Void> measure() {
        if (planned == null) {
            planned = CompletableFuture.runAsync(this::round, thread).exceptionally(failure -> {
                LOG.warn("cannot measure the lag of groups", failure);
                latest = new Measured(0, false, Map.of());
                return null;
            });
        }
        return planned.copy();
    }

    private void round() {
        synchronized (this) {
            planned = null;
        }
        quietUntil = MonoClock.SYSTEM.now().plus(INTERVAL_MS);
        CommittedOffsets.Reading read = offsets.read();
        LagRound round = new LagRound(image.get(), LagRound.measurable(read.groups(), MOST_OFFSETS));
        List<LagRound.Ask> asks = round.asks(findings);
        List<Reply<UnreadQuery.Answer>> replies = asks.stream()
                .map(ask -> relay.ask(ask.leader(), UnreadQuery.QUESTION, ask.query()))
                .toList();
        // A slow leader must not make the records of the others older.
        long nowMs = System.currentTimeMillis();
        MonoTime now = MonoClock.SYSTEM.now();
        for (int i = 0; i < asks.size(); i++) {
            try {
                round.answered(asks.get(i), replies.get(i).await(LEADER_PATIENCE_MS));
            } catch (IOException e) {
                LOG.debug("the lag in some partitions is unknown: {}", e.getMessage());
            }
        }
        findings = round.findings();
        trails = round.extend(trails, now);
        round.nameTransactions(transactions);
        boolean turns = Math.abs(nowMs - newer.atMs()) >= INTERVAL_MS;
        older = turns ? newer : older;
        latest = new Measured(nowMs, read.complete(), round.result(older.groups(), nowMs));
        newer = turns ? latest : newer;
        long rows = read.groups().stream()
                .mapToLong(group -> 1 + group.offsets().size())
                .sum();
        quietUntil = MonoClock.SYSTEM.now().plus(Math.max(LEAST_PAUSE_MS, (long) (rows / OFFSETS_PER_MS)));
    }

    /** Returns the last figures of the groups that this broker still coordinates. */
    public List<GroupLag> groups() {
        ClusterImage now = image.get();
        return latest.groups().values().stream()
                .filter(group -> Groups.coordinatorIn(now, group.id()) == brokerId)
                .toList();
    }

    public CompletableFuture<Sample> answer(Wanted wanted) {
        CompletableFuture<Void> measured = CompletableFuture.completedFuture(null);
        if (wanted.anew()) {
            measured = measure();
        } else if (MonoClock.SYSTEM.now().compareTo(quietUntil) >= 0) {
            measured = measure().completeOnTimeout(null, CONSOLE_PATIENCE_MS, TimeUnit.MILLISECONDS);
        }
        return measured.thenApply(done -> sample(wanted));
    }

    private Sample sample(Wanted wanted) {
        Measured last = latest;
        return new Sample(
                last.atMs(),
                last.complete(),
                wanted.group() == null
                        ? groups().stream().map(GroupLag::withoutPartitions).toList()
                        : Stream.concat(Stream.of(wanted.group()), wanted.further().stream())
                                .map(last.groups()::get)
                                .filter(Objects::nonNull)
                                .toList());
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
