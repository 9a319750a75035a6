package io.tidemark.quorum.core;

import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.FenceReasons;
import io.tidemark.model.metadata.MetadataEntry.Cause;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.MetadataRecord.BrokerFenced;
import io.tidemark.model.metadata.MetadataRecord.BrokerShuttingDown;
import io.tidemark.model.metadata.MetadataRecord.BrokerUnfenced;
import io.tidemark.model.metadata.MetadataRecord.BrokerUnregistered;
import io.tidemark.model.metadata.MetadataRecord.ConfigSet;
import io.tidemark.model.metadata.MetadataRecord.PartitionChanged;
import io.tidemark.model.metadata.QuorumCommand.BrokerRef;
import io.tidemark.model.metadata.QuorumCommand.FenceBrokers;
import io.tidemark.model.metadata.QuorumCommand.UnregisterBroker;
import io.tidemark.model.metadata.QuorumReply;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Takes a registered broker from one state to another: fenced, unfenced, shutting down. Each step has its own order of
 * records (R7.20-R7.22).
 */
final class BrokerLifecycle {
    private BrokerLifecycle() {}

    /**
     * Fences brokers. If the reason is an expired session, brokers that have sent a heartbeat while the command waited
     * are left alone.
     */
    static Decision fence(ClusterImage image, FenceBrokers command, DecideContext context) {
        if (!command.reason().equals(FenceReasons.SESSION_RAN_OUT)) {
            return fence(image, command, context.outOfService());
        }
        List<BrokerRef> silent = command.brokers().stream()
                .filter(ref -> !context.sessionAlive().test(ref.brokerId()))
                .toList();
        return silent.isEmpty()
                ? Decision.nothing(
                        new QuorumReply.Done(), Causes.controller("FenceBrokers", "the brokers sent heartbeats again"))
                : fence(image, new FenceBrokers(silent, command.reason()), context.outOfService());
    }

    static Decision fence(ClusterImage image, FenceBrokers command, OutOfService outOfService) {
        return fence(image, command, outOfService, EntryBound.USUAL);
    }

    /**
     * Computes the partition changes with all these brokers gone (B4). The partition changes come first, then
     * the fences (R7.20). If there are more changes than one entry takes, the fences come first, because a fenced
     * broker cannot become a leader, and the command is repeated for the rest ({@link FenceRemainder}).
     */
    static Decision fence(ClusterImage image, FenceBrokers command, OutOfService outOfService, EntryBound most) {
        Set<Integer> gone = new TreeSet<>();
        List<BrokerFenced> fences = new ArrayList<>();
        for (BrokerRef ref : command.brokers()) {
            BrokerState broker = image.broker(ref.brokerId());
            boolean same = broker != null && broker.epoch() == ref.brokerEpoch();
            // A broker that was unfenced since the rest was found to be owed is alive, and stays in its ISRs.
            boolean meant = same && (broker.fenced() || !command.rest());
            if (meant && gone.add(broker.id()) && !broker.fenced()) {
                fences.add(new BrokerFenced(broker.id(), broker.epoch()));
            }
        }
        List<PartitionChanged> changes = PartitionMoves.leave(image, outOfService, gone, most);
        List<PartitionChanged> part = firstInOrder(changes, most);
        boolean whole = part.size() == changes.size();
        List<MetadataRecord> records = new ArrayList<>(whole ? part : fences);
        records.addAll(whole ? fences : part);
        Cause cause = command.brokers().size() == 1
                ? Causes.broker("FenceBrokers", command.brokers().get(0), command.reason())
                : Causes.controller("FenceBrokers", command.reason());
        return Decision.of(records, new QuorumReply.Done(), cause);
    }

    private static List<PartitionChanged> firstInOrder(List<PartitionChanged> changes, EntryBound most) {
        return most.first(changes).stream()
                .sorted(Comparator.comparing(PartitionChanged::id))
                .toList();
    }

    static Decision unfence(ClusterImage image, BrokerRef ref, OutOfService outOfService) {
        return unfence(image, ref, outOfService, EntryBound.USUAL);
    }

