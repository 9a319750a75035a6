package io.tidemark.quorum.core;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableMap;
import io.tidemark.config.Keys;
import io.tidemark.model.metadata.BalanceSettings;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.Deletion;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.RackSettings;
import io.tidemark.quorum.status.UnheededFiles;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** R7.130 to R7.132: the cluster's defaults follow the nodes' files, unless a request has set them. */
@Tag("core")
class FileSettingsTest {
    private static final String UNCLEAN = RecoveryStrategy.UNCLEAN_KEY;
    private static final String MIN_ISR = ClusterImage.MIN_ISR_KEY;

    /** Two values of each key. If the key can lose records, the second keeps more. */
    private static final Map<String, List<String>> VALUES = ImmutableMap.<String, List<String>>builder()
            .put(MIN_ISR, List.of("1", "3"))
            .put(UNCLEAN, List.of("true", "false"))
            .put(RecoveryStrategy.KEY, List.of("aggressive", "none"))
            .put(RackSettings.MIN, List.of("1", "2"))
            .put(RackSettings.WAIVE, List.of("1000", "2000"))
            .put(RackSettings.PREFERRED, List.of("east", "west"))
            .put(Deletion.RETENTION, List.of("5", "999999999"))
            .put(BalanceSettings.MODE, List.of("advise", "on"))
            .put(BalanceSettings.REPLACE_AFTER, List.of("1", "2"))
            .put(BalanceSettings.MAX_RATE, List.of("1", "2"))
            .put(BalanceSettings.PAUSED_UNTIL, List.of("1", "2"))
            .buildOrThrow();

    private final TestCluster c = new TestCluster();

    static List<String> keys() {
        return FileSettings.KEYS;
    }

    /** The active controller starts with this file. */
    private void restart(Map<String, String> file) {
        c.settings = TestCluster.withFile(file);
    }

    private void found(int level, Map<String, String> copied, Map<String, String> file) {
        restart(file);
        c.run(new QuorumCommand.Bootstrap(level, copied));
        c.racks.putAll(Map.of(1, "east", 2, "west"));
        c.start(1);
        c.start(2);
    }

    private void report() {
        FileSettings.due(c.image, c.settings.file(), List.of(101, 102)).ifPresent(c::run);
        assertThat(FileSettings.due(c.image, c.settings.file(), List.of(101, 102)))
                .isEmpty();
    }

    private String applied(String key) {
        return c.image.configs(ConfigResource.CLUSTER_DEFAULT).get(key);
    }

    private void delete(String key) {
        QuorumCommand.ConfigEdit edit = new QuorumCommand.ConfigEdit(QuorumCommand.ConfigEdit.Kind.DELETE, key, "");
        alter(false, List.of(edit));
    }

    private void alter(boolean replace, List<QuorumCommand.ConfigEdit> edits) {
        QuorumCommand.ConfigChange change =
                new QuorumCommand.ConfigChange(ConfigResource.CLUSTER_DEFAULT, replace, edits);
        assertThat(c.run(new QuorumCommand.AlterConfigs(List.of(change), false, "test")))
                .isEqualTo(new QuorumReply.Rows(List.of(QuorumReply.Rows.Row.DONE)));
    }

    /** @param lost the index of an entry that the log no longer has, or -1 */
    private void upgrade(int lost) {
        c.run(new QuorumCommand.FinalizeLevel(MetadataLevel.FEATURE, 7, Map.of(101, 7), false, "test"));
        assertThat(InheritedDefaults.areUnsorted(c.image)).isTrue();
        InheritedDefaults log = new InheritedDefaults();
        IntStream.range(0, c.entries.size())
                .filter(index -> index != lost)
                .forEach(index -> log.observe(index, c.entries.get(index)));
        c.run(log.command());
        assertThat(InheritedDefaults.areUnsorted(c.image)).isFalse();
    }

