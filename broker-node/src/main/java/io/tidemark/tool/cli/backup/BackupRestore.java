package io.tidemark.tool.cli.backup;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.collect.Sets;
import com.google.common.hash.Hashing;
import io.tidemark.common.client.Meter;
import io.tidemark.common.client.NetworkBrokers;
import io.tidemark.common.store.Store;
import io.tidemark.model.Quantities;
import io.tidemark.model.codec.Json;
import io.tidemark.model.metadata.Acl;
import io.tidemark.model.metadata.BackupOrder;
import io.tidemark.model.metadata.BackupOrder.Target;
import io.tidemark.model.metadata.Tiering;
import io.tidemark.node.MonoClock;
import io.tidemark.node.Threads;
import io.tidemark.tool.backup.format.Archive;
import io.tidemark.tool.backup.format.BackupException;
import io.tidemark.tool.backup.format.Backups;
import io.tidemark.tool.backup.format.Catalog;
import io.tidemark.tool.backup.format.Contents;
import io.tidemark.tool.backup.format.Summary;
import io.tidemark.tool.backup.restore.Destination;
import io.tidemark.tool.backup.restore.FormerDefaults;
import io.tidemark.tool.backup.restore.RestoreRun;
import io.tidemark.tool.backup.restore.RestoredTopic;
import io.tidemark.tool.backup.restore.TopicBackup;
import io.tidemark.tool.backup.tier.TierArchive;
import io.tidemark.tool.backup.tier.TierOverlap;
import io.tidemark.tool.cli.common.ClientCommand;
import io.tidemark.tool.cli.common.Cluster;
import io.tidemark.tool.cli.common.Confirmation;
import io.tidemark.tool.cli.common.Failure;
import io.tidemark.tool.cli.common.Progress;
import io.tidemark.tool.cli.common.Table;
import io.tidemark.tool.cli.common.Text;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.TopicExistsException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Runs {@code tidemark backup restore}: checks everything first (W10), and then adds settings, topics, access and
 * offsets. Each step can be repeated. The key of the restore lets the same command find its unfinished work.
 */
@Command(
        name = "restore",
        description =
                "Restores a backup into a running cluster, with the same offsets. Repeat the command to continue after a failure.",
        footer = {
            "%nThe restore outlasts failures of brokers for four times --timeout.",
            "%nExample: tidemark backup restore /mnt/backup --topic orders --at 10:42 --as orders-old"
        })
final class BackupRestore extends ClientCommand {
    private static final int PATIENCE_IN_TIMEOUTS = 4;
    private static final int ROW_BYTES = 1 << 20;
    private static final int NAMES_SHOWN = 10;

    @Parameters(index = "0", paramLabel = "LOCATION", description = StoreCommand.LOCATION)
    private String location;

    @Mixin
    private RestorePoint point;

    @Option(
            names = "--tier-of",
            paramLabel = "CLUSTER-ID",
            description = "reads this cluster's cold tier; needed only if the location has several, or backups too")
    private String tierOf;

    @Option(
            names = {"-t", "--topic"},
            paramLabel = "TOPIC",
            split = ",",
            description = "only these topics, with their offsets and denials; no users, quotas or cluster settings")
    private Set<String> chosen = new TreeSet<>();

    @Mixin
    private Exclusion excluded;

    @Option(
            names = "--as",
            paramLabel = "NAME",
            description = "another name for the one topic; groups get no offsets in it")
    private String as;

    @Option(
            names = "--replace",
            description = "deletes the topics that have the names, once their replacements are whole")
    private boolean replace;

    @Option(
            names = {"-r", "--replication-factor"},
            paramLabel = "N",
            description = "for all topics; else as in the backup")
    private Integer replicationFactor;

    @Option(
            names = {"-c", "--config"},
            paramLabel = "KEY=VALUE",
            description = "a setting for all restored topics")
    private Map<String, String> configs = new TreeMap<>();

    @Option(names = "--no-acls", description = "leaves the ACLs out")
    private boolean noAcls;

    @Option(names = "--start-over", description = "first erases what unfinished restores of these topics have copied")
    private boolean startOver;

    @Option(names = "--dry-run", description = "only checks, and shows what it would restore")
    private boolean dryRun;

    @Mixin
    private Confirmation confirmation;

    private final Meter meter = new Meter(BackupRestore::nowMs);
    private final Set<String> warnings = new LinkedHashSet<>();
    /** The users, quotas and settings that keep another value than the backup's. */
    private final Set<String> differing = new TreeSet<>();

    private Cluster cluster;
    private RestoreCalls calls;
    private Destination destination;

    /** The records that the options have chosen, in a backup or in a cold tier. */
    private record Origin(
            Archive archive, String key, RestorePoint.Choice choice, Catalog catalog, List<TopicBackup> sources) {}

