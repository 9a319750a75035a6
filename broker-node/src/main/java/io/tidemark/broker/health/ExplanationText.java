package io.tidemark.broker.health;

import io.tidemark.broker.core.replica.Explanation;
import io.tidemark.model.OffsetRange;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.Absences;
import io.tidemark.model.metadata.ClientImpact;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.PartitionText;
import io.tidemark.model.metadata.RackRule;
import io.tidemark.model.metadata.RackText;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/** Explains the state of a partition in sentences (B11). */
final class ExplanationText {
    private ExplanationText() {}

    /** Returns complete lines. */
    static String of(String name, int broker, Standing standing, Absences absences) {
        StringBuilder text = new StringBuilder();
        text.append(name).append(" on broker ").append(broker).append(": ").append(head(standing));
        if (standing.outOfService() != null) {
            text.append("\n  out of service until this broker is restarted: ").append(standing.outOfService());
        } else if (standing.paused()) {
            text.append("\n  waiting for its disk");
        }
        Explanation why = standing.explanation();
        if (why != null && why.damage() != null) {
            line(text, damage(name, why.damage()));
        }
        if (why != null && standing.outOfService() == null) {
            if (why.leadership() != null) {
                storage(standing, text);
                leadership(why, absences, text);
            } else if (why.followership() != null) {
                followership(why, text);
            } else if (why.state() != null) {
                line(text, PartitionText.of(why.state()));
                impact(why.state(), absences, text);
            }
        }
        ScrubText.lines(standing.scrub()).forEach(words -> line(text, words));
        if (standing.compaction() != null) {
            CompactionText.lines(standing).forEach(words -> line(text, words));
        }
        return text.append('\n').toString();
    }

    private static void storage(Standing standing, StringBuilder text) {
        if (standing.lacksRoom()) {
            line(
                    text,
                    "refuses records from clients: its disk has less than the reserve free (log.dir.reserve.bytes);"
                            + " health names the largest topics");
        }
        if (standing.heldBy() != null) {
            line(
                    text,
                    "retention.ms deletes nothing: held by a record dated "
                            + Instant.ofEpochMilli(standing.heldBy().timestamp()) + " at offset "
                            + standing.heldBy().offset());
        }
    }

    /** Names the damaged offsets, the state of their repair, and the remedy for the operator. */
    static String damage(String name, Explanation.Damage damage) {
        String what = damage.ranges().stream().map(OffsetRange::toString).collect(Collectors.joining(", "))
                + " cannot be read from this broker's disk: ";
        return what
                + switch (damage.repair()) {
                    case REPAIRING -> "this broker is copying them from another replica";
                    case NONE, ASKING -> "checking whether another in-sync replica has them";
                    case KEPT ->
                        "no other in-sync replica is known to have them, or the cluster still needs this one."
                                + " Consumers that read these offsets get CORRUPT_MESSAGE; all others are served."
                                + " Bring the other replicas in sync; docs/operating/storage.md explains what to do if there"
                                + " are none";
                    case LEAVING ->
                        "broker " + damage.other()
                                + " has them, and this broker copies the log from the leader again. It keeps the"
                                + " damaged log as "
                                + name + ".ID-damaged";
                };
    }

    private static String head(Standing standing) {
        Explanation why = standing.explanation();
        if (why == null) {
            return standing.outOfService() == null ? "opening its log" : "failed";
        }
        String log =
                String.format("; log %d to %d, high watermark %d", why.logStart(), why.logEnd(), why.highWatermark());
        if (standing.outOfService() != null) {
            return "failed" + log;
        }
        PartitionState state = why.state();
        if (state == null) {
            return "no metadata yet" + log;
        }
        if (why.leadership() != null) {
            return "leads" + log;
        } else if (why.followership() != null) {
            return "follows broker " + why.followership().leader() + log;
        } else if (state.leader() == why.broker()) {
            return "is elected, and must first cut its log or read the manifest of the cold tier" + log;
        }
        return "no leader" + log;
    }

    private static void impact(PartitionState state, Absences absences, StringBuilder text) {
        ClientImpact.of(state, absences).ifPresent(impact -> line(text, impact.words()));
        if (state.racks().waived()) {
            line(text, RackText.waiver(state, absences) + ": " + RackText.risk(state));
        }
    }

    /** Names each missing rack whose live brokers reach the controllers, but not this leader. No waiver ends that (RK5). */
    static List<String> blockedLinks(Explanation why, Absences absences) {
        RackRule rule = why.state().racks();
        Set<Explanation.Absence> unheard =
                Set.of(Explanation.Absence.SILENT, Explanation.Absence.NEVER_FETCHED, Explanation.Absence.DISCONNECTED);
        List<String> lines = new ArrayList<>();
        for (String rack : why.state().lacksRacks() ? RackText.missing(why.state()) : List.<String>of()) {
            List<Explanation.Follower> live = why.leadership().followers().stream()
                    .filter(one -> rack.equals(rule.racks().get(one.broker())) && !absences.isAbsent(one.broker()))
                    .toList();
            if (!live.isEmpty() && live.stream().allMatch(one -> unheard.contains(one.absence()))) {
                lines.add("the brokers in " + rack + " reach the controllers, but not this leader: check the link from "
                        + rack + " to " + RackText.names(rule.racksOf(List.of(why.broker())))
                        + ", or stop them to allow a waiver");
            }
        }
        return lines;
    }

