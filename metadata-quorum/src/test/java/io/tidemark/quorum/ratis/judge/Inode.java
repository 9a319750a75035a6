package io.tidemark.quorum.ratis.judge;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/** A file or folder as a process sees it, and as a loss of power may leave it. {@link ModelDisk} locks every use. */
sealed interface Inode {
    void sync();

    /** Draws one of the states that the disk may hold, and makes it the only one. */
    void losePower(Random random);

    /** Each sector of a file is written by itself, and the last one may be written in part. */
    final class Content implements Inode {
        static final int SECTOR = 512;

        private byte[] cached = new byte[0];
        private byte[] durable = new byte[0];
        private final BitSet dirty = new BitSet();

        byte[] bytes() {
            return cached;
        }

        void write(int at, byte[] bytes, int length) {
            if (at + length > cached.length) {
                cached = Arrays.copyOf(cached, at + length);
            }
            System.arraycopy(bytes, 0, cached, at, length);
            dirty.set(at / SECTOR, (at + length + SECTOR - 1) / SECTOR);
        }

        void truncate(int size) {
            cached = Arrays.copyOf(cached, Math.min(size, cached.length));
        }

        /** Linux counts the pages of a failed sync as written, so a later sync leaves them out. */
        void failSync() {
            dirty.clear();
        }

        @Override
        public void sync() {
            durable = Arrays.copyOf(durable, cached.length);
            dirty.stream().forEach(sector -> store(sector, cached.length));
            dirty.clear();
        }

        @Override
        public void losePower(Random random) {
            durable = Arrays.copyOf(durable, random.nextInt(3) == 0 ? durable.length : cached.length);
            int common = Math.min(durable.length, cached.length);
            int first = Arrays.mismatch(durable, 0, common, cached, 0, common);
            int last = common;
            while (last > 0 && durable[last - 1] == cached[last - 1]) {
                last--;
            }
            boolean inOrder = random.nextBoolean();
            int end = inOrder && first >= 0 ? first + random.nextInt(last - first + 1) : common;
            dirty.stream().filter(sector -> inOrder || random.nextBoolean()).forEach(sector -> store(sector, end));
            cached = durable.clone();
            dirty.clear();
        }

        private void store(int sector, int end) {
            int from = sector * SECTOR;
            if (from < end) {
                System.arraycopy(cached, from, durable, from, Math.min(SECTOR, end - from));
            }
        }
    }

    /**
     * A folder falls back to any of its states since its last sync, whatever the other folders do. But a rename into
     * another folder never loses the file: the old name can come back until its folder is synced.
     */
    final class Folder implements Inode {
        private final Map<String, Inode> names = new TreeMap<>();
        private final List<Map<String, Inode>> states = new ArrayList<>(List.of(Map.of()));
        private final Map<String, Inode> movedAway = new TreeMap<>();
        private final Map<Folder, Map<String, Inode>> targets = new LinkedHashMap<>();

        Map<String, Inode> names() {
            return names;
        }

        /** Called after each change of {@link #names}. */
        void changed() {
            Map<String, Inode> state = new TreeMap<>(movedAway);
            state.putAll(names);
            states.add(state);
        }

        /** Called after the target has got the new name. */
        void movedAway(String name, Inode inode, Folder target) {
            movedAway.put(name, inode);
            targets.put(target, target.states.getLast());
        }

        @Override
        public void sync() {
            targets.forEach((target, state) -> target.states
                    .subList(0, Math.max(0, target.states.indexOf(state)))
                    .clear());
            keepOnly(names);
        }

        @Override
        public void losePower(Random random) {
            Map<String, Inode> state = states.get(random.nextInt(states.size()));
            names.clear();
            names.putAll(state);
            keepOnly(names);
        }

        private void keepOnly(Map<String, Inode> state) {
            movedAway.clear();
            targets.clear();
            states.clear();
            states.add(new TreeMap<>(state));
        }
    }
}
