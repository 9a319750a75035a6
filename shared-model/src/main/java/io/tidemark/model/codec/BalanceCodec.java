package io.tidemark.model.codec;

import io.tidemark.model.codec.proto.BalanceReportP;
import io.tidemark.model.codec.proto.BrokerLoadP;
import io.tidemark.model.codec.proto.DirectoryLoadP;
import io.tidemark.model.codec.proto.LoadP;
import io.tidemark.model.codec.proto.MoveReasonP;
import io.tidemark.model.codec.proto.MoveReplicasP;
import io.tidemark.model.codec.proto.PlacingP;
import io.tidemark.model.codec.proto.PlannedMoveP;
import io.tidemark.model.codec.proto.QuorumQueryAnswerP;
import io.tidemark.model.codec.proto.ReplicaLoadP;
import io.tidemark.model.codec.proto.ReplicaMoveP;
import io.tidemark.model.metadata.BalanceReport;
import io.tidemark.model.metadata.MoveReason;
import io.tidemark.model.metadata.PlacementChoice;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumQuery;
import java.util.List;

/** Encodes and decodes the balancer's values, commands and queries. */
public final class BalanceCodec {
    private BalanceCodec() {}

    static PlacingP of(PlacementChoice placing) {
        return PlacingP.newBuilder()
                .setPinned(placing.pinned())
                .setMoveValue(placing.move().ordinal())
                .setGrows(placing.grows())
                .build();
    }

    static PlacementChoice placing(PlacingP stored) {
        PlacementChoice placing = new PlacementChoice(stored.getPinned(), reason(stored.getMove()), stored.getGrows());
        return placing.moving() ? placing : placing.atRest();
    }

    private static MoveReason reason(MoveReasonP reason) {
        if (reason == MoveReasonP.UNRECOGNIZED) {
            throw new UnreadableException("a move has a reason that this version does not know");
        }
        return MoveReason.values()[reason.getNumber()];
    }

    static MoveReplicasP of(QuorumCommand.MoveReplicas command) {
        MoveReplicasP.Builder builder = MoveReplicasP.newBuilder().setWhy(command.why());
        command.moves()
                .forEach(move -> builder.addMoves(ReplicaMoveP.newBuilder()
                        .setId(Protos.of(move.id()))
                        .setPartitionEpoch(move.partitionEpoch())
                        .setSource(move.from())
                        .setTarget(move.to())
                        .setReasonValue(move.reason().ordinal())
                        .setDirectory(move.directory())));
        return builder.build();
    }

    static QuorumCommand moves(MoveReplicasP command) {
        return new QuorumCommand.MoveReplicas(
                command.getMovesList().stream()
                        .map(move -> new QuorumCommand.ReplicaMove(
                                Protos.partitionId(move.getId()),
                                move.getPartitionEpoch(),
                                move.getSource(),
                                move.getTarget(),
                                reason(move.getReason()),
                                move.getDirectory()))
                        .toList(),
                command.getWhy());
    }

    static LoadP of(QuorumQuery.Load load) {
        LoadP.Builder builder = LoadP.newBuilder()
                .setBroker(load.brokerId())
                .setEpoch(load.brokerEpoch())
                .setCapacity(load.disk().capacity())
                .setFree(load.disk().free())
                .setLacksReserve(load.disk().lacksReserve())
                .setMoveRate(load.moveRate())
                .setSlow(load.slow())
                .setFirst(load.first())
                .setTotal(load.total());
        load.disk()
                .directories()
                .forEach(one -> builder.addDirectories(DirectoryLoadP.newBuilder()
                        .setId(one.id())
                        .setVolume(one.volume())
                        .setCapacity(one.capacity())
                        .setFree(one.free())
                        .setReserve(one.reserve())
                        .setLacksReserve(one.lacksReserve())));
        load.replicas()
                .forEach(row -> builder.addReplicas(ReplicaLoadP.newBuilder()
                        .setId(Protos.of(row.id()))
                        .setBytes(row.bytes())
                        .setWriteRate(row.writeRate())
                        .setReadRate(row.readRate())));
        return builder.build();
    }

