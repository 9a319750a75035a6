package io.tidemark.quorum.core;

import io.tidemark.model.MonoTime;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.RackSettings;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/**
 * Notes the racks of the controllers, and keeps the active controller in a rack with brokers (RK7). A controller in a
 * third place would hear both sites while they are cut apart, and so would fence neither. An instance remembers the last
 * hand-over of this controller. Not thread-safe. Times are monotonic.
 */
public final class ControllerRacks {
    /** The least time between two hand-overs, so that one that keeps failing costs few elections; milliseconds. */
    static final long PAUSE_MS = 60_000;

    /**
     * How long a hand-over waits while the controller of a site with live brokers is silent; milliseconds. If that site is
     * lost, its brokers are fenced meanwhile. A hand-over would begin their sessions anew.
     */
    static final long PATIENCE_MS = 4_000;

    private static final int LONGEST_RACK = 1_000;

    /** Null before the first hand-over. */
    private MonoTime handedOver;
    /** Since when the hand-over has waited for a silent controller; null if it does not wait. */
    private MonoTime waiting;

    /** True if the controller has to report that rack, because the image has another. */
    public static boolean isNews(ClusterImage image, int controller, String rack) {
        return !image.controllerRacks().getOrElse(controller, "").equals(rack);
    }

    static Decision decide(ClusterImage image, QuorumCommand.PlaceController command) {
        int id = command.controllerId();
        MetadataEntry.Cause cause = Causes.controller(
                "PlaceController",
                "controller " + id + (command.rack().isEmpty() ? " has no rack" : " reports its rack"));
        if (id < 0 || command.rack().length() > LONGEST_RACK) {
            String message =
                    "a controller has an id of 0 or more, and a rack of at most " + LONGEST_RACK + " characters";
            return Decision.refused(ErrorCode.INVALID_REQUEST, message, cause);
        }
        return Decision.of(
                isNews(image, id, command.rack())
                        ? List.of(new MetadataRecord.ControllerPlaced(id, command.rack()))
                        : List.of(),
                new QuorumReply.Done(),
                cause);
    }

    /**
     * Returns the controller to which the active one should hand over now, if there is one.
     *
     * @param rack of the active controller
     * @param able supplies the other controllers that are live and have the log
     */
    public OptionalInt successor(ClusterImage image, String rack, Supplier<List<Integer>> able, MonoTime now) {
        if (rack.isEmpty()
                || handedOver != null && now.since(handedOver) < PAUSE_MS
                || image.racks().names().contains(image.racks().spelled(rack))
                || !RackSettings.areUsed(image)) {
            return OptionalInt.empty();
        }
        List<String> preferred = RackSettings.preferred(image, "");
        ToIntFunction<Integer> rank = id -> RackSettings.rank(preferred, image.rackOfController(id));
        List<Integer> live = able.get();
        List<Integer> candidates = Stream.concat(live.stream(), image.controllerRacks().keySet().stream())
                .filter(id -> hasActiveBroker(image, image.rackOfController(id)))
                .sorted(Comparator.comparingInt(rank).thenComparing(Comparator.naturalOrder()))
                .toList();
        Integer successor =
                candidates.stream().filter(live::contains).findFirst().orElse(null);
        // With one live site there is no cut to decide, and a hand-over would begin the wait for a waiver anew.
        long liveSites = image.racks().names().stream()
                .filter(site -> hasActiveBroker(image, site))
                .count();
        if (successor == null || liveSites < 2) {
            waiting = null;
            return OptionalInt.empty();
        }
        waiting = waiting == null ? now : waiting;
        if (!live.containsAll(candidates) && now.since(waiting) < PATIENCE_MS) {
            return OptionalInt.empty();
        }
        waiting = null;
        handedOver = now;
        return OptionalInt.of(successor);
    }

    private static boolean hasActiveBroker(ClusterImage image, String rack) {
        return !rack.isEmpty()
                && image.brokers().values().stream()
                        .anyMatch(broker -> broker.active()
                                && image.racks().named(broker.id()).equals(rack));
    }
}
