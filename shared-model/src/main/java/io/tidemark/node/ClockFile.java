package io.tidemark.node;

import io.tidemark.model.TrustedTime;
import io.tidemark.model.TrustedTime.Gap;
import io.tidemark.node.ClusterClock.Memory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the {@link Memory} of a {@link ClusterClock}, so that a node notices a clock that is wrong at its start. The file
 * is one sector that is overwritten in place. So it needs no room on a full disk, and only its first write a sync: an older
 * content only makes the node seem to have been down for longer. Used by one thread at a time.
 *
 * <pre>
 * CRC-32C of the rest (4 bytes), number of gaps (4), time (8), company (8), each gap's start and end (16), zeros
 * </pre>
 */
public final class ClockFile {
    public static final String OF_BROKER = "broker-clock";
    public static final String OF_CONTROLLER = "controller-clock";

    /** The time between two writes; well below {@link ClusterClock#TOLERANCE_MS}, so that a quick restart leaves no gap. */
    public static final long WRITE_MS = 20_000;

    private static final Logger LOG = LoggerFactory.getLogger(ClockFile.class);
    private static final int BYTES = 512;

    private final Path path;
    private boolean created;

    public ClockFile(Path path) {
        this.path = path;
    }

    /** Returns nothing if the file is missing or damaged. */
    public Optional<Memory> read() {
        try {
            ByteBuffer bytes = ByteBuffer.wrap(Files.size(path) == BYTES ? Files.readAllBytes(path) : new byte[BYTES]);
            if (bytes.getInt() != checksum(bytes)) {
                throw new IOException("it is damaged");
            }
            int count = bytes.getInt();
            long nowMs = bytes.getLong();
            long companyMs = bytes.getLong();
            List<Gap> gaps = new ArrayList<>();
            while (gaps.size() < Math.min(count, TrustedTime.MOST_GAPS)) {
                gaps.add(new Gap(bytes.getLong(), bytes.getLong()));
            }
            return Optional.of(new Memory(new TrustedTime(nowMs, gaps), companyMs));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (IOException e) {
            LOG.warn("cannot read {}, so the times of other files tell when the node stopped: {}", path, e.toString());
            return Optional.empty();
        }
    }

    /** Returns the times of a folder's chosen files, two levels deep, for {@link ClusterClock#recallWrites}. Blocks. */
    public static LongStream writesIn(Path folder, Predicate<String> names) {
        LongStream.Builder times = LongStream.builder();
        try {
            Files.walkFileTree(folder, Set.of(FileVisitOption.FOLLOW_LINKS), 2, new SimpleFileVisitor<>() {
                @Override
                public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                    if (names.test(file.getFileName().toString())) {
                        times.add(attributes.lastModifiedTime().toMillis());
                    }
                    return FileVisitResult.CONTINUE;
                }

                @Override
                public FileVisitResult visitFileFailed(Path file, IOException problem) {
                    return FileVisitResult.CONTINUE;
                }
            });
        } catch (IOException e) {
            LOG.warn("cannot list {}, so the time of the last stop may be unknown: {}", folder, e.toString());
        }
        return times.build();
    }

    /** Blocks. A failure is left to the other users of the disk, and the next call tries again. */
    public void write(Memory memory) {
        ByteBuffer bytes = ByteBuffer.allocate(BYTES).putInt(0);
        bytes.putInt(memory.time().gaps().size()).putLong(memory.time().nowMs()).putLong(memory.companyMs());
        memory.time().gaps().forEach(gap -> bytes.putLong(gap.fromMs()).putLong(gap.toMs()));
        bytes.putInt(0, checksum(bytes)).clear();
        // A directory that was emptied under the running node stays empty.
        Set<StandardOpenOption> options = created
                ? Set.of(StandardOpenOption.WRITE)
                : Set.of(StandardOpenOption.WRITE, StandardOpenOption.CREATE);
        try (FileChannel file = FileChannel.open(path, options)) {
            while (bytes.hasRemaining()) {
                file.write(bytes);
            }
            if (!created) {
                // A loss of power would leave a new file empty.
                file.force(true);
                created = true;
            }
        } catch (IOException e) {
            LOG.debug("cannot write {}", path, e);
        }
    }

    private static int checksum(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.array(), Integer.BYTES, BYTES - Integer.BYTES);
        return (int) crc.getValue();
    }
}
