package io.tidemark.broker.explore.compaction;

import io.tidemark.model.Settlement;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Searches breadth first for a replica that serves a deleted or aborted value, or loses one. The first log of a state
 * leads. Any replica may be elected, lose its disk, or stand still, which also covers a reassignment and a restored copy
 * of a disk. A replica purges whatever it has settled itself, so no result depends on the settled bound.
 */
final class SettlementExplorer {
    /** A rule that the search does without, to show that it is needed. */
    enum Without {
        NOTHING,
        OWN_SETTLED_OFFSET,
        STARTING_OVER,

        COMPLETENESS_OF_A_COPY,
        STARTING_OVER_AT_A_CUT,
        REFUSING_A_REPAIR,
        LOWERING_AT_A_REPAIR,
        CLEARING_THE_FLAG
    }

    /** @param breach null if all states keep the promises */
    record Result(int states, String breach, List<List<String>> way) {}

    private final String kinds;
    private final int records;
    private final Without without;

    /** @param kinds the letters of {@link ModelLog} that the leader writes */
    SettlementExplorer(String kinds, int records, Without without) {
        this.kinds = kinds;
        this.records = records;
        this.without = without;
    }

    Result search(int replicas) {
        List<ModelLog> first =
                IntStream.range(0, replicas).mapToObj(any -> ModelLog.EMPTY).toList();
        Map<List<ModelLog>, List<ModelLog>> before = new HashMap<>(Map.of(first, first));
        Deque<List<ModelLog>> open = new ArrayDeque<>(List.of(first));
        while (!open.isEmpty()) {
            List<ModelLog> state = open.remove();
            for (ModelLog log : state) {
                if (log.breach() != null) {
                    return new Result(before.size(), log.breach(), way(before, state));
                }
            }
            moves(state, next -> {
                next.subList(1, next.size()).sort(ORDER);
                if (before.putIfAbsent(next, state) == null) {
                    open.add(next);
                }
            });
        }
        return new Result(before.size(), null, List.of());
    }

    /** Followers have no names, so their order does not count. */
    private static final Comparator<ModelLog> ORDER = Comparator.comparingInt(ModelLog::hashCode);

    private static List<List<String>> way(Map<List<ModelLog>, List<ModelLog>> before, List<ModelLog> last) {
        List<List<String>> way = new ArrayList<>();
        for (List<ModelLog> state = last; before.get(state) != state; state = before.get(state)) {
            way.add(
                    0,
                    state.stream()
                            .map(log -> log.stored() + " " + log.settlement())
                            .toList());
        }
        return way;
    }

    private void moves(List<ModelLog> state, Consumer<List<ModelLog>> next) {
        for (int replica = 0; replica < state.size(); replica++) {
            int changed = replica;
            ModelLog log = state.get(replica);
            Consumer<ModelLog> becomes = after -> {
                List<ModelLog> all = new ArrayList<>(state);
                all.set(changed, after);
                next.accept(all);
            };
            if (replica == 0) {
                writes(log, becomes);
            } else {
                fetches(log, state.get(0), becomes);
                becomes.accept(ModelLog.EMPTY);
                next.accept(elected(state, replica));
            }
            if (log.complete()) {
                compacts(log, becomes);
                purges(log, becomes);
                state.stream().filter(source -> source != log).forEach(source -> repairs(log, source, becomes));
            }
        }
    }

    private void writes(ModelLog leader, Consumer<ModelLog> becomes) {
        if (leader.end() < records) {
            kinds.chars().forEach(kind -> becomes.accept(leader.append((char) kind, (char) kind)));
        }
    }

    /** An interrupted copy is given up (G1.37). */
    private List<ModelLog> elected(List<ModelLog> state, int replica) {
        List<ModelLog> all = new ArrayList<>(state);
        all.add(0, all.remove(replica));
        all.replaceAll(log -> log.complete() ? log : cut(log, log.end()));
        return all;
    }

