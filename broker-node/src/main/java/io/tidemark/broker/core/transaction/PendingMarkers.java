package io.tidemark.broker.core.transaction;

import io.tidemark.model.metadata.ErrorCode;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Sends the markers of decided transactions until each partition has replicated its own or is deleted (T0.4, T2.15). A
 * partition without a leader waits for one. Times are monotonic milliseconds.
 */
final class PendingMarkers {
    private static final long NEVER = Long.MAX_VALUE;
    private static final int FIRST_PAUSE_MS = 50;
    private static final int LONGEST_PAUSE_MS = 1_000;

    private record Ending(String id, Marker marker, Map<TransactionPartition, Delivery> deliveries) {}

    private static final class Delivery {
        /** The leader of the last attempt; null before the first. */
        private Leaders.Leader leader;

        private long retryAtMs = NEVER;
        private int pauseMs = FIRST_PAUSE_MS;
        private ErrorCode lastError = ErrorCode.NONE;
    }

    private final Map<String, Ending> endings = new LinkedHashMap<>();

    /** A lower bound of the times of all retries. */
    private long earliestMs = NEVER;

    /** Sends the markers of a replicated Prepare record. Returns true if no partition needs one. */
    boolean start(StateRecord decision, int coordinatorEpoch, Leaders leaders, List<CoordinatorEffect> effects) {
        Transaction decided = decision.transaction();
        Marker marker = new Marker(
                decided.producer(),
                decided.state().commits(),
                coordinatorEpoch,
                decided.newClient(),
                decision.offset());
        Ending ending = new Ending(decision.id(), marker, new LinkedHashMap<>());
        decided.partitions().forEach(partition -> ending.deliveries().put(partition, new Delivery()));
        if (sendDue(ending, leaders, Long.MIN_VALUE, effects)) {
            return true;
        }
        endings.put(decision.id(), ending);
        return false;
    }

    /** Sends the markers whose pause is over or whose leader has changed. Returns the ids that need no more markers. */
    List<String> sendDue(Leaders leaders, long nowMs, List<CoordinatorEffect> effects) {
        earliestMs = NEVER;
        List<String> done = new ArrayList<>();
        for (Ending ending : endings.values()) {
            if (sendDue(ending, leaders, nowMs, effects)) {
                done.add(ending.id());
            }
        }
        done.forEach(endings::remove);
        return done;
    }

    private boolean sendDue(Ending ending, Leaders leaders, long nowMs, List<CoordinatorEffect> effects) {
        Iterator<Map.Entry<TransactionPartition, Delivery>> entries =
                ending.deliveries().entrySet().iterator();
        while (entries.hasNext()) {
            Map.Entry<TransactionPartition, Delivery> entry = entries.next();
            Delivery delivery = entry.getValue();
            Leaders.Leader leader = leaders.of(entry.getKey().id());
            if (leader == null) {
                entries.remove();
            } else if (!leader.equals(delivery.leader) || delivery.retryAtMs <= nowMs) {
                delivery.pauseMs = leader.equals(delivery.leader) ? delivery.pauseMs : FIRST_PAUSE_MS;
                delivery.leader = leader;
                delivery.retryAtMs = NEVER;
                if (leader.broker() >= 0) {
                    effects.add(new CoordinatorEffect.SendMarker(
                            ending.id(), entry.getKey(), leader, ending.marker(), delivery.pauseMs > FIRST_PAUSE_MS));
                }
            } else {
                earliestMs = Math.min(earliestMs, delivery.retryAtMs);
            }
        }
        return ending.deliveries().isEmpty();
    }

    /** Returns true if this was the last marker of its transaction. */
    boolean answered(CoordinatorEffect.SendMarker sent, ErrorCode error, long nowMs) {
        Ending ending = endings.get(sent.id());
        Delivery delivery = ending == null || !ending.marker().equals(sent.marker())
                ? null
                : ending.deliveries().get(sent.partition());
        // Only the leader of the last attempt counts. Until it has the marker, it cannot tell that attempt from the
        // marker of an old client's next transaction (T0.6).
        if (delivery == null || !sent.leader().equals(delivery.leader)) {
            return false;
        }
        if (error == ErrorCode.NONE) {
            ending.deliveries().remove(sent.partition());
            return ending.deliveries().isEmpty() && endings.remove(sent.id()) != null;
        }
        delivery.lastError = error;
        delivery.retryAtMs = nowMs + delivery.pauseMs;
        delivery.pauseMs = Math.min(2 * delivery.pauseMs, LONGEST_PAUSE_MS);
        earliestMs = Math.min(earliestMs, delivery.retryAtMs);
        return false;
    }

    long nextDeadlineMs() {
        return earliestMs;
    }

    /** Returns the partitions that still lack the marker of this id; none before the first is sent. */
    List<MissingMarker> missing(String id) {
        List<MissingMarker> missing = new ArrayList<>();
        if (endings.containsKey(id)) {
            endings.get(id)
                    .deliveries()
                    .forEach((partition, delivery) ->
                            missing.add(new MissingMarker(partition, delivery.leader.broker(), delivery.lastError)));
        }
        return missing;
    }
}
