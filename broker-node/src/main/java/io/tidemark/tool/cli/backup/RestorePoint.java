package io.tidemark.tool.cli.backup;

import com.google.common.base.Splitter;
import com.google.common.collect.Iterables;
import com.google.common.collect.Streams;
import io.tidemark.node.Moment;
import io.tidemark.tool.backup.format.BackupException;
import io.tidemark.tool.backup.format.BackupListing;
import io.tidemark.tool.backup.format.Backups;
import io.tidemark.tool.backup.format.Catalog;
import io.tidemark.tool.backup.format.Summary;
import io.tidemark.tool.backup.restore.TopicBackup;
import io.tidemark.tool.cli.common.Failure;
import java.io.IOException;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The options with which a restore chooses its backup, or a time between two backups (W11). A picocli mixin. */
final class RestorePoint {
    private static final String FORMS = "a time such as -10m, 10:42 or 2026-11-30T12:03:04Z";

    @Option(names = "--id", paramLabel = "ID", description = "the backup with this id or number; else the newest")
    private String id;

    @Option(names = "--at", paramLabel = "TIME", description = "the newest backup up to " + FORMS)
    private String at;

    @Option(names = "--exact", description = "adds the records up to --at from the next backup; can tear transactions")
    private boolean exact;

    private long timeMs = Long.MAX_VALUE;

    /**
     * The records that the options meant when a restore began. It continues with them although time passes and newer
     * backups appear.
     *
     * @param next the backup whose records up to {@code timeMs} are added; null without {@code --exact}
     */
    record Choice(Summary backup, Summary next, long timeMs) {
        String text() {
            return backup.id() + (next == null ? "" : "," + next.id() + "," + timeMs);
        }

        /** Reads a {@link #text}. */
        static Choice parse(String text, List<Summary> all) throws BackupException {
            List<String> parts = Splitter.on(',').splitToList(text);
            Summary backup = Backups.find(all, parts.get(0));
            return parts.size() == 1
                    ? new Choice(backup, null, backup.timeMs())
                    : new Choice(backup, Backups.find(all, parts.get(1)), Long.parseLong(parts.get(2)));
        }

        /** @param catalog that of {@link #backup} */
        List<TopicBackup> sources(Backups backups, Catalog catalog, Predicate<String> names, Consumer<String> warnings)
                throws IOException {
            Stream.of(backup, next)
                    .filter(one -> one != null && !one.atomic())
                    .map(RestorePoint::flaws)
                    .forEach(warnings);
            if (next == null) {
                return TopicBackup.of(catalog, names);
            }
            warnings.accept("--exact can tear the transactions of that moment, and groups keep the offsets of "
                    + BackupList.time(backup));
            return TopicBackup.at(
                    timeMs, backups, catalog, backups.load(next.id(), backups.catalogs(), catalog), names, warnings);
        }
    }

    void checkUsage() {
        if (at == null) {
            if (exact) {
                throw Failure.ofUsage("--exact needs --at TIME");
            }
            return;
        } else if (id != null) {
            throw Failure.ofUsage("give either --id or --at");
        }
        Moment moment = Moment.parse(
                at,
                ZoneId.systemDefault(),
                Instant.now(),
                why -> Failure.ofUsage("--at needs " + FORMS + ", not '" + at + "'" + why));
        if (moment.timeMs() > System.currentTimeMillis()) {
            throw Failure.ofUsage("--at " + at + " lies in the future; give an earlier day with its date");
        }
        // The list shows whole seconds, and a time from it must find its backup.
        timeMs = !exact && moment.endMs() - moment.timeMs() < 1_000 ? moment.endMs() : moment.timeMs();
    }

    /** Returns the options as they were typed. */
    String typed() {
        return id + " " + at + " " + exact;
    }

    /** @param all the readable backups, oldest first */
    Choice choose(Backups backups, List<Summary> all) throws IOException {
        if (id != null) {
            Summary backup = Backups.find(all, id);
            return new Choice(backup, null, backup.timeMs());
        }
        // The times come from the clocks of different brokers, so a later backup can have an earlier one.
        Summary backup = all.stream()
                .filter(one -> one.timeMs() <= timeMs)
                .reduce((best, one) -> at == null || one.timeMs() >= best.timeMs() ? one : best)
                .orElseThrow(() -> new Failure(
                        "no backup is as old as " + at + "; the oldest is of " + BackupList.time(all.get(0))));
        Summary next = Iterables.get(all, all.indexOf(backup) + 1, null);
        // A damaged catalog after this one may be the wanted backup. Reading it fails, so that the user decides.
        SortedMap<String, String> later = backups.catalogs().tailMap(backup.id());
        for (String file : (next == null ? later : later.headMap(next.id())).values()) {
            backups.head(file);
        }
        if (exact && next == null) {
            throw new Failure("--exact needs a backup from after " + at + ", and the newest is of "
                    + BackupList.time(backup) + "; create one first, or leave out --exact");
        } else if (!exact && !backup.successful()) {
            throw new Failure(flaws(backup) + ". To restore it anyway, choose it with --id "
                    + BackupListing.number(backup.id())
                    + Streams.findLast(all.stream().limit(all.indexOf(backup)).filter(Summary::successful))
                            .map(whole -> "; --id " + BackupListing.number(whole.id()) + " is the complete one of "
                                    + BackupList.time(whole))
                            .orElse(""));
        }
        return exact ? new Choice(backup, next, timeMs) : new Choice(backup, null, backup.timeMs());
    }

    /** A cold tier is a single backup, whose number is "tier" (W12). */
    Choice chooseTier(Summary tier) {
        if (at != null || (id != null && !List.of("tier", tier.id()).contains(id))) {
            throw new Failure("a cold tier has only its newest state; leave out --at and --id");
        } else if (id == null && !tier.complete()) {
            throw new Failure(
                    "the cold tier is incomplete, as in " + tier.problems().get(0)
                            + ". To restore it anyway, add --id tier; with --dry-run that lists all flaws");
        }
        return new Choice(tier, null, tier.timeMs());
    }

    private static String flaws(Summary backup) {
        return "the backup " + backup.id() + " is " + BackupList.state(backup) + ": "
                + String.join("; ", backup.problems());
    }
}
