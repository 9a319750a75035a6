package io.tidemark.drill.run;

import io.tidemark.drill.DrillException;
import io.tidemark.drill.ReadRecord;
import io.tidemark.drill.Waiting;
import io.tidemark.drill.judge.AckDelays;
import io.tidemark.drill.judge.AllowedLoss;
import io.tidemark.drill.judge.Availability;
import io.tidemark.drill.judge.Change;
import io.tidemark.drill.judge.Fault;
import io.tidemark.drill.judge.Findings;
import io.tidemark.drill.judge.HealthLines;
import io.tidemark.drill.judge.LossWarnings;
import io.tidemark.drill.judge.PartitionMeasures;
import io.tidemark.drill.judge.Promises;
import io.tidemark.drill.judge.Reckoning;
import io.tidemark.drill.judge.SiteMeasures;
import io.tidemark.drill.judge.Survival;
import io.tidemark.drill.judge.TakeOver;
import io.tidemark.drill.plan.ClusterPlan.TopicPlan;
import io.tidemark.drill.plan.Drill;
import io.tidemark.drill.plan.Measure;
import io.tidemark.drill.plan.Step;
import io.tidemark.drill.report.ApplicationOutcome;
import io.tidemark.drill.report.DrillOutcome;
import io.tidemark.drill.report.RunRecord;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/**
 * Runs one drill on a cluster: starts the load, injects the faults in time, undoes them, and compares what was promised
 * with what is there.
 */
final class DrillRun {
    private static final int SETTLE_S = 90;

    private final Drill drill;
    private final DrillCluster cluster;
    private final StopGuard guard;
    private final Journal journal;
    private final RepeatedBackups backups;
    private final RestoredCluster restored;

    /** Null unless the drill has a source, as is {@code mirror}. */
    private final Sites sites;

    private final MirrorSteps mirror;

    /** Null unless the drill has one. */
    private final ApplicationRun application;

    /** Null unless the drill has a tier. */
    private final TierSteps tier;
    /** Null unless the drill expects a measure that needs them. */
    private final Forecasts forecasts;

    private final List<TopicPartition> partitions = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();
    private final Map<Measure, Long> found = new EnumMap<>(Measure.class);
    private final Map<Measure, List<String>> examples = new EnumMap<>(Measure.class);
    /** Topics that this drill has created, or may have created. */
    private final Set<String> made = ConcurrentHashMap.newKeySet();

    /** The in-sync replicas of the ballast, if a mirror or a move between disks may have copied it. */
    private final Map<TopicPartition, List<Integer>> ballast = new HashMap<>();

    private long startMs;
    private long endMs;
    private String version;
    private ApplicationOutcome ofApplication;

    DrillRun(
            Drill drill,
            DrillCluster cluster,
            Sites sites,
            DrillStore store,
            ApplicationRun application,
            StopGuard guard,
            Journal journal,
            ClusterMaker maker,
            Path work) {
        this.drill = drill;
        this.cluster = cluster;
        this.sites = sites;
        this.application = application;
        this.mirror = sites == null ? null : new MirrorSteps(sites, journal::tell);
        this.tier = store == null ? null : new TierSteps(drill, cluster, store, journal::tell);
        this.forecasts = !cluster.isKafka()
                        && Stream.of(Measure.FORECAST_MISSED, Measure.SITE_RESUME_MS)
                                .anyMatch(drill.bounds().ofAll()::containsKey)
                ? new Forecasts(cluster, journal::tell)
                : null;
        this.guard = guard;
        this.journal = journal;
        this.backups = new RepeatedBackups(cluster, work, "--every", "2s");
        this.restored = new RestoredCluster(drill, cluster, backups, maker, work.resolve("restored"));
        drill.cluster().partitions().forEach(name -> partitions.add(FaultInjector.partition(name)));
    }

