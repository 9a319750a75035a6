package io.tidemark.broker.storage.remote;

import com.google.common.io.ByteArrayDataOutput;
import io.tidemark.model.Check;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/** A file that lists older objects of a partition, so that a manifest stays small (H3). */
public record Page(RemoteName name, List<RemoteObject> objects) {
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
            implements Span {
        void write(ByteArrayDataOutput out) {
            Frame.writeLongs(out, name.commit(), name.random(), first, end, maxTimestamp, oldestMs, newestMs, bytes);
            out.writeInt(objects);
        }

        static Ref read(ByteBuffer in) {
            RemoteName name = Frame.name(in, RemoteName.Kind.PAGE);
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
        Page page(Ref ref) throws IOException;

        /** False if the page is known to be unavailable. */
        default boolean has(Ref ref) {
            return true;
        }
    }

    public Page {
        objects = List.copyOf(objects);
        Check.that(!objects.isEmpty(), "a page has objects");
        long end = objects.get(objects.size() - 1).end();
        Check.that(Span.cover(objects, objects.get(0).first(), end), "the objects of a page follow each other");
    }

    public Ref ref() {
        return new Ref(
                name,
                objects.get(0).first(),
                objects.get(objects.size() - 1).end(),
                objects.stream().mapToLong(Span::maxTimestamp).max().orElseThrow(),
                objects.get(0).agesFromMs(),
                objects.stream().mapToLong(RemoteObject::agesFromMs).max().orElseThrow(),
                objects.stream().mapToLong(RemoteObject::bytes).sum(),
                objects.size());
    }

    public ByteBuffer write() {
        return Frame.write(name, out -> Frame.writeList(out, objects, object -> object.write(out)));
    }

    public static Page read(Ref ref, ByteBuffer bytes) throws IOException {
        return Frame.read(ref.name, bytes, in -> {
            Page page = new Page(ref.name, Frame.list(in, RemoteObject::read));
            Check.that(page.ref().equals(ref), "a page agrees with its manifest");
            return page;
        });
    }
}
