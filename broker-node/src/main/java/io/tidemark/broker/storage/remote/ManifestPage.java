package io.tidemark.broker.storage.remote;

import com.google.common.io.ByteArrayDataOutput;
import io.tidemark.model.Check;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/** A file that lists older objects of a partition, so that a manifest stays small (H3). */
public record ManifestPage(RemoteName name, List<RemoteObject> objects) {
    /**
     * Describes a page in a manifest.
     *
     * @param oldestMs the time from which the age of its first object counts
     * @param newestMs the latest such time of all its objects
     * @param bytes the size of the batches in its objects
     */
    public record Ref(
            RemoteName name,
            long first,
            long end,
            long maxTimestamp,
            long oldestMs,
            long newestMs,
            long bytes,
            int objects)
            implements TierSpan {
        void write(ByteArrayDataOutput out) {
            FileFrame.writeLongs(
                    out, name.commit(), name.random(), first, end, maxTimestamp, oldestMs, newestMs, bytes);
            out.writeInt(objects);
        }

        static Ref read(ByteBuffer in) {
            RemoteName name = FileFrame.name(in, RemoteName.Kind.PAGE);
            return new Ref(
                    name,
                    in.getLong(),
                    in.getLong(),
                    in.getLong(),
                    in.getLong(),
                    in.getLong(),
                    in.getLong(),
                    in.getInt());
        }
    }

    /** Gives the pages that a manifest refers to, from the store or from memory. */
    public interface Source {
        ManifestPage page(Ref ref) throws IOException;

        /** False if the page is known to be unavailable. */
        default boolean has(Ref ref) {
            return true;
        }
    }

    public ManifestPage {
        objects = List.copyOf(objects);
        Check.that(!objects.isEmpty(), "a page has objects");
        long end = objects.getLast().end();
        Check.that(TierSpan.cover(objects, objects.get(0).first(), end), "the objects of a page follow each other");
    }

    public Ref ref() {
        return new Ref(
                name,
                objects.get(0).first(),
                objects.getLast().end(),
                objects.stream().mapToLong(TierSpan::maxTimestamp).max().orElseThrow(),
                objects.get(0).agesFromMs(),
                objects.stream().mapToLong(RemoteObject::agesFromMs).max().orElseThrow(),
                objects.stream().mapToLong(RemoteObject::bytes).sum(),
                objects.size());
    }

    public ByteBuffer write() {
        return FileFrame.write(name, out -> FileFrame.writeList(out, objects, object -> object.write(out)));
    }

    public static ManifestPage read(Ref ref, ByteBuffer bytes) throws IOException {
        return FileFrame.read(ref.name, bytes, in -> {
            ManifestPage page = new ManifestPage(ref.name, FileFrame.list(in, RemoteObject::read));
            Check.that(page.ref().equals(ref), "a page agrees with its manifest");
            return page;
        });
    }
}