    /** Throws DrillException if the load cannot be started. */
    DrillOutcome run() {
        startMs = System.currentTimeMillis();
        try (Admins admins = new Admins(cluster.bootstrap());
                Admins patient = Admins.patient(cluster.bootstrap());
                Sampler sampler = new Sampler(cluster.bootstrap(), partitions)) {
            patient.awaitBrokers(cluster.brokers().size());
            version = cluster.version();
            String present = new Tending(cluster, admins).prepare(drill.steps());
            Load load = new Load(
                    sites == null ? cluster.bootstrap() : sites.clients().bootstrap(),
                    partitions,
                    drill.workload(),
                    "drill-" + drill.name() + "-" + startMs);
            Conditions conditions = new Conditions(cluster.bootstrap(), admins, load, partitions);
            FaultInjector injector = new FaultInjector(
                    cluster,
                    admins,
                    new Survival(drill.keeps(), cluster.controllers()),
                    guard,
                    conditions,
                    journal::tell);
            // Only a cluster that keeps running needs a repair. One that the drill has created is removed by the caller
            // that provided its directory.
            Thread repair = new Thread(() -> repair(injector, load));
            if (!cluster.isOwn()) {
                patient.refuseExisting(topics());
                Runtime.getRuntime().addShutdownHook(repair);
            }
            if (cluster.isOwn() && drill.workload().consumers().stream().anyMatch(plan -> plan.members() > 0)) {
                // Cold brokers need seconds for these 50 partitions, which would look like a fault under the load.
                admins.awaitGroupCoordinators();
            }
            if (tier != null) {
                tier.prepare();
            }
            List<TopicPlan> ofLoad = application == null
                    ? drill.cluster().topics()
                    : application
                            .start(patient)
                            .map(drill::topicsLedBy)
                            .orElse(drill.cluster().topics());
            if (sites == null) {
                for (TopicPlan topic : topicPlans(ofLoad)) {
                    journal.tell("creating topic " + topic.name() + " on the brokers " + topic.assignment());
                    patient.create(topic, cluster.isOwn(), made);
                }
                conditions.awaitAgreedFullIsr(present, SETTLE_S);
            } else {
                journal.tell("creating the topics at the source");
                sites.fillSource(drill);
            }
            // Before the rehearsal, because a transactional id has no coordinator until it is used.
            load.processors().start();
            if (guard != StopGuard.NONE) {
                journal.tell("asking safe-to-stop for each step");
                guard.rehearse(drill.steps(), new NodeFinder(cluster, patient)::find);
            }
            journal.tell("starting producers and consumers");
            sampler.start(cluster.isKafka());
            try {
                load.start();
            } catch (DrillException e) {
                load.abandon();
                throw e;
            }
            startMs = journal.loadRuns();
            boolean healed = faults(injector, conditions, load, admins);
            return reckon(load, injector, sampler, admins, () -> {
                if (injector.isClosed()) {
                    // The clean-up is under way already, so whatever was found meanwhile is no verdict.
                    throw new DrillException("the drill was interrupted");
                }
                boolean clean = cluster.isOwn() || attempt("cleaning up", () -> cleanUp(admins, load));
                // Otherwise the shutdown hook tries once more.
                if (healed && clean) {
                    Runtime.getRuntime().removeShutdownHook(repair);
                }
            });
        }
    }

    private List<TopicPlan> topicPlans(List<TopicPlan> ofLoad) {
        return Stream.of(ofLoad, drill.workload().tables(), drill.workload().queues())
                .flatMap(List::stream)
                .toList();
    }

    private List<String> topics() {
        return topicPlans(drill.cluster().topics()).stream()
                .map(TopicPlan::name)
                .toList();
    }

    /** Removes the drill's topics and groups from a cluster that keeps running. */
    private void cleanUp(Admins admins, Load load) {
        journal.tell("deleting the topics and groups of the drill");
        try {
            load.stopReading();
        } finally {
            try {
                admins.erase(made);
            } finally {
                admins.deleteGroups(load.groups());
            }
        }
    }

    /**
     * Undoes everything after a failed or interrupted run; after a failed one the clients are closed by now, so this
     * uses a new one.
     */
    private void repair(FaultInjector injector, Load load) {
        try (Admins admins = new Admins(cluster.bootstrap())) {
            for (Runnable part : List.<Runnable>of(injector::close, load::abandon, () -> cleanUp(admins, load))) {
                try {
                    part.run();
                } catch (RuntimeException e) {
                    journal.tell("PROBLEM during the clean-up: " + e.getMessage());
                }
            }
        }
    }

