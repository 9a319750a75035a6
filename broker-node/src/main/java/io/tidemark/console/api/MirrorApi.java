package io.tidemark.console.api;

import io.tidemark.console.cluster.OwnResources;
import io.tidemark.console.cluster.User;
import io.tidemark.console.http.Request;
import io.tidemark.model.metadata.MirrorProgress;
import io.tidemark.model.metadata.MirrorStatus;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Serves {@code /api/v1/mirrors}: each mirror with its delay, its obstacles, and the topics that are furthest behind. */
record MirrorApi(OwnResources resources) {
    private static final int MOST_LINES = 10;

    /** As in {@link MirrorStatus}. */
    record Summary(
            String name,
            String phase,
            boolean caughtUp,
            int partitions,
            long recordsBehind,
            long delayMs,
            boolean delayKnown,
            long offsetsMs,
            List<String> obstacles,
            List<String> notes,
            Rows<Copy> topics) {}

    record Copy(String name, String mode, boolean stopped, long recordsBehind, long delayMs, boolean delayKnown) {}

    record All(List<Summary> mirrors) {}

    All list(User user, Request request) {
        return new All(Stream.of(
                        resources.read(user, MirrorStatus.RESOURCE, MirrorStatus[].class, "describe the mirrors"))
                .map(status -> new Summary(
                        status.name(),
                        status.phase().name(),
                        status.caughtUp(),
                        status.partitionCount(),
                        MirrorStatus.shown(status.recordsBehind(), status.knowsDelay()),
                        MirrorStatus.shown(status.delayMs(), status.knowsDelay()),
                        status.knowsDelay(),
                        status.driver() == null ? 0 : status.driver().offsetsMs(),
                        status.obstacles().stream().limit(MOST_LINES).toList(),
                        status.notes().stream().limit(MOST_LINES).toList(),
                        Rows.of(request, worstFirst(status))))
                .toList());
    }

    private static Copy copyOf(List<MirrorProgress> rows) {
        boolean known = rows.stream().allMatch(MirrorProgress::knowsDelay);
        return new Copy(
                rows.get(0).topic(),
                rows.get(0).mode().name(),
                rows.stream().anyMatch(row -> row.stop() != null),
                MirrorStatus.shown(
                        rows.stream().mapToLong(MirrorProgress::behind).sum(), known),
                MirrorStatus.shown(
                        rows.stream().mapToLong(MirrorStatus::delayOf).max().orElseThrow(), known),
                known);
    }

    private static List<Copy> worstFirst(MirrorStatus status) {
        return status.partitions().stream().collect(Collectors.groupingBy(MirrorProgress::topic)).values().stream()
                .map(MirrorApi::copyOf)
                .sorted(Comparator.comparing(Copy::stopped)
                        .thenComparing(copy -> !copy.delayKnown())
                        .thenComparingLong(Copy::delayMs)
                        .reversed()
                        .thenComparing(Copy::name))
                .toList();
    }
}