    // ---- leader ----

    private static void leadership(Explanation why, Absences absences, StringBuilder text) {
        Explanation.Leadership leadership = why.leadership();
        line(text, PartitionText.of(why.state()));
        impact(why.state(), absences, text);
        line(text, mark(why, leadership));
        blockedLinks(why, absences).forEach(words -> line(text, words));
        if (!leadership.servesClients()) {
            line(
                    text,
                    "serves only produce requests with acks=all: no controller answered for the length of the lease,"
                            + " and not all in-sync replicas fetch");
        }
        for (Explanation.Follower follower : leadership.followers()) {
            line(text, follower(why, follower, absences));
        }
        leadership.slow().forEach(slow -> line(text, slow(slow)));
        line(text, leadership.pending() == null ? "no change is pending" : pending(leadership.pending()));
        if (leadership.refusal() != null) {
            Explanation.Refusal refusal = leadership.refusal();
            line(
                    text,
                    String.format(
                            "last refused: the ISR %s, %s ago, %s (reason for the change: %s)",
                            refusal.proposed(), time(refusal.agoMs()), refusal.error(), refusal.reason()));
        }
    }

    static String mark(Explanation why, Explanation.Leadership leadership) {
        Explanation.Mark mark = leadership.mark();
        String where = "high watermark " + why.highWatermark();
        if (mark.hold() == Explanation.Hold.NOTHING) {
            return where + ": all written records are below it";
        }
        String stands = where + " (" + (why.logEnd() - why.highWatermark()) + " records above it) has not moved for "
                + time(mark.standsForMs()) + ": ";
        return switch (mark.hold()) {
            case BELOW_MIN_ISR ->
                stands + "the ISR " + leadership.committedIsr() + " is "
                        + (leadership.committedIsr().size() < why.state().minIsr()
                                ? "smaller than the min ISR of " + why.state().minIsr()
                                : RackText.lack(why.state()));
            case REPORTED ->
                stands
                        + "the leader reported it to the controllers, so it can rise only after the next partition"
                        + " epoch";
            case SECOND_REPLICA ->
                stands
                        + "the whole ISR was lost, so the leader waits for a second replica to compare their logs, for replica.lag.time.max.ms at most";
            case LONGER_LOG ->
                stands + "a replica has returned with a longer log, and leads as soon as its broker is unfenced";
            default -> stands + "held back by " + holders(leadership);
        };
    }

    private static String holders(Explanation.Leadership leadership) {
        if (leadership.mark().holders().isEmpty()) {
            return "no replica any more; it rises with the next event";
        }
        return leadership.followers().stream()
                .filter(follower -> leadership.mark().holders().contains(follower.broker()))
                .map(follower -> "replica " + follower.broker() + " ("
                        + (follower.inIsr() ? "a member of the ISR" : "joining the ISR")
                        + (follower.end() < 0 ? ", which has not fetched yet)" : ", at " + follower.end() + ")"))
                .collect(Collectors.joining(" and "));
    }

    /** Describes a follower that is in the ISR. */
    static String member(Explanation why, Explanation.Follower follower) {
        return follower(why, follower, "in the ISR");
    }

    static String follower(Explanation why, Explanation.Follower follower, Absences absences) {
        if (follower.inIsr()) {
            return member(why, follower);
        }
        boolean added = why.state().adding().contains(follower.broker());
        return follower(
                why,
                follower,
                (added ? "being added, not in the ISR yet: " : "not in the ISR, ") + absence(why, follower, absences));
    }

    private static String follower(Explanation why, Explanation.Follower follower, String membership) {
        StringBuilder text = new StringBuilder("replica " + follower.broker() + ": " + membership);
        if (follower.end() >= 0) {
            long behind = why.logEnd() - follower.end();
            text.append("; at ").append(follower.end());
            text.append(behind <= 0 ? ", at the end" : ", " + behind + " behind");
        }
        if (follower.heardAgoMs() >= 0) {
            text.append(", last fetched ").append(time(follower.heardAgoMs())).append(" ago");
        }
        if (follower.leavesInMs() != Long.MAX_VALUE) {
            if (follower.caughtUpAgoMs() >= 0) {
                text.append(", last caught up ")
                        .append(time(follower.caughtUpAgoMs()))
                        .append(" ago");
            }
            text.append(
                    follower.leavesInMs() >= 0
                            ? "; leaves the ISR in " + time(follower.leavesInMs()) + " unless it catches up"
                            : "; over the lag limit");
        }
        return text.toString();
    }

