package io.tidemark.broker.sim;

import io.tidemark.broker.storage.remote.RemoteStore;
import io.tidemark.broker.storage.remote.RemoteStore.Lane;
import io.tidemark.common.store.MemoryStore;
import io.tidemark.common.store.Store;
import io.tidemark.common.store.StoreException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;

/**
 * The store of a cluster's cold tier. While the faults go on, a call may hang, fail before or after its effect, take
 * effect long after it has failed, or return a flipped bit. A call outlives the process that has made it.
 */
final class SimBucket {
    private static final long DEADLINE_MICROS = 1_500_000;

    enum Fate {
        SUCCEEDS,
        SLOW,
        /** The call fails at its deadline. */
        HANGS,
        FAILS,
        /** The call takes effect and fails. */
        UNANSWERED,
        /** The call fails and takes effect later. */
        LATE,
        FLIPS,
        /** The store looks empty, and refuses puts. */
        UNMOUNTED
    }

    private static final List<Fate> OF_LISTS = List.of(Fate.SLOW, Fate.HANGS, Fate.FAILS);
    private static final List<Fate> OF_GETS = List.of(Fate.SLOW, Fate.HANGS, Fate.FAILS, Fate.FLIPS, Fate.FLIPS);
    private static final List<Fate> OF_CHANGES = List.of(Fate.SLOW, Fate.HANGS, Fate.FAILS, Fate.UNANSWERED, Fate.LATE);

    private interface Call<T> {
        T apply(Fate fate) throws StoreException;
    }

    final MemoryStore files = new MemoryStore();
    /** The fate of all calls of a broker, for as long as its outage lasts. */
    final Map<Integer, Fate> outages = new HashMap<>();

    private final Simulation sim;
    private final Chance chance;
    private final int troubleOneIn;

    SimBucket(Simulation sim, Chance chance) {
        this.sim = sim;
        this.chance = chance;
        this.troubleOneIn = chance.of(List.of(10, 30, 100, 300));
    }

    RemoteStore portOf(Process process) {
        return new Port(process);
    }

    private final class Port implements RemoteStore {
        private final Process process;

        Port(Process process) {
            this.process = process;
        }

        @Override
        public CompletableFuture<Void> put(String name, ByteBuffer content) {
            return call(OF_CHANGES, name, fate -> {
                if (fate == Fate.UNMOUNTED) {
                    throw unavailable();
                }
                sim.trace().note("put", process.id(), name);
                sim.tier().checks.written(name, content);
                files.put(name, content);
                return null;
            });
        }

        @Override
        public CompletableFuture<Void> delete(String name) {
            return call(OF_CHANGES, name, fate -> {
                if (fate != Fate.UNMOUNTED) {
                    sim.trace().note("delete", process.id(), name);
                    sim.tier().checks.deleted(process.id(), name);
                    files.delete(name);
                }
                return null;
            });
        }

        @Override
        public CompletableFuture<ByteBuffer> get(
                Lane lane, String name, long position, int length, IntFunction<ByteBuffer> buffers) {
            return call(OF_GETS, name, fate -> {
                sim.tier().losses.read(name);
                ByteBuffer bytes = visible(fate).get(name, position, length);
                if (fate == Fate.FLIPS && bytes.hasRemaining()) {
                    int at = chance.between(0, bytes.limit() - 1);
                    bytes.put(at, (byte) (bytes.get(at) ^ (1 << chance.between(0, 7))));
                }
                return buffers.apply(bytes.remaining()).put(bytes).flip();
            });
        }

        @Override
        public CompletableFuture<List<Store.Entry>> list(Lane lane, String folder) {
            return call(OF_LISTS, folder, fate -> {
                List<Store.Entry> entries = new ArrayList<>(visible(fate).list(folder));
                Collections.shuffle(entries, chance.random());
                return entries;
            });
        }

        private <T> CompletableFuture<T> call(List<Fate> faults, String name, Call<T> call) {
            Fate drawn = chance.oneIn(troubleOneIn) ? chance.of(faults) : Fate.SUCCEEDS;
            Fate fate = sim.faultsGoOn() ? outages.getOrDefault(process.id(), drawn) : Fate.SUCCEEDS;
            if (fate != Fate.SUCCEEDS) {
                sim.tier().saw("store " + fate, process.id(), name);
            }
            CompletableFuture<T> result = new CompletableFuture<>();
            long way = fate == Fate.SLOW
                    ? chance.delay(100_000, DEADLINE_MICROS / 2)
                    : chance.delay(300, sim.queue().now() < sim.calmFrom() ? 10_000 : 1_000);
            Runnable fail = () -> result.completeExceptionally(unavailable());
            Runnable arrive = () -> {
                try {
                    T value = call.apply(fate);
                    answer(way, fate == Fate.UNANSWERED ? fail : () -> result.complete(value));
                } catch (StoreException e) {
                    answer(way, () -> result.completeExceptionally(e));
                }
            };
            switch (fate) {
                case HANGS -> answer(DEADLINE_MICROS, fail);
                case FAILS -> answer(way, fail);
                case LATE -> {
                    answer(way, fail);
                    sim.queue().after(sim.network().lateness(), arrive);
                }
                default -> sim.queue().after(way, arrive);
            }
            return result;
        }

        private void answer(long micros, Runnable completion) {
            sim.queue().after(micros, () -> process.run(completion, null));
        }
    }

    private Store visible(Fate fate) {
        return fate == Fate.UNMOUNTED ? new MemoryStore() : files;
    }

    private static StoreException unavailable() {
        return new StoreException(StoreException.Kind.UNAVAILABLE, "the store does not answer");
    }
}