    private record Restored(
            String backup,
            long timeMs,
            boolean dryRun,
            List<Map<String, Object>> topics,
            long bytes,
            int groups,
            long users,
            int acls,
            int quotas,
            List<String> replaced,
            List<AddedSettings.Added> addedSettings,
            List<String> differing,
            List<String> expiring,
            List<String> warnings,
            long tookMs)
            implements Json.Output {}

    /** @param replaced the names of the topics that the restore deletes */
    private record Plan(
            RestorePoint.Choice choice,
            RestoreRun restore,
            RestoredSettings settings,
            RestoredAccess access,
            RestoredGroups groups,
            Set<String> replaced) {}

    @Override
    protected void checkUsage() {
        point.checkUsage();
        excluded.checkUsage();
        if (as != null && chosen.size() != 1) {
            throw Failure.ofUsage("--as needs exactly one --topic");
        } else if (replicationFactor != null && replicationFactor < 1) {
            throw Failure.ofUsage("--replication-factor needs 1 or more");
        } else if (!chosen.isEmpty() && !excluded.patterns.isEmpty()) {
            throw Failure.ofUsage("give either --topic or --exclude");
        } else if (startOver && dryRun) {
            throw Failure.ofUsage("--start-over erases, and --dry-run changes nothing; give one of them");
        }
    }

    @Override
    protected void run(Cluster connected) throws IOException {
        long beganMs = nowMs();
        cluster = connected;
        ExecutorService readers = Executors.newFixedThreadPool(Destination.READERS, Threads.daemon("restore-reader"));
        try (Store store = Store.open(location);
                NetworkBrokers brokers = new NetworkBrokers(cluster.admin, cluster.settings(Map.of()))) {
            calls = new RestoreCalls(cluster, brokers);
            destination = new Destination(
                    calls,
                    brokers,
                    readers,
                    BackupRestore::nowMs,
                    PATIENCE_IN_TIMEOUTS * cluster.timeout.toMillis(),
                    ROW_BYTES);
            Plan plan;
            try (Progress progress = cluster.progress(() -> "checking the backup and the cluster")) {
                plan = plan(new Backups(store), progress);
            }
            warnings.forEach(line -> terminal.note("warning: " + line));
            int shown = warnings.size();
            if (!dryRun) {
                if (!plan.replaced.isEmpty()) {
                    confirmation.require(
                            terminal,
                            List.of("this replaces " + some(plan.replaced)
                                    + "; 'tidemark topic deleted' then shows how long that can be undone"));
                }
                carryOut(plan);
            }
            warnings.stream().skip(shown).forEach(line -> terminal.note("warning: " + line));
            report(plan, nowMs() - beganMs);
        } finally {
            readers.shutdownNow();
        }
    }

    private Origin inBackups(Backups backups, List<Target> unfinished, Progress progress) throws IOException {
        List<Summary> all = backups.list(damage -> progress.note("warning: " + damage));
        Optional<String> begun = begunKey(all, unfinished);
        String key = begun.isPresent() ? begun.get() : newKey(all, point.choose(backups, all));
        RestorePoint.Choice choice = choiceIn(key, all);
        Catalog catalog = backups.load(choice.backup().id());
        return new Origin(backups, key, choice, catalog, choice.sources(backups, catalog, wanted(), warnings::add));
    }

    private Origin inTier(TierArchive tier, List<Target> unfinished) {
        Catalog catalog = tier.catalog(wanted());
        List<Summary> all = List.of(catalog.summary());
        String key = begunKey(all, unfinished).orElseGet(() -> newKey(all, point.chooseTier(catalog.summary())));
        warnings.add("a cold tier lacks groups, users, ACLs and the records that were not uploaded;"
                + " its partitions end at different times, which can tear transactions");
        warnings.addAll(catalog.summary().problems());
        return new Origin(tier, key, choiceIn(key, all), catalog, TopicBackup.of(catalog, wanted()));
    }

    private Predicate<String> wanted() {
        return chosen.isEmpty() ? excluded.names().negate() : chosen::contains;
    }

