package io.tidemark.quorum.core;

import io.tidemark.model.Check;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.CopyState;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.MetadataEntry.Cause;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.MetadataRecord.ConfigSet;
import io.tidemark.model.metadata.MetadataRecord.HistoryBegun;
import io.tidemark.model.metadata.MetadataRecord.LevelFinalized;
import io.tidemark.model.metadata.MetadataRecord.ProducerIdsAllocated;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumCommand.AllocateProducerIds;
import io.tidemark.model.metadata.QuorumCommand.BrokerRef;
import io.tidemark.model.metadata.QuorumReply;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Decides the commands of the metadata quorum: from an image and a command to records and a reply. */
public final class Controller {
    /** Number of producer ids in one block. */
    public static final int PRODUCER_ID_BLOCK = 1000;

    /** The blocks among which a cluster draws its first. They end below 2^52, so that JavaScript reads all ids exactly. */
    private static final long FIRST_BLOCKS = ((1L << 52) - CopyState.FIRST_UNIQUE_PRODUCER_ID) / PRODUCER_ID_BLOCK;

    private Controller() {}

    /**
     * Decides one command on the image that the entry will be based on. Never throws for bad input. The reply, be it a
     * refusal or not, holds only once the entry is applied.
     */
    public static Decision decide(ClusterImage pending, QuorumCommand command, DecideContext context) {
        QuorumReply refusal = StatelessChecks.refuse(command, context.settings());
        if (refusal != null) {
            return Decision.nothing(refusal, Causes.controller(kind(command), "the request is invalid"));
        }
        return FileSettings.around(pending, command, context.settings(), image -> completed(image, command, context));
    }

    private static Decision completed(ClusterImage pending, QuorumCommand command, DecideContext context) {
        Decision decision = decided(pending, command, context);
        if (command instanceof QuorumCommand.AccessChange || command instanceof QuorumCommand.OfBackup) {
            decision = HeapRoom.checked(pending, decision);
        }
        decision = MirrorGrants.narrowed(pending, command, decision, context);
        Map<PartitionId, UncleanElectionFacts> unclean = UncleanElectionFacts.in(pending, command, decision);
        decision = LossRules.noted(pending, unclean, UncleanRecovery.told(pending, unclean.values(), decision));
        return DiskPlacement.placed(pending, command, decision, context);
    }

    private static Decision decided(ClusterImage pending, QuorumCommand command, DecideContext context) {
        if (command instanceof QuorumCommand.Bootstrap bootstrap) {
            return bootstrap(pending, bootstrap, context);
        } else if (command instanceof QuorumCommand.NoOp) {
            return Decision.nothing(new QuorumReply.Done(), Causes.controller("NoOp", ""));
        } else if (pending.level() == 0) {
            return Decision.refused(
                    ErrorCode.NOT_CONTROLLER,
                    "the cluster is not bootstrapped yet",
                    Causes.controller(kind(command), "before bootstrap"));
        } else if (command instanceof QuorumCommand.AlterPartition alter) {
            return IsrChanges.decide(pending, alter, context);
        } else if (command instanceof QuorumCommand.RegisterBroker register) {
            return Registration.decide(pending, register, context);
        } else if (command instanceof QuorumCommand.FenceBrokers fence) {
            return BrokerLifecycle.fence(pending, fence, context);
        } else if (command instanceof QuorumCommand.UnfenceBroker unfence) {
            return BrokerLifecycle.unfence(pending, unfence.broker(), context.outOfService());
        } else if (command instanceof QuorumCommand.ShutDownBroker shutDown) {
            return BrokerLifecycle.shutDown(pending, shutDown.broker(), context.outOfService());
        } else if (command instanceof QuorumCommand.CreateTopics create) {
            return TopicCreation.decide(pending, create, context);
        } else if (command instanceof QuorumCommand.DeleteTopics delete) {
            return TopicDeletion.decide(pending, delete, context);
        } else if (command instanceof QuorumCommand.RestoreTopic restore) {
            return Undo.restore(pending, restore, context);
        } else if (command instanceof QuorumCommand.PurgeTopics purge) {
            return Undo.purge(pending, purge);
        } else if (command instanceof QuorumCommand.SaveOffsets save) {
            return Undo.save(pending, save);
        } else if (command instanceof QuorumCommand.OfBackup ofBackup) {
            return BackupDecisions.decide(pending, ofBackup, context);
        } else if (command instanceof QuorumCommand.OrderMirror mirror) {
            return MirrorDecisions.decide(pending, mirror, context);
        } else if (command instanceof QuorumCommand.OfTier ofTier) {
            return TierCommits.decide(pending, ofTier);
        } else if (command instanceof QuorumCommand.AdoptPointers adopt) {
            return TierCommits.decide(pending, adopt);
        } else if (command instanceof QuorumCommand.MoveReplicas moves) {
            return BalancerMoves.decide(pending, moves, context);
        } else if (command instanceof QuorumCommand.RetireBroker retire) {
            return BalancerOrders.retire(pending, retire);
        } else if (command instanceof QuorumCommand.Apply apply) {
            return ApplyDecisions.decide(pending, apply, context.outOfService());
        } else if (command instanceof QuorumCommand.Unpin unpin) {
            return BalancerOrders.unpin(pending, unpin, context.outOfService());
        } else if (command instanceof QuorumCommand.CreatePartitions grow) {
            return PartitionGrowth.decide(pending, grow, context);
        } else if (command instanceof QuorumCommand.AlterConfigs alter) {
            return ConfigChanges.decide(pending, alter, context.outOfService());
        } else if (command instanceof QuorumCommand.ElectLeaders elect) {
            return RequestedElections.decide(pending, elect, context.outOfService());
        } else if (command instanceof QuorumCommand.AlterReassignments alter) {
            return Reassignments.decide(pending, alter, context.outOfService());
        } else if (command instanceof QuorumCommand.BalanceLeaders balance) {
            return LeaderBalance.decide(pending, balance, context.outOfService());
        } else if (command instanceof QuorumCommand.UnregisterBroker gone) {
            return BrokerLifecycle.unregister(pending, gone, context.outOfService());
        } else if (command instanceof QuorumCommand.FinalizeLevel raise) {
            return MetadataLevel.needsMigration(pending.level())
                    ? Migration.decide(pending, raise, context)
                    : InheritedDefaults.noted(pending, FeatureLevels.decide(pending, raise), context.settings());
        } else if (command instanceof QuorumCommand.ReportOutOfService report) {
            return ReplicaFailures.decide(pending, report, context);
        } else if (command instanceof QuorumCommand.ReportLogs report) {
            return OutsiderReports.decide(pending, report, context.outOfService());
        } else if (command instanceof QuorumCommand.ElectFromReports elect) {
            return OutsiderReports.decide(pending, elect, context.outOfService());
        } else if (command instanceof QuorumCommand.WaiveRacks waive) {
            return RackWaivers.decide(pending, waive, context.outOfService());
        } else if (command instanceof QuorumCommand.PlaceController place) {
            return ControllerRacks.decide(pending, place);
        } else if (command instanceof QuorumCommand.NoteFile note) {
            return FileSettings.decide(pending, note);
        } else if (command instanceof QuorumCommand.ReportHeap report) {
            return HeapRoom.decide(pending, report);
        } else if (command instanceof QuorumCommand.SettleOrigins origins) {
            return InheritedDefaults.decide(pending, origins);
        } else if (command instanceof QuorumCommand.AddReplicas add) {
            return ReplicaGrowth.decide(pending, add, context);
        } else if (command instanceof QuorumCommand.NoteDifference note) {
            return DifferenceNotes.decide(note);
        } else if (command instanceof QuorumCommand.DismissLosses dismiss) {
            return LossRules.dismiss(pending, dismiss);
        } else if (command instanceof QuorumCommand.ReportDisks disks) {
            return DiskChanges.decide(pending, disks, context, EntryBound.USUAL);
        } else if (command instanceof QuorumCommand.RebuildReplicas rebuild) {
            return DiskPlacement.rebuild(pending, rebuild, context);
        } else if (command instanceof QuorumCommand.RenewReplica renew) {
            return ReplicaRenewal.decide(pending, renew, context.outOfService());
        } else if (command instanceof AllocateProducerIds allocate) {
            return producerIds(pending, allocate, context.random());
        } else if (command instanceof QuorumCommand.AccessChange change && change.refusalOfSize() != null) {
            return Decision.nothing(change.refusalOfSize(), Causes.client(kind(command), change.client()));
        } else if (command instanceof QuorumCommand.CreateAcls create) {
            return AclChanges.create(pending.access(), create);
        } else if (command instanceof QuorumCommand.DeleteAcls delete) {
            return AclChanges.delete(pending.access(), delete);
        } else if (command instanceof QuorumCommand.AlterScramCredentials alter) {
            return CredentialChanges.decide(pending.access(), alter);
        } else if (command instanceof QuorumCommand.AlterClientQuotas alter) {
            return QuotaChanges.decide(pending.access(), alter);
        }
        throw new Check.Violation("no decision for " + kind(command));
    }

