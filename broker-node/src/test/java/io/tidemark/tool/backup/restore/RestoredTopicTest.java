package io.tidemark.tool.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.store.Store;
import io.tidemark.model.metadata.BackupOrder.Target;
import io.tidemark.tool.backup.format.Backups;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A broker with late metadata can describe a purged copy that had the same key and name (W9). */
@Tag("core")
class RestoredTopicTest {
    private RestoredTopic topic;

    @BeforeEach
    void load() throws Exception {
        Path folder = Path.of(getClass().getResource("backup-0.4").toURI());
        try (Store store = Store.open(folder.toString())) {
            Backups backups = new Backups(store);
            TopicBackup source = TopicBackup.of(backups.load(backups.catalogs().lastKey()), "orders"::equals)
                    .get(0);
            topic = new RestoredTopic(source, source.copy("orders", 1, Map.of()), List.of());
        }
    }

    private Target described(String id, int leaderEpoch) {
        int partitions = topic.copy.partitions();
        return new Target(
                "key",
                "orders",
                id,
                false,
                Collections.nCopies(partitions, 1),
                Collections.nCopies(partitions, leaderEpoch));
    }

    @Test
    void laterEpochsOfAPurgedCopyDoNotHideTheNewOne() {
        topic.learn(described("purged", 9));
        topic.learn(described("new", 5));
        topic.learn(described("new", 4));

        assertThat(topic.target).isEqualTo(described("new", 5));
    }

    @Test
    void filledCopyIsNeverExchanged() {
        topic.learn(described("filled", 5));
        topic.filled();

        assertThat(topic.learn(described("other", 9))).isFalse();
        assertThat(topic.target.id()).isEqualTo("filled");
        assertThat(topic.learn(described("filled", 6))).isTrue();
        assertThat(topic.target).isEqualTo(described("filled", 6));
    }
}
