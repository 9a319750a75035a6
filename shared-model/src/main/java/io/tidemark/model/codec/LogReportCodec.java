package io.tidemark.model.codec;

import io.tidemark.model.codec.proto.BrokerRefP;
import io.tidemark.model.codec.proto.ElectFromReportsP;
import io.tidemark.model.codec.proto.ReportLogsP;
import io.tidemark.model.metadata.QuorumCommand.ElectFromReports;
import io.tidemark.model.metadata.QuorumCommand.ReportLogs;
import io.tidemark.model.metadata.QuorumCommand.ReportedLog;

/** Translates the commands with which an unclean election hears all replicas (R7.73). */
final class LogReportCodec {
    private LogReportCodec() {}

    static ReportLogsP of(ReportLogs report) {
        ReportLogsP.Builder builder = ReportLogsP.newBuilder()
                .setBroker(BrokerRefP.newBuilder().setBroker(report.brokerId()).setEpoch(report.brokerEpoch()));
        for (ReportedLog row : report.logs()) {
            builder.addRows(ReportLogsP.Row.newBuilder()
                    .setLeaderEpoch(row.leaderEpoch())
                    .setLog(Protos.of(row.log())));
        }
        return builder.build();
    }

    static ReportLogs reportLogs(ReportLogsP report) {
        return new ReportLogs(
                report.getBroker().getBroker(),
                report.getBroker().getEpoch(),
                report.getRowsList().stream()
                        .map(row -> new ReportedLog(row.getLeaderEpoch(), Protos.replicaReport(row.getLog())))
                        .toList());
    }

    static ElectFromReportsP of(ElectFromReports elect) {
        ElectFromReportsP.Builder builder = ElectFromReportsP.newBuilder();
        elect.partitions().forEach(id -> builder.addPartitions(Protos.of(id)));
        return builder.build();
    }

    static ElectFromReports electFromReports(ElectFromReportsP elect) {
        return new ElectFromReports(
                elect.getPartitionsList().stream().map(Protos::partitionId).toList());
    }
}
