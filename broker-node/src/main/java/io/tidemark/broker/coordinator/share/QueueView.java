package io.tidemark.broker.coordinator.share;

import io.tidemark.broker.core.share.RecordState;
import io.tidemark.broker.core.share.Run;
import io.tidemark.broker.core.share.ShareLeader;
import io.tidemark.broker.core.share.ShareMemory;
import io.tidemark.broker.core.share.SharedPartition;
import io.tidemark.broker.storage.log.LogName;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * One share partition at one moment, for people and metrics (Q6.2, Q6.3).
 *
 * @param start negative until it is known and stored
 * @param visibleEnd the group may read below this offset
 * @param waiting the members that have got nothing and wait for a call
 * @param holders the one with the oldest lock first
 * @param lastWriteAgoMs -1 if this leader has not written the state
 * @param problem the reason why the state or a dead letter cannot be read or written; null if there is none
 * @param end no record from this offset on was handed out, as far as this leader knows
 * @param nowMs this moment on the monotonic clock of the locks
 */
public record QueueView(
        String group,
        LogName log,
        long start,
        long end,
        long visibleEnd,
        long highWatermark,
        int lockLimit,
        int members,
        int waiting,
        List<Run> runs,
        List<Holder> holders,
        long expiredLocks,
        long lastWriteAgoMs,
        String problem,
        long nowMs) {
    /** @param client empty if the member no longer fetches the partition */
    public record Holder(
            String member, String client, long records, long firstOffset, long heldForMs, long lockEndsInMs) {
        private Holder plus(Holder later) {
            return new Holder(
                    member,
                    client,
                    records + later.records,
                    firstOffset,
                    Math.max(heldForMs, later.heldForMs),
                    Math.min(lockEndsInMs, later.lockEndsInMs));
        }
    }

    static QueueView of(
            SharePlace place, ShareLeader leader, Map<String, MemberSlot> slots, long lastWriteMs, String problem) {
        QueueSettings settings = place.settings();
        SharedPartition core = leader.isLoaded()
                ? leader.records()
                : new SharedPartition(new ShareMemory(-1, List.of()), settings.limits());
        long nowMs = place.loop().now().ms();
        List<Run> runs = core.runs();
        return new QueueView(
                place.key().group(),
                place.partition().name(),
                core.hasStarted() ? core.start() : -1,
                core.end(),
                place.visibleEnd(settings),
                place.partition().highWatermark(),
                settings.limits().locks(),
                slots.size(),
                leader.waiting(),
                runs,
                holders(runs, slots, nowMs),
                core.expiredLocks(),
                lastWriteMs == -1 ? -1 : nowMs - lastWriteMs,
                problem,
                nowMs);
    }

    private static List<Holder> holders(List<Run> runs, Map<String, MemberSlot> slots, long nowMs) {
        Map<String, Holder> holders = new LinkedHashMap<>();
        for (Run run : runs) {
            Run.Hold hold = run.hold();
            if (hold != null) {
                MemberSlot slot = slots.get(hold.member());
                holders.merge(
                        hold.member(),
                        new Holder(
                                hold.member(),
                                slot == null ? "" : slot.owner().client(),
                                run.size(),
                                run.first(),
                                nowMs - hold.sinceMs(),
                                hold.deadlineMs() - nowMs),
                        Holder::plus);
            }
        }
        return holders.values().stream()
                .sorted(Comparator.comparingLong(Holder::heldForMs).reversed())
                .toList();
    }

    public long count(Predicate<RecordState> states) {
        return runs.stream()
                .filter(run -> states.test(run.state()))
                .mapToLong(Run::size)
                .sum();
    }

    public long held() {
        return count(RecordState.HELD::equals);
    }

    /** The records that cannot be handed out before their pause ends (Q4.19). */
    public long pausing() {
        return runs.stream()
                .filter(run -> run.pauseEndMs() > nowMs)
                .mapToLong(Run::size)
                .sum();
    }

    /** The offsets that could be handed out. */
    public long available() {
        return start < 0 ? 0 : count(RecordState.AVAILABLE::equals) - pausing() + Math.max(0, visibleEnd - end);
    }
}
