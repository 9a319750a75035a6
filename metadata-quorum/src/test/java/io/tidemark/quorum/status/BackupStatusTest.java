package io.tidemark.quorum.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.LastBackup;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.QuorumReply;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The health check shows the last backup, and warns only if it is overdue by its own schedule or incomplete. */
@Tag("core")
class BackupStatusTest {
    private static final long MINUTE = 60_000;
    private static final long THEN = 1_000 * MINUTE;

    private static ClusterImage noted(long intervalMs, long lastCompleteMs) {
        return noted(new LastBackup(THEN, intervalMs, lastCompleteMs == THEN, lastCompleteMs, 0, 0));
    }

    private static ClusterImage noted(LastBackup last) {
        MetadataRecord note = new MetadataRecord.BackupNoted(last);
        return ClusterImage.EMPTY.apply(
                1,
                new MetadataEntry(
                        -1, 0, new MetadataEntry.Cause("test", -1, -1, "", ""), List.of(note), new QuorumReply.Done()));
    }

    private static ClusterStatus status(ClusterImage image) {
        return new ClusterStatus(List.of(), 101, image, List.of(), List.of());
    }

    @Test
    void backupThatLeftTopicsOutSaysHowMany() {
        BackupStatus part = new BackupStatus(noted(new LastBackup(THEN, 0, true, THEN, 2, 3)), THEN);
        assertThat(part.lines()).singleElement().asString().endsWith(", with 2 of 3 topics");
        assertThat(part.json().orElseThrow()).containsEntry("topics", 2).containsEntry("clusterTopics", 3);
        BackupStatus whole = new BackupStatus(noted(new LastBackup(THEN, 0, true, THEN, 3, 3)), THEN);
        assertThat(whole.lines()).singleElement().asString().endsWith(" ago");
    }

    @Test
    void nothingIsSaidBeforeTheFirstBackup() {
        assertThat(status(ClusterImage.EMPTY).backups().lines()).isEmpty();
        assertThat(StatusJson.of(status(ClusterImage.EMPTY))).doesNotContainIgnoringCase("backup");
    }

    @Test
    void backupIsOverdueAfterTwoIntervalsAndAMinute() {
        ClusterImage image = noted(5 * MINUTE, THEN);
        assertThat(new BackupStatus(image, THEN - MINUTE).lines()).containsExactly("last backup: 0 s ago");
        assertThat(new BackupStatus(image, THEN + 11 * MINUTE - 1).warnings()).isEmpty();
        assertThat(new BackupStatus(image, THEN + 11 * MINUTE).warnings())
                .singleElement()
                .asString()
                .contains("overdue", "11 min ago", "every 5 min");
        assertThat(StatusJson.of(status(image)))
                .contains(
                        "\"lastBackup\":{\"timeMs\":" + THEN,
                        "\"overdue\":true",
                        "\"warnings\":[\"a backup is overdue");
        assertThat(status(image).problems())
                .isEqualTo(status(ClusterImage.EMPTY).problems());
    }

    @Test
    void backupWithoutAScheduleIsNeverOverdue() {
        assertThat(status(noted(0, THEN)).warnings()).isEmpty();
        assertThat(status(noted(Long.MAX_VALUE, THEN)).warnings()).isEmpty();
    }

    @Test
    void incompleteBackupNamesTheLastCompleteOne() {
        assertThat(new BackupStatus(noted(0, THEN - 7 * MINUTE), THEN).warnings())
                .singleElement()
                .asString()
                .contains("incomplete", "7 min ago");
        assertThat(new BackupStatus(noted(0, 0), THEN).warnings())
                .singleElement()
                .asString()
                .contains("no complete one");
    }
}
