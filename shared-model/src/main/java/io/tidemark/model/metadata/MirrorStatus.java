package io.tidemark.model.metadata;

import io.tidemark.model.Quantities;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Says how far a mirror is, and what is in its way. Any broker builds this value from its image, the progress that the
 * leaders report, and the last report of the driver, without asking the source. The mirror tool, {@code health}, the metrics
 * and the console all show it.
 *
 * @param partitionCount also counts the partitions whose leaders have not answered
 * @param caughtUp true if nothing is in the way, and records and group offsets are at most a few seconds behind
 * @param recordsBehind like {@code delayMs} only a lower bound unless {@link #knowsDelay}; users get both through
 *     {@link #shown}
 * @param delayMs that of the partition which is furthest behind its source
 * @param obstacles sentences about everything that needs a remedy
 * @param notes sentences about everything else that a user should know before the switch
 * @param driver null until a driver has finished a round, and if it does not answer
 */
public record MirrorStatus(
        String name,
        long version,
        Mirror.Phase phase,
        int topicCount,
        int partitionCount,
        boolean caughtUp,
        long recordsBehind,
        long delayMs,
        List<String> obstacles,
        List<String> notes,
        DriverReport driver,
        List<MirrorProgress> partitions) {
    /**
     * The {@link OwnResource} that describes as a list of these values. The parameter {@code name} selects one mirror,
     * {@code partitions=false} skips the leaders, and {@code sync} gives the driver a token for {@link DriverReport#synced}.
     */
    public static final String RESOURCE = "~mirrors";

    /**
     * The obstacle that is shown while the source may be fenced and the copy is not yet writable, so that neither
     * cluster takes writes. A killed switch leaves this state.
     */
    public static final String UNDER_WAY =
            "a switch or undo is under way, so both clusters may refuse writes; if its command has ended, repeat it";

    /** The delay up to which a mirror counts as caught up. Under load a copy is always a little behind. */
    private static final long CAUGHT_UP_MS = 5_000;

    private static final int NAMED = 5;

    /**
     * The findings of the driver's last round.
     *
     * @param synced the last token for which the driver has read all topics and groups after it got that token, and has
     *     committed the offsets (M26); empty if there is none
     * @param contactMs the wall-clock time at which the source last answered this driver; 0 if it never did
     * @param offsetsMs the wall-clock time at which the source had the offsets that were last copied in full; 0 if none were
     * @param offsetsHeldBy why newer offsets wait (M24); empty if they do not
     * @param losses a sentence for each topic whose source has deleted records before they were copied (M13)
     * @param busyGroups the groups that keep their own offsets, because they have local members (M25)
     * @param busyShareGroups the share groups among them
     * @param missingUsers the source's SCRAM users that have no password here
     * @param aheadGroups the groups that have kept a higher offset than the source's (M25)
     * @param groupWarnings a sentence for each share group that may get finished records again, and for each group with
     *     offsets that were lowered to the end of a log (M36)
     */
    public record DriverReport(
            String synced,
            long contactMs,
            long offsetsMs,
            String offsetsHeldBy,
            List<String> problems,
            List<String> notes,
            List<String> losses,
            List<String> busyGroups,
            List<String> busyShareGroups,
            List<String> missingUsers,
            List<String> aheadGroups,
            List<String> groupWarnings) {}

    /** Returns {@link DriverReport#groupWarnings}, which are among the notes too; none if no driver has reported. */
    public List<String> groupWarnings() {
        return driver == null ? List.of() : driver.groupWarnings();
    }

    /** @param progress null if the leaders were not asked */
    public static MirrorStatus of(
            ClusterImage image, Mirror mirror, List<MirrorProgress> progress, DriverReport driver) {
        List<MirroredTopic> topics = image.mirrors().topicsOf(mirror.name());
        int count = topics.stream()
                .mapToInt(mirrored -> image.anyTopic(mirrored.id()).partitions().size())
                .sum();
        List<MirrorProgress> rows = progress == null ? List.of() : progress;
        List<MirrorProgress> copied =
                rows.stream().filter(row -> row.source() != null).toList();
        List<String> obstacles = new ArrayList<>(driver == null ? List.of() : driver.problems());
        if (mirror.phase() == Mirror.Phase.HALTED) {
            obstacles.add(
                    "nothing is copied, because the controllers were recovered from an image that may lack a switch; if there was none, repeat 'tidemark mirror start "
                            + mirror.name() + "'");
        }
        obstacles.addAll(grouped(
                rows, row -> row.stop() == null ? null : row.stop().reason() + remedy(row.stop(), mirror.name())));
        List<String> notes = notesOf(driver);
        notes.addAll(grouped(
                copied,
                row -> row.source().waitsFor() == null
                        ? null
                        : "the copy waits for " + row.source().waitsFor()));
        if (progress != null && rows.size() < count) {
            notes.add("no leader has reported on " + Quantities.count(count - rows.size(), "partition"));
        }
        singleReplicas(image, mirror).ifPresent(notes::add);
        long delayMs = copied.stream().mapToLong(MirrorStatus::delayOf).max().orElse(0);
        boolean caughtUp = obstacles.isEmpty()
                && rows.size() >= count
                && delayMs <= CAUGHT_UP_MS
                && copied.stream().allMatch(MirrorProgress::knowsDelay)
                && copied.stream().noneMatch(row -> row.source().doubted())
                && driver != null
                && driver.offsetsMs() > 0
                && driver.offsetsHeldBy().isEmpty();
        if (mirror.phase() == Mirror.Phase.UNDOING
                || (!mirror.phase().switched() && !mirror.fence().isEmpty())) {
            obstacles.add(UNDER_WAY);
        }
        return new MirrorStatus(
                mirror.name(),
                mirror.version(),
                mirror.phase(),
                topics.size(),
                count,
                caughtUp,
                copied.stream().mapToLong(MirrorProgress::behind).sum(),
                delayMs,
                obstacles,
                notes,
                driver,
                rows);
    }

    /**
     * False if a leader has not reported, or does not know where its source's log ends, or if no topic is copied yet.
     */
    public boolean knowsDelay() {
        return phase.switched()
                || ((partitionCount > 0 || caughtUp)
                        && partitions.size() >= partitionCount
                        && partitions.stream().allMatch(MirrorProgress::knowsDelay));
    }

    /**
     * Returns a delay or a number of records as users get it: -1 in place of a 0 that only means that nothing is known.
     */
    public static long shown(long lowerBound, boolean known) {
        return known || lowerBound > 0 ? lowerBound : -1;
    }

    /** Says how far the copy is behind, in words that follow a comma. */
    public String distance() {
        String records = Quantities.count(recordsBehind, "record") + " behind";
        return knowsDelay() ? records : recordsBehind == 0 ? "delay unknown" : "at least " + records;
    }

    /**
     * Returns a note if copies have only one replica, as those can that are older than the other brokers.
     */
    private static Optional<String> singleReplicas(ClusterImage image, Mirror mirror) {
        List<String> names = image.mirrors().topicsOf(mirror.name()).stream()
                .map(mirrored -> image.anyTopic(mirrored.id()))
                .filter(topic -> topic.partition(0).replicas().size() == 1)
                .map(TopicState::name)
                .toList();
        return names.isEmpty()
                        || image.brokers().size() == 1
                        || mirror.settings().replicationFactor() == 1
                ? Optional.empty()
                : Optional.of(
                        "these copies have only one replica; reassign them, and give 'tidemark mirror start' a --replication-factor for later ones: "
                                + some(names));
    }

    /** Returns the delay of a partition. Whatever a failing source has taken since the last contact is missing too. */
    public static long delayOf(MirrorProgress row) {
        boolean cutOff = row.stop() != null && !row.stopped();
        return row.source() == null
                ? 0
                : Math.max(row.source().delayMs(), cutOff ? row.source().contactAgoMs() : 0);
    }

    private static String remedy(MirrorProgress.Stop stop, String mirror) {
        String rewind = "; 'tidemark mirror rewind " + mirror + "' ";
        if (stop.cause() == MirrorProgress.Cause.LATE) {
            return rewind + "keeps the copy under another name, and copies the topic anew;"
                    + " if that stops too, first raise delete.retention.ms at the source";
        } else if (stop.anew()) {
            return rewind + "keeps the copy under another name, and 'drop' deletes it";
        }
        return stop.cutAt() >= 0 ? rewind + "sets them aside, and copies on" : "";
    }

    private static List<String> notesOf(DriverReport driver) {
        List<String> notes = new ArrayList<>();
        if (driver == null) {
            notes.add("the broker that copies topics and group offsets has not reported yet");
            return notes;
        }
        notes.addAll(driver.losses());
        if (!driver.offsetsHeldBy().isEmpty()) {
            notes.add("group offsets wait: " + driver.offsetsHeldBy());
        }
        if (!driver.busyGroups().isEmpty()) {
            notes.add("these groups have members here, and keep their own offsets: " + some(driver.busyGroups()));
        }
        if (!driver.missingUsers().isEmpty()) {
            notes.add("passwords cannot be copied; add these users here: " + String.join(", ", driver.missingUsers()));
        }
        notes.addAll(driver.notes());
        notes.addAll(driver.groupWarnings());
        return notes;
    }

    /** Returns one line for all partitions with the same sentence. A partition without one has null. */
    private static List<String> grouped(List<MirrorProgress> rows, Function<MirrorProgress, String> sentence) {
        Map<String, List<String>> names = new LinkedHashMap<>();
        rows.stream()
                .filter(row -> sentence.apply(row) != null)
                .forEach(row -> names.computeIfAbsent(sentence.apply(row), first -> new ArrayList<>())
                        .add(row.topic() + "-" + row.partition()));
        return names.entrySet().stream()
                .map(line -> some(line.getValue()) + ": " + line.getKey())
                .toList();
    }

    /**
     * Takes a reason for each group, and returns one line for each reason: "group a: reason" or "groups b, c: reason".
     */
    public static List<String> ofGroups(Map<String, String> reasons) {
        Map<String, List<String>> groups = new LinkedHashMap<>();
        reasons.forEach((group, reason) ->
                groups.computeIfAbsent(reason, first -> new ArrayList<>()).add(group));
        return groups.entrySet().stream()
                .map(line -> (line.getValue().size() == 1 ? "group " : "groups ") + some(line.getValue()) + ": "
                        + line.getKey())
                .toList();
    }

    /** Lists the first few names, and counts the others. */
    public static String some(Collection<String> names) {
        return names.stream().limit(NAMED).collect(Collectors.joining(", "))
                + (names.size() > NAMED ? " and " + (names.size() - NAMED) + " more" : "");
    }
}
