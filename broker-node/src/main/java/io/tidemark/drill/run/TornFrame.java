package io.tidemark.drill.run;

import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * Tears the frame that a broker's journal would have written next. The journal writes past the page cache and over old bytes, so a
 * file system that is shut down loses none of its bytes, and {@link TornWrites} finds nothing. FORMAT.md describes the fields.
 */
final class TornFrame {
    static final String SUFFIX = ".frames";

    private static final int ID_IN_STATE = 8;
    private static final int BLOCK_IN_STATE = 16;
    private static final int LENGTH_IN_FRAME = 12;
    private static final int NUMBER_IN_FRAME = 16;

    /** A frame's number, its first bytes, and the position behind it. */
    private record Found(File file, long number, byte[] beginning, int end) {}

    private TornFrame() {}

    /**
     * Writes half a sector of a further frame behind the last one, and leaves the old bytes after that. Returns false if the
     * directory has no frame, or if the last one fills its file.
     */
    static boolean tear(Path dataDirectory) throws IOException {
        Path journal = dataDirectory.resolve("journal");
        if (!Files.exists(journal.resolve("state"))) {
            return false;
        }
        ByteBuffer state = ByteBuffer.wrap(Files.readAllBytes(journal.resolve("state")));
        Found last = null;
        for (File file : journal.toFile().listFiles((_, name) -> name.endsWith(SUFFIX))) {
            last = newest(last, file, state.getLong(ID_IN_STATE), state.getInt(BLOCK_IN_STATE));
        }
        if (last == null || last.end() >= last.file().length()) {
            return false;
        }
        // The checksum covers the number, so the copy is never whole.
        ByteBuffer.wrap(last.beginning()).putLong(NUMBER_IN_FRAME, last.number() + 1);
        try (RandomAccessFile out = new RandomAccessFile(last.file(), "rw")) {
            out.seek(last.end());
            out.write(last.beginning());
            out.getFD().sync();
        }
        return true;
    }

    /** Returns the frame with the highest number, of this file or the one found before; null if there is none. */
    private static Found newest(Found before, File file, long id, int block) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file.toPath()));
        Found newest = before;
        for (int at = 0; at + block <= bytes.limit(); at += block) {
            long number = bytes.getLong(at + NUMBER_IN_FRAME);
            if (bytes.getLong(at) == id && (newest == null || number > newest.number())) {
                byte[] beginning = Arrays.copyOfRange(bytes.array(), at, at + TornWrites.SECTOR / 2);
                int end = at + Math.ceilDiv(bytes.getInt(at + LENGTH_IN_FRAME), block) * block;
                newest = new Found(file, number, beginning, end);
            }
        }
        return newest;
    }
}
