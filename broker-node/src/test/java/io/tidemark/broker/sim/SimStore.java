package io.tidemark.broker.sim;

import io.tidemark.common.store.Store;
import io.tidemark.common.store.Store.Entry;
import io.tidemark.common.store.StoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.apache.kafka.common.utils.Utils;

/**
 * The store as one process of the backup tool sees it. While the faults go on, a call may
 * hang, fail before or after its effect, take effect long after it has failed, or return a flipped bit.
 *
 * @param troubleOneIn one in this many calls meets a fault
 * @param written receives the name of each put that takes effect while the process waits for it
 */
record SimStore(
        Simulation sim,
        ToolProcess process,
        Chance chance,
        int troubleOneIn,
        java.util.function.Consumer<String> written)
        implements Store {
    private enum Fate {
        SUCCEEDS,
        HANGS,
        FAILS,
        /** A put or a delete takes effect and fails. */
        UNANSWERED,
        /** A put or a delete fails and takes effect later. */
        LATE,
        /** A get returns a wrong bit. */
        FLIPS
    }

    private static final List<Fate> OF_LISTS = List.of(Fate.HANGS, Fate.FAILS);
    private static final List<Fate> OF_GETS = List.of(Fate.HANGS, Fate.FAILS, Fate.FLIPS, Fate.FLIPS);
    private static final List<Fate> OF_CHANGES = List.of(Fate.HANGS, Fate.FAILS, Fate.UNANSWERED, Fate.LATE);

    private interface Change {
        void apply(boolean awaited) throws IOException;
    }

    private KeptBackups kept() {
        return sim.backups().kept;
    }

    @Override
    public String location() {
        return "the simulated store";
    }

    @Override
    public void put(String name, ByteBuffer content) throws StoreException {
        ByteBuffer copy = ByteBuffer.wrap(Utils.toArray(content));
        change("put", name, awaited -> {
            kept().files.put(name, copy);
            if (awaited) {
                written.accept(name);
            }
        });
    }

    @Override
    public void delete(String name) throws StoreException {
        change("delete", name, awaited -> kept().delete(name));
    }

    @Override
    public ByteBuffer get(String name, long position, int length) throws StoreException {
        Fate fate = begin(OF_GETS, name);
        ByteBuffer bytes = kept().files.get(name, position, length);
        if (fate == Fate.FLIPS && bytes.hasRemaining()) {
            int at = chance.between(0, bytes.limit() - 1);
            bytes.put(at, (byte) (bytes.get(at) ^ (1 << chance.between(0, 7))));
        }
        return bytes;
    }

    @Override
    public List<Entry> list(String folder) throws StoreException {
        begin(OF_LISTS, folder);
        List<Entry> entries = new ArrayList<>(kept().files.list(folder));
        Collections.shuffle(entries, chance.random());
        return entries;
    }

    private void change(String call, String name, Change change) throws StoreException {
        Fate fate = begin(OF_CHANGES, name);
        Runnable effect = () -> {
            sim.trace().note("store", call, name);
            try {
                change.apply(fate != Fate.LATE);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        };
        if (fate == Fate.LATE) {
            sim.queue().after(sim.network().lateness(), effect);
        } else {
            effect.run();
        }
        if (fate == Fate.LATE || fate == Fate.UNANSWERED) {
            throw unavailable();
        }
    }

    private Fate begin(List<Fate> faults, String name) throws StoreException {
        process.requireAlive();
        Fate fate = sim.faultsGoOn() && chance.oneIn(troubleOneIn) ? chance.of(faults) : Fate.SUCCEEDS;
        if (fate != Fate.SUCCEEDS) {
            sim.backups().saw("store " + fate, name);
        }
        if (fate == Fate.HANGS) {
            process.sleep(chance.delay(300_000, 6_000_000));
        } else if (chance.oneIn(3)) {
            // Each wait costs two switches between threads.
            process.sleep(chance.delay(500, 20_000));
        }
        if (fate == Fate.FAILS) {
            throw unavailable();
        }
        return fate;
    }

    private static StoreException unavailable() {
        return new StoreException(StoreException.Kind.UNAVAILABLE, "the store does not answer");
    }
}
