package io.tidemark.model.codec;

import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.codec.proto.BrokerRefP;
import io.tidemark.model.codec.proto.DirectoryStateP;
import io.tidemark.model.codec.proto.DiskReportP;
import io.tidemark.model.codec.proto.DiskStateP;
import io.tidemark.model.codec.proto.DisksChangedP;
import io.tidemark.model.codec.proto.DisksRecordP;
import io.tidemark.model.codec.proto.LogRefP;
import io.tidemark.model.codec.proto.PartitionsOfTopicP;
import io.tidemark.model.codec.proto.RebuildReplicasP;
import io.tidemark.model.codec.proto.ReplicasPlacedP;
import io.tidemark.model.codec.proto.ReportDisksP;
import io.tidemark.model.metadata.DiskReport;
import io.tidemark.model.metadata.DiskState;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.Site;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Encodes and decodes the records and commands about data directories. */
final class DiskCodec {
    private DiskCodec() {}

    static DisksRecordP of(MetadataRecord.OfDisks record) {
        DisksRecordP.Builder builder = DisksRecordP.newBuilder().setBroker(record.brokerId());
        if (record instanceof MetadataRecord.DisksChanged changed) {
            builder.setChanged(DisksChangedP.newBuilder()
                    .setRevision(changed.revision())
                    .setFirst(changed.first())
                    .addAllDisks(changed.disks().stream().map(DiskCodec::of).toList()));
        } else {
            builder.setPlaced(ofPlaced((MetadataRecord.ReplicasPlaced) record));
        }
        return builder.build();
    }

    static MetadataRecord.OfDisks record(DisksRecordP record) {
        return switch (record.getKindCase()) {
            case CHANGED ->
                new MetadataRecord.DisksChanged(
                        record.getBroker(),
                        record.getChanged().getRevision(),
                        record.getChanged().getFirst(),
                        record.getChanged().getDisksList().stream()
                                .map(DiskCodec::disk)
                                .toList());
            case PLACED ->
                new MetadataRecord.ReplicasPlaced(
                        record.getBroker(),
                        site(record.getPlaced()),
                        partitions(record.getPlaced()),
                        record.getPlaced().getRenewed());
            case KIND_NOT_SET ->
                throw new UnreadableException("a record of disks has a kind that this version does not know");
        };
    }

    private static DiskStateP of(DiskState disk) {
        return DiskStateP.newBuilder()
                .setId(disk.id())
                .setPath(disk.path())
                .setStatusValue(disk.status().ordinal())
                .setCordoned(disk.cordoned())
                .setCapacity(disk.capacity())
                .setFree(disk.free())
                .setEvidence(disk.evidence())
                .build();
    }

    private static DiskState disk(DiskStateP disk) {
        if (disk.getStatus() == DiskStateP.Status.UNRECOGNIZED) {
            throw new UnreadableException("a disk has a status that this version does not know");
        }
        return new DiskState(
                disk.getId(),
                disk.getPath(),
                DiskState.Status.values()[disk.getStatusValue()],
                disk.getCordoned(),
                disk.getCapacity(),
                disk.getFree(),
                disk.getEvidence());
    }

    private static ReplicasPlacedP ofPlaced(MetadataRecord.ReplicasPlaced placed) {
        ReplicasPlacedP.Builder builder = ReplicasPlacedP.newBuilder()
                .setDirectory(placed.site().directory())
                .setTarget(placed.site().target())
                .setPlacedMs(placed.site().placedMs())
                .setRenewed(placed.renewed());
        TopicId topic = null;
        PartitionsOfTopicP.Builder run = null;
        for (PartitionId id : placed.partitions()) {
            if (!id.topicId().equals(topic)) {
                topic = id.topicId();
                run = builder.addTopicsBuilder().setTopic(Protos.of(topic));
            }
            run.addPartitions(id.partition());
        }
        return builder.build();
    }

