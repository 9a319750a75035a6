package io.tidemark.drill.run;

import com.google.common.util.concurrent.Uninterruptibles;
import io.tidemark.drill.Answers;
import io.tidemark.drill.DrillException;
import io.tidemark.drill.PartitionView;
import io.tidemark.drill.Waiting;
import io.tidemark.drill.report.SoakOutcome;
import io.tidemark.drill.soak.Breach;
import io.tidemark.drill.soak.Breaches;
import io.tidemark.drill.soak.SoakTopic;
import io.tidemark.drill.soak.Storms;
import io.tidemark.drill.soak.Storms.Blow;
import io.tidemark.drill.soak.Trouble;
import io.tidemark.drill.soak.clients.Promised;
import io.tidemark.drill.soak.clients.Workload;
import io.tidemark.node.Threads;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/**
 * Runs a soak: sends one storm after the other over a cluster under load, and lets the cluster recover between them.
 * Brokers and controllers come and go meanwhile. In the end it cuts all power, reads everything, verifies all files, and
 * restores the last backup.
 */
final class SoakRun {
    /** Each sample stops the witnesses for a full collection, so a long soak takes them less often. */
    private static final long SAMPLES = 240;

    private static final long LEAST_SAMPLE_MS = 5_000;
    private static final long LATENCY_POINTS = 600;
    private static final int CALM_S = 3;

    /** A guest stays this long, and the next one comes twice as long after it. */
    private static final int GUEST_S = 60;

    private final SoakSite site;
    private final DrillCluster cluster;
    private final long seed;
    private final long lengthMs;
    private final Journal journal;
    private final Storms storms;
    private final Breaches breaches;
    private final Workload workload;
    private final List<Trouble.Span> spans = new CopyOnWriteArrayList<>();
    private final List<SoakOutcome.Latency> latencies = new ArrayList<>();
    private final Recorder latencyUs = new Recorder(2);

    /** Is held from the loss of a broker's records until all is in sync again. Records have only two sure copies. */
    private final Semaphore oneCopy = new Semaphore(1);

    private long startMs;

    /** Set if the cluster does not recover. Further storms could then destroy the last copy of a record. */
    private volatile boolean abandoned;

    SoakRun(SoakSite site, long seed, long lengthMs, Journal journal) {
        this.site = site;
        this.cluster = site.cluster();
        this.seed = seed;
        this.lengthMs = lengthMs;
        this.journal = journal;
        storms = new Storms(cluster.layout(), seed, !site.drill().cluster().optsOutOfSyncs());
        breaches = new Breaches(journal::tell);
        workload = new Workload(cluster.bootstrap(), seed, breaches, journal::tell);
    }

    SoakOutcome run() {
        AtomicReference<String> version = new AtomicReference<>();
        SoakSite.insist("status", journal::tell, () -> version.set(cluster.version()));
        try (Admins admins = new Admins(cluster.bootstrap());
                Gauges gauges = new Gauges(site, storms, lengthMs)) {
            SoakTroubles troubles = new SoakTroubles(site, admins, storms, breaches, journal::tell);
            workload.createTopics();
            admins.awaitGroupCoordinators();
            journal.tell("seed " + seed + ": broker " + storms.witnessBroker() + " and controller "
                    + storms.witnessController() + " do not restart while they are measured");
            workload.start(latencyUs::recordValue, troubles::wasFullSince);
            site.backups().start();
            workload.awaitFirstRecords();
            startMs = journal.loadRuns();
            together(List.of(
                    () -> storm(troubles),
                    () -> host(
                            new Guests(site, admins, seed, oneCopy, breaches, journal::tell),
                            new GuestControllers(site, seed, breaches, journal::tell)),
                    () -> every(Math.max(LEAST_SAMPLE_MS, lengthMs / SAMPLES), atMs -> sample(gauges, atMs)),
                    () -> every(Math.max(1_000, lengthMs / LATENCY_POINTS), this::watchClients)));
            long ranMs = Math.min(lengthMs, System.currentTimeMillis() - startMs);
            blackOut(troubles);
            long restored = 0;
            if (abandoned) {
                breaches.add(Breach.STALLED, "the drill was abandoned: nothing was read back, verified or restored");
            } else {
                restored = conclude(admins);
            }
            site.backups().kill();
            Map<String, Long> work = workload.work();
            work.put("restored", restored);
            journal.tell("the drill has ended");
            return new SoakOutcome(
                    site.drill(),
                    journal.record(version.get()),
                    seed,
                    startMs,
                    ranMs,
                    breaches,
                    work,
                    spans,
                    latencies,
                    gauges.curves(ranMs));
        }
    }