    @ParameterizedTest
    @MethodSource("keys")
    void changedFileCountsAfterARestart(String key) {
        found(MetadataLevel.LATEST, Map.of(), Map.of(key, VALUES.get(key).get(0)));
        assertThat(applied(key)).isEqualTo(VALUES.get(key).get(0));
        restart(Map.of(key, VALUES.get(key).get(1)));
        report();
        assertThat(applied(key)).isEqualTo(VALUES.get(key).get(1));
        restart(Map.of());
        report();
        assertThat(applied(key))
                .isEqualTo(FileSettings.ALWAYS_SET.contains(key) ? Keys.get(key).standard() : null);
        assertThat(UnheededFiles.of(c.image)).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("keys")
    void requestWinsUntilItIsDeletedAlsoIfItRepeatsTheFile(String key) {
        String first = VALUES.get(key).get(0);
        found(MetadataLevel.LATEST, Map.of(), Map.of(key, first));
        c.configure(ConfigResource.CLUSTER_DEFAULT, key, first);
        restart(Map.of(key, VALUES.get(key).get(1)));
        report();
        assertThat(applied(key)).isEqualTo(first);
        assertThat(UnheededFiles.of(c.image))
                .singleElement()
                .asString()
                .contains("a request has set " + key + "=" + first + ", which overrides the file of controller 101");
        delete(key);
        assertThat(applied(key)).isEqualTo(VALUES.get(key).get(1));
        assertThat(UnheededFiles.of(c.image)).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("keys")
    void copiedValueFollowsTheFilesAfterTheUpgrade(String key) {
        found(
                6,
                Map.of(key, VALUES.get(key).get(1)),
                Map.of(key, VALUES.get(key).get(0)));
        report();
        assertThat(c.image.configs().keySet()).containsExactly(ConfigResource.CLUSTER_DEFAULT);
        upgrade(-1);
        assertThat(applied(key)).isEqualTo(VALUES.get(key).get(0));
    }

    @ParameterizedTest
    @MethodSource("keys")
    void requestedValueStaysAfterTheUpgrade(String key) {
        found(
                6,
                Map.of(key, VALUES.get(key).get(1)),
                Map.of(key, VALUES.get(key).get(1)));
        c.configure(ConfigResource.CLUSTER_DEFAULT, key, VALUES.get(key).get(0));
        upgrade(0);
        assertThat(applied(key)).isEqualTo(VALUES.get(key).get(0));
    }

    @Test
    void valueOfUnknownOriginStaysOnlyIfItKeepsMore() {
        found(6, Map.of(UNCLEAN, "true", MIN_ISR, "3"), Map.of(MIN_ISR, "2"));
        upgrade(0);
        assertThat(applied(UNCLEAN)).isNull();
        assertThat(applied(MIN_ISR)).isEqualTo("3");
    }

    @Test
    void requestInAGapOfTheLogIsNotTakenForACopy() {
        found(6, Map.of(MIN_ISR, "1"), Map.of(MIN_ISR, "1"));
        c.configure(ConfigResource.CLUSTER_DEFAULT, MIN_ISR, "3");
        upgrade(c.entries.size() - 1);
        assertThat(applied(MIN_ISR)).isEqualTo("3");
    }

    @Test
    void waiverOfUnknownOriginStays() {
        found(6, Map.of(RackSettings.WAIVE, "10000"), Map.of());
        upgrade(0);
        assertThat(applied(RackSettings.WAIVE)).isEqualTo("10000");
    }

    @Test
    void noSingleFileCountsWhenTheLevelIsRaised() {
        found(6, Map.of(MIN_ISR, "1"), Map.of(UNCLEAN, "true"));
        c.run(new QuorumCommand.FinalizeLevel(MetadataLevel.FEATURE, 7, Map.of(101, 7, 102, 7), false, "test"));
        assertThat(applied(UNCLEAN)).isNull();
    }

    @Test
    void upgradeTurnsNoBalancerOn() {
        found(6, Map.of(MIN_ISR, "1"), Map.of());
        upgrade(-1);
        assertThat(BalanceSettings.of(c.image).on()).isFalse();
        assertThat(applied(MIN_ISR)).isNull();
    }

    @Test
    void firstElectionAfterARestartObeysTheNewFile() {
        found(MetadataLevel.LATEST, Map.of(), Map.of(UNCLEAN, "true"));
        c.createTopic("t", List.of(List.of(1, 2)), Map.of());
        c.fence(2);
        c.fence(1);
        restart(Map.of(UNCLEAN, "false"));
        c.unfence(2);
        assertThat(c.image.topic("t").partition(0).hasLeader()).isFalse();
    }

    @Test
    void safestFileCountsUntilItsControllerLeaves() {
        found(MetadataLevel.LATEST, Map.of(), Map.of(UNCLEAN, "true"));
        c.run(new QuorumCommand.NoteFile(102, Map.of("delete.topic.enable", "false"), List.of()));
        assertThat(applied(UNCLEAN)).isNull();
        assertThat(c.settings.deletesTopicsIn(c.image)).isFalse();
        assertThat(UnheededFiles.of(c.image))
                .hasSize(2)
                .last()
                .asString()
                .contains("disagree on " + UNCLEAN
                        + " (true on controller 101; unset on controller 102), so it is unset");
        c.run(FileSettings.due(c.image, c.settings.file(), List.of(101)).orElseThrow());
        assertThat(applied(UNCLEAN)).isEqualTo("true");
        assertThat(c.settings.deletesTopicsIn(c.image)).isTrue();
    }

    @Test
    void brokersFilesAloneAllowNoUncleanElection() {
        restart(Map.of());
        c.run(new QuorumCommand.Bootstrap(MetadataLevel.LATEST, Map.of()));
        c.start(1, Map.of("controller." + UNCLEAN, "true"));
        assertThat(applied(UNCLEAN)).isNull();
        assertThat(UnheededFiles.of(c.image)).isEmpty();
    }

    @Test
    void requestForOneBrokerIsNamedUntilAllHaveIt() {
        restart(Map.of());
        c.run(new QuorumCommand.Bootstrap(MetadataLevel.LATEST, Map.of()));
        c.start(1, Map.of());
        c.start(2, Map.of());
        setFor(1, "log.retention.ms", "1000");
        assertThat(UnheededFiles.of(c.image))
                .singleElement()
                .asString()
                .contains("log.retention.ms (1000 on broker 1; unset on broker 2)", "--broker 1 --delete-config");
        setFor(2, "log.retention.ms", "1000");
        assertThat(UnheededFiles.of(c.image)).isEmpty();
    }

    private void setFor(int broker, String key, String value) {
        QuorumCommand.ConfigEdit edit = new QuorumCommand.ConfigEdit(QuorumCommand.ConfigEdit.Kind.SET, key, value);
        QuorumCommand.ConfigChange change =
                new QuorumCommand.ConfigChange(ConfigResource.broker(broker), false, List.of(edit));
        c.run(new QuorumCommand.AlterConfigs(List.of(change), false, "test"));
    }

    @Test
    void minIsrInTheBrokersFilesCounts() {
        restart(Map.of());
        c.run(new QuorumCommand.Bootstrap(MetadataLevel.LATEST, Map.of()));
        c.start(1, Map.of(MIN_ISR, "1"));
        assertThat(applied(MIN_ISR)).isEqualTo("1");
        c.start(2, Map.of(MIN_ISR, "3"));
        assertThat(applied(MIN_ISR)).isEqualTo("3");
    }

    @Test
    void requestsRemoveNoValueOfTheFiles() {
        found(MetadataLevel.LATEST, Map.of(), Map.of(MIN_ISR, "3"));
        delete(MIN_ISR);
        assertThat(c.lastRecords).isEmpty();
        alter(true, List.of());
        assertThat(c.lastRecords).isEmpty();
    }

    @Test
    void rackRuleThatATopicCannotMeetWaits() {
        found(MetadataLevel.LATEST, Map.of(), Map.of());
        c.racks.put(3, "east");
        c.start(3);
        c.createTopic("t", List.of(List.of(1, 3)), Map.of());
        restart(Map.of(RackSettings.MIN, "2"));
        report();
        assertThat(applied(RackSettings.MIN)).isNull();
        assertThat(UnheededFiles.of(c.image)).singleElement().asString().contains("cannot be met by t-0");
        c.configure(ConfigResource.topic("t"), RackSettings.MIN, "1");
        report();
        assertThat(applied(RackSettings.MIN)).isEqualTo("2");
    }

    @Test
    void illegalReportChangesNothing() {
        found(MetadataLevel.LATEST, Map.of(), Map.of());
        for (Map<String, String> file : List.of(Map.of(MIN_ISR, "two"), Map.of(MIN_ISR, "0"), Map.of("any", "1"))) {
            assertThat(c.run(new QuorumCommand.NoteFile(102, file, List.of()))).isInstanceOf(QuorumReply.Refused.class);
            assertThat(c.lastRecords).isEmpty();
        }
    }
}
