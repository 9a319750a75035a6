package io.tidemark.quorum.inspect;

import io.tidemark.model.metadata.CopyState;
import io.tidemark.model.metadata.LeaderHistory;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.PartitionText;
import io.tidemark.model.metadata.RackText;
import java.util.ArrayList;
import java.util.List;

/** Puts the change of a partition into words, as the second half of a sentence. */
final class PartitionWords {
    private final PartitionState before;
    private final PartitionState after;
    private final List<String> words = new ArrayList<>();

    private PartitionWords(PartitionState before, PartitionState after) {
        this.before = before;
        this.after = after;
    }

    /** Lists the changes, separated by commas. Neither state is null. */
    static String change(PartitionState before, PartitionState after) {
        PartitionWords words = new PartitionWords(before, after);
        words.leader();
        words.list("ISR", before.isr(), after.isr());
        words.list("ELR", before.elr(), after.elr());
        words.list("last known leader", before.lastKnownElr(), after.lastKnownElr());
        words.list("replicas", before.replicas(), after.replicas());
        words.list("adding", before.adding(), after.adding());
        words.list("removing", before.removing(), after.removing());
        words.rest();
        return String.join(", ", words.words);
    }

    /** Like {@link #change}, but only leader, ISR and replicas, unless nothing of these changed. */
    static String brief(PartitionState before, PartitionState after) {
        PartitionWords words = new PartitionWords(before, after);
        words.list("leader", PartitionText.leader(before), PartitionText.leader(after));
        words.basis();
        words.list("ISR", before.isr(), after.isr());
        words.list("replicas", before.replicas(), after.replicas());
        words.list("adding", before.adding(), after.adding());
        words.list("removing", before.removing(), after.removing());
        words.waiver();
        return words.words.isEmpty() ? change(before, after) : String.join(", ", words.words);
    }

    private void leader() {
        String epoch = ", leader epoch " + before.leaderEpoch() + " -> " + after.leaderEpoch();
        if (before.leader() != after.leader()) {
            words.add("leader " + PartitionText.leader(before) + " -> " + PartitionText.leader(after) + epoch);
        } else if (before.leaderEpoch() != after.leaderEpoch()) {
            words.add("leader " + PartitionText.leader(after) + " again" + epoch);
        }
        basis();
    }

    /** Names the elections in which a broker from outside the ISR and the ELR may win. */
    private void basis() {
        LeaderHistory.Election longerLog =
                new LeaderHistory.Election(after.leaderEpoch(), after.leader(), LeaderHistory.Basis.LONGER_LOG);
        if (before.leaderEpoch() != after.leaderEpoch()
                && after.history().elections().contains(longerLog)) {
            words.add("the longer log leads");
        }
        if (after.recovering() && !before.recovering()) {
            long truncateAt = after.copy().cutAt();
            words.add(
                    truncateAt == CopyState.NO_TRUNCATION
                            ? "an unclean election: records may be lost"
                            : "cut back to offset " + truncateAt);
        }
    }

    private void list(String what, Object left, Object right) {
        if (!left.equals(right)) {
            words.add(what + " " + left + " -> " + right);
        }
    }

    private void waiver() {
        if (after.racks().waived() && after.racks().waivedTo() != before.racks().waivedTo()) {
            words.add(RackText.waiver(after) + " from now on");
        } else if (before.racks().waived() && !after.racks().waived()) {
            words.add("the waiver ends");
        }
    }

    private void rest() {
        waiver();
        list("min racks", before.racks().wanted(), after.racks().wanted());
        list(
                "mode",
                MirrorWords.word(before.copy().mode()),
                MirrorWords.word(after.copy().mode()));
        if (before.recovering() && !after.recovering()) {
            words.add("recovered");
        }
        if (before.minIsr() != after.minIsr()) {
            words.add("min ISR " + before.minIsr() + " -> " + after.minIsr());
        }
        if (!before.floor().equals(after.floor())) {
            words.add("floor " + PartitionText.floor(before.floor()) + " -> " + PartitionText.floor(after.floor()));
        }
        if (!before.unproven().equals(after.unproven())) {
            words.add("possibly without all records that consumers could read: "
                    + after.unproven().stream().map(report -> report.brokerId()).toList());
        }
        if (before.partitionEpoch() != after.partitionEpoch()) {
            words.add("partition epoch " + before.partitionEpoch() + " -> " + after.partitionEpoch());
        }
    }
}