    private static String notActive(int broker, PartitionId id, Absences absences) {
        if (absences.isAbsent(broker)) {
            return "its broker " + absences.state(broker);
        } else if (!absences.withoutDisk(List.of(broker), id).isEmpty()) {
            return "its disk is offline";
        }
        // The image can be newer than what the leader has acted on.
        return "its broker was fenced until a moment ago";
    }

    private static String absence(Explanation why, Explanation.Follower follower, Absences absences) {
        return switch (follower.absence()) {
            case SLOW -> "it is slow";
            case DISCONNECTED -> "it has lost its connection to the leader; check that its broker runs";
            case NOT_REGISTERED -> "its broker is not registered";
            case NOT_ACTIVE -> notActive(follower.broker(), why.state().id(), absences);
            case NEVER_FETCHED -> "it has not fetched since this broker became the leader";
            case OLD_INCARNATION -> "it has not fetched since its broker restarted";
            case SILENT -> "it has not fetched within the lag limit";
            case BELOW_MARK -> "it has not reached the high watermark " + why.highWatermark();
            case BELOW_EPOCH_START ->
                "it has not reached " + why.leadership().epochStart() + ", where this leader epoch starts";
            case ON_TRIAL -> "the balancer moves the partition here; it joins once it has kept up for 5 to 15 s";
            case KEEPS_DELETED ->
                "it has not stored the new log start offset yet, after records were deleted by request";
            case REFUSED -> "the controllers refused it; next attempt in " + time(follower.retryInMs());
            case JOINING -> "the change that adds it to the ISR is pending";
            case OTHER_CHANGE_FIRST -> "another change of the ISR must finish first";
            case ABOUT_TO_JOIN -> "it has caught up and is about to join the ISR";
            case NONE -> "";
        };
    }

    static String slow(Explanation.Slow slow) {
        String when = slow.probationMs() == 0
                ? "as soon as it has caught up"
                : "after keeping up for " + time(slow.probationMs()) + " (" + time(slow.keptUpMs()) + " so far)";
        return "broker " + slow.broker() + " has been slow for " + time(slow.ageMs()) + ": " + slow.reason()
                + "; it returns to the ISR " + when
                + ". If it reports no slow disk, no lack of memory and no pauses, check its network and its load";
    }

    static String pending(Explanation.Pending pending) {
        String what = switch (pending.change()) {
            case EXPAND -> "changing the ISR to " + pending.proposed() + ", adding " + pending.brokers();
            case SHRINK -> "changing the ISR to " + pending.proposed() + ", removing " + pending.brokers();
            case HAND_OVER -> "asking for another leader";
            case REPORT -> "reporting the high watermark to the controllers";
            case CANCEL ->
                "cancelling a refused change"
                        + (pending.brokers().isEmpty()
                                ? ""
                                : ", " + pending.brokers() + " counts as in sync until then");
        };
        String stage = pending.accepted()
                ? "accepted, waiting for this broker's metadata"
                : pending.resendInMs() >= 0 ? "next attempt in " + time(pending.resendInMs()) : "sent, no answer yet";
        return "pending for " + time(pending.ageMs()) + ": " + what + "; " + stage
                + (pending.unknownAttempt() ? ", no answer to an earlier attempt" : "")
                + " (reason: " + pending.reason() + ")";
    }

    // ---- follower ----

    private static void followership(Explanation why, StringBuilder text) {
        Explanation.Followership follower = why.followership();
        String doing = switch (follower.activity()) {
            case FETCHING -> "fetches from offset " + follower.fetchOffset();
            case TRUNCATING -> "is truncating its log to match the leader's";
            case ASKING -> "is asking the leader where its log starts and ends";
            case DELAYED -> "fetches again from " + follower.fetchOffset() + " in " + time(follower.delayedForMs());
        };
        if (follower.lastError() != ErrorCode.NONE) {
            doing += ", the last answer was " + follower.lastError();
        }
        line(text, doing);
        if (follower.toldAgoMs() < 0) {
            line(text, "the leader has not answered a fetch yet");
        } else {
            long lag = Math.max(0, follower.leaderMark() - why.logEnd());
            line(
                    text,
                    "the leader's high watermark was " + follower.leaderMark() + ", " + time(follower.toldAgoMs())
                            + " ago; "
                            + (lag == 0
                                    ? "this replica has all records below it"
                                    : lag + " records below it are missing here"));
        }
        line(text, "metadata of this broker: " + PartitionText.of(why.state()));
    }

    private static void line(StringBuilder text, String line) {
        text.append("\n  ").append(line);
    }

    /** {@code 850 ms}, {@code 4.2 s}, {@code 3 min}. */
    static String time(long ms) {
        if (ms < 1_000) {
            return ms + " ms";
        }
        return ms < 120_000 ? String.format(Locale.ROOT, "%.1f s", ms / 1000.0) : ms / 60_000 + " min";
    }
}
