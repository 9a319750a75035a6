package io.tidemark.quorum.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.FenceReasons;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumCommand.ConfigChange;
import io.tidemark.model.metadata.QuorumCommand.ConfigEdit;
import io.tidemark.model.metadata.RackSettings;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.quorum.files.DirectorySource;
import java.io.IOException;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.TimeZone;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Without a partition, {@code why} tells incidents, and the console has the same. */
@Tag("core")
class IncidentsTest {
    private static final String NONE_MISSING = "no record is missing that was acknowledged with acks=all";

    @TempDir
    private Path folder;

    private final TimeZone zone = TimeZone.getDefault();
    private FixtureLog log;

    @BeforeEach
    void twoSites() {
        TimeZone.setDefault(TimeZone.getTimeZone("UTC"));
        log = new FixtureLog(folder);
        log.racks = Map.of(1, "east", 2, "east", 3, "west", 4, "west");
        log.bootstrap();
        IntStream.rangeClosed(1, 4).forEach(log::start);
        log.later(60_000).createTopic("orders", List.of(List.of(1, 3, 2, 4), List.of(3, 1, 4, 2)));
        log.createTopic("payments", List.of(List.of(2, 4, 1, 3)));
        log.createTopic("local", List.of(List.of(3, 4)));
        log.later(600_000);
    }

    @AfterEach
    void restoreZone() {
        log.close();
        TimeZone.setDefault(zone);
    }

    private void configure(String topic, String key, String value) {
        log.run(new QuorumCommand.AlterConfigs(
                List.of(new ConfigChange(
                        ConfigResource.topic(topic), false, List.of(new ConfigEdit(ConfigEdit.Kind.SET, key, value)))),
                false,
                "admin"));
    }

    private void catchUp() {
        for (TopicState topic : log.image().topics().values()) {
            topic.partitions().stream()
                    .filter(state -> state.isr().size() < state.replicas().size())
                    .forEach(
                            state -> log.alterIsr(topic.name(), state.id().partition(), state.replicas(), "caught up"));
        }
    }

    /** Returns the lines between the day and the two last ones. */
    private List<String> why(Object... more) {
        log.flush();
        Tool tool = Tool.run(Stream.concat(Stream.of("why", "--dir", folder), Stream.of(more))
                .toArray());
        assertThat(tool.err()).isEmpty();
        List<String> lines = tool.lines();
        return lines.stream()
                .limit(lines.size() - 2)
                .skip(1)
                .map(line -> line.strip().replaceAll(" \\[\\d+]$", ""))
                .toList();
    }

    private void loseEast() {
        for (String topic : List.of("orders", "payments")) {
            configure(topic, RackSettings.MIN, "2");
            configure(topic, RackSettings.WAIVE, "10000");
        }
        log.fence(FenceReasons.SESSION_RAN_OUT, 1);
        log.fence(FenceReasons.SESSION_RAN_OUT, 2);
        log.later(10_000)
                .run(new QuorumCommand.WaiveRacks(
                        log.image().lackingRacks().stream().toList()));
        log.later(120_000).unfence(1);
        log.unfence(2);
        log.later(5_000);
        catchUp();
    }

    @Test
    void lostSiteIsOneIncidentInFiveLines() {
        loseEast();
        assertThat(why())
                .containsExactly(
                        "12:11:00.000 site east (brokers 1 and 2) sent no heartbeats",
                        "no writes with acks=all for up to 10.0 s after that was noticed: 3 partitions of orders and payments",
                        "a waiver allowed commits in west alone",
                        NONE_MISSING,
                        "it ended at 12:13:15.000, after 2 min 15 s");
    }

    @Test
    void topicAndTimeSelectIncidents() {
        loseEast();
        log.later(600_000).run(new QuorumCommand.NoOp());
        assertThat(why("payments").get(1)).endsWith("1 partition of payments");
        assertThat(why("local")).isEmpty();
        assertThat(why("--from", "2026-11-30T12:12")).as("it began before").hasSize(5);
        assertThat(why("--from", "2026-11-30T12:14")).isEmpty();
        assertThat(why("--from", log.last())).isEmpty();
        assertThat(why("--to", "2026-11-30T12:11:05").getLast())
                .isEqualTo(
                        "it is not over: brokers 1 and 2 out of service, 3 partitions without writes, 3 partitions with replicas out of sync");
    }

    @Test
    void brokerThatNeverReturnsHidesNoLaterIncident() {
        log.fence(FenceReasons.PROCESS_GONE, 1);
        log.later(3_600_000).alterIsr("local", 0, List.of(3), "lags");
        log.later(7_000).alterIsr("local", 0, List.of(3, 4), "caught up");
        assertThat(why())
                .containsExactly(
                        "12:11:00.000 broker 1 died",
                        "writes went on with new leaders as soon as that was noticed: 1 partition of orders",
                        NONE_MISSING,
                        "it is not over: broker 1 out of service, 3 partitions with replicas out of sync",
                        "13:11:00.000 broker 4 fell out of sync",
                        "no writes with acks=all for up to 7.0 s after that was noticed: 1 partition of local",
                        NONE_MISSING,
                        "it ended at 13:11:07.000, after 7.0 s");
    }

