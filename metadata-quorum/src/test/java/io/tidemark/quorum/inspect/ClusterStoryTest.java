package io.tidemark.quorum.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumCommand.ConfigChange;
import io.tidemark.model.metadata.QuorumCommand.ConfigEdit;
import io.tidemark.model.metadata.Requester;
import java.nio.file.Path;
import java.util.List;
import java.util.TimeZone;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the sentences about the whole cluster: no topic is named. */
@Tag("core")
class ClusterStoryTest {
    private static final String CLIENT = new Requester("adminclient-1", "10.0.0.7").encoded();

    @TempDir
    private Path folder;

    private final TimeZone zone = TimeZone.getDefault();
    private FixtureLog log;

    @BeforeEach
    void anIncident() {
        TimeZone.setDefault(TimeZone.getTimeZone("UTC"));
        log = new FixtureLog(folder);
        log.bootstrap();
        for (int id = 1; id <= 4; id++) {
            log.start(id);
        }
        log.later(60_000).createTopic("orders", List.of(List.of(1, 2, 3), List.of(2, 3, 1)), CLIENT);
        log.createTopic("payments", List.of(List.of(3, 1, 2)), CLIENT);
        log.later(600_000).fence("no heartbeat within the session timeout", 2);
        log.later(5_000).nextTerm(103);
        log.run(new QuorumCommand.NoOp());
        log.later(1_000).alterIsr("orders", 0, List.of(1), "replica 3 at 500 last caught up 30000 ms ago");
        log.later(1_000)
                .run(new QuorumCommand.AlterConfigs(
                        List.of(new ConfigChange(
                                ConfigResource.topic("payments"),
                                false,
                                List.of(new ConfigEdit(ConfigEdit.Kind.SET, "retention.ms", "1000")))),
                        false,
                        CLIENT));
        log.members(101, 102, 103, 104);
        log.later(1_000).run(new QuorumCommand.NoOp());
        log.later(600_000).start(2, "2-2");
        log.flush();
    }

    @AfterEach
    void restoreZone() {
        log.close();
        TimeZone.setDefault(zone);
    }

    private Tool why(Object... more) {
        Object[] words = new Object[more.length + 4];
        System.arraycopy(new Object[] {"why", "--entries", "--dir", folder}, 0, words, 0, 4);
        System.arraycopy(more, 0, words, 4, more.length);
        return Tool.run(words);
    }

    @Test
    void everyEventOfATimeHasALine() {
        Tool tool = why("--from", "2026-11-30T12:10", "--to", "2026-11-30T12:12");
        assertThat(tool.err()).isEmpty();
        assertThat(tool.lines())
                .containsExactly(
                        "2026-11-30 (UTC)",
                        "12:11:00.000 broker 2 lost: no heartbeat within the session timeout; fenced by controller 101;"
                                + " orders-1: leader 2 -> 3, ISR [2, 3, 1] -> [3, 1]; orders-0: ISR [1, 2, 3] -> [1, 3];"
                                + " payments-0: ISR [3, 1, 2] -> [3, 1] [12]",
                        "12:11:05.000 controller 103 takes over from controller 101 (term 2) [14]",
                        "12:11:06.000 orders-0: leader 1: replica 3 at 500 last caught up 30000 ms ago;"
                                + " ISR [1, 3] -> [1] [15]",
                        "12:11:07.000 client adminclient-1 (10.0.0.7) changed the configuration: retention.ms=1000 for"
                                + " TOPIC payments [16]",
                        "12:11:08.000 the quorum has the members 101, 102, 103, 104, before 101, 102, 103 [18]",
                        "then: 3 of 4 brokers are active (all but 2); 3 partitions, 0 without a leader, 3 with replicas out of"
                                + " sync");
    }

    @Test
    void topicWithoutAPartitionHasTheEventsOfAllItsPartitions() {
        assertThat(why("payments").lines())
                .containsExactly(
                        "2026-11-30 (UTC)",
                        "12:01:00.000 topic payments (1 partition) created by client adminclient-1 (10.0.0.7) [11]",
                        "12:11:00.000 broker 2 lost: no heartbeat within the session timeout; fenced by controller 101;"
                                + " payments-0: ISR [3, 1, 2] -> [3, 1] [12]",
                        "12:11:07.000 client adminclient-1 (10.0.0.7) changed the configuration: retention.ms=1000 for"
                                + " TOPIC payments [16]",
                        "now: 1 partition, 0 without a leader, 1 with replicas out of sync");
    }

    /** The question of an operator who was told a partition and a time. */
    @Test
    void partitionAndMinuteSelectTheChange() {
        assertThat(why("orders-0", "--at", "2026-11-30T12:11").lines())
                .isEqualTo(why("orders", "0", "--at", "2026-11-30T12:11").lines())
                .hasSize(4)
                .element(2)
                .asString()
                .startsWith("12:11:06.000 leader 1: replica 3 at 500 last caught up 30000 ms ago; ISR [1, 3] -> [1]");
        assertThat(why("--at", "2026-11-30T12:05").lines())
                .containsExactly(
                        "nothing happened in that time; the last event before it:",
                        "2026-11-30 (UTC)",
                        "12:01:00.000 topic payments (1 partition) created by client adminclient-1 (10.0.0.7) [11]",
                        "then: 4 of 4 brokers are active; 3 partitions, 0 without a leader, 0 with replicas out of sync");
    }

    @Test
    void newBrokerIsNotSaidToBeBack() {
        assertThat(why("--to", 3).lines())
                .endsWith(
                        "12:00:00.000 broker 1 registers for the first time (epoch 2) [2]",
                        "12:00:00.000 broker 1 is ready: unfenced by controller 101 [3]",
                        "then: 1 of 1 brokers are active; 0 partitions, 0 without a leader, 0 with replicas out of sync");
        assertThat(why().out()).contains("broker 2 is back: unfenced by controller 103");
    }

    @Test
    void jsonNamesTheClientAndItsAddress() {
        assertThat(why("--json", "--at", "2026-11-30T12:11:07").out())
                .contains("\"kind\":\"AlterConfigs\",\"controller\":103,\"broker\":-1,\"brokerEpoch\":-1,"
                        + "\"client\":\"adminclient-1\",\"address\":\"10.0.0.7\"");
    }

    @Test
    void wrongNamesAndTimesAreExplainedWithExamples() {
        assertThat(why("order-0").err())
                .isEqualToIgnoringNewLines("tidemark metadata: there is no topic order-0; did you mean orders?");
        assertThat(why("inventory").err()).contains("there is no topic inventory; the topics are orders, payments");
        assertThat(why("orders-7").err()).contains("topic orders has no partition 7, only 0 to 1");
        assertThat(why("orders-7").status()).isEqualTo(1);
        Tool time = why("--from", "quarter past");
        assertThat(time.status()).isEqualTo(2);
        assertThat(time.err())
                .contains("--from: 'quarter past' is no point in the log", "why orders-3 --at 10:42", "why --help")
                .hasLineCount(7);
        assertThat(why("--form", "10:42").err()).contains("did you mean --from?");
        assertThat(why("--from", "-5m").status()).isZero();
    }
}