    /** Carries out the steps and undoes them; returns true if everything could be undone. */
    private boolean faults(FaultInjector injector, Conditions conditions, Load load, Admins admins) {
        conditions.expect(drill.steps());
        conditions.rememberLeaders();
        Processors processors = load.processors();
        Function<Step, Runnable> actor = step -> {
            if (forecasts != null) {
                forecasts.before(step);
            }
            if (step.action().isForTable()) {
                return load.tables().run(step, admins, journal::tell);
            } else if (step.action().isForApplication()) {
                return application.programs().run(step);
            } else if (step.action().isForBackup()) {
                return backups.run(step, admins, journal::tell);
            } else if (step.action().isForMirror()) {
                return mirror.run(step, load);
            } else if (step.isForTier()) {
                tier.run(step, admins, load, injector);
                return () -> {};
            }
            return step.action().isForProcessor() ? processors.run(step, journal::tell) : injector.run(step);
        };
        boolean done = attempt("the steps", () -> Schedule.run(drill.steps(), startMs, actor));
        backups.kill();
        processors.release();
        if (done) {
            journal.tell("all steps are done; the load runs for " + drill.lengthMs() / 1000.0 + " s at least");
            // Faults that no step has undone last until the planned end of the load.
            Schedule.waitUntil(startMs + drill.lengthMs());
        }
        if (tier != null) {
            tier.heal();
        }
        boolean healed = attempt("healing", injector::heal);
        journal.tell("waiting until all replicas are in sync and every partition acknowledges");
        attempt("settling", () -> {
            conditions.awaitAgreedFullIsr(cluster.bootstrap(), SETTLE_S);
            Waiting.until("acks of every partition", SETTLE_S, conditions.acks());
        });
        if (application != null) {
            attempt("the recovery of the application", application::recover);
        }
        endMs = System.currentTimeMillis();
        return healed;
    }

    /** @param cleaning runs after everything has been examined */
    private DrillOutcome reckon(Load load, FaultInjector injector, Sampler sampler, Admins admins, Runnable cleaning) {
        attempt("ending the load", load::finishWriting);
        if (tier != null) {
            attempt("ending the ballast", tier::finishWriting);
        }
        if (application != null) {
            attempt("judging the application", () -> ofApplication = application.finish(injector.faults(), startMs));
        }
        journal.tell("the load has ended; reading everything back");
        attempt("ending the processors", load.processors()::finish);
        AllowedLoss allowed = injector.allowedLoss();
        attempt("reading the results", () -> add(load.processors().judge(admins, allowed)));
        attempt("reading the tables", () -> add(load.tables().judge(admins)));
        attempt("reading the queues", () -> add(load.queues().judge()));
        Map<TopicPartition, List<ReadRecord>> records = new HashMap<>();
        attempt("reading back", () -> records.putAll(load.readBack()));
        problems.addAll(load.failures());
        if (drill.workload().checksCommits()) {
            add(Measure.COMMITS_LOST, load.lostCommits());
        }
        sampler.close();
        Reckoning reckoning = new Reckoning();
        List<Fault> faults = injector.faults();
        long repairedMs = injector.lastRepairMs() > 0
                ? injector.lastRepairMs()
                : faults.stream().mapToLong(Fault::endMs).max().orElse(startMs);
        journal.tell("reading the changes of leaders and ISRs");
        TreeMap<String, DrillOutcome.Partition> shown = new TreeMap<>();
        List<Promises> original = new ArrayList<>();
        List<Promises> withExcused = new ArrayList<>();
        for (TopicPartition partition : partitions) {
            Promises all = load.promises(partition, records.getOrDefault(partition, List.of()));
            Promises promises = allowed.rest(all);
            reckoning.add(promises);
            original.add(promises);
            withExcused.add(all);
            shown.put(
                    partition.toString(),
                    partition(load, sampler, promises, faults, repairedMs, allowed.measures(all)));
        }
        found.putAll(PartitionMeasures.together(
                shown.values().stream().map(DrillOutcome.Partition::found).toList()));
        found.putAll(AckDelays.of(load.delays(), faults));
        examples.putAll(reckoning.examples());
        found.put(Measure.DIED, (long) injector.died().size());
        List<TakeOver> takeOvers =
                takeOvers(shown.get(partitions.get(0).toString()).changes());
        List<RunRecord.Entry> incidents =
                incidents(shown.get(partitions.get(0).toString()).changes());
        if (!drill.cluster().directories().isEmpty()) {
            attempt("measuring the disks", () -> measureDisks(admins, faults, shown));
        }
        if (!cluster.isKafka()
                && Stream.of(Measure.LOSS_NOTICES, Measure.LOST_UNNAMED)
                        .anyMatch(drill.bounds().ofAll()::containsKey)) {
            attempt("asking health", () -> add(LossWarnings.judge(cluster.health(), withExcused)));
        }
        if (!cluster.isKafka() && drill.bounds().ofAll().containsKey(Measure.UNCLEAN_ELECTIONS)) {
            attempt(
                    "reading the elections",
                    () -> add(Measure.UNCLEAN_ELECTIONS, new MetadataLog(cluster).uncleanElections()));
        }
        if (!cluster.isKafka() && drill.bounds().ofAll().containsKey(Measure.HEALTH_LINES)) {
            attempt("asking health", () -> add(Measure.HEALTH_LINES, lastingHealthLines()));
        }
        if (forecasts != null) {
            add(forecasts.judge(faults, shown.values(), found.get(Measure.LOST)));
        }
        if (drill.cluster().distanceMs() > 0) {
            found.put(
                    Measure.DISTANCE_PERCENT,
                    SiteMeasures.distancePercent(
                            partitions.stream().map(load::delays).toList(),
                            drill.cluster().distanceMs()));
        }
        if (sites != null) {
            attempt("judging the mirror", () -> {
                add(mirror.judge(original, sampler::marks));
                findBallast(admins);
            });
        }
        if (tier != null) {
            attempt("verifying the store", tier::verify);
            found.putAll(tier.measures(load, faults));
        }
        stopAndCompare(shown, records);
        backups.longestHoldMs().ifPresent(ms -> found.put(Measure.CUT_HOLD_MS, ms));
        if (drill.bounds().ofAll().containsKey(Measure.RESTORED)) {
            journal.tell("restoring the last backup into a new cluster");
            attempt("restoring", () -> add(restored.judge(original, load.processors())));
        }
        cleaning.run();
        journal.tell("the drill has ended");
        return new DrillOutcome(
                drill,
                journal.record(version),
                cluster.isKafka(),
                startMs,
                endMs,
                faults,
                takeOvers,
                incidents,
                Optional.ofNullable(ofApplication),
                shown,
                found,
                examples,
                problems,
                notes,
                reckoning.acked() + found.get(Measure.LOST_IN_CUT),
                reckoning.ackedOne());
    }