    /**
     * Writes the unfence first, then elections for leaderless partitions (R7.22), as many as one entry takes. The
     * active controller continues with the rest ({@link ElectionRemainder}).
     */
    static Decision unfence(ClusterImage image, BrokerRef ref, OutOfService outOfService, EntryBound most) {
        Cause cause = Causes.broker("UnfenceBroker", ref, "");
        Decision refusal = refuseStale(image, ref, cause);
        if (refusal != null) {
            return refusal;
        }
        BrokerState broker = image.broker(ref.brokerId());
        List<MetadataRecord> records = new ArrayList<>();
        boolean whole = true;
        if (broker.fenced()) {
            records.add(new BrokerUnfenced(broker.id(), broker.epoch()));
            if (!broker.shuttingDown()) {
                PartitionMoves.Elections elections = PartitionMoves.electWith(image, outOfService, broker.id(), most);
                records.addAll(elections.changes());
                whole = elections.whole();
            }
        }
        return Decision.of(records, new QuorumReply.Done(), cause).owingElections(!whole);
    }

    static Decision shutDown(ClusterImage image, BrokerRef ref, OutOfService outOfService) {
        return shutDown(image, ref, outOfService, EntryBound.USUAL);
    }

    /**
     * Announces the shutdown first, once, then moves the partitions that remain (R7.21). If that is too much for one
     * entry, the partitions that the broker leads come first: the command is repeated with the broker's heartbeats
     * until it leads nothing, and the fence at the end removes it from the other ISRs.
     */
    static Decision shutDown(ClusterImage image, BrokerRef ref, OutOfService outOfService, EntryBound most) {
        Cause cause = Causes.broker("ShutDownBroker", ref, "controlled shutdown");
        Decision refusal = refuseStale(image, ref, cause);
        if (refusal != null) {
            return refusal;
        }
        BrokerState broker = image.broker(ref.brokerId());
        List<MetadataRecord> records = new ArrayList<>();
        if (!broker.fenced()) {
            if (!broker.shuttingDown()) {
                records.add(new BrokerShuttingDown(broker.id(), broker.epoch()));
            }
            Set<Integer> leaving = Set.of(broker.id());
            records.addAll(firstInOrder(PartitionMoves.leave(image, outOfService, leaving, most), most));
        }
        return Decision.of(records, new QuorumReply.Done(), cause);
    }

    static Decision unregister(ClusterImage image, UnregisterBroker command, OutOfService outOfService) {
        return unregister(image, command, outOfService, EntryBound.USUAL);
    }

    /**
     * Removes the broker from every ISR and ELR first, then forgets it (R7.5). If that is too much for one entry, there
     * are several, and the last one forgets the broker. Its settings go with it unless it has replicas: it may
     * return with those, and must then keep their records as long as before.
     */
    static Decision unregister(
            ClusterImage image, UnregisterBroker command, OutOfService outOfService, EntryBound most) {
        Cause cause = Causes.client("UnregisterBroker", command.client());
        BrokerState broker = image.broker(command.brokerId());
        if (broker == null) {
            return Decision.refused(
                    ErrorCode.BROKER_ID_NOT_REGISTERED, "broker " + command.brokerId() + " is not registered", cause);
        }
        List<PartitionChanged> changes = PartitionMoves.forget(image, outOfService, broker.id(), most);
        List<PartitionChanged> part = most.first(changes);
        if (part.size() < changes.size()) {
            return Decision.firstPart(part, cause);
        }
        List<MetadataRecord> records = new ArrayList<>(changes);
        if (image.partitionsOf(broker.id()).isEmpty()) {
            ConfigResource own = ConfigResource.broker(broker.id());
            long bytes = 0;
            for (String key : new TreeSet<>(image.configs(own).keySet())) {
                if (bytes >= most.bytes()) {
                    return Decision.firstPart(records, cause);
                }
                ConfigSet removal = new ConfigSet(own, key, null);
                records.add(removal);
                bytes += EntryBound.size(removal);
            }
        }
        records.add(new BrokerUnregistered(broker.id(), broker.epoch()));
        return Decision.of(records, new QuorumReply.Done(), cause);
    }

    /** Returns a refusal if this is not the registered incarnation, else null. */
    private static Decision refuseStale(ClusterImage image, BrokerRef ref, Cause cause) {
        BrokerState broker = image.broker(ref.brokerId());
        if (broker == null) {
            return Decision.refused(
                    ErrorCode.BROKER_ID_NOT_REGISTERED, "broker " + ref.brokerId() + " is not registered", cause);
        }
        if (broker.epoch() != ref.brokerEpoch()) {
            return Decision.refused(ErrorCode.STALE_BROKER_EPOCH, Causes.stale(ref, broker), cause);
        }
        return null;
    }
}