    private Plan plan(Backups backups, Progress progress) throws IOException {
        List<Target> unfinished = calls.targets();
        Optional<TierArchive> tier = tierOf == null && !backups.catalogs().isEmpty()
                ? Optional.empty()
                : TierArchive.find(backups.store(), tierOf, Set.copyOf(Lists.transform(unfinished, Target::id)));
        Origin origin = tier.isPresent() ? inTier(tier.get(), unfinished) : inBackups(backups, unfinished, progress);
        String key = origin.key;
        RestorePoint.Choice choice = origin.choice;
        List<Target> begun =
                unfinished.stream().filter(target -> target.key().equals(key)).toList();
        progress.note("backup " + choice.backup().id() + " of " + BackupList.time(choice.backup())
                + (begun.isEmpty() ? "" : "; its unfinished restore continues"));
        Catalog catalog = origin.catalog;
        Map<String, TopicBackup> sources = byName(origin.sources, catalog);
        Contents contents = chosen.isEmpty() ? catalog.contents() : Contents.EMPTY;

        Set<String> existing = cluster.topicNames(false);
        Set<String> replaced = new TreeSet<>(Sets.intersection(existing, sources.keySet()));
        List<String> named =
                begun.stream().filter(Target::named).map(Target::name).toList();
        named.forEach(replaced::remove);
        if (!named.isEmpty()) {
            warnings.add("an earlier run has restored " + some(named)
                    + ", and what was written since stays; to undo that too, restore again with --replace");
        }
        if (!replaced.isEmpty() && !replace) {
            throw new Failure("the cluster has " + some(replaced)
                    + " already; add --replace, or restore under another name with --topic and --as");
        }
        RestoredSettings settings = new RestoredSettings(cluster, differing::add);
        settings.check(
                contents.settings(), !replaced.isEmpty() || !sources.keySet().containsAll(existing));
        Summary backup = catalog.summary();
        Map<String, String> formerDefaults = backup.hasUnsureDefaults()
                ? FormerDefaults.corrected(catalog.contents(), settings.topicDefaults(), warnings::add)
                : catalog.contents().topicDefaults();
        List<RestoredTopic> topics = new ArrayList<>();
        sources.forEach((name, source) -> topics.add(new RestoredTopic(
                source,
                source.copy(
                        name,
                        Objects.requireNonNullElse(
                                replicationFactor, source.topic().replicationFactor()),
                        settings.ofTopic(name, formerDefaults, source.topic().settings(), tier.isPresent(), configs)),
                name.equals(source.topic().name()) ? source.topic().offsets() : List.of(),
                settings.defaultsByTimestamps())));
        if (backup.hasUnsureDefaults() && tier.isEmpty()) {
            warnings.addAll(settings.added().doubts());
        }
        if (backup.leavesOutTopics() && chosen.isEmpty()) {
            warnings.add("the backup has " + Quantities.part(backup.topics(), backup.clusterTopics(), "topic")
                    + " of its cluster; --exclude left the others out");
        }
        if (tier.isPresent()
                && begun.isEmpty()
                && topics.stream().anyMatch(topic -> Tiering.isIn(topic.copy.configs()))) {
            TierOverlap.check(backups.store(), backup.clusterId(), calls.tier(), warnings::add);
        }
        List<Acl> acls = noAcls
                ? List.of()
                : chosen.isEmpty()
                        ? RestoredAccess.aclsOf(contents)
                        : RestoredAccess.aclsOf(cluster, catalog.contents(), sources);
        RestoredAccess access = new RestoredAccess(cluster, contents, acls, differing::add);
        access.check();
        // The room of a topic that is begun was checked then, and is partly used now.
        Set<String> checked = unfinished.stream().map(Target::name).collect(Collectors.toSet());
        destination.retry(() -> calls.checkRoom(topics.stream()
                .filter(topic -> !checked.contains(topic.copy.name()))
                .toList()));
        RestoredGroups groups = new RestoredGroups(cluster, destination, topics, warnings::add);
        if (named.isEmpty()) {
            groups.check();
        }
        makeWay(unfinished.stream()
                .filter(target -> !target.key().equals(key) && sources.containsKey(target.name()))
                .toList());
        RestoreRun restore = new RestoreRun(origin.archive, destination, key, topics, replace, meter);
        restore.check();
        return new Plan(choice, restore, settings, access, groups, replaced);
    }

    /** A key has three words: a hash of the options that shape the topics, a random one, and the chosen backup. */
    private String newKey(List<Summary> all, RestorePoint.Choice choice) {
        return hash(all) + Uuid.randomUuid() + " " + choice.text();
    }

    /** Returns the key of this command's unfinished restore. */
    private Optional<String> begunKey(List<Summary> all, List<Target> unfinished) {
        String hash = hash(all);
        return unfinished.stream()
                .map(Target::key)
                .filter(key -> !startOver && key.startsWith(hash))
                .findFirst();
    }

    private String hash(List<Summary> all) {
        String options = Arrays.asList(
                        all.get(0).historyId(),
                        point.typed(),
                        new TreeSet<>(chosen),
                        new TreeSet<>(excluded.patterns),
                        as,
                        replicationFactor,
                        new TreeMap<>(configs))
                .toString();
        return Hashing.farmHashFingerprint64().hashString(options, StandardCharsets.UTF_8) + " ";
    }

    private RestorePoint.Choice choiceIn(String key, List<Summary> all) {
        try {
            return RestorePoint.Choice.parse(key.substring(key.lastIndexOf(' ') + 1), all);
        } catch (BackupException e) {
            throw new Failure(
                    "an unfinished restore needs a backup that " + location + " no longer has; add --start-over");
        }
    }