    private void measureDisks(Admins admins, List<Fault> faults, Map<String, DrillOutcome.Partition> shown) {
        found.putAll(DiskMeasures.of(
                cluster,
                faults,
                shown.values().stream().map(DrillOutcome.Partition::changes).toList()));
        findBallast(admins);
    }

    private void findBallast(Admins admins) {
        admins.insistOnLook(List.of()).forEach((partition, view) -> {
            if (partition.topic().equals(Tending.BALLAST)) {
                ballast.put(partition, view.isr());
            }
        });
    }

    /** Some warnings, such as that of a late heartbeat, outlast their cause by a minute. */
    private List<String> lastingHealthLines() {
        List<String> lines = new ArrayList<>();
        Waiting.atMost(SETTLE_S, () -> {
            List<String> now = HealthLines.of(cluster.health());
            if (lines.isEmpty()) {
                now.forEach(line -> journal.tell("health says: " + line));
            }
            lines.clear();
            lines.addAll(now);
            return lines.isEmpty();
        });
        return lines;
    }

    private void add(Measure measure, List<String> cases) {
        Findings findings = new Findings();
        findings.addAll(measure, cases);
        add(findings);
    }

    private void add(Findings findings) {
        findings.counts().forEach((measure, count) -> found.merge(measure, count, Long::sum));
        findings.examples()
                .forEach((measure, more) -> examples.merge(
                        measure,
                        more,
                        (a, b) -> Stream.concat(a.stream(), b.stream()).toList()));
    }

    /** @param first changes of the drill's first partition, beginning with its creation */
    private List<TakeOver> takeOvers(List<Change> first) {
        List<TakeOver> takeOvers = new ArrayList<>();
        if (!cluster.isKafka() && !first.isEmpty()) {
            attempt("reading the take-overs of controllers", () -> {
                takeOvers.addAll(new MetadataLog(cluster).takeOvers(first.get(0).index()));
                found.put(Measure.TAKE_OVERS, (long) takeOvers.size());
            });
        }
        return takeOvers;
    }

    /** @param first as for {@link #takeOvers} */
    private List<RunRecord.Entry> incidents(List<Change> first) {
        List<RunRecord.Entry> incidents = new ArrayList<>();
        if (!cluster.isKafka() && !first.isEmpty()) {
            attempt(
                    "reading the incidents",
                    () -> incidents.addAll(
                            new MetadataLog(cluster).incidents(first.getFirst().index())));
        }
        return incidents;
    }

