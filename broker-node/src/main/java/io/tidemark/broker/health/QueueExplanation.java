package io.tidemark.broker.health;

import com.google.common.collect.ImmutableMap;
import io.tidemark.broker.coordinator.share.QueueView;
import io.tidemark.broker.core.share.Run;
import io.tidemark.broker.core.share.SharedPartition;
import io.tidemark.model.Quantities;
import io.tidemark.model.codec.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;

/**
 * Explains for {@code /why}, as text or JSON, why the records of a share partition are delivered or not (Q6.3). A run
 * is a range of offsets in the same state, and a holder is a member that has acquired records.
 */
record QueueExplanation(QueueView view) {
    private static final int MOST_NAMED = 8;
    private static final int MOST_RUNS_IN_JSON = 1_000;

    /** Records fail for about two minutes before they have had this many deliveries. */
    private static final int ALARMING_DELIVERIES = 10;

    String headline() {
        return about(verdict());
    }

    private String about(String statement) {
        return "share group " + Json.of(view.group()) + ": " + statement;
    }

    /** Returns what the operator must see to; null if there is nothing. */
    String warning() {
        if (view.problem() != null) {
            return headline();
        }
        List<Run> failing = view.runs().stream().filter(Run::isPaused).toList();
        boolean crowded = view.runs().size() >= SharedPartition.MOST_RUNS / 2;
        if (failing.stream().noneMatch(run -> crowded || run.deliveries() >= ALARMING_DELIVERIES)) {
            return null;
        }
        return about("members fail again and again on "
                + Quantities.count(failing.stream().mapToLong(Run::size).sum(), "record") + " from offset "
                + failing.get(0).first() + " on"
                + (crowded
                        ? ", and new records wait once " + SharedPartition.MOST_RUNS / 2 + " separate ranges do"
                        : "")
                + "; let the members accept or reject such records, or give the group dead letters");
    }

    private String verdict() {
        if (view.problem() != null) {
            return view.problem();
        } else if (view.start() < 0) {
            return "its state is loading";
        } else if (view.available() == 0) {
            return withoutRecords();
        } else if (view.runs().size() >= SharedPartition.MOST_RUNS) {
            return "no new record is handed out, because too many from offset " + view.start() + " on are unfinished";
        } else if (view.held() >= view.lockLimit()) {
            return view.available() + " records wait, because members hold all " + view.lockLimit()
                    + " locks; they must acknowledge sooner, or the group needs a higher share.partition.max.record.locks";
        }
        return view.available() + " records wait until a member "
                + (view.waiting() == 0
                        ? "fetches; the members are busy or have stopped"
                        : "holds less than its fair share");
    }

    private String withoutRecords() {
        if (view.visibleEnd() < view.highWatermark()) {
            return "it reads with read_committed, and waits for the open transaction at offset " + view.visibleEnd();
        }
        if (view.pausing() > 0) {
            return "members have failed on " + Quantities.count(view.pausing(), "record")
                    + ", which it delivers again after a pause";
        }
        return view.held() > 0 ? "members hold all records that are left" : "it has had all records";
    }

    List<String> words() {
        List<String> lines = new ArrayList<>(List.of(headline()));
        if (view.start() >= 0) {
            lines.add("  start offset " + view.start() + "; records held: " + view.held() + "; members: "
                    + view.members() + ", waiting: " + view.waiting() + "; "
                    + (view.lastWriteAgoMs() < 0
                            ? "this leader has written no state"
                            : "state written " + ExplanationText.time(view.lastWriteAgoMs()) + " ago"));
        }
        addSome(
                lines,
                view.holders(),
                "holders",
                holder -> "member " + Json.of(holder.member()) + " (" + Json.of(holder.client()) + ") holds "
                        + holder.records() + " from offset " + holder.firstOffset() + " on, for "
                        + ExplanationText.time(holder.heldForMs()) + "; its first lock ends in "
                        + ExplanationText.time(Math.max(0, holder.lockEndsInMs())));
        addSome(
                lines,
                view.runs(),
                "runs",
                run -> "offsets " + run.first() + "-" + run.last() + ": " + state(run)
                        + (run.state().done() ? "" : ", deliveries: " + run.deliveries())
                        + (run.pauseEndMs() > view.nowMs()
                                ? ", pause ends in " + ExplanationText.time(run.pauseEndMs() - view.nowMs())
                                : "")
                        + (run.state().awaitsLetter() ? ", dead letter pending" : ""));
        return lines;
    }

    private static <T> void addSome(List<String> lines, List<T> all, String noun, Function<T, String> words) {
        all.stream().limit(MOST_NAMED).forEach(one -> lines.add("  " + words.apply(one)));
        if (all.size() > MOST_NAMED) {
            lines.add("  and " + (all.size() - MOST_NAMED) + " more " + noun);
        }
    }

    /** Acknowledged and archived neighbours are one run. */
    private static String state(Run run) {
        return run.state().done() ? "done" : run.state().name().toLowerCase(Locale.ROOT);
    }

    Map<String, Object> json() {
        return ImmutableMap.of(
                "group",
                view.group(),
                "verdict",
                verdict(),
                "startOffset",
                view.start(),
                "available",
                view.available(),
                "held",
                view.held(),
                "members",
                view.members(),
                "waiting",
                view.waiting(),
                "lastWriteAgoMs",
                view.lastWriteAgoMs(),
                "holders",
                view.holders().stream().map(QueueExplanation::json).toList(),
                "runs",
                view.runs().stream()
                        .limit(MOST_RUNS_IN_JSON)
                        .map(QueueExplanation::json)
                        .toList());
    }

    private static Map<String, Object> json(QueueView.Holder holder) {
        return ImmutableMap.of(
                "member",
                holder.member(),
                "client",
                holder.client(),
                "records",
                holder.records(),
                "firstOffset",
                holder.firstOffset(),
                "heldForMs",
                holder.heldForMs(),
                "lockEndsInMs",
                holder.lockEndsInMs());
    }

    private static Map<String, Object> json(Run run) {
        return ImmutableMap.of(
                "first", run.first(), "last", run.last(), "state", state(run), "deliveries", run.deliveries());
    }
}
