package io.tidemark.quorum.status;

import io.tidemark.model.Quantities;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Deletion;
import io.tidemark.model.metadata.LastBackup;
import io.tidemark.node.FindingKind;
import io.tidemark.node.HealthFinding;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Describes a cluster's last backup and unfinished restores, for the health check and the console. It says nothing
 * about a cluster that has neither.
 *
 * @param nowMs the time on the wall clock
 */
public record BackupStatus(ClusterImage image, long nowMs) {
    /**
     * Returns the age of the last backup with its share of the topics, and a line about the topics that a restore still
     * hides.
     */
    List<String> lines() {
        List<String> lines = new ArrayList<>();
        last().ifPresent(last -> lines.add("last backup: " + ago(last.timeMs())
                + (last.topics() < last.clusterTopics()
                        ? ", with " + Quantities.part(last.topics(), last.clusterTopics(), "topic")
                        : "")));
        List<Deletion> hidden = image.undo().deletions().stream()
                .filter(topic -> topic.fromBackup() && image.hiddenTopics().containsKey(topic.topicId()))
                .toList();
        if (!hidden.isEmpty()) {
            lines.add(
                    "the restore of " + hidden.get(0).name()
                            + (hidden.size() > 1 ? " and " + Quantities.count(hidden.size() - 1, "more topic") : "")
                            + " began " + ago(hidden.get(0).timeMs())
                            + " and has not finished. If its command has stopped, repeat it; 'tidemark topic deleted' lists its topics");
        }
        return lines;
    }

    /** Warns of a backup that is overdue or was incomplete. No warning names a topic. */
    public List<String> warnings() {
        return HealthFinding.texts(findings());
    }

    List<HealthFinding> findings() {
        Optional<String> overdue = last().filter(last -> last.isOverdue(nowMs))
                .map(last -> "a backup is overdue: the last one was " + ago(last.timeMs()) + ", and one is due every "
                        + Quantities.time(last.intervalMs())
                        + ". Check that 'tidemark backup create' runs; one backup without --every ends the schedule");
        Optional<String> incomplete = last().filter(last -> !last.complete())
                .map(last -> "the last backup is incomplete, and "
                        + (last.lastCompleteMs() == 0
                                ? "there is no complete one"
                                : "the last complete one was " + ago(last.lastCompleteMs()))
                        + ". Mend the cause that 'tidemark backup create' printed, and back up again");
        return Stream.concat(
                        overdue.map(FindingKind.BACKUP_OVERDUE::of).stream(),
                        incomplete.map(FindingKind.BACKUP_INCOMPLETE::of).stream())
                .toList();
    }

    Optional<Map<String, Object>> json() {
        return last().map(last -> {
            Map<String, Object> row = new LinkedHashMap<>();
            row.put("timeMs", last.timeMs());
            row.put("ageMs", last.ageMs(nowMs));
            row.put("intervalMs", last.intervalMs());
            row.put("overdue", last.isOverdue(nowMs));
            row.put("complete", last.complete());
            row.put("lastCompleteMs", last.lastCompleteMs());
            if (last.clusterTopics() > 0) {
                row.put("topics", last.topics());
                row.put("clusterTopics", last.clusterTopics());
            }
            return row;
        });
    }

    private Optional<LastBackup> last() {
        return Optional.ofNullable(image.backups().last());
    }

    private String ago(long timeMs) {
        return Quantities.time(Math.max(0, nowMs - timeMs)) + " ago";
    }
}