    /** @param ofCuts the measures of the loss that cuts of power may cause */
    private DrillOutcome.Partition partition(
            Load load,
            Sampler sampler,
            Promises promises,
            List<Fault> faults,
            long repairedMs,
            Map<Measure, Long> ofCuts) {
        TopicPartition id = promises.partition();
        List<Change> changes = new ArrayList<>();
        if (cluster.isKafka()) {
            changes.addAll(seen(sampler, id));
        } else {
            attempt("reading the metadata log", () -> changes.addAll(new MetadataLog(cluster).changes(id)));
        }
        long[] ackMs = promises.ledgers().stream()
                .filter(ledger -> ledger.producer().promises())
                .flatMapToLong(ledger -> ledger.ackMs().values().stream().mapToLong(Long::longValue))
                .toArray();
        long until = endMs;
        if (!load.writes(id)) {
            // All records were written before the end of the load: silence after that is no outage.
            until = Math.min(endMs, java.util.Arrays.stream(ackMs).max().orElse(endMs));
        }
        Availability availability = Availability.of(ackMs, startMs, until);
        List<Change> judged = changes.stream()
                .filter(change -> !cluster.isKafka() || change.before() == null || change.timeMs() >= startMs)
                .toList();
        Map<Measure, Long> measures = new EnumMap<>(ofCuts);
        measures.putAll(PartitionMeasures.of(promises, availability, judged, faults, repairedMs));
        return new DrillOutcome.Partition(id, changes, sampler.marks(id), ackMs, until, availability, measures);
    }

    private static List<Change> seen(Sampler sampler, TopicPartition partition) {
        return sampler.changes().stream()
                .filter(change -> change.partition().equals(partition))
                .toList();
    }

    private void stopAndCompare(
            Map<String, DrillOutcome.Partition> shown, Map<TopicPartition, List<ReadRecord>> readBack) {
        if (cluster.isOwn()) {
            journal.tell("stopping the cluster, comparing replicas and metadata");
            attempt("stopping", cluster::down);
        } else {
            journal.tell("comparing replicas and metadata");
            if (!drill.cluster().settings().isEmpty()) {
                notes.add("The cluster's own settings held, not those of the file.");
            }
            notes.add(
                    "The cluster keeps running: its replicas were compared up to the last record that was read back.");
        }
        attempt("comparing replicas", () -> compare(shown, readBack));
        if (cluster.isKafka()) {
            notes.add(
                    "Kafka's metadata log is not read: changes are those that a client sees ten times a second, without"
                            + " their causes, and take-overs of controllers are unknown.");
        } else {
            attempt("checking the metadata logs", () -> {
                List<String> damages = new MetadataLog(cluster).damages();
                found.put(Measure.METADATA_DIFFERS, damages.isEmpty() ? 0L : 1L);
                examples.put(Measure.METADATA_DIFFERS, damages);
            });
        }
    }

    private void compare(Map<String, DrillOutcome.Partition> shown, Map<TopicPartition, List<ReadRecord>> readBack) {
        ReplicaComparison comparison = new ReplicaComparison(cluster::directoryWith);
        try (comparison) {
            shown.values()
                    .forEach(partition -> comparison.add(partition, readBack.getOrDefault(partition.id(), List.of())));
            ballast.forEach(comparison::addUnread);
        }
        comparison.count().ifPresent(count -> found.put(Measure.REPLICAS_DIFFER, count));
        examples.put(Measure.REPLICAS_DIFFER, comparison.differences());
        notes.addAll(comparison.notes());
        problems.addAll(comparison.problems());
    }

    /**
     * Runs a part of the drill. A failure becomes a problem in the report, and the other parts go on, so that there is
     * a verdict.
     */
    private boolean attempt(String what, Runnable work) {
        try {
            work.run();
            return true;
        } catch (DrillException | KafkaException | UncheckedIOException e) {
            String problem = what + ": " + e.getMessage();
            problems.add(problem);
            journal.tell("PROBLEM " + problem);
            return false;
        }
    }

    /** Throws DrillException, before anything is changed, if a running cluster does not have what the drill needs. */
    static void checkFits(Drill drill, DrillCluster cluster) {
        if ((cluster.isKafka() || !cluster.isOwn())
                && drill.steps().stream()
                        .anyMatch(step -> step.action().tends() || step.action().isForBackup())) {
            throw new DrillException(
                    "this drill uses the balancer, undo or backups, which it does only in a Tidemark cluster of its own");
        }
        if (cluster.isOwn()) {
            return;
        }

        if (drill.needsSecurity()) {
            throw new DrillException(
                    "this drill changes certificates or ACLs, which it does only in a cluster of its own");
        }
        boolean own = !drill.cluster().diskMb().isEmpty()
                || !drill.cluster().directories().isEmpty()
                || drill.cutsNetworks()
                || drill.cutsPower()
                || drill.jumpsClocks()
                || !drill.slowDisks().isEmpty()
                || drill.steps().stream().anyMatch(step -> step.action().destroys());
        if (own) {
            throw new DrillException(
                    "this drill changes disks, networks or clocks, which it can do only in a cluster of its own;"
                            + " in a running cluster, pause makes a node as silent as unplug");
        }
    }
}
