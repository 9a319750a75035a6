package io.tidemark.broker.health;

import io.tidemark.broker.coordinator.transaction.CoordinatorHost;
import io.tidemark.broker.coordinator.transaction.TransactionContext;
import io.tidemark.broker.coordinator.transaction.Transactions;
import io.tidemark.broker.core.transaction.MissingMarker;
import io.tidemark.broker.core.transaction.Transaction;
import io.tidemark.broker.core.transaction.TransactionPartition;
import io.tidemark.broker.partition.loop.OnLoops;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.PartitionState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Asks the transaction coordinators of this broker about their open and ending transactions (T0.15). */
public final class CoordinatorWatch {
    /** Markers are written within milliseconds, and within a few seconds after a failure. */
    private static final long SLOW_END_MS = 5_000;

    private static final int MOST_FOR_A_PARTITION = 5;

    private final TransactionContext context;
    private final Transactions transactions;

    public CoordinatorWatch(TransactionContext context, Transactions transactions) {
        this.context = context;
        this.transactions = transactions;
    }

    /** Returns the oldest transactions that have this partition. Blocks; must not be called on a loop. */
    List<CoordinatedTransaction> with(TransactionPartition partition, long patienceMs) {
        return active(transaction -> transaction.partitions().contains(partition), patienceMs)
                .sorted(Comparator.comparingLong(CoordinatedTransaction::ageMs).reversed())
                .limit(MOST_FOR_A_PARTITION)
                .toList();
    }

    /** Returns the transactional ids of those producers that have a transaction here. Blocks like {@link #with}. */
    public Map<Long, String> idsOf(Set<Long> producers, long patienceMs) {
        return active(transaction -> producers.contains(transaction.producer().id()), patienceMs)
                .collect(Collectors.toMap(
                        found -> found.transaction().producer().id(), CoordinatedTransaction::id, (one, again) -> one));
    }

    /** Returns the broker that coordinates the transactions of a producer; -1 if there is none. */
    public int brokerOf(long producerId) {
        PartitionState state = context.partitionOf(producerId);
        return state == null || !state.hasLeader() ? -1 : state.leader();
    }

    String words(StableOffsetHold hold) {
        return hold.words(context::partitionOf, context.wallClock().getAsLong());
    }

    /** Returns the warnings about the coordinators of a loop. Called on that loop only. */
    public List<String> warnings(PartitionLoop loop) {
        List<String> lines = new ArrayList<>();
        active(loop, transaction -> transaction.state().ending()).stream()
                .filter(ending -> ending.endingForMs() > SLOW_END_MS)
                .forEach(ending -> lines.add(ending.words()));
        return lines;
    }

    private Stream<CoordinatedTransaction> active(Predicate<Transaction> wanted, long patienceMs) {
        return OnLoops.askThoseThatTurn(context.partitions().loops(), loop -> active(loop, wanted), patienceMs).stream()
                .filter(Objects::nonNull)
                .flatMap(List::stream);
    }

    private List<CoordinatedTransaction> active(PartitionLoop loop, Predicate<Transaction> wanted) {
        long nowMs = context.wallClock().getAsLong();
        List<CoordinatedTransaction> found = new ArrayList<>();
        for (CoordinatorHost host : transactions.on(loop)) {
            if (host.unavailable() == ErrorCode.NONE) {
                host.coordinator().forEachActive(record -> {
                    if (wanted.test(record.transaction())) {
                        List<MissingMarker> missing = host.coordinator().missingMarkers(record.id());
                        found.add(new CoordinatedTransaction(record.id(), record.transaction(), missing, nowMs));
                    }
                });
            }
        }
        return found;
    }
}