    private boolean goesOn() {
        return !abandoned && System.currentTimeMillis() < startMs + lengthMs;
    }

    /** Waits for a time, or until the end; returns false at the end. */
    private boolean rest(double seconds) {
        return !Waiting.atMost(seconds, () -> !goesOn());
    }

    private static void together(List<Runnable> tasks) {
        List<Thread> threads =
                tasks.stream().map(Threads.daemon("soak")::newThread).toList();
        threads.forEach(Thread::start);
        threads.forEach(Uninterruptibles::joinUninterruptibly);
    }

    private void every(long intervalMs, LongConsumer task) {
        while (rest((intervalMs - (System.currentTimeMillis() - startMs) % intervalMs) / 1e3)) {
            task.accept(System.currentTimeMillis() - startMs);
        }
    }

    /** A curve with too few samples fails, so a single one may be missing. */
    private void sample(Gauges gauges, long atMs) {
        site.store().gate().forgetRequests();
        try {
            gauges.sample(atMs);
        } catch (DrillException e) {
            journal.tell("a sample is missing: " + e.getMessage());
        }
    }

    private void watchClients(long atMs) {
        workload.checkProgress();
        Histogram acks = latencyUs.getIntervalHistogram();
        latencies.add(new SoakOutcome.Latency(
                atMs, acks.getTotalCount(), acks.getValueAtPercentile(50) / 1e3, acks.getValueAtPercentile(99) / 1e3));
    }

    private void storm(SoakTroubles troubles) {
        while (rest(CALM_S)) {
            List<Blow> storm = storms.next();
            int copies = storms.destroysACopy(storm) ? 1 : 0;
            oneCopy.acquireUninterruptibly(copies);
            if (!goesOn()) {
                return;
            }
            if (weather(troubles, storm)) {
                oneCopy.release(copies);
            }
        }
    }

    private void blackOut(SoakTroubles troubles) {
        if (site.drill().cluster().optsOutOfSyncs()) {
            journal.tell(
                    "left out: the cuts of all power, because they may lose records with log.durability=replicated");
            return;
        }
        for (List<Blow> storm : storms.blackouts(lengthMs)) {
            if (!abandoned) {
                Waiting.seconds(CALM_S);
                weather(troubles, storm);
            }
        }
    }

    /** Returns false if the cluster does not recover from the storm. */
    private boolean weather(SoakTroubles troubles, List<Blow> storm) {
        together(storm.stream()
                .<Runnable>map(blow -> () -> strike(troubles, blow))
                .toList());
        boolean recovered = attempt(
                Breach.STALLED,
                () -> SoakSite.insist("the recovery", words -> {}, () -> {
                    troubles.reviveTheDead();
                    troubles.requireRecovery();
                }));
        if (recovered) {
            journal.tell("the cluster has recovered");
            checkBackups();
        } else {
            abandoned = true;
        }
        return recovered;
    }

    private void checkBackups() {
        long lastMs = site.backups()
                .newestWhole()
                .map(backup -> backup.path("timeMs").asLong())
                .orElse(startMs);
        if (System.currentTimeMillis() - lastMs > Breach.PATIENCE_S * 1_000L) {
            breaches.add(Breach.STALLED, "no backup was whole since " + (lastMs - startMs) / 1_000 + " s");
        }
    }

    private void strike(SoakTroubles troubles, Blow blow) {
        Waiting.seconds(blow.afterMs() / 1e3);
        if (!trouble(blow.trouble(), blow.node(), () -> troubles.suffer(blow))) {
            abandoned = true;
        }
    }

