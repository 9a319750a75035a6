package io.tidemark.tool.cli.hold;

import io.tidemark.node.Threads;
import io.tidemark.tool.cli.common.Failure;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Holds a cluster for one command. The command needs a {@link Claim} on a majority of the machines, and no machine that
 * answers may have the claim of another. So two commands exclude each other even if they reach different machines.
 */
final class ClusterHold implements AutoCloseable {
    /** A machine drops the claim of a holder that is silent for this long. */
    static final Duration LEASE = Duration.ofSeconds(30);

    /** The later of two commands pauses for this long, and the earlier for a tenth of it. */
    private static final long GIVE_WAY_MS = 1_000;

    private static final int TRIES_OF_LATER = 2;
    private static final int TRIES_OF_EARLIER = 30;

    private final SortedMap<String, String> machines;
    private final Holder holder;
    private final Duration lease;
    private final SortedMap<String, Claim> claims = new ConcurrentSkipListMap<>();
    private final ScheduledExecutorService renewals =
            Executors.newSingleThreadScheduledExecutor(Threads.daemon("hold"));

    /** @param machines for each name, the command that starts {@code bash -s DIRECTORY} there */
    ClusterHold(SortedMap<String, String> machines, Holder holder, Duration lease) {
        this.machines = machines;
        this.holder = holder;
        this.lease = lease;
    }

    /** Throws a {@link Failure} that names the other holder. */
    void take() throws InterruptedException {
        long everyMs = lease.toMillis() / 10;
        renewals.scheduleWithFixedDelay(
                () -> claims.values().forEach(Claim::renew), everyMs, everyMs, TimeUnit.MILLISECONDS);
        Optional<Holder> rival = claim(List.copyOf(machines.keySet()));
        for (int tries = 1; rival.isPresent(); tries++) {
            // The rival may be about to end, or may have begun at the same moment and give way.
            boolean later = Holder.EARLIEST_FIRST.compare(holder, rival.get()) > 0;
            if (tries >= (later ? TRIES_OF_LATER : TRIES_OF_EARLIER)) {
                throw new Failure("nothing was changed: " + rival.get().sentence() + ". Try again when that command has"
                        + " ended; if it has lost its network, its hold ends within " + lease.toSeconds() + " s");
            }
            List<String> again = machines(claim -> claim.rival().isPresent() || (later && claim.granted()));
            again.forEach(name -> claims.get(name).close());
            TimeUnit.MILLISECONDS.sleep(later ? GIVE_WAY_MS : GIVE_WAY_MS / 10);
            rival = claim(again);
        }
    }

    /** Throws a {@link Failure} that names the machines that are missing. */
    void requireMajority() {
        if (!isMajority(machines(Claim::granted))) {
            throw new Failure(
                    "nothing was changed: too few machines answer to rule out that another command is at work ("
                            + machines(claim -> !claim.granted()).stream()
                                    .map(name -> name + ": " + claims.get(name).problem())
                                    .collect(Collectors.joining("; "))
                            + "). Bring them back; stop and restart also work with --force");
        }
    }

    /** Claims these machines at once, and returns the earliest rival on any. */
    private Optional<Holder> claim(List<String> names) {
        names.forEach(name -> claims.put(name, new Claim(machines.get(name), holder, lease)));
        return Threads.inParallel(names, "claim", name -> claims.get(name).decided(lease)).stream()
                .flatMap(claim -> claim.rival().stream())
                .min(Holder.EARLIEST_FIRST);
    }

    /** True if no other command can take the cluster during the next half of a lease. */
    boolean confirm() {
        Threads.inParallel(claims.values(), "claim", claim -> claim.confirm(lease.dividedBy(2)));
        return isMajority(machines(Claim::granted));
    }

    private List<String> machines(Predicate<Claim> wanted) {
        return claims.entrySet().stream()
                .filter(entry -> wanted.test(entry.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Of two equal halves, the one with the first machine counts. */
    private boolean isMajority(List<String> names) {
        return 2 * names.size() + (names.contains(machines.firstKey()) ? 1 : 0) > machines.size();
    }

    @Override
    public void close() {
        renewals.shutdownNow();
        claims.values().forEach(Claim::close);
    }
}
