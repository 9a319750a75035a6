package io.tidemark.quorum.inspect;

import io.tidemark.model.codec.Redaction;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.quorum.files.BundleSource;
import io.tidemark.quorum.files.MetadataSource;
import io.tidemark.quorum.files.RawEntry;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Copies the end of a metadata log for a bundle, in the format of {@link BundleSource} and without secrets. The copy begins with a
 * snapshot of the state before its first entry. If the entries of the period are too large, the oldest are left out.
 */
public final class MetadataExcerpt implements Timeline.Visitor {
    /** The limit of the entries, without the snapshots. */
    public static final int MOST_BYTES = 32 << 20;

    private final long sinceMs;
    private final long firstIndex;
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final DataOutputStream out = new DataOutputStream(bytes);

    /** The state after {@link #index}; null if it is unknown. */
    private ClusterImage image;

    private long index = -1;
    private long term;
    private boolean begun;

    /** True if a reader of the frames so far knows {@link #image}. */
    private boolean imageWritten;

    private MetadataExcerpt(long sinceMs, long firstIndex) {
        this.sinceMs = sinceMs;
        this.firstIndex = firstIndex;
    }

    public static byte[] of(MetadataSource source, long sinceMs) throws IOException {
        return of(source, sinceMs, MOST_BYTES);
    }

    static byte[] of(MetadataSource source, long sinceMs, int mostBytes) throws IOException {
        Timeline timeline = new Timeline(source, finding -> {});
        long committed = source.committed();
        long first = firstThatFits(source, timeline.before(sinceMs), committed, mostBytes);
        MetadataExcerpt excerpt = new MetadataExcerpt(sinceMs, first);
        BundleSource.writeHeader(excerpt.out, committed);
        timeline.run(first, committed, excerpt);
        excerpt.writeImage();
        return excerpt.bytes.toByteArray();
    }

    private record Size(long index, int bytes) {}

    private static long firstThatFits(MetadataSource source, long from, long to, int mostBytes) throws IOException {
        Deque<Size> fitting = new ArrayDeque<>();
        long[] sum = {0};
        source.read(from, to, entry -> {
            fitting.add(new Size(entry.index(), entry.data().length + BundleSource.FRAME_BYTES));
            sum[0] += fitting.getLast().bytes;
            while (sum[0] > mostBytes) {
                sum[0] -= fitting.removeFirst().bytes;
            }
            return true;
        });
        return fitting.isEmpty() ? to + 1 : fitting.getFirst().index;
    }

    @Override
    public void known(ClusterImage now) {
        image = now;
        index = Math.max(index, now.index());
        imageWritten = false;
    }

    @Override
    public void gap(long first, long last) {
        image = null;
    }

    @Override
    public boolean step(Timeline.Step step) throws IOException {
        RawEntry raw = step.raw();
        begun |= raw.index() >= firstIndex
                && step.entry() != null
                && step.entry().timestampMs() >= sinceMs;
        // An entry that cannot be decoded could hold anything.
        boolean copied = begun && (step.entry() != null || !raw.isMetadata());
        if (copied) {
            image = step.before();
            index = raw.index() - 1;
            writeImage();
            BundleSource.writeEntry(out, raw, step.entry() == null ? raw.data() : Redaction.encode(step.entry()));
        }
        image = step.after();
        index = raw.index();
        term = raw.term();
        imageWritten = copied;
        return true;
    }

    private void writeImage() throws IOException {
        if (image != null && !imageWritten && index >= 0) {
            BundleSource.writeSnapshot(out, term, index, Redaction.encode(image));
        }
    }
}
