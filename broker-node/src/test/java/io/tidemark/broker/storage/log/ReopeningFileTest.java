package io.tidemark.broker.storage.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.broker.storage.disk.RealDisk;
import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.io.ForwardingDisk;
import io.tidemark.broker.storage.io.LogChangedException;
import io.tidemark.broker.storage.io.LostWritesException;
import io.tidemark.broker.storage.io.OpenFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Segments give up their descriptors without losing a byte, an error or a reader (R10.10). */
@Tag("core")
class ReopeningFileTest {
    @TempDir
    Path root;

    private final OpenFiles pool = new OpenFiles(closer -> {});
    private final AtomicInteger closedUnsynced = new AtomicInteger();
    private boolean nextSyncFails;

    private final Disk disk = new ForwardingDisk(new RealDisk(pool)) {
        @Override
        public Disk.File open(Path path) throws IOException {
            return new ForwardingDisk.ForwardingFile(super.open(path)) {
                private volatile boolean unsynced;

                @Override
                public void write(ByteBuffer[] sources, long position) throws IOException {
                    super.write(sources, position);
                    unsynced = true;
                }

                @Override
                public void sync() throws IOException {
                    unsynced = false;
                    if (nextSyncFails) {
                        nextSyncFails = false;
                        throw new LostWritesException(path, new IOException("injected"));
                    }
                }

                @Override
                public void close() throws IOException {
                    closedUnsynced.addAndGet(unsynced ? 1 : 0);
                    super.close();
                }
            };
        }
    };

    @Test
    void noWriteSlipsBetweenTheSyncAndTheClose() throws IOException {
        try (ReopeningFile file = file()) {
            CompletableFuture<Void> closes = CompletableFuture.runAsync(() -> {
                int closed = 0;
                while (closed < 200) {
                    closed += pool.closeOne() ? 1 : 0;
                }
            });
            int written = 0;
            while (!closes.isDone()) {
                write(file, written++);
                LockSupport.parkNanos(1);
            }
            closes.join();
            assertThat(file.size()).isEqualTo(written);
            assertThat(closedUnsynced).hasValue(0);
        }
    }

    @Test
    void failedSyncBeforeACloseFailsEveryLaterUseUntilAMove() throws IOException {
        try (ReopeningFile file = file()) {
            write(file, 0);
            nextSyncFails = true;
            assertThat(pool.closeOne()).isTrue();
            assertThatThrownBy(() -> write(file, 1)).isInstanceOf(LostWritesException.class);
            assertThatThrownBy(file::sync).isInstanceOf(LostWritesException.class);
            assertThatThrownBy(file::openOnce).isInstanceOf(LostWritesException.class);

            file.moved();
            write(file, 1);
            file.sync();
            assertThat(file.size()).isEqualTo(2);
        }
    }

    @Test
    void fileThatHasLeftItsLogNeverReadsItsSuccessor() throws IOException {
        try (ReopeningFile file = file()) {
            write(file, 0);
            pool.closeOne();
            file.loseName();
            assertThatThrownBy(() -> file.read(ByteBuffer.allocate(1), 0)).isInstanceOf(LogChangedException.class);
        }
    }

    @Test
    void lentChannelOutlastsAMove() throws IOException {
        try (ReopeningFile file = file()) {
            ReopeningFile.Opening lent = file.lend();
            FileChannel channel = lent.channel().orElseThrow();
            file.moved();
            assertThat(pool.closeOne()).isFalse();
            assertThat(channel.isOpen()).isTrue();
            lent.giveBack();
            assertThat(channel.isOpen()).isFalse();
            assertThat(file.size()).isZero();
        }
    }

    @Test
    void slicesOfMoreSegmentsThanDescriptorsStayReadableAfterRetention() throws IOException {
        try (LogRig rig = LogRig.created(root, LogSettings.DEFAULTS)) {
            rig.openFiles.limit(4);
            List<ReadResult.Slice> slices = new ArrayList<>();
            for (int offset = 0; offset < 12; offset++) {
                rig.append(0, 1);
                rig.log.roll();
                slices.add(rig.readSlice(offset, Long.MAX_VALUE, 1 << 20, true));
                assertThat(slices.get(offset).slice().channel().isPresent()).isEqualTo(offset < 2);
                assertThat(rig.openFiles.count()).isLessThanOrEqualTo(4);
            }
            List<String> written = rig.contents();
            rig.log.raiseLogStart(6);
            LogRig.deleteOldSegments(rig.log, 0, 0, Runnable::run);
            assertThat(rig.segmentFiles()).hasSize(7);

            List<String> read = new ArrayList<>();
            for (ReadResult.Slice slice : slices) {
                read.addAll(Batches.describe(LogRig.bytes(slice)));
                slice.slice().release();
            }
            assertThat(read).hasSize(12).isEqualTo(written);
            rig.log.close();
            assertThat(rig.openFiles.count()).isZero();
        }
    }

    private ReopeningFile file() throws IOException {
        return new ReopeningFile(disk, Files.createFile(root.resolve("segment")));
    }

    private static void write(ReopeningFile file, long position) throws IOException {
        file.write(new ByteBuffer[] {ByteBuffer.allocate(1)}, position);
    }
}