    static QuorumQuery load(LoadP load) {
        return new QuorumQuery.Load(
                load.getBroker(),
                load.getEpoch(),
                new QuorumQuery.DiskLoad(
                        load.getCapacity(),
                        load.getFree(),
                        load.getLacksReserve(),
                        load.getDirectoriesList().stream()
                                .map(one -> new QuorumQuery.DirectoryLoad(
                                        one.getId(),
                                        one.getVolume(),
                                        one.getCapacity(),
                                        one.getFree(),
                                        one.getReserve(),
                                        one.getLacksReserve()))
                                .toList()),
                load.getMoveRate(),
                load.getSlow(),
                load.getFirst(),
                load.getTotal(),
                load.getReplicasList().stream()
                        .map(row -> new QuorumQuery.ReplicaLoad(
                                Protos.partitionId(row.getId()), row.getBytes(), row.getWriteRate(), row.getReadRate()))
                        .toList());
    }

    /** Encodes the answer to a {@link QuorumQuery.Load}. */
    public static byte[] encodeWriteRate(long rate) {
        return QuorumQueryAnswerP.newBuilder().setMovingWriteRate(rate).build().toByteArray();
    }

    /** Throws {@link QueryCodec.QueryFailedException} if the controller had no answer. */
    public static long decodeWriteRate(byte[] bytes) {
        return QueryCodec.answer(bytes, QuorumQueryAnswerP.KindCase.MOVING_WRITE_RATE)
                .getMovingWriteRate();
    }

    public static byte[] encode(BalanceReport report) {
        BalanceReportP.Builder builder = BalanceReportP.newBuilder()
                .setMode(report.mode())
                .setBytesLeft(report.bytesLeft())
                .setSecondsLeft(report.secondsLeft())
                .setPinned(report.pinned())
                .addAllObstacles(report.obstacles());
        report.brokers()
                .forEach(row -> builder.addBrokers(BrokerLoadP.newBuilder()
                        .setId(row.id())
                        .setRack(row.rack())
                        .setPresent(row.present())
                        .setRetiring(row.retiring())
                        .setReplicas(row.replicas())
                        .setLeaders(row.leaders())
                        .setBytes(row.bytes())
                        .setDiskPercent(row.diskPercent())
                        .setWriteRate(row.writeRate())
                        .setServedRate(row.servedRate())));
        report.moves()
                .forEach(row -> builder.addMoves(PlannedMoveP.newBuilder()
                        .setTopic(row.topic())
                        .setPartition(row.partition())
                        .setSource(row.from())
                        .setTarget(row.to())
                        .setWhy(row.why())
                        .setBytesLeft(row.bytesLeft())
                        .setRunning(row.running())));
        return QuorumQueryAnswerP.newBuilder().setBalance(builder).build().toByteArray();
    }

    /** Throws {@link QueryCodec.QueryFailedException} if the controller had no answer. */
    public static BalanceReport decodeReport(byte[] bytes) {
        BalanceReportP report =
                QueryCodec.answer(bytes, QuorumQueryAnswerP.KindCase.BALANCE).getBalance();
        return new BalanceReport(
                report.getMode(),
                report.getBrokersList().stream()
                        .map(row -> new BalanceReport.Broker(
                                row.getId(),
                                row.getRack(),
                                row.getPresent(),
                                row.getRetiring(),
                                row.getReplicas(),
                                row.getLeaders(),
                                row.getBytes(),
                                row.getDiskPercent(),
                                row.getWriteRate(),
                                row.getServedRate()))
                        .toList(),
                report.getMovesList().stream()
                        .map(row -> new BalanceReport.Move(
                                row.getTopic(),
                                row.getPartition(),
                                row.getSource(),
                                row.getTarget(),
                                row.getWhy(),
                                row.getBytesLeft(),
                                row.getRunning()))
                        .toList(),
                report.getBytesLeft(),
                report.getSecondsLeft(),
                report.getPinned(),
                List.copyOf(report.getObstaclesList()));
    }
}
