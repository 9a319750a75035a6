package io.tidemark.quorum.core;

import io.tidemark.model.metadata.BrokerDisks;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.DiskReport;
import io.tidemark.model.metadata.DiskState;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumReply;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Turns a broker's reports of its data directories into metadata, on the active controller: when the broker registers,
 * and with each ReportDisks command. {@link ReplicaSites} decides what follows for its replicas.
 */
final class DiskChanges {
    private static final String KIND = "ReportDisks";

    private DiskChanges() {}

    /** Returns what is wrong with the reports themselves, or null. */
    static Problem problem(int broker, List<DiskReport> reports) {
        boolean valid = reports.stream()
                                .map(one -> one.disk().id())
                                .filter(id -> !id.isEmpty())
                                .distinct()
                                .count()
                        == reports.size()
                && reports.stream().anyMatch(one -> one.disk().online())
                && reports.stream()
                        .flatMap(one -> one.logs().stream())
                        .allMatch(log ->
                                log.brokerId() == broker && 0 <= log.logStart() && log.logStart() <= log.logEnd());
        return valid
                ? null
                : new Problem(
                        ErrorCode.INVALID_REQUEST,
                        "a broker has directories with different ids, one of them online, and reports only its own logs");
    }

    /** Returns the directories as they are after a registration: an unreadable one may be any that is missing (D6). */
    static BrokerDisks registered(BrokerDisks before, QuorumCommand.RegisterBroker command) {
        Map<String, DiskState> disks = new LinkedHashMap<>();
        for (DiskReport told : command.everyDisk()) {
            // The broker learns of its cordons only from the metadata, and reports a change then.
            DiskState old = before.disk(told.disk().id());
            disks.put(
                    told.disk().id(),
                    old != null && old.cordoned() ? told.disk().withCordon() : told.disk());
        }
        if (!command.disks().complete()) {
            before.disks().forEach(disk -> disks.putIfAbsent(disk.id(), disk.offline()));
        }
        return before.with(0, List.copyOf(disks.values()));
    }

    /** @param most limit of one entry; the broker submits the command again for the rest */
    static Decision decide(
            ClusterImage image, QuorumCommand.ReportDisks command, DecideContext context, EntryBound most) {
        QuorumCommand.BrokerRef sender = new QuorumCommand.BrokerRef(command.brokerId(), command.brokerEpoch());
        MetadataEntry.Cause cause = Causes.broker(KIND, sender, command.reason());
        BrokerState broker = image.broker(command.brokerId());
        if (broker == null || broker.epoch() != command.brokerEpoch()) {
            return Decision.refused(ErrorCode.STALE_BROKER_EPOCH, Causes.stale(sender, broker), cause);
        }
        BrokerDisks before = image.disks().of(broker);
        BrokerDisks after = before.with(
                command.revision(),
                command.disks().stream().map(DiskReport::disk).toList());
        if (command.revision() <= before.revision()) {
            return Decision.nothing(new QuorumReply.Done(), cause);
        } else if (before.disks().stream().anyMatch(disk -> disk.online() && after.disk(disk.id()) == null)) {
            return Decision.refused(ErrorCode.INVALID_REQUEST, "only an offline directory can be forgotten", cause);
        }
        Map<String, ReturnedLogs> opened = new LinkedHashMap<>();
        command.disks().stream()
                .filter(one -> one.disk().online())
                .forEach(one -> opened.put(one.disk().id(), new ReturnedLogs(image, broker.id(), one, null)));
        ReplicaSites sites = new ReplicaSites(image, context, before, after, opened).reported(command.sites(), most);
        List<MetadataRecord.PartitionChanged> part = most.first(sites.changes());
        return part.size() < sites.changes().size()
                ? Decision.firstPart(part, cause)
                : Decision.of(part, new QuorumReply.Done(), cause)
                        .followedBy(sites.records())
                        .owingElections(!before.disks().stream().allMatch(DiskState::online));
    }
}
