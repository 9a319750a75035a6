package io.tidemark.drill.soak.clients;

import com.google.common.collect.Maps;
import io.tidemark.drill.Waiting;
import io.tidemark.drill.soak.Breach;
import io.tidemark.drill.soak.Breaches;
import io.tidemark.drill.soak.Lane;
import io.tidemark.drill.soak.Reading;
import io.tidemark.drill.soak.SoakTopic;
import io.tidemark.drill.soak.SoakTopic.Keeping;
import io.tidemark.drill.soak.TransactionOutcomes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;

/** The topics of a soak, and all clients that use them. */
public final class Workload {
    final List<Lane> orders = Lane.of(new SoakTopic("orders", 3, Keeping.BY_SIZE, false));
    final List<Lane> invoices = Lane.of(new SoakTopic("invoices", 3, Keeping.BY_SIZE_IN_TRANSACTIONS, true));
    private final List<Lane> clicks = Lane.of(new SoakTopic("clicks", 2, Keeping.BY_TIME, false));
    private final List<Lane> jobs = Lane.of(new SoakTopic("jobs", 1, Keeping.BY_SIZE, false));
    private final List<Lane> history = Lane.of(new SoakTopic("history", 2, Keeping.BY_SIZE, true));
    private final List<Lane> accounts = Lane.of(new SoakTopic("accounts", 1, Keeping.COMPACTED, false));
    private final List<Lane> profiles = Lane.of(new SoakTopic("profiles", 1, Keeping.COMPACTED, true));
    final TransactionOutcomes payments =
            new TransactionOutcomes(new SoakTopic("payments", 3, Keeping.BY_SIZE_IN_TRANSACTIONS, false));
    final Loop loop = new Loop("billing", orders, invoices);
    final List<SoakGroup> groups;
    final JobQueue queue;
    final Breaches breaches;

    private final String bootstrap;
    private final TransactionOutcomes.Seen paymentsSeen;
    private final List<Reading> followed = new ArrayList<>();
    private final ClientThreads writers;
    private final ClientThreads readers;
    private final LongAdder passedTopics = new LongAdder();
    private final LongAdder restoredTopics = new LongAdder();
    private final LongAdder reread = new LongAdder();

    public Workload(String bootstrap, long seed, Breaches breaches, Consumer<String> tell) {
        this.bootstrap = bootstrap;
        this.breaches = breaches;
        groups = List.of(
                new SoakGroup("shipping", "classic", orders, breaches),
                new SoakGroup("analysis", "consumer", clicks, breaches));
        queue = new JobQueue(jobs.get(0), breaches);
        paymentsSeen = payments.new Seen("the follower", breaches);
        writers = new ClientThreads(bootstrap, seed, breaches, tell);
        readers = new ClientThreads(bootstrap, seed, breaches, tell);
    }

    /** Returns the partitions of the topics that stay, but for those of the transactional producer. */
    public List<Lane> lanes() {
        return together(orders, invoices, clicks, jobs, history, accounts, profiles);
    }

    public List<SoakTopic> topics() {
        return Stream.concat(lanes().stream().map(Lane::topic).distinct(), Stream.of(payments.topic()))
                .toList();
    }

    @SafeVarargs
    private static List<Lane> together(List<Lane>... topics) {
        List<Lane> all = new ArrayList<>();
        for (List<Lane> lanes : topics) {
            all.addAll(lanes);
        }
        return all;
    }

    /** Returns the stint of a client that the runner's own thread uses. */
    static Stint single(String bootstrap, String id) {
        return new Stint(bootstrap, id, new SplittableRandom(0), () -> true, () -> {});
    }

    public void createTopics() {
        Stint stint = single(bootstrap, "drill");
        try (Admin admin = Admin.create(stint.settings(Map.of()))) {
            topics().forEach(topic -> PassingTopics.create(admin, stint, topic, Map.of()));
        }
    }