    /** Returns the topics by the names that they get. */
    private Map<String, TopicBackup> byName(List<TopicBackup> found, Catalog catalog) {
        Map<String, TopicBackup> sources = new TreeMap<>();
        warnings.addAll(excluded.warnings(Lists.transform(catalog.contents().topics(), Contents.Topic::name)));
        found.forEach(source -> sources.put(source.topic().name(), source));
        if (!sources.keySet().containsAll(chosen)) {
            throw new Failure("this backup lacks " + some(Sets.difference(chosen, sources.keySet())) + ", and has "
                    + some(Lists.transform(catalog.contents().topics(), Contents.Topic::name))
                    + "; --at chooses an earlier backup");
        }
        return as == null ? sources : Map.of(as, Iterables.getOnlyElement(sources.values()));
    }

    /** @param others the topics of other restores that want the same names */
    private void makeWay(List<Target> others) throws IOException {
        for (Target other : others) {
            if (startOver) {
                destination.retry(() -> calls.abandon(other));
            } else if (!other.named()) {
                throw new Failure("a restore of the topic " + other.name()
                        + " with other options has not finished; repeat that command, or add --start-over");
            }
        }
    }

    private void carryOut(Plan plan) {
        String state = "No client sees the unfinished topics. The same command continues";
        try (Progress progress = cluster.progress(meter::text)) {
            destination.retry(plan.settings::add);
            plan.restore.fill();
            meter.begin("adding users, ACLs and quotas", 0);
            destination.retry(plan.access::add);
            plan.restore.name();
            state = "The topics are restored. Repeat the command to complete the offsets";
            meter.begin("checking the offsets of groups", 0);
            destination.retry(() -> calls.checkVisible(plan.restore.topics()));
            plan.groups.complete();
            plan.restore.finish();
        } catch (TopicExistsException e) {
            throw new Failure(Failure.describe(e) + ". " + state + " with --replace");
        } catch (IOException e) {
            throw new Failure(e.getMessage() + ". " + state);
        } catch (KafkaException | Failure e) {
            throw new Failure(Failure.describe(e) + ". " + state);
        }
    }

    private void report(Plan plan, long tookMs) {
        List<RestoredTopic> topics = plan.restore.topics();
        long restEndsMs = System.currentTimeMillis() + BackupOrder.REST_MS;
        List<String> expiring = topics.stream()
                .filter(topic -> topic.exceedsRetention(restEndsMs))
                .map(topic -> topic.copy.name())
                .toList();
        Table table = new Table("topic", "partitions", "replicationFactor", "bytes");
        topics.forEach(topic -> table.row(
                topic.copy.name(), topic.copy.partitions(), topic.copy.replicationFactor(), topic.source.bytes()));
        long bytes = topics.stream().mapToLong(topic -> topic.source.bytes()).sum();
        long users = plan.access.contents().users().stream()
                .map(Contents.User::name)
                .distinct()
                .count();
        int acls = plan.access.acls().size();
        int quotas = plan.access.contents().quotas().size();

        List<String> lines = new ArrayList<>(table.lines());
        lines.add((dryRun ? "would restore " : "restored ") + Text.count(topics.size(), "topic") + " with "
                + Quantities.bytes(bytes) + ", the offsets of " + Text.count(plan.groups.count(), "group") + ", "
                + Text.count(users, "user") + ", " + Text.count(acls, "ACL") + " and " + Text.count(quotas, "quota"));
        lines.addAll(plan.settings.added().lines(dryRun));
        lines.addAll(differing);
        if (!expiring.isEmpty()) {
            lines.add("retention rests for 24 hours, and then deletes records of " + String.join(", ", expiring)
                    + "; 'tidemark topic config' changes the retention");
        }
        print(
                new Restored(
                        plan.choice.backup().id(),
                        plan.choice.timeMs(),
                        dryRun,
                        table.rows(),
                        bytes,
                        plan.groups.count(),
                        users,
                        acls,
                        quotas,
                        List.copyOf(plan.replaced),
                        plan.settings.added().json(),
                        List.copyOf(differing),
                        expiring,
                        List.copyOf(warnings),
                        tookMs),
                lines);
    }

    private static String some(Collection<String> topics) {
        return some("topic", topics);
    }

    /** Names the first few topics, groups or the like. */
    static String some(String noun, Collection<String> names) {
        if (names.isEmpty()) {
            return "no " + noun;
        }
        return "the " + noun + (names.size() == 1 ? " " : "s ")
                + Text.printable(String.join(", ", Iterables.limit(names, NAMES_SHOWN)))
                + (names.size() > NAMES_SHOWN ? " and " + (names.size() - NAMES_SHOWN) + " more" : "");
    }

    private static long nowMs() {
        return MonoClock.SYSTEM.now().ms();
    }
}