    /** No guest comes after one that has failed. The storms go on for as long as the cluster recovers from them. */
    private void host(Guests guests, GuestControllers controllers) {
        boolean well = true;
        for (int restS = GUEST_S / 2; well && rest(restS); restS = 2 * GUEST_S) {
            int id = guests.next();
            well &= trouble(Trouble.ADD_BROKER, id, () -> guests.add(workload.topics()));
            int controller = controllers.next();
            well &= trouble(Trouble.ADD_CONTROLLER, controller, controllers::add);
            rest(GUEST_S);
            well &= trouble(Trouble.REMOVE_CONTROLLER, controller, controllers::remove);
            well &= trouble(Trouble.RETIRE_BROKER, id, guests::retire);
        }
    }

    /** Returns false after a breach. */
    private boolean trouble(Trouble trouble, int node, Runnable work) {
        String words = trouble.key() + (node == 0 ? "" : " " + node);
        long fromMs = System.currentTimeMillis();
        journal.tell(words);
        boolean done = attempt(Breach.STALLED, work);
        if (done) {
            journal.tell(words + " is over");
        }
        spans.add(new Trouble.Span(trouble, words, fromMs, System.currentTimeMillis()));
        return done;
    }

    /** Returns the number of records in the restored cluster. */
    private long conclude(Admins admins) {
        Promised beforeBackup = workload.promised();
        boolean backedUp =
                attempt(Breach.STALLED, () -> journal.tell(site.backups().awaitNext()));
        site.backups().kill();
        long backupMs = System.currentTimeMillis();
        journal.tell("ending the load; reading everything back");
        attempt(Breach.STALLED, () -> inTime("the last reading", 3, workload::finish));
        attempt(Breach.STALLED, () -> SoakSite.insist("health", journal::tell, () -> cluster.query("health")));
        journal.tell("verifying the store, the backups, the replicas and the metadata");
        attempt(Breach.DAMAGED, () -> Tool.output(cluster.command("tier", "verify")));
        attempt(Breach.DAMAGED, () -> site.backups().verify());
        attempt(Breach.DAMAGED, () -> stopAndCompare(admins));
        long[] restored = {0};
        if (backedUp) {
            journal.tell("restoring the last backup into a new cluster");
            attempt(Breach.DAMAGED, () -> {
                DrillCluster second = new RestoredCluster(
                                site.drill(),
                                cluster,
                                site.backups(),
                                site.maker(),
                                site.work().resolve("restored"))
                        .start();
                inTime(
                        "the reading of the restored cluster",
                        1,
                        () -> restored[0] = beforeBackup.checkRestored(second.bootstrap(), backupMs));
                second.down();
            });
        }
        return restored[0];
    }

    /** Replicas compact by themselves, so those of compacted topics may differ. */
    private void stopAndCompare(Admins admins) {
        Map<TopicPartition, PartitionView> views = admins.insistOnLook(workload.topics().stream()
                .filter(topic -> topic.keeping() != SoakTopic.Keeping.COMPACTED)
                .map(SoakTopic::name)
                .toList());
        cluster.down();
        ReplicaComparison comparison = new ReplicaComparison(cluster::directoryWith);
        try (comparison) {
            views.forEach((partition, view) -> {
                if (comparison.addUnread(partition, view.isr()) == 0) {
                    journal.tell(
                            "the replicas of " + partition + " were not compared: no checkpoint has a high watermark");
                }
            });
        }
        comparison.differences().forEach(words -> breaches.add(Breach.DAMAGED, words));
        new MetadataLog(cluster).damages().forEach(words -> breaches.add(Breach.DAMAGED, words));
    }

    /** Runs clients that would wait for ever, for so many times the patience of a soak. */
    private static void inTime(String what, int patiences, Runnable clients) {
        FutureTask<Void> task = new FutureTask<>(clients, null);
        Threads.daemon("soak").newThread(task).start();
        Waiting.until(what, patiences * Breach.PATIENCE_S, task::isDone);
        Answers.within(0, task);
    }

    /** Runs a part of the soak. Its failure is a breach, and the other parts go on, so that there is a verdict. */
    private boolean attempt(Breach breach, Runnable work) {
        try {
            work.run();
            return true;
        } catch (DrillException | KafkaException | UncheckedIOException e) {
            breaches.add(breach, String.valueOf(e.getMessage()));
            return false;
        }
    }
}
