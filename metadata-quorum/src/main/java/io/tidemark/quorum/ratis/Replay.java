package io.tidemark.quorum.ratis;

import io.tidemark.model.codec.RecordCodec;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.StampTrail;
import io.tidemark.quorum.files.MetadataSource;
import io.tidemark.quorum.files.MetadataSource.Keyframe;
import io.tidemark.quorum.files.RawEntry;
import java.io.IOException;
import java.util.List;

/**
 * Computes the state at an index of the metadata log from an intact snapshot and the entries behind it. {@link
 * SnapshotRepair} rebuilds a lost snapshot with it.
 */
final class Replay implements MetadataSource.Visitor {
    /** The term of the wanted entry is unknown; the source must then hold only committed entries up to it. */
    static final long ANY_TERM = -1;

    /** Folds as a running controller does, to which an unfit entry of a wrong leader is void. */
    private final StampTrail trail = new StampTrail();

    private AppliedState state;

    private Replay(AppliedState start) {
        this.state = start;
        trail.restart(start.image());
    }

    /**
     * Returns the state after the committed entry with that term and index, or null if the source lacks a part of it.
     * By Raft's log matching, a log that has this entry has the committed entries before it too.
     */
    static AppliedState to(MetadataSource source, long term, long index) throws IOException {
        Replay replay = new Replay(latestIntact(source, index));
        if (replay.state.index() < index) {
            source.read(replay.state.index() + 1, index, replay);
        }
        AppliedState reached = replay.state;
        return reached.index() == index && (term == ANY_TERM || reached.term() == term) ? reached : null;
    }

    /** Returns the latest intact snapshot if it lies behind that index, else null. */
    static AppliedState laterSnapshot(MetadataSource source, long index) throws IOException {
        AppliedState latest = latestIntact(source, Long.MAX_VALUE);
        return latest.index() > index ? latest : null;
    }

    private static AppliedState latestIntact(MetadataSource source, long upTo) throws IOException {
        List<Keyframe> keyframes = source.keyframes();
        for (int i = keyframes.size() - 1; i >= 0; i--) {
            Keyframe keyframe = keyframes.get(i);
            ClusterImage image = keyframe.index() <= upTo ? keyframe.load() : null;
            if (image != null) {
                return new AppliedState(image, keyframe.term(), keyframe.index());
            }
        }
        return AppliedState.NOTHING;
    }

    /** Stops at a gap. */
    @Override
    public boolean entry(RawEntry entry) {
        if (entry.index() != state.index() + 1) {
            return false;
        }
        ClusterImage image = entry.isMetadata()
                ? trail.apply(state.image(), entry.index(), RecordCodec.decode(entry.data()))
                : state.image();
        state = new AppliedState(image, entry.term(), entry.index());
        return true;
    }
}
