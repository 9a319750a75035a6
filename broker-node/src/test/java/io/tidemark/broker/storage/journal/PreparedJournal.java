package io.tidemark.broker.storage.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.storage.disk.RealDisk;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.model.PartitionId;
import io.tidemark.node.DirectoryIdentity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;

/** Leaves a journal in a formatted data directory, as a broker does that is killed. A real {@link Journal} writes it. */
public final class PreparedJournal implements JournalHome {
    public static final int BLOCK = 4096;

    private final Path root;

    private PreparedJournal(Path root) {
        this.root = root;
    }

    /** Returns the settings of a small journal that makes its files after the first sync. */
    public static JournalSettings settings() {
        JournalSettings usual = JournalSettings.of(1 << 20, 0);
        return new JournalSettings(usual.bytes(), 1, usual.sizes(), usual.checkpoint(), usual.ownSyncs());
    }

    /** Writes each batch in a frame of its own, which takes one block. Returns the file with the frames. */
    public static Path write(Path root, PartitionId id, long stamp, ByteBuffer... batches) {
        Journal journal = new Journal(
                new RealDisk(),
                root,
                42,
                settings(),
                new PreparedJournal(root),
                new Journal.Threads(Runnable::run, Runnable::run, () -> 0));
        journal.ownSync(0);
        JournalTrack track =
                new JournalTrack(id, stamp, BatchHeader.read(batches[0], 0).baseOffset());
        for (ByteBuffer batch : batches) {
            BatchHeader header = BatchHeader.read(batch, 0);
            JournalWrite write = new JournalWrite(0, header.baseOffset(), header.nextOffset(), batch.remaining()) {
                @Override
                protected boolean copyTo(ByteBuffer target) {
                    target.put(batch.duplicate());
                    return true;
                }
            };
            journal.add(track, write, problem -> assertThat(problem).isNull());
            journal.begin(0);
            assertThat(write.outcome()).isEqualTo(JournalWrite.Outcome.DURABLE);
        }
        journal.close();
        return JournalState.pathOf(root, 0);
    }

    @Override
    public long totalBytes() {
        return 0;
    }

    @Override
    public long spareBytes() {
        return Long.MAX_VALUE;
    }

    @Override
    public void beforeFirstFrame() throws IOException {
        Path identity = root.resolve(DirectoryIdentity.FILE);
        Files.write(identity, DirectoryIdentity.withJournal(Files.readAllBytes(identity)));
    }

    @Override
    public void failed(IOException problem) {
        throw new UncheckedIOException(problem);
    }
}
