package io.tidemark.broker.coordinator.share;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.base.Splitter;
import io.tidemark.broker.coordinator.group.GroupConfigs;
import io.tidemark.broker.coordinator.group.GroupSettings;
import io.tidemark.broker.core.share.ShareLimits;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.QuorumReply;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A queue loses no record unless a setting says so, and its described settings are those that apply (Q6.1). */
@Tag("core")
class QueueSettingsTest {
    private static Map<String, String> parse(String keys) {
        return Splitter.on(' ').omitEmptyStrings().withKeyValueSeparator('=').split(keys);
    }

    @ParameterizedTest
    @CsvSource({
        "'', '', earliest, read_committed,",
        "'', share.record.lock.duration.ms=60000, earliest, read_committed,",
        "group.share.delivery.count.limit=, '', earliest, read_committed,",
        "group.share.delivery.count.limit=5, '', earliest, read_committed, 5",
        "group.share.delivery.count.limit=3, share.delivery.count.limit=7, earliest, read_committed, 7",
        "'', share.delivery.count.limit=5, earliest, read_committed, 5",
        "'', errors.deadletterqueue.topic.name=dlq.g, earliest, read_committed, 5",
        "share.version=1, errors.deadletterqueue.topic.name=dlq.g, earliest, read_committed,",
        "'', share.auto.offset.reset=latest share.isolation.level=read_uncommitted, latest, read_uncommitted,",
        "group.share.auto.offset.reset=latest group.share.isolation.level=read_uncommitted, '', latest, read_uncommitted,",
        "group.share.auto.offset.reset=latest, share.auto.offset.reset=earliest, earliest, read_committed,"
    })
    void groupWinsOverBrokerAndBrokerOverDefault(
            String ofBroker, String ofGroup, String reset, String isolation, Integer limit) {
        GroupSettings broker = new GroupSettings(parse(ofBroker));
        GroupConfigs configs = new GroupConfigs(broker);
        configs.follow(imageWith(parse(ofGroup)));

        QueueSettings settings = QueueSettings.of(configs.of("g"), broker.share());
        assertThat(settings.reset().name()).isEqualTo(reset);
        assertThat(settings.committed()).isEqualTo(isolation.equals("read_committed"));
        assertThat(settings.limits().deliveries()).isEqualTo(Objects.requireNonNullElse(limit, ShareLimits.NO_LIMIT));

        Map<String, String> described = new HashMap<>();
        configs.keys("g")
                .forEach(key -> described.put(key.name(), key.brokers() != null ? key.brokers() : key.standard()));
        described.putAll(parse(ofGroup));
        assertThat(described)
                .containsEntry("share.auto.offset.reset", reset)
                .containsEntry("share.isolation.level", isolation)
                .containsEntry("share.delivery.count.limit", Objects.toString(limit, null));
    }

    private static ClusterImage imageWith(Map<String, String> keys) {
        ConfigResource group = new ConfigResource(ConfigResource.Type.GROUP, "g");
        List<MetadataRecord> records = keys.entrySet().stream()
                .<MetadataRecord>map(one -> new MetadataRecord.ConfigSet(group, one.getKey(), one.getValue()))
                .toList();
        MetadataEntry.Cause cause = new MetadataEntry.Cause("test", -1, -1, "", "");
        ClusterImage empty = ClusterImage.EMPTY;
        return empty.apply(
                empty.index() + 1, new MetadataEntry(empty.tip(), 1, cause, records, new QuorumReply.Done()));
    }

    @Test
    void wrongValueInTheBrokersFileIsRefusedByItsKey() {
        for (String key : List.of("group.share.auto.offset.reset", "group.share.isolation.level")) {
            assertThatThrownBy(() -> new GroupSettings(Map.of(key, "none"))).hasMessageContaining(key);
        }
    }
}
