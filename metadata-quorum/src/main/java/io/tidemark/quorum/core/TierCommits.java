package io.tidemark.quorum.core;

import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.CopyState;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.MetadataEntry.Cause;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumCommand.AdoptPointers;
import io.tidemark.model.metadata.QuorumCommand.Adoption;
import io.tidemark.model.metadata.QuorumCommand.BrokerRef;
import io.tidemark.model.metadata.QuorumCommand.CommitPointers;
import io.tidemark.model.metadata.QuorumCommand.PointerCommit;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.QuorumReply.Rows.Row;
import io.tidemark.model.metadata.TierPointer;
import io.tidemark.model.metadata.Tiering;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * Decides the commands of the cold tier. The store has no conditional write, so this is the only place that fences a
 * former leader: its commit is refused, and no pointer ever leads to its uploads (H7). Lives for one command.
 */
final class TierCommits {
    private final ClusterImage image;
    private final List<MetadataRecord> records = new ArrayList<>();
    private final Set<PartitionId> named = new HashSet<>();

    private TierCommits(ClusterImage image) {
        this.image = image;
    }

    static Decision decide(ClusterImage image, QuorumCommand.OfTier command) {
        BrokerRef sender = new BrokerRef(command.brokerId(), command.brokerEpoch());
        Cause cause = Causes.broker(command.getClass().getSimpleName(), sender, "");
        BrokerState broker = image.broker(command.brokerId());
        if (broker == null || broker.epoch() != command.brokerEpoch()) {
            return Decision.refused(ErrorCode.STALE_BROKER_EPOCH, Causes.stale(sender, broker), cause);
        }
        TierCommits commits = new TierCommits(image);
        if (command instanceof CommitPointers commit) {
            return commits.rows(commit.partitions(), row -> commits.commit(broker.id(), row), cause);
        } else if (command instanceof QuorumCommand.SetStoreId set) {
            Problem problem = commits.useStore(set.storeId());
            if (problem != null) {
                return Decision.refused(problem.error(), problem.message(), cause);
            }
        } else if (command instanceof QuorumCommand.ForgetErased forget) {
            forget.topics().stream()
                    .distinct()
                    .filter(image.tier().erased()::containsKey)
                    .limit(CommitPointers.MAX_ROWS)
                    .forEach(topic -> commits.records.add(new MetadataRecord.ErasureForgotten(topic)));
        }
        return Decision.of(commits.records, new QuorumReply.Done(), cause);
    }

    static Decision decide(ClusterImage image, AdoptPointers command) {
        Cause cause = Causes.client("AdoptPointers", command.client());
        TierCommits commits = new TierCommits(image);
        Problem problem = commits.useStore(command.storeId());
        return problem != null
                ? Decision.refused(problem.error(), problem.message(), cause)
                : commits.rows(command.partitions(), commits::adopt, cause);
    }

    private <T> Decision rows(List<T> rows, Function<T, Problem> decider, Cause cause) {
        if (rows.size() > CommitPointers.MAX_ROWS) {
            return Decision.refused(
                    ErrorCode.INVALID_REQUEST,
                    "a command can have at most " + CommitPointers.MAX_ROWS + " pointers",
                    cause);
        }
        List<Row> results = new ArrayList<>();
        for (T row : rows) {
            Problem problem = decider.apply(row);
            results.add(problem == null ? Row.DONE : new Row(problem.error(), problem.message()));
        }
        return Decision.of(records, new QuorumReply.Rows(results), cause);
    }

    /** Records the id by which brokers recognize the store. The first id stays for the life of the cluster (H5). */
    private Problem useStore(String id) {
        String known = image.tier().storeId();
        if (id.isEmpty() || id.length() > TierPointer.MAX_NAME) {
            return invalid("the id of a store has 1 to " + TierPointer.MAX_NAME + " characters");
        } else if (known.isEmpty()) {
            records.add(new MetadataRecord.StoreIdSet(id));
        } else if (!known.equals(id)) {
            return invalid("the cluster uses the store with the id " + known + "; check remote.log.storage.url");
        }
        return null;
    }

    private Problem commit(int broker, PointerCommit commit) {
        PartitionState state = image.partition(commit.id());
        TierPointer before = image.tier().pointer(commit.id());
        if (state != null && (state.leader() != broker || state.leaderEpoch() != commit.leaderEpoch())) {
            return new Problem(ErrorCode.FENCED_LEADER_EPOCH, "the leader epoch is " + state.leaderEpoch());
        }
        if (state != null && commit.pointer().number() != before.number() + 1) {
            return outdated(before);
        }
        return replace(state, before, commit.pointer());
    }

    /**
     * Replaces a partition's pointer for {@code tidemark tier}, and begins a leader epoch. That makes the leader
     * compare its log with the adopted records (H8, H15).
     */
    private Problem adopt(Adoption adoption) {
        PartitionState state = image.partition(adoption.id());
        TierPointer before = image.tier().pointer(adoption.id());
        if (before.number() != adoption.expectedNumber() || adoption.pointer().number() <= before.number()) {
            return outdated(before);
        }
        Problem problem = replace(state, before, adoption.pointer());
        if (problem == null) {
            records.add(new MetadataRecord.TierAdopted(state.id()));
        }
        return problem;
    }

    private Problem replace(PartitionState state, TierPointer before, TierPointer after) {
        if (state == null) {
            return new Problem(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "the partition does not exist");
        }
        boolean tiered =
                Tiering.covers(image, image.anyTopic(state.id().topicId()).name());
        if (!tiered && (before.number() == 0 || !after.equals(before.emptied()))) {
            return new Problem(ErrorCode.INVALID_CONFIG, "the topic needs " + Tiering.ENABLE + "=true");
        } else if (!wellFormed(after)) {
            return invalid("the offsets, the size and the manifest of the pointer contradict each other");
        } else if (after.remoteStart() < before.remoteStart()
                || after.localStart() < before.localStart()
                || after.remoteEnd() < before.remoteEnd()) {
            return invalid("an offset of the pointer would fall");
        } else if (state.copy().cutAt() != CopyState.NO_TRUNCATION) {
            return invalid("a rewind of the partition has not finished");
        } else if (!named.add(state.id())) {
            return invalid("the command names the partition twice");
        }
        records.add(new MetadataRecord.PointerCommitted(state.id(), after));
        return null;
    }

    private static boolean wellFormed(TierPointer pointer) {
        return pointer.remoteStart() <= pointer.localStart()
                && pointer.localStart() <= pointer.remoteEnd()
                && pointer.sizeBytes() >= 0
                && pointer.manifest().length() <= TierPointer.MAX_NAME
                && (pointer.isEmpty() || !pointer.manifest().isEmpty());
    }

    private static Problem outdated(TierPointer current) {
        return new Problem(ErrorCode.INVALID_UPDATE_VERSION, "the partition is at commit " + current.number());
    }

    private static Problem invalid(String message) {
        return new Problem(ErrorCode.INVALID_REQUEST, message);
    }
}
