package io.tidemark.tool.watch.judge;

import io.tidemark.common.watch.Place;
import io.tidemark.common.watch.Sighting;
import io.tidemark.common.watch.Sighting.Write;
import io.tidemark.model.Quantities;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the times in which one client wrote nothing at all, or in which its records waited for one partition. */
final class WriterWaits {
    /** If half of a client's batches are no older than its youngest by this much, their timestamps are those of the sending. */
    private static final long PROMPT_MS = 1_000;

    private final String client;
    private final Scene scene;
    private final List<Seen<Write>> taken;
    private final Waits waits;
    private final List<Wait> gaps = new ArrayList<>();
    private final List<Wait> ofPartitions = new ArrayList<>();

    /** A producer that is made anew can have another id, so the first write of a new client ends the last gap. */
    private Optional<Seen<Write>> successor = Optional.empty();

    WriterWaits(String client, List<Seen<Write>> writes, Evidence evidence, Scene scene) {
        this.client = client;
        this.scene = scene;
        this.taken = writes.stream()
                .filter(write -> write.what().error() == null && write.what().heard())
                .toList();
        Set<Place> needed = new HashSet<>();
        for (Seen<Write> write : writes) {
            needed.add(write.what().place());
            String id = write.what().producer().transactionalId();
            if (id != null) {
                needed.add(evidence.coordinatorOfTransactions(id));
            }
        }
        waits = new Waits(
                evidence,
                scene,
                evidence.outages(needed),
                writes.stream().map(Seen::broker).collect(Collectors.toSet()));
        writes.forEach(write -> waits.held(write, write.what().heldMs()));
        for (int i = 1; i < taken.size(); i++) {
            gaps.add(waits.split(taken.get(i - 1).atMs(), taken.get(i).atMs()));
        }
        if (!taken.isEmpty() && scene.healedMs().isPresent() && taken.getLast().atMs() < scene.endMs()) {
            successor = evidence.firstWriteOfNewClient(taken.getLast()).filter(write -> write.atMs() < scene.endMs());
            gaps.add(waits.split(
                    taken.getLast().atMs(), successor.map(Seen::atMs).orElse(scene.endMs())));
        }
        findWaitsOfPartitions();
    }

    /** A client may leave a partition alone for long, so only the age of a record shows that it has waited. */
    private void findWaitsOfPartitions() {
        long[] ages =
                taken.stream().mapToLong(write -> write.what().ageMs()).sorted().toArray();
        if (ages.length < 2 || ages[ages.length / 2] - ages[0] > PROMPT_MS) {
            return;
        }
        Map<Place, Long> lastMs = new HashMap<>();
        for (Seen<Write> write : taken) {
            Long beforeMs = lastMs.put(write.what().place(), write.atMs());
            long waitedMs = write.what().heldMs() + write.what().ageMs() - ages[0];
            // A timestamp from long before the last write is no time of sending.
            if (beforeMs != null && waitedMs > PROMPT_MS && write.atMs() - waitedMs > beforeMs - PROMPT_MS) {
                ofPartitions.add(waits.split(Math.max(beforeMs, write.atMs() - waitedMs), write.atMs()));
            }
        }
    }

    long[] ackMs() {
        return taken.stream().mapToLong(Seen::atMs).toArray();
    }

    /** The time after the last write counts only if a failure of the cluster began it. */
    Wait longest() {
        Wait unfinished = lastInterrupted().orElse(null);
        return Waits.longest(Stream.concat(
                gaps.stream().filter(gap -> !isAfterLastWrite(gap) || gap.equals(unfinished)), ofPartitions.stream()));
    }

    /** Returns the present gap, if the client has written nothing since the cluster failed. */
    Optional<Wait> unfinished() {
        return lastInterrupted().filter(_ -> successor.isEmpty());
    }

    Optional<String> afterStop() {
        return waits.afterStop(Names.client(client), gaps, "");
    }

    /** Returns the client that has taken over after a failure. */
    Optional<String> replacedBy() {
        return lastInterrupted()
                .flatMap(_ -> successor)
                .map(write -> write.what().producer().client());
    }

    private Optional<Wait> lastInterrupted() {
        return waits.interrupted(gaps).stream().filter(this::isAfterLastWrite).findFirst();
    }

    private boolean isAfterLastWrite(Wait gap) {
        return gap.toMs() > taken.getLast().atMs();
    }

    Optional<Finding> finding() {
        return Stream.concat(
                        waits.excessive(gaps).stream(),
                        ofPartitions.stream()
                                .filter(wait -> (wait.clusterMs() > 0
                                                || waits.silentBroker(wait).isPresent())
                                        && wait.stoppedMs() == 0
                                        && wait.clientMs() > scene.maxWaitMs()))
                .max(Comparator.comparingLong(Wait::clientMs))
                .map(this::finding);
    }

    private Finding finding(Wait wait) {
        String name = Names.client(client);
        Sighting.Producer producer = taken.getLast().what().producer();
        if (isAfterLastWrite(wait) && successor.isEmpty()) {
            return new Finding(
                    Finding.Kind.WAITED,
                    client,
                    name + " wrote nothing in the " + Quantities.exactTime(wait.lastedMs())
                            + " since the cluster failed, which was unavailable for "
                            + Quantities.exactTime(wait.clusterMs()),
                    "look for its error in the program's output; a producer must go on, or be made anew, after a failed write");
        }
        return waits.silentBroker(wait)
                .map(broker -> Waits.forSilence(client, name, wait, broker, producer.software(), producer.timeoutMs()))
                .orElseGet(() -> new Finding(
                        Finding.Kind.WAITED,
                        client,
                        name + " added " + Quantities.exactTime(wait.clientMs()) + " to the "
                                + Quantities.exactTime(wait.clusterMs()) + " in which the cluster was unavailable",
                        "the brokers cannot see why; look at retry.backoff.ms, reconnect.backoff.max.ms, request.timeout.ms"
                                + " and the program's own pauses"));
    }
}