    @Test
    void partitionWithoutALeaderIsNotCalledWholeAndAnUncleanElectionIsNamed() {
        log.createTopic("thin", List.of(List.of(1, 2)));
        configure("thin", "min.insync.replicas", "1");
        log.alterIsr("thin", 0, List.of(1), "lags");
        log.fence(FenceReasons.PROCESS_GONE, 1);
        assertThat(why()).contains("whether a record is missing is unknown for 1 partition without a leader");
        configure("thin", "unclean.leader.election.enable", "true");
        log.run(new QuorumCommand.ElectLeaders(
                List.of(log.image().topic("thin").partition(0).id()), true, "admin"));
        assertThat(why())
                .anyMatch(line -> line.contains("MAY BE MISSING after an unclean election in 1 partition of thin"));
    }

    @Test
    void laterFailureOfABrokerThatHadReturnedIsItsOwnIncident() {
        log.fence(FenceReasons.PROCESS_GONE, 1);
        log.fence(FenceReasons.PROCESS_GONE, 2);
        log.later(10_000).unfence(2);
        log.alterIsr("orders", 0, List.of(3, 2, 4), "caught up");
        log.alterIsr("orders", 1, List.of(3, 4, 2), "caught up");
        log.alterIsr("payments", 0, List.of(2, 4, 3), "caught up");
        log.later(3_600_000).fence(FenceReasons.PROCESS_GONE, 2);
        assertThat(why()).anyMatch(line -> line.startsWith("13:11:10.000"));
    }

    @Test
    void pauseThatStillLastsHasNoUpperBound() {
        log.fence(FenceReasons.PROCESS_GONE, 4);
        assertThat(why("--to", "2026-11-30T13:00"))
                .contains("writes with acks=all stopped in 1 partition of local; some have waited since 12:11:00.000");
    }

    @Test
    void partitionThatIsDeletedWithoutALeaderIsNotCalledWhole() {
        log.createTopic("thin", List.of(List.of(1)));
        log.fence(FenceReasons.PROCESS_GONE, 1);
        log.later(3_600_000)
                .run(new QuorumCommand.DeleteTopics(
                        List.of(new QuorumCommand.TopicRef("thin", TopicId.ZERO)), "admin"));
        assertThat(why()).doesNotContain(NONE_MISSING);
    }

    @Test
    void incidentWhoseBeginningWasNotReadIsNotCalledWhole() {
        log.createTopic("thin", List.of(List.of(1, 2)));
        configure("thin", "min.insync.replicas", "1");
        log.alterIsr("thin", 0, List.of(1), "lags");
        log.fence(FenceReasons.PROCESS_GONE, 1);
        log.run(new QuorumCommand.ElectLeaders(
                List.of(log.image().topic("thin").partition(0).id()), true, "admin"));
        log.later(1_000).alterIsr("thin", 0, List.of(2), "recovered");
        log.snapshot();
        log.later(600_000).run(new QuorumCommand.NoOp());
        log.later(600_000).run(new QuorumCommand.NoOp());
        assertThat(why()).anyMatch(line -> line.contains("MAY BE MISSING"));
        assertThat(why("--from", "2026-11-30T12:25")).isNotEmpty().doesNotContain(NONE_MISSING);
    }

    @Test
    void jsonHasTheEventsUnlessIncidentsAreAskedFor() {
        loseEast();
        log.flush();
        assertThat(Tool.run("why", "--dir", folder, "--json").out())
                .contains("\"cause\"")
                .doesNotContain("\"lines\"");
        assertThat(Tool.run("why", "--dir", folder, "--json", "--incidents").lines())
                .hasSize(2)
                .first()
                .asString()
                .contains("\"lines\":[\"site east");
    }

    @Test
    void consoleHasTheSameLinesWithoutHiddenNames() throws IOException {
        loseEast();
        log.committed();
        List<String> lines = why();
        Sight sight = new Sight() {
            @Override
            public boolean topic(String name) {
                return !name.equals("payments");
            }

            @Override
            public boolean settings(ConfigResource resource) {
                return true;
            }
        };
        try (DirectorySource source = new DirectorySource(folder, _ -> {})) {
            IncidentSearch search = new IncidentSearch();
            long nowMs = log.image().timestampMs();
            assertThat(search.advance(new HistoryWindow(source, 1 << 20), nowMs, () -> true))
                    .isEqualTo(1);
            assertThat(search.stories(null, sight, ZoneOffset.UTC).getFirst().lines())
                    .endsWith(
                            lines.get(1).replace("payments", "1 more topic"), lines.get(2), lines.get(3), lines.get(4));
        }
    }
}
