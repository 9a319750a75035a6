package io.tidemark.quorum.files;

import com.google.common.io.ByteStreams;
import io.tidemark.model.codec.SnapshotCodec;
import io.tidemark.model.codec.UnreadableException;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.QuorumQuery.Recovery;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;

/**
 * Reads the part of the metadata log that a bundle holds. Its file begins with the format's number and the committed index. Frames
 * follow in the order of the log, each with a type, a term, an index, a commit index, a length and that many bytes. The type is the
 * ordinal of an entry's kind, or -1 for a snapshot of the state after that index.
 */
public final class BundleSource implements MetadataSource {
    /** The name of the file in the archive. */
    public static final String FILE = "metadata.log";

    /** The bytes of a frame without its data. */
    public static final int FRAME_BYTES = 29;

    /** The limit of all files of a bundle together, before compression. */
    public static final long MOST_BYTES = 256L << 20;

    private static final int FORMAT = 1;
    private static final int SNAPSHOT = -1;

    private final Path bundle;
    private final long committed;
    private final List<Keyframe> keyframes = new ArrayList<>();
    private final List<RawEntry> entries = new ArrayList<>();

    private record Snapshot(long term, long index, byte[] data) implements Keyframe {
        @Override
        public ClusterImage load() throws IOException {
            try {
                return SnapshotCodec.decode(data);
            } catch (UnreadableException e) {
                throw new IOException("the bundle's metadata cannot be read: " + e.getMessage(), e);
            }
        }
    }

    /** @param bundle the archive, or a folder into which it was unpacked */
    public BundleSource(Path bundle) throws IOException {
        this.bundle = bundle;
        if (Files.isDirectory(bundle)) {
            committed = read(Files.size(bundle.resolve(FILE)), Files.newInputStream(bundle.resolve(FILE)));
            return;
        }
        try (ZipFile zip = new ZipFile(bundle.toFile())) {
            ZipEntry entry = zip.getEntry(FILE);
            if (entry == null) {
                throw new IOException(bundle + " has no " + FILE + "; its README.txt says why");
            }
            committed = read(entry.getSize(), zip.getInputStream(entry));
        } catch (ZipException e) {
            throw new IOException(bundle + " is no whole archive of tidemark cluster bundle: " + e.getMessage(), e);
        }
    }

    /** Returns the committed index. Reads no more than the size that the file claims, and closes the stream. */
    private long read(long size, InputStream file) throws IOException {
        try (DataInputStream in = new DataInputStream(new BufferedInputStream(ByteStreams.limit(file, size)))) {
            if (size > MOST_BYTES) {
                throw new IOException("the file " + FILE + " of " + bundle + " is larger than a whole bundle, "
                        + (MOST_BYTES >> 20) + " MiB; make the bundle again");
            }
            long index = header(in);
            for (int type = in.read(); type >= 0; type = in.read()) {
                readFrame((byte) type, in);
            }
            return index;
        } catch (EOFException | IndexOutOfBoundsException | IllegalArgumentException e) {
            throw new IOException("the file " + FILE + " of " + bundle + " is damaged", e);
        }
    }

    /** Returns the committed index of such a file. */
    public static long committedOf(byte[] file) throws IOException {
        return header(new DataInputStream(new ByteArrayInputStream(file)));
    }

    private static long header(DataInputStream in) throws IOException {
        int format = in.readInt();
        if (format != FORMAT) {
            throw new IOException(
                    "the bundle's " + FILE + " has the unknown format " + format + "; use a later Tidemark");
        }
        return in.readLong();
    }

    private void readFrame(int type, DataInputStream in) throws IOException {
        long term = in.readLong();
        long index = in.readLong();
        long commitIndex = in.readLong();
        int length = in.readInt();
        byte[] data = in.readNBytes(length);
        if (data.length < length) {
            throw new EOFException();
        } else if (type == SNAPSHOT) {
            keyframes.add(new Snapshot(term, index, data));
        } else if (!entries.isEmpty() && index <= entries.getLast().index()) {
            throw new IllegalArgumentException("the entries are out of order");
        } else {
            entries.add(new RawEntry(term, index, RawEntry.Kind.values()[type], data, commitIndex, null, 0));
        }
    }

    public static void writeHeader(DataOutput out, long committed) throws IOException {
        out.writeInt(FORMAT);
        out.writeLong(committed);
    }

    public static void writeSnapshot(DataOutput out, long term, long index, byte[] image) throws IOException {
        write(out, SNAPSHOT, term, index, -1, image);
    }

    /** Writes an entry with other data in place of its own. */
    public static void writeEntry(DataOutput out, RawEntry entry, byte[] data) throws IOException {
        write(out, entry.kind().ordinal(), entry.term(), entry.index(), entry.commitIndex(), data);
    }

    private static void write(DataOutput out, int type, long term, long index, long commitIndex, byte[] data)
            throws IOException {
        out.writeByte(type);
        out.writeLong(term);
        out.writeLong(index);
        out.writeLong(commitIndex);
        out.writeInt(data.length);
        out.write(data);
    }

    @Override
    public String name() {
        return bundle.toString();
    }

    @Override
    public List<Keyframe> keyframes() {
        return keyframes;
    }

    @Override
    public long committed() {
        return committed;
    }

    /** Only an export needs this, and no controller may start from the state in a bundle. */
    @Override
    public Recovery recovery() throws IOException {
        throw new IOException("a bundle lacks the keys of the users, so its state can be exported only with --json");
    }

    @Override
    public void read(long from, long to, Visitor visitor) throws IOException {
        long next = -1;
        for (RawEntry entry : entries) {
            if (entry.index() >= from && entry.index() <= to) {
                if (next >= 0 && entry.index() != next) {
                    visitor.gap(next, entry.index() - 1, true);
                }
                if (!visitor.entry(entry)) {
                    return;
                }
                next = entry.index() + 1;
            }
        }
    }

    @Override
    public void close() {}
}
