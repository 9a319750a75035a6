package io.tidemark.model.codec;

import io.tidemark.model.codec.proto.NoteDifferenceP;
import io.tidemark.model.codec.proto.QuorumQueryAnswerP;
import io.tidemark.model.codec.proto.StampP;
import io.tidemark.model.metadata.QuorumCommand.NoteDifference;
import io.tidemark.model.metadata.QuorumQuery;
import io.tidemark.model.metadata.Stamp;

/** Encodes and decodes stamps, and the messages with which nodes compare their metadata. */
public final class StampCodec {
    private StampCodec() {}

    /** Encodes the answer to a {@link QuorumQuery.Compare}. */
    public static byte[] encodeAnswer(Stamp stamp) {
        return QuorumQueryAnswerP.newBuilder().setStamp(of(stamp)).build().toByteArray();
    }

    /** Throws {@link QueryCodec.QueryFailedException} with the controller's message if it had no answer. */
    public static Stamp decodeAnswer(byte[] bytes) {
        return stamp(QueryCodec.answer(bytes, QuorumQueryAnswerP.KindCase.STAMP).getStamp());
    }

    static StampP of(Stamp stamp) {
        return StampP.newBuilder()
                .setIndex(stamp.index())
                .setDigest(stamp.digest())
                .build();
    }

    static Stamp stamp(StampP stamp) {
        return new Stamp(stamp.getIndex(), stamp.getDigest());
    }

    static NoteDifferenceP of(NoteDifference note) {
        return NoteDifferenceP.newBuilder()
                .setKind(NoteDifferenceP.Kind.valueOf(note.kind().name()))
                .setNode(note.nodeId())
                .setIndex(note.index())
                .build();
    }

    static NoteDifference note(NoteDifferenceP note) {
        if (note.getKind() == NoteDifferenceP.Kind.UNRECOGNIZED) {
            throw new UnreadableException("a note of a difference has a kind that this version does not know");
        }
        return new NoteDifference(NoteDifference.Kind.valueOf(note.getKind().name()), note.getNode(), note.getIndex());
    }
}