    /**
     * @param latencyUs receives the time of each acknowledgement outside transactions
     * @param diskWasFullSince tells whether a disk was full at any time since a moment of the wall clock
     */
    public void start(LongConsumer latencyUs, LongPredicate diskWasFullSince) {
        Reader follower = new Reader(System::currentTimeMillis);
        follower.add(payments, paymentsSeen);
        for (Lane lane : together(history, accounts, profiles)) {
            follow(follower, lane);
        }
        for (Lane lane : invoices) {
            Reading results = follow(follower, lane);
            orders.get(lane.partition().partition()).addReader("the reader of the loop's results", results::next);
        }
        readers.start("follower", follower::follow);
        readers.start("loop", loop::run);
        for (int member = 0; member < 2; member++) {
            groups.forEach(group -> readers.start(group.name(), group::run));
            readers.start("worker", queue::run);
        }
        writers.start("writer", new Writer(together(orders, clicks, jobs), breaches, latencyUs)::run);
        writers.start("archiver", new Writer(together(history, accounts, profiles), breaches, latencyUs)::run);
        writers.start("payer", new Payer(payments)::run);
        writers.start("passing", new PassingTopics(breaches, diskWasFullSince, passedTopics, restoredTopics)::run);
        writers.start("rereader", this::reread);
    }

    private Reading follow(Reader follower, Lane lane) {
        Reading reading = Reading.following(lane, "the follower", breaches);
        follower.add(lane.partition(), reading);
        followed.add(reading);
        return reading;
    }

    /**
     * Waits until records have reached every reader, so that the first faults meet clients that work. A reader that gets
     * none is left to {@link #checkProgress}.
     */
    public void awaitFirstRecords() {
        Waiting.atMost(Breach.PATIENCE_S, () -> lanes().stream().allMatch(Lane::hasReachedAllReaders));
    }

    /** Reads the tiered and the compacted topics from their start, once in a stint. */
    private void reread(Stint stint) {
        reread.add(Reader.reread(stint, together(history, invoices, accounts, profiles), Lane::partition, breaches));
        while (stint.goesOn()) {
            stint.pace();
        }
    }

    /** Reports the clients that have stalled. */
    public void checkProgress() {
        writers.checkProgress();
        readers.checkProgress();
        lanes().forEach(lane ->
                lane.stalledReaders(System.currentTimeMillis()).forEach(words -> breaches.add(Breach.STALLED, words)));
    }

    /** Returns what a backup that begins from now on must have. */
    public Promised promised() {
        return new Promised(
                this,
                Maps.toMap(lanes(), Lane::acked),
                payments.committedEnd(),
                Maps.toMap(groups, SoakGroup::committed));
    }

    /** Ends the writers, lets the readers get the last records, and reads all topics once more. */
    public void finish() {
        writers.end();
        Waiting.atMost(Breach.PATIENCE_S, () -> readersBehind().isEmpty());
        readersBehind().forEach(words -> breaches.add(Breach.LOST, words));
        readers.end();
        // A last commit without an answer may not have reached the follower in all partitions.
        paymentsSeen.judgeUpTo(payments.committedEnd());
        promised().checkOriginal(bootstrap);
    }

    private List<String> readersBehind() {
        List<String> behind = new ArrayList<>();
        lanes().forEach(lane -> behind.addAll(lane.readersBehind()));
        if (paymentsSeen.next() < payments.committedEnd()) {
            behind.add("the follower is at transaction " + paymentsSeen.next() + " of " + payments.committedEnd());
        }
        return behind;
    }

    /** Returns how much the clients have done, by the names that reports show. */
    public Map<String, Long> work() {
        Map<String, Long> work = new LinkedHashMap<>();
        work.put("acked", lanes().stream().mapToLong(Lane::acked).sum());
        work.put(
                "exactly-once-results", invoices.stream().mapToLong(Lane::acked).sum());
        work.put("transactions", (long) payments.committedCount());
        work.put("jobs", (long) queue.firstOpen());
        work.put("reread", reread.sum());
        work.put(
                "deleted-before-read",
                followed.stream().mapToLong(Reading::deleted).sum()
                        + groups.stream().mapToLong(SoakGroup::deleted).sum()
                        + invoices.stream().mapToLong(Lane::omitted).sum());
        work.put("deleted-topics", passedTopics.sum());
        work.put("restored-topics", restoredTopics.sum());
        work.put("interrupted-clients", writers.interruptions() + readers.interruptions());
        return work;
    }
}
