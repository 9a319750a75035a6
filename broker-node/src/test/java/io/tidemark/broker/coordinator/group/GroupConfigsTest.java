package io.tidemark.broker.coordinator.group;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Sets;
import io.tidemark.config.GroupKeys;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.QuorumReply;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;
import org.apache.kafka.coordinator.share.ShareCoordinatorConfig;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The coordinator receives a group's own configuration, and its removal. */
@Tag("core")
class GroupConfigsTest {
    private static final String KEY = "consumer.session.timeout.ms";

    private final GroupConfigs configs = new GroupConfigs(new GroupSettings(Map.of()));
    private ClusterImage image = ClusterImage.EMPTY;

    private void set(String key, String value) {
        set(new ConfigResource(ConfigResource.Type.GROUP, "g"), key, value);
    }

    private void set(ConfigResource resource, String key, String value) {
        MetadataRecord record = new MetadataRecord.ConfigSet(resource, key, value);
        MetadataEntry.Cause cause = new MetadataEntry.Cause("test", -1, -1, "", "");
        image = image.apply(
                image.index() + 1, new MetadataEntry(image.tip(), 1, cause, List.of(record), new QuorumReply.Done()));
        configs.follow(image);
    }

    private Optional<Integer> sessionTimeoutMs() {
        return configs.manager().groupConfig("g").orElseThrow().consumerSessionTimeoutMs();
    }

    @Test
    void configurationsOutliveTheCoordinator() {
        set(ShareSettings.LETTER_TOPIC, "dlq.g");
        configs.manager().close();
        assertThat(configs.of("g").orElseThrow().errorsDLQTopicName()).isEqualTo("dlq.g");
    }

    @Test
    void coordinatorReceivesEveryChange() {
        assertThat(configs.manager().groupConfig("g")).isEmpty();
        set(KEY, "50000");
        assertThat(sessionTimeoutMs()).hasValue(50_000);
        set("consumer.heartbeat.interval.ms", "6000");
        assertThat(sessionTimeoutMs()).hasValue(50_000);
        set(KEY, null);
        assertThat(sessionTimeoutMs()).as("the broker's again").isEmpty();
        set("consumer.heartbeat.interval.ms", null);
        assertThat(configs.manager().groupConfig("g")).isEmpty();
    }

    @Test
    void configurationIsValidatedAsAWhole() {
        assertThat(configs.problem(Map.of(KEY, "50000"))).isEmpty();
        assertThat(configs.problem(Map.of(KEY, "1"))).isPresent();
        assertThat(configs.problem(Map.of("consumer.heartbeat.interval.ms", "50000")))
                .isPresent();
        assertThat(configs.problem(Map.of("no.such.key", "1"))).isPresent();
    }

    @ParameterizedTest
    @CsvSource({",,700", "2000,,2000", "2000,3000,3000", "99999,,15000", "soon,,700"})
    void defaultsChangeWhileTheBrokerRuns(String ofAll, String ofThis, int effective) {
        String key = "group.streams.assignment.interval.ms";
        GroupSettings settings = new GroupSettings(Map.of(key, "700"));
        set(ConfigResource.CLUSTER_DEFAULT, key, "1");
        settings.follow(image, 1);
        set(ConfigResource.CLUSTER_DEFAULT, key, ofAll);
        set(ConfigResource.broker(1), key, ofThis);

        settings.follow(image, 1);

        assertThat(settings.coordinator().streamsGroupAssignmentIntervalMs()).isEqualTo(effective);
    }

    @Test
    void theSameDefaultsCanChangeAsOnKafka() {
        assertThat(Sets.union(
                        GroupCoordinatorConfig.RECONFIGURABLE_CONFIGS, ShareCoordinatorConfig.RECONFIGURABLE_CONFIGS))
                .filteredOn(GroupKeys.names()::contains)
                .containsExactlyInAnyOrderElementsOf(GroupKeys.DYNAMIC);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void switchesChangeWhileTheBrokerRuns(boolean on) {
        GroupSettings settings = new GroupSettings(Map.of());
        set(ConfigResource.CLUSTER_DEFAULT, "group.consumer.assignor.offload.enable", String.valueOf(on));

        settings.follow(image, 1);

        assertThat(settings.coordinator().consumerGroupAssignorOffloadEnable()).isEqualTo(on);
    }
}