    private ModelLog cut(ModelLog log, int target) {
        int end = target < log.copyTo() ? Math.min(target, log.copyFrom()) : target;
        if (end < log.cleanedTo() && without != Without.STARTING_OVER_AT_A_CUT) {
            return ModelLog.EMPTY;
        }
        return log.cut(end)
                .reset(Math.min(end, log.cleanedTo()))
                .with(log.settlement().cutAt(end));
    }

    private static int common(ModelLog one, ModelLog other) {
        int end = 0;
        while (end < Math.min(one.end(), other.end())
                && one.written().charAt(end) == other.written().charAt(end)) {
            end++;
        }
        return end;
    }

    private void fetches(ModelLog log, ModelLog leader, Consumer<ModelLog> becomes) {
        int end = log.end();
        if (common(log, leader) < end) {
            becomes.accept(cut(log, common(log, leader)));
        } else if (end < leader.end()) {
            Settlement settlement = log.settlement().copying(leader.settlement(), 0, end);
            if (settlement == null && without != Without.STARTING_OVER) {
                becomes.accept(ModelLog.EMPTY);
                return;
            } else if (settlement == null) {
                settlement = log.settlement();
            }
            ModelLog copying = without == Without.COMPLETENESS_OF_A_COPY ? log : log.copies(leader.completeFrom());
            becomes.accept(copying.with(settlement)
                    .append(leader.written().charAt(end), leader.stored().charAt(end)));
        }
    }

    /** A round up to any offset changes one batch at a time, and settles the log if none is left to change. */
    private void compacts(ModelLog log, Consumer<ModelLog> becomes) {
        for (int end = 1; end <= log.stableEnd(); end++) {
            int offset = 0;
            while (offset < end && compacted(log, offset, end) == log.stored().charAt(offset)) {
                offset++;
            }
            int lastOpen = log.stored().lastIndexOf('t', end - 1);
            boolean inTransaction = lastOpen >= 0 && ModelLog.markerOf(log.stored(), lastOpen) >= end;
            ModelLog cleaned = log.cleans(inTransaction ? log.end() : end);
            becomes.accept(
                    offset < end
                            ? cleaned.replace(offset, compacted(log, offset, end))
                            : cleaned.with(log.settlement().afterRound(end)));
        }
    }

    /** Only keys from the settled offset on are marked. */
    private char compacted(ModelLog log, int offset, int end) {
        String stored = log.stored();
        char batch = stored.charAt(offset);
        if (!ModelLog.counts(stored, offset)) {
            return batch == 't' && ModelLog.markerOf(stored, offset) >= 0 ? 'h' : batch;
        }
        int firstMarked = (int) Math.max(offset + 1, log.settlement().settledTo());
        if (IntStream.range(firstMarked, end).anyMatch(later -> ModelLog.counts(stored, later))) {
            return '.';
        }
        return batch == 't' && without != Without.CLEARING_THE_FLAG ? 'v' : batch;
    }

    private void purges(ModelLog log, Consumer<ModelLog> becomes) {
        Settlement settlement = log.settlement();
        long to = without == Without.OWN_SETTLED_OFFSET ? log.end() : settlement.removableTo(Long.MAX_VALUE);
        for (int offset = 0; offset < to; offset++) {
            if ("dhac".indexOf(log.stored().charAt(offset)) >= 0) {
                becomes.accept(log.replace(offset, '.').with(settlement.and(Settlement.purged(offset + 1))));
            }
        }
    }

    /** The source has the same history as far as it has compacted (G3.5). */
    private void repairs(ModelLog log, ModelLog source, Consumer<ModelLog> becomes) {
        int common = common(log, source);
        for (int offset = 0; offset < common && source.completeFrom() <= common; offset++) {
            Settlement batches = source.settlement().from(offset);
            if (without == Without.LOWERING_AT_A_REPAIR) {
                batches = Settlement.purged(batches.purgedTo());
            }
            if (log.settlement().admitsInside(batches) || without == Without.REFUSING_A_REPAIR) {
                becomes.accept(log.replace(offset, source.stored().charAt(offset))
                        .cleans(offset < source.completeFrom() ? source.completeFrom() : 0)
                        .with(log.settlement().and(batches)));
            }
        }
    }
}
