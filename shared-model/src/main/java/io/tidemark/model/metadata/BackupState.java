package io.tidemark.model.metadata;

import io.tidemark.model.TopicId;
import java.util.Map;
import org.organicdesign.fp.collections.ImMap;
import org.organicdesign.fp.collections.PersistentHashMap;

/**
 * The part of the cluster image about backups: the note of the last one, and the topics of restores that have not
 * finished. A restore that is repeated finds its topics here (W9). Immutable.
 */
public final class BackupState {
    static final BackupState EMPTY = new BackupState(null, PersistentHashMap.empty(), 0, 0);

    private final LastBackup last;
    private final ImMap<TopicId, String> restores;

    /** The sum of the {@link StateDigest}s of {@link #restores}. */
    private final long restoresDigest;

    private final long countedIds;

    private BackupState(LastBackup last, ImMap<TopicId, String> restores, long restoresDigest, long countedIds) {
        this.last = last;
        this.restores = restores;
        this.restoresDigest = restoresDigest;
        this.countedIds = countedIds;
    }

    /** Null if no backup of this cluster was made. */
    public LastBackup last() {
        return last;
    }

    /** The key of the unfinished restore that has created each topic. The topic may have its name already. */
    public Map<TopicId, String> restores() {
        return restores;
    }

    /** The number of producer ids that this cluster gave out before {@link MetadataLevel#UNIQUE_PRODUCER_IDS}, counting from 0 (M21). */
    public long countedIds() {
        return countedIds;
    }

    BackupState withCountedIds(long count) {
        return count == countedIds ? this : new BackupState(last, restores, restoresDigest, count);
    }

    long digest() {
        return restoresDigest + countedIds + (last == null ? 0 : StateDigest.of(last));
    }

    BackupState with(LastBackup note) {
        return new BackupState(note, restores, restoresDigest, countedIds);
    }

    BackupState with(TopicId topic, String key) {
        return new BackupState(
                last,
                restores.assoc(topic, key),
                without(topic).restoresDigest + StateDigest.ofRestore(topic, key),
                countedIds);
    }

    BackupState without(TopicId topic) {
        String key = restores.get(topic);
        return key == null
                ? this
                : new BackupState(
                        last, restores.without(topic), restoresDigest - StateDigest.ofRestore(topic, key), countedIds);
    }
}