    /**
     * Sets the id of the history, the metadata level, the cluster's default configuration and the first users, once in
     * the life of a cluster.
     */
    private static Decision bootstrap(ClusterImage image, QuorumCommand.Bootstrap command, DecideContext context) {
        List<MetadataRecord> records = new ArrayList<>();
        if (image.level() == 0) {
            records.add(new HistoryBegun(context.random() == 0 ? 1 : context.random()));
            records.add(new LevelFinalized(command.level()));
            new TreeMap<>(command.clusterConfigs())
                    .forEach((key, value) -> records.add(new ConfigSet(ConfigResource.CLUSTER_DEFAULT, key, value)));
            records.addAll(CredentialChanges.withSecret(image.access(), command.secret(), command.firstUsers()));
        }
        return Decision.of(records, new QuorumReply.Done(), Causes.controller("Bootstrap", ""));
    }

    private static Decision producerIds(ClusterImage image, AllocateProducerIds command, long random) {
        BrokerRef sender = new BrokerRef(command.brokerId(), command.brokerEpoch());
        Cause cause = Causes.broker("AllocateProducerIds", sender, "");
        BrokerState registered = image.broker(command.brokerId());
        if (registered == null || registered.epoch() != command.brokerEpoch()) {
            return Decision.refused(ErrorCode.STALE_BROKER_EPOCH, Causes.stale(sender, registered), cause);
        }
        long first = image.nextProducerId();
        if (first < CopyState.FIRST_UNIQUE_PRODUCER_ID) {
            // New batches would pass for duplicates if a log from another cluster had their producer id (M21).
            first = CopyState.FIRST_UNIQUE_PRODUCER_ID + Math.floorMod(random, FIRST_BLOCKS) * PRODUCER_ID_BLOCK;
        }
        if (first > Long.MAX_VALUE - PRODUCER_ID_BLOCK) {
            return Decision.refused(ErrorCode.UNKNOWN_SERVER_ERROR, "all producer ids are used up", cause);
        }
        return Decision.of(
                List.of(new ProducerIdsAllocated(sender.brokerId(), sender.brokerEpoch(), first + PRODUCER_ID_BLOCK)),
                new QuorumReply.ProducerIds(first, PRODUCER_ID_BLOCK),
                cause);
    }

    private static String kind(QuorumCommand command) {
        return command.getClass().getSimpleName();
    }
}
