package io.tidemark.tool.cli.backup;

import com.google.common.base.Throwables;
import io.tidemark.common.client.Meter;
import io.tidemark.common.client.NetworkBrokers;
import io.tidemark.common.defaults.DefaultsSurvey;
import io.tidemark.common.store.Store;
import io.tidemark.common.store.StoreException;
import io.tidemark.config.QuorumVoter;
import io.tidemark.model.Quantities;
import io.tidemark.model.metadata.BackupOrder;
import io.tidemark.model.metadata.MirrorStatus;
import io.tidemark.tool.backup.create.BackupRun;
import io.tidemark.tool.backup.create.LiveCluster;
import io.tidemark.tool.backup.create.Sizes;
import io.tidemark.tool.backup.format.BackupException;
import io.tidemark.tool.backup.format.Backups;
import io.tidemark.tool.backup.format.Summary;
import io.tidemark.tool.backup.upkeep.BackupHost;
import io.tidemark.tool.backup.upkeep.LocalHost;
import io.tidemark.tool.backup.upkeep.Pruner;
import io.tidemark.tool.cli.common.ClientCommand;
import io.tidemark.tool.cli.common.Cluster;
import io.tidemark.tool.cli.common.Failure;
import io.tidemark.tool.cli.common.OwnCalls;
import io.tidemark.tool.cli.common.Progress;
import io.tidemark.tool.cli.common.Text;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Runs {@code tidemark backup create}: makes one backup, or one after the other. A repeating command outlasts every
 * failure, except those of its first run that only the user can mend.
 */
@Command(
        name = "create",
        description =
                "Backs up all topics, settings, group offsets, users, ACLs and quotas at one moment. Copies only what is new.")
final class BackupCreate extends ClientCommand {

    @Parameters(paramLabel = "LOCATION", description = StoreCommand.LOCATION)
    private String location;

    @Option(
            names = "--every",
            paramLabel = "TIME",
            converter = Length.class,
            description = "keeps running, and begins a backup this often, such as 5m")
    private Duration every;

    @Option(names = "--keep", paramLabel = "TIME", converter = Length.class, description = BackupPrune.KEEP)
    private Duration keep;

    @Mixin
    private Exclusion excluded;

    @Option(
            names = "--rate",
            paramLabel = "BYTES",
            description = "copies at most this much a second, such as 500K, 50M or 1G")
    private String rate;

    @Option(
            names = "--controllers",
            paramLabel = "ID@HOST:PORT,...",
            description = "the controllers, if this machine reaches them at other addresses than brokers do")
    private String controllers;

    private long bytesPerSecond = Long.MAX_VALUE;
    private List<QuorumVoter> voters = List.of();
    private final DefaultsSurvey survey = new DefaultsSurvey();
    private boolean madeOne;

    @Override
    protected void checkUsage() {
        if (every != null && every.toSeconds() < 1) {
            throw Failure.ofUsage("--every needs at least 1s");
        }
        excluded.checkUsage();
        if (rate != null) {
            bytesPerSecond = Text.rate(rate);
        }
        try {
            voters = controllers == null ? voters : QuorumVoter.withValidHosts(QuorumVoter.parseList(controllers));
        } catch (IllegalArgumentException e) {
            throw Failure.ofUsage("--controllers: " + e.getMessage());
        }
    }

    /** The attempts of a cut can take this long in a cluster with failures. */
    @Override
    protected Map<String, String> defaults() {
        return Map.of("client.id", "tidemark-backup", "request.timeout.ms", "30000");
    }

    @Override
    protected void run(Cluster cluster) {
        try (Store store = Store.openOrCreate(location);
                LocalHost host = new LocalHost()) {
            Backups backups = new Backups(store);
            if (every == null) {
                round(cluster, backups, host);
            } else {
                repeat(cluster, backups, host);
            }
        } catch (IOException e) {
            throw new Failure(describe(e));
        }
    }

    private void repeat(Cluster cluster, Backups backups, BackupHost host) throws IOException {
        for (boolean first = true; ; first = false) {
            long nextMs = host.nowMs() + every.toMillis();
            try {
                round(cluster, backups, host);
            } catch (IOException | KafkaException | Failure e) {
                if (first && !madeOne && needsTheUser(e)) {
                    throw e;
                }
                terminal.note("tidemark: " + describe(e));
                terminal.note("the next backup begins in " + Quantities.time(Math.max(0, nextMs - host.nowMs())));
            }
            host.sleep(nextMs - host.nowMs());
        }
    }

