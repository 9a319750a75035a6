package io.tidemark.model.codec;

import io.tidemark.model.ClockReading;
import io.tidemark.model.codec.proto.ClockReadingP;
import io.tidemark.model.codec.proto.ClocksP;
import io.tidemark.model.codec.proto.QuorumQueryAnswerP;
import java.util.List;

/** Encodes and decodes the readings of clocks that brokers and controllers exchange. */
public final class ClockCodec {
    private ClockCodec() {}

    public static byte[] encodeAnswer(List<ClockReading> readings) {
        return QuorumQueryAnswerP.newBuilder().setClocks(of(readings)).build().toByteArray();
    }

    /** Throws {@link QueryCodec.QueryFailedException} if the controller had no answer. */
    public static List<ClockReading> decodeAnswer(byte[] bytes) {
        return readings(
                QueryCodec.answer(bytes, QuorumQueryAnswerP.KindCase.CLOCKS).getClocks());
    }

    static ClocksP.Builder of(List<ClockReading> readings) {
        ClocksP.Builder clocks = ClocksP.newBuilder();
        readings.forEach(one -> clocks.addReadings(ClockReadingP.newBuilder()
                .setNode(one.node())
                .setMachine(one.machine())
                .setWallMs(one.wallMs())
                .setMonoMs(one.monoMs())
                .setAgeMs(one.ageMs())));
        return clocks;
    }

    static List<ClockReading> readings(ClocksP clocks) {
        return clocks.getReadingsList().stream()
                .map(one -> new ClockReading(
                        one.getNode(), one.getMachine(), one.getWallMs(), one.getMonoMs(), one.getAgeMs()))
                .toList();
    }
}
