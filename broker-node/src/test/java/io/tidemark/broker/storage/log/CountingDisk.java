package io.tidemark.broker.storage.log;

import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.io.ForwardingDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/** A disk that counts the reads and writes of open files, and can be told to fail. */
final class CountingDisk extends ForwardingDisk {
    long bytesRead;
    int writes;
    boolean failWrites;
    boolean failSyncs;

    CountingDisk(Disk real) {
        super(real);
    }

    @Override
    public File open(Path path) throws IOException {
        return counting(super.open(path));
    }

    @Override
    public File openPastCache(Path path) throws IOException {
        return counting(super.openPastCache(path));
    }

    @Override
    public File create(Path path) throws IOException {
        return counting(super.create(path));
    }

    private File counting(File file) {
        return new ForwardingFile(file) {
            @Override
            public int read(ByteBuffer target, long position) throws IOException {
                int count = file.read(target, position);
                bytesRead += count;
                return count;
            }

            @Override
            public void write(ByteBuffer[] sources, long position) throws IOException {
                if (failWrites) {
                    throw new IOException("injected");
                }
                writes++;
                file.write(sources, position);
            }

            @Override
            public void sync() throws IOException {
                if (failSyncs) {
                    throw new IOException("injected");
                }
                file.sync();
            }
        };
    }
}
