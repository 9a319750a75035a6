package io.tidemark.broker.storage.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.io.ForwardingDisk;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tools read a log whose broker goes on compacting it. */
@Tag("core")
class PartitionFilesTest {
    private static final String STEPS = "a=1; b=1; a=2; seal; b=2; c=1; seal; c=2; a=3; seal; d=1";
    private static final int END = 8;

    /** Lets the broker act just before one of the tool's calls. */
    private static final class SharedDisk extends ForwardingDisk {
        private final ThrowingCallable broker;
        private int callsLeft;

        SharedDisk(Disk disk, int call, ThrowingCallable broker) {
            super(disk);
            this.callsLeft = call;
            this.broker = broker;
        }

        private void called() {
            if (callsLeft-- == 0) {
                assertThatCode(broker).doesNotThrowAnyException();
            }
        }

        @Override
        public List<String> list(Path directory) throws IOException {
            called();
            return super.list(directory);
        }

        @Override
        public long size(Path path) throws IOException {
            called();
            return super.size(path);
        }

        @Override
        public File open(Path path) throws IOException {
            called();
            return super.open(path);
        }
    }

    @Test
    void compactionAtAnyMomentIsNoDamage() throws IOException {
        boolean compacted = true;
        for (int call = 0; compacted; call++) {
            TransactionalLog log = new TransactionalLog(1).write(STEPS);
            SharedDisk disk = new SharedDisk(log.disk, call, () -> log.keyed().compact(Long.MAX_VALUE, 1 << 20));

            try (PartitionFiles files = PartitionFiles.open(disk, TransactionalLog.DIRECTORY)) {
                disk.called();
                assertWhole(files);
            }
            compacted = disk.callsLeft < 0;
        }
    }

    @Test
    void swapInProgressIsAwaited() throws IOException {
        TransactionalLog log = new TransactionalLog(1).write(STEPS);
        Path segment = TransactionalLog.DIRECTORY.resolve(Segment.fileName(0));
        Path decided = segment.resolveSibling(String.format("%020d-%020d.swap", 0, 3));
        log.disk.rename(segment, decided);
        Disk disk = new SharedDisk(log.disk, 2, () -> log.disk.rename(decided, segment));

        try (PartitionFiles files = PartitionFiles.open(disk, TransactionalLog.DIRECTORY)) {
            assertWhole(files);
        }
    }

    private static void assertWhole(PartitionFiles files) throws IOException {
        assertThat(files.damage()).isEmpty();
        long next = 0;
        BatchCursor cursor = files.batches(0);
        for (BatchCursor.Batch batch = cursor.next(); batch != null; batch = cursor.next()) {
            assertThat(batch.header().baseOffset()).isEqualTo(next);
            next = batch.header().nextOffset();
        }
        assertThat(next).isEqualTo(END);
    }
}
