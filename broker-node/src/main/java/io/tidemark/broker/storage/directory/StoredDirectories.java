package io.tidemark.broker.storage.directory;

import io.tidemark.broker.storage.io.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/** Keeps each data directory that a tool reads, so that all its logs share one pass over its journal. One thread at a time. */
public final class StoredDirectories implements AutoCloseable {
    private final Disk disk;
    private final Map<Path, StoredDirectory> opened = new HashMap<>();
    private final Map<Path, IOException> failed = new HashMap<>();

    public StoredDirectories(Disk disk) {
        this.disk = disk;
    }

    /** Blocking: returns the directory around the folder of a log. */
    public StoredDirectory around(Path folder) throws IOException {
        Path whole = folder.toAbsolutePath().normalize();
        Path root = Objects.requireNonNullElse(whole.getParent(), whole);
        if (!opened.containsKey(root) && !failed.containsKey(root)) {
            try {
                opened.put(root, new StoredDirectory(disk, root));
            } catch (IOException e) {
                failed.put(root, e);
            }
        }
        if (failed.containsKey(root)) {
            throw failed.get(root);
        }
        return opened.get(root);
    }

    @Override
    public void close() {
        opened.values().forEach(StoredDirectory::close);
    }
}
