package io.tidemark.broker.health;

import io.tidemark.broker.core.replica.Explanation;
import io.tidemark.model.metadata.Absences;
import io.tidemark.model.metadata.ClientImpact;
import io.tidemark.model.metadata.PartitionState;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/**
 * Explains the state of a partition in JSON for programs; the names of the fields are stable. Ages are in milliseconds,
 * -1 for never.
 */
final class ExplanationJson {
    private ExplanationJson() {}

    static Map<String, Object> of(String topic, int partition, int broker, Standing standing, Absences absences) {
        Map<String, Object> root = new LinkedHashMap<>();
        root.put("topic", topic);
        root.put("partition", partition);
        root.put("broker", broker);
        root.put("role", standing.role());
        root.put("outOfService", standing.outOfService());
        root.put("paused", standing.paused());
        root.put("lacksRoom", standing.lacksRoom());
        root.put("compaction", CompactionText.json(standing));
        root.put(
                "stableOffsetHold",
                standing.unstable() == null ? null : standing.unstable().json());
        root.put("scrub", ScrubText.json(standing.scrub()));
        root.put(
                "heldBy",
                standing.heldBy() == null
                        ? null
                        : Map.of(
                                "offset", standing.heldBy().offset(),
                                "timestamp", standing.heldBy().timestamp()));
        Explanation why = standing.explanation();
        if (why != null) {
            root.put("metadata", why.state() == null ? null : metadata(why.state()));
            root.put("impact", why.state() == null ? null : impact(why.state(), absences));
            root.put("logStart", why.logStart());
            root.put("logEnd", why.logEnd());
            root.put("highWatermark", why.highWatermark());
            root.put("damage", why.damage() == null ? null : damage(why.damage()));
            root.put("leadership", why.leadership() == null ? null : leadership(why.leadership(), absences));
            root.put("followership", why.followership() == null ? null : followership(why.followership()));
        }
        return root;
    }

    private static Map<String, Object> damage(Explanation.Damage damage) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put(
                "ranges",
                damage.ranges().stream()
                        .map(range -> Map.of("from", range.from(), "to", range.to()))
                        .toList());
        row.put("repair", word(damage.repair()));
        row.put("other", damage.other());
        return row;
    }

    /** What clients cannot do; null if they can use the partition without restrictions. */
    private static Map<String, Object> impact(PartitionState state, Absences absences) {
        return ClientImpact.of(state, absences)
                .map(impact -> {
                    Map<String, Object> row = new LinkedHashMap<>();
                    row.put("refused", word(impact.kind()));
                    row.put("why", impact.why());
                    return row;
                })
                .orElse(null);
    }

    static Map<String, Object> metadata(PartitionState state) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("leader", state.leader());
        row.put("leaderEpoch", state.leaderEpoch());
        row.put("partitionEpoch", state.partitionEpoch());
        row.put("replicas", state.replicas());
        row.put("isr", state.isr());
        row.put("elr", state.elr());
        row.put("minIsr", state.minIsr());
        row.putAll(state.racks().json());
        return row;
    }

    private static Map<String, Object> leadership(Explanation.Leadership leadership, Absences absences) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("epochStart", leadership.epochStart());
        row.put("servesClients", leadership.servesClients());
        Map<String, Object> mark = new LinkedHashMap<>();
        mark.put("hold", word(leadership.mark().hold()));
        mark.put("standsForMs", leadership.mark().standsForMs());
        mark.put("holders", leadership.mark().holders());
        row.put("mark", mark);
        row.put(
                "followers",
                leadership.followers().stream()
                        .map(follower -> follower(follower, absences))
                        .toList());
        row.put(
                "slow",
                leadership.slow().stream()
                        .map(slow -> Map.of(
                                "broker",
                                slow.broker(),
                                "reason",
                                slow.reason(),
                                "ageMs",
                                slow.ageMs(),
                                "keptUpMs",
                                slow.keptUpMs(),
                                "probationMs",
                                slow.probationMs()))
                        .toList());
        row.put("pending", leadership.pending() == null ? null : pending(leadership.pending()));
        row.put("refusal", leadership.refusal() == null ? null : refusal(leadership.refusal()));
        return row;
    }

    private static Map<String, Object> follower(Explanation.Follower follower, Absences absences) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("broker", follower.broker());
        row.put("inIsr", follower.inIsr());
        row.put("holdsMark", follower.holdsMark());
        row.put("end", follower.end());
        row.put("caughtUpAgoMs", follower.caughtUpAgoMs());
        row.put("heardAgoMs", follower.heardAgoMs());
        row.put("absence", follower.inIsr() ? null : word(follower.absence()));
        row.put(
                "brokerState",
                absences.isAbsent(follower.broker()) ? absences.state(follower.broker()) : "is in service");
        row.put("leavesInMs", follower.leavesInMs() == Long.MAX_VALUE ? null : follower.leavesInMs());
        row.put("retryInMs", follower.retryInMs());
        return row;
    }

    private static Map<String, Object> pending(Explanation.Pending pending) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("change", word(pending.change()));
        row.put("brokers", pending.brokers());
        row.put("proposed", pending.proposed());
        row.put("reason", pending.reason());
        row.put("ageMs", pending.ageMs());
        row.put("accepted", pending.accepted());
        row.put("unknownAttempt", pending.unknownAttempt());
        row.put("resendInMs", pending.resendInMs());
        return row;
    }

    private static Map<String, Object> refusal(Explanation.Refusal refusal) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("error", refusal.error().name());
        row.put("proposed", refusal.proposed());
        row.put("reason", refusal.reason());
        row.put("agoMs", refusal.agoMs());
        return row;
    }

    private static Map<String, Object> followership(Explanation.Followership followership) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("leader", followership.leader());
        row.put("activity", word(followership.activity()));
        row.put("fetchOffset", followership.fetchOffset());
        row.put("delayedForMs", followership.delayedForMs());
        row.put("lastError", followership.lastError().name());
        row.put("leaderMark", followership.leaderMark());
        row.put("toldAgoMs", followership.toldAgoMs());
        return row;
    }

    /** {@code BELOW_MIN_ISR} as {@code below-min-isr}. */
    static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    static Map<String, Object> notHosted(String topic, int partition, int broker, PartitionState state) {
        Map<String, Object> root = new LinkedHashMap<>();
        root.put("topic", topic);
        root.put("partition", partition);
        root.put("broker", broker);
        root.put("role", "none");
        root.put("metadata", metadata(state));
        return root;
    }

    static Map<String, Object> unknown(String topic, int partition, int broker) {
        Map<String, Object> root = new LinkedHashMap<>();
        root.put("topic", topic);
        root.put("partition", partition);
        root.put("broker", broker);
        root.put("role", "unknown");
        return root;
    }
}