    private static Site site(ReplicasPlacedP placed) {
        return new Site(placed.getDirectory().intern(), placed.getTarget().intern(), placed.getPlacedMs());
    }

    private static List<PartitionId> partitions(ReplicasPlacedP placed) {
        List<PartitionId> ids = new ArrayList<>();
        for (PartitionsOfTopicP run : placed.getTopicsList()) {
            TopicId topic = Protos.topicId(run.getTopic());
            run.getPartitionsList().forEach(partition -> ids.add(new PartitionId(topic, partition)));
        }
        return ids;
    }

    private static List<ReplicasPlacedP> ofSites(int broker, Map<PartitionId, Site> sites) {
        return MetadataRecord.ReplicasPlaced.of(broker, sites, false).stream()
                .map(DiskCodec::ofPlaced)
                .toList();
    }

    private static Map<PartitionId, Site> sites(List<ReplicasPlacedP> all) {
        Map<PartitionId, Site> sites = new TreeMap<>();
        for (ReplicasPlacedP placed : all) {
            Site site = site(placed);
            partitions(placed).forEach(id -> sites.put(id, site));
        }
        return sites;
    }

    static DirectoryStateP of(QuorumCommand.DirectoryState state) {
        DirectoryStateP.Builder builder =
                DirectoryStateP.newBuilder().setLastEpoch(state.lastEpoch()).addAllIncarnations(state.incarnations());
        state.doubted()
                .forEach(log -> builder.addDoubted(
                        LogRefP.newBuilder().setTopic(log.topic()).setPartition(log.partition())));
        return builder.build();
    }

    static QuorumCommand.DirectoryState doubts(DirectoryStateP state) {
        return new QuorumCommand.DirectoryState(
                state.getLastEpoch(),
                state.getDoubtedList().stream()
                        .map(log -> new QuorumCommand.LogRef(log.getTopic(), log.getPartition()))
                        .toList(),
                state.getIncarnationsList());
    }

    static List<DiskReportP> of(List<DiskReport> reports) {
        return reports.stream()
                .map(report -> DiskReportP.newBuilder()
                        .setDisk(of(report.disk()))
                        .setPreviousBrokerEpoch(report.previousBrokerEpoch())
                        .setNothingCut(report.nothingCut())
                        .setDoubts(of(report.doubts()))
                        .addAllLogs(report.logs().stream().map(Protos::of).toList())
                        .build())
                .toList();
    }

    static List<DiskReport> reports(List<DiskReportP> reports) {
        return reports.stream()
                .map(report -> new DiskReport(
                        disk(report.getDisk()),
                        report.getPreviousBrokerEpoch(),
                        report.getNothingCut(),
                        doubts(report.getDoubts()),
                        report.getLogsList().stream().map(Protos::replicaReport).toList()))
                .toList();
    }

    static ReportDisksP of(QuorumCommand.ReportDisks command) {
        return ReportDisksP.newBuilder()
                .setBroker(BrokerRefP.newBuilder().setBroker(command.brokerId()).setEpoch(command.brokerEpoch()))
                .setRevision(command.revision())
                .addAllDisks(of(command.disks()))
                .addAllSites(ofSites(command.brokerId(), command.sites()))
                .setReason(command.reason())
                .build();
    }

    static QuorumCommand command(ReportDisksP command) {
        return new QuorumCommand.ReportDisks(
                command.getBroker().getBroker(),
                command.getBroker().getEpoch(),
                command.getRevision(),
                reports(command.getDisksList()),
                sites(command.getSitesList()),
                command.getReason());
    }

    static RebuildReplicasP of(QuorumCommand.RebuildReplicas command) {
        return RebuildReplicasP.newBuilder()
                .setBroker(command.brokerId())
                .addAllSites(ofSites(command.brokerId(), command.sites()))
                .build();
    }

    static QuorumCommand command(RebuildReplicasP command) {
        return new QuorumCommand.RebuildReplicas(command.getBroker(), sites(command.getSitesList()));
    }
}
