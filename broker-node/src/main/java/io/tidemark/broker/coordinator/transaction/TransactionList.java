package io.tidemark.broker.coordinator.transaction;

import io.tidemark.broker.core.transaction.StateRecord;
import io.tidemark.broker.partition.loop.OnLoops;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.model.metadata.ErrorCode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Lists the transactional ids that this broker coordinates, in slices, so that no loop stalls. Blocks. */
public record TransactionList(TransactionContext context, Transactions transactions) {
    private static final int IDS_AT_A_TIME = 500;
    private static final long PATIENCE_MS = 30_000;

    /** @param next the position of the next slice; negative after the last */
    private record Slice(ErrorCode error, List<StateRecord> records, int next) {}

    /** Returns the last record of each wanted id; nothing while a coordinator loads. */
    public Optional<List<StateRecord>> matching(Predicate<StateRecord> wanted) {
        List<StateRecord> found = new ArrayList<>();
        for (PartitionLoop loop : context.partitions().loops()) {
            for (CoordinatorHost host : ask(loop, () -> List.copyOf(transactions.on(loop)))) {
                if (list(loop, host, wanted, found) == ErrorCode.COORDINATOR_LOAD_IN_PROGRESS) {
                    return Optional.empty();
                }
            }
        }
        return Optional.of(found);
    }

    /** Adds the ids of one coordinator, or returns the reason why it cannot be asked. */
    private static ErrorCode list(
            PartitionLoop loop, CoordinatorHost host, Predicate<StateRecord> wanted, List<StateRecord> found) {
        Map<String, StateRecord> rows = new LinkedHashMap<>();
        for (int next = 0; next >= 0; ) {
            int from = next;
            Slice slice = ask(loop, () -> slice(host, from));
            if (slice.error() != ErrorCode.NONE) {
                return slice.error();
            }
            for (StateRecord record : slice.records()) {
                rows.compute(record.id(), (id, older) -> wanted.test(record) ? record : null);
            }
            next = slice.next();
        }
        found.addAll(rows.values());
        return ErrorCode.NONE;
    }

    /** Runs on the loop. The last slice also has the ids in use, whose records replace those of earlier slices. */
    private static Slice slice(CoordinatorHost host, int from) {
        List<StateRecord> records = new ArrayList<>();
        if (host.unavailable() != ErrorCode.NONE) {
            return new Slice(host.unavailable(), records, -1);
        }
        int next = host.coordinator().restingIds(from, IDS_AT_A_TIME, records);
        if (next < 0) {
            records.addAll(host.coordinator().usedIds());
        }
        return new Slice(ErrorCode.NONE, records, next);
    }

    private static <T> T ask(PartitionLoop loop, Supplier<T> question) {
        return OnLoops.ask(List.of(loop), same -> question.get(), PATIENCE_MS).get(0);
    }
}
