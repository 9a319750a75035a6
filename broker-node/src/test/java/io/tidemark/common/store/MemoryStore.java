package io.tidemark.common.store;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * A store in memory, for tests and the simulation. It lists in descending order, so that code which expects sorted names
 * fails. A test makes calls fail with {@link #before}, and damages files with {@link #flipBit}.
 */
public final class MemoryStore implements Store {
    /** The calls of a store. */
    public enum Call {
        PUT,
        GET,
        LIST,
        DELETE
    }

    /** Sees each call before it takes effect, and may throw or block. */
    public interface Hook {
        void on(Call call, String name) throws StoreException;
    }

    private final Map<String, byte[]> files = new ConcurrentSkipListMap<>(Comparator.reverseOrder());
    private volatile Hook hook = (call, name) -> {};

    public void before(Hook hook) {
        this.hook = hook;
    }

    public void flipBit(String name, int position) {
        byte[] file = files.get(name);
        file[position] = (byte) (file[position] ^ 1);
    }

    @Override
    public String location() {
        return "memory";
    }

    @Override
    public void put(String name, ByteBuffer content) throws StoreException {
        hook.on(Call.PUT, FileNames.file(name));
        byte[] file = new byte[content.remaining()];
        content.duplicate().get(file);
        files.put(name, file);
    }

    @Override
    public ByteBuffer get(String name, long position, int length) throws StoreException {
        hook.on(Call.GET, FileNames.file(name));
        byte[] file = files.get(name);
        if (file == null) {
            throw StoreException.noFile(this, name);
        }
        int from = (int) Math.min(position, file.length);
        return ByteBuffer.wrap(Arrays.copyOfRange(file, from, from + Math.min(length, file.length - from)));
    }

    @Override
    public List<Entry> list(String folder) throws StoreException {
        hook.on(Call.LIST, FileNames.folder(folder));
        return files.entrySet().stream()
                .filter(file -> file.getKey().startsWith(folder))
                .map(file -> new Entry(file.getKey(), file.getValue().length))
                .toList();
    }

    @Override
    public void delete(String name) throws StoreException {
        hook.on(Call.DELETE, FileNames.file(name));
        files.remove(name);
    }
}
