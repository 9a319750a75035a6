package io.tidemark.drill.run;

import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Tears the writes that a cut of power has interrupted. A file system that is shut down drops unsynced data neatly, but a real
 * disk may have begun to write it. So this class reads the ends of the files before the cut. Afterwards it gives each file
 * half of the first sector that the file has lost, with zeros behind. It changes only zeros, and never completes a write.
 */
final class TornWrites {
    static final TornWrites NONE = new TornWrites(List.of());

    static final int SECTOR = 512;

    private static final int RAFT_HEADER_BYTES = "RaftLog1".length();

    /** The drill's heap holds this much of each file, and four times as much of a disk. */
    private static final int TAIL_BYTES = 4 << 20;

    private static final int DISK_BYTES = 4 * TAIL_BYTES;

    /** The kernel has written older data by itself. */
    private static final long RECENT_MS = 60_000;

    /** The bytes of a file from {@code start} to its end, as its writer saw them. */
    private static final class Tail {
        private final Path file;
        private final Object inode;
        private final long start;
        private final byte[] bytes;

        Tail(Path file) throws IOException {
            this.file = file;
            this.inode = inodeOf(file);
            long size = Files.size(file);
            this.start = Math.max(0, size - TAIL_BYTES);
            this.bytes = read(file, start, (int) (size - start));
        }
    }

    private final List<Tail> tails;

    private TornWrites(List<Tail> tails) {
        this.tails = tails;
    }

    /** Reads the ends of the newest files below a directory. No process may write there meanwhile. */
    static TornWrites before(Path directory) throws IOException {
        long sinceMs = System.currentTimeMillis() - RECENT_MS;
        List<File> newestFirst = Disks.below(directory).stream()
                .filter(file -> file.isFile() && !file.getName().equals(Disks.FILLER))
                .filter(file -> !file.getName().endsWith(TornFrame.SUFFIX))
                .filter(file -> file.lastModified() >= sinceMs)
                .sorted(Comparator.comparingLong(File::lastModified).reversed())
                .toList();
        List<Tail> tails = new ArrayList<>();
        long held = 0;
        for (File file : newestFirst) {
            if (held < DISK_BYTES) {
                Tail tail = new Tail(file.toPath());
                tails.add(tail);
                held += tail.bytes.length;
            }
        }
        return new TornWrites(tails);
    }

    /** Tears each file that has lost appended bytes since {@link #before}, and returns these files. */
    List<Path> tear() throws IOException {
        List<Path> torn = new ArrayList<>();
        for (Tail tail : tails) {
            if (tear(tail)) {
                torn.add(tail.file);
            }
        }
        return torn;
    }

    private static boolean tear(Tail tail) throws IOException {
        // After a lost rename the name belongs to another file.
        if (!Files.exists(tail.file) || !inodeOf(tail.file).equals(tail.inode) || Files.size(tail.file) < tail.start) {
            return false;
        }
        int kept = (int) Math.min(tail.bytes.length, Files.size(tail.file) - tail.start);
        int lostFrom = Arrays.mismatch(read(tail.file, tail.start, kept), tail.bytes);
        return lostFrom >= 0
                && writeHalf(
                        tail.file, tail.start + lostFrom, Arrays.copyOfRange(tail.bytes, lostFrom, tail.bytes.length));
    }

    /**
     * Begins one more entry in each open Raft log below a directory, and returns these files. A controller syncs every entry at
     * once, so a cut would almost never meet one of its writes. The torn bytes are a copy of the last entry.
     */
    static List<Path> tearNextEntry(Path directory) throws IOException {
        List<Path> torn = new ArrayList<>();
        for (File file : Disks.below(directory)) {
            if (file.getName().matches("log_inprogress_\\d+") && tearBehindLastEntry(file.toPath())) {
                torn.add(file.toPath());
            }
        }
        return torn;
    }

    private static boolean tearBehindLastEntry(Path file) throws IOException {
        byte[] log = Files.readAllBytes(file);
        int start = RAFT_HEADER_BYTES;
        int end = start;
        for (int next = endOfEntry(log, end); next >= 0; next = endOfEntry(log, end)) {
            start = end;
            end = next;
        }
        return start < end && writeHalf(file, end, Arrays.copyOfRange(log, start, end));
    }

    /** Returns -1 unless a whole entry begins at {@code start}: its length as a varint, its content, and the CRC32C of both. */
    private static int endOfEntry(byte[] log, int start) {
        long length = 0;
        int at = start;
        for (boolean more = true; more; at++) {
            if (at >= log.length || at - start == Integer.BYTES) {
                return -1;
            }
            length |= (log[at] & 0x7fL) << (7 * (at - start));
            more = log[at] < 0;
        }
        if (length == 0 || at + length + Integer.BYTES > log.length) {
            return -1;
        }
        int checksumAt = (int) (at + length);
        CRC32C checksum = new CRC32C();
        checksum.update(log, start, checksumAt - start);
        return ByteBuffer.wrap(log).getInt(checksumAt) == (int) checksum.getValue() ? checksumAt + Integer.BYTES : -1;
    }

    /**
     * Writes the first half of those bytes that belong into the sector at {@code position}, and zeros for the others. Returns
     * false, and writes nothing, if the file has data there.
     */
    private static boolean writeHalf(Path file, long position, byte[] write) throws IOException {
        byte[] sector = Arrays.copyOf(write, (int) Math.min(write.length, SECTOR - position % SECTOR));
        // A file that was filled with zeros in advance has more of them than its writer has written.
        int length = withoutLastZeros(sector);
        if (length == 0 || withoutLastZeros(read(file, position, sector.length)) > 0) {
            return false;
        }
        Arrays.fill(sector, length / 2, sector.length, (byte) 0);
        try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
            out.seek(position);
            out.write(sector);
            out.getFD().sync();
        }
        return true;
    }

    private static int withoutLastZeros(byte[] bytes) {
        int length = bytes.length;
        while (length > 0 && bytes[length - 1] == 0) {
            length--;
        }
        return length;
    }

    /** Returns zeros for the bytes beyond the end of the file. */
    private static byte[] read(Path file, long position, int length) throws IOException {
        byte[] bytes = new byte[length];
        try (RandomAccessFile in = new RandomAccessFile(file.toFile(), "r")) {
            in.seek(position);
            in.readFully(bytes, 0, (int) Math.max(0, Math.min(length, in.length() - position)));
        }
        return bytes;
    }

    private static Object inodeOf(Path file) throws IOException {
        return Files.getAttribute(file, "unix:ino");
    }
}