    private void round(Cluster cluster, Backups backups, BackupHost host) throws IOException {
        long beganMs = host.nowMs();
        Summary backup;
        try {
            backup = create(cluster, backups, host);
        } catch (StoreException e) {
            // Otherwise a full store would never get room again.
            if (e.kind() != StoreException.Kind.FULL || !makeRoom(backups, host)) {
                throw e;
            }
            backup = create(cluster, backups, host);
        }
        long tookMs = host.nowMs() - beganMs;
        if (!madeOne) {
            backups.store().versioning().warning(backups.store()).ifPresent(line -> terminal.note("warning: " + line));
        }
        report(backup, tookMs);
        if (backup.problems().contains(Summary.MIRRORED)) {
            warnOfLateCopies(cluster);
        }
        BackupOrder.Note note =
                new BackupOrder.Note(backup.timeMs(), every == null ? 0 : every.toMillis(), backup.successful());
        try {
            new OwnCalls(cluster).order(new BackupOrder.CountedNote(note, backup.topics(), backup.clusterTopics()));
        } catch (KafkaException e) {
            terminal.note("warning: the cluster's health will not show this backup: " + Failure.describe(e));
        }
        // Neither this machine's clock nor the cluster's can make backups expire early on its own.
        prune(backups, host, Math.min(backup.timeMs(), System.currentTimeMillis()));
        if (!backup.successful()) {
            throw new Failure("the backup " + backup.id() + " is " + BackupList.state(backup)
                    + ", so a restore may lack records or tear transactions; repeat it when the cause is mended");
        }
    }

    private Summary create(Cluster cluster, Backups backups, BackupHost host) throws IOException {
        Meter meter = new Meter(host::nowMs);
        long patienceMs = cluster.timeout.toMillis();
        if (!madeOne && !excluded.patterns.isEmpty()) {
            excluded.warnings(cluster.topicNames(true)).forEach(line -> terminal.note("warning: " + line));
        }
        List<String> disagreements = new ArrayList<>();
        try (LiveCluster source = new LiveCluster(cluster.admin, host, voters, patienceMs, survey, disagreements::add);
                NetworkBrokers brokers = new NetworkBrokers(cluster.admin, cluster.settings(Map.of()));
                Progress progress = Progress.ofLongWork(terminal, meter::text)) {
            Summary backup = BackupRun.create(
                    new BackupRun.Ports(backups, source, brokers, host, meter, progress::note),
                    new BackupRun.Choices(excluded.names(), bytesPerSecond, Sizes.standard(patienceMs)));
            if (!madeOne) {
                disagreements.forEach(line -> progress.note("warning: " + line));
            }
            return backup;
        }
    }

    private void report(Summary backup, long tookMs) {
        Map<String, Object> fields = BackupList.asJson(backup);
        fields.put("tookMs", tookMs);
        print(
                fields,
                List.of("backup " + backup.id() + " of " + BackupList.time(backup) + " is " + BackupList.state(backup)
                        + ": " + Quantities.part(backup.topics(), backup.clusterTopics(), "topic") + ", "
                        + Quantities.bytes(backup.bytes())
                        + "; copied " + Quantities.bytes(backup.newBytes()) + " in "
                        + Quantities.millis((double) tookMs)));
        terminal.out().flush();
        backup.problems().forEach(terminal::note);
        if (!madeOne) {
            terminal.note(
                    "the backup is not encrypted; it lacks the nodes' files and private keys, so keep a copy of those too");
        }
        madeOne = true;
    }

    private void warnOfLateCopies(Cluster cluster) throws IOException {
        try {
            List<String> late = new OwnCalls(cluster)
                    .read(MirrorStatus.RESOURCE, MirrorStatus[].class).stream()
                            .flatMap(Stream::of)
                            .flatMap(status -> status.partitions().stream())
                            .filter(row -> row.source() != null
                                    && !row.caughtUp()
                                    && !excluded.names().test(row.topic()))
                            .map(row -> row.topic() + "-" + row.partition())
                            .toList();
            if (!late.isEmpty()) {
                terminal.note(
                        "warning: these partitions have not caught up with their source: " + MirrorStatus.some(late));
            }
        } catch (KafkaException e) {
            terminal.note("warning: the delay of the mirrors is unknown: " + Failure.describe(e));
        }
    }

    private boolean makeRoom(Backups backups, BackupHost host) {
        try {
            return prune(backups, host, System.currentTimeMillis());
        } catch (IOException e) {
            return false; // The full store is the failure to report.
        }
    }

    /** Returns true if it has deleted anything. */
    private boolean prune(Backups backups, BackupHost host, long nowMs) throws IOException {
        if (keep == null) {
            return false;
        }
        Pruner pruner = new Pruner(backups, host, terminal::note);
        Pruner.Result result = pruner.prune(pruner.limitMs(nowMs, keep.toMillis()));
        boolean deleted = result.freedBytes() > 0 || !result.deleted().isEmpty();
        if (deleted) {
            terminal.note(BackupPrune.describe(result, backups.store().versioning()));
        }
        return deleted;
    }

    private static boolean needsTheUser(Exception failure) {
        return failure instanceof StoreException store
                ? store.kind() != StoreException.Kind.UNAVAILABLE && store.kind() != StoreException.Kind.FULL
                : failure instanceof BackupException
                        || Throwables.getCausalChain(failure).stream()
                                .anyMatch(cause -> cause instanceof AuthorizationException
                                        || cause instanceof AuthenticationException);
    }

    private static String describe(Exception failure) {
        if (failure instanceof StoreException store && store.kind() == StoreException.Kind.FULL) {
            return failure.getMessage() + " Earlier backups are unharmed; 'tidemark backup prune' deletes old ones.";
        }
        return failure instanceof IOException ? failure.getMessage() : Failure.describe(failure);
    }
}
