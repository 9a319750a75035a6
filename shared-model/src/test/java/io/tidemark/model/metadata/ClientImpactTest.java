package io.tidemark.model.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What clients suffer from the state of a partition, whose loss caused it, and what ends it. */
@Tag("core")
class ClientImpactTest {
    private static final String TODAY = "2026-12-23T";

    private ClusterImage image = ClusterImage.EMPTY;
    private final Departures departures = new Departures(ZoneOffset.UTC);

    private void entry(String time, String reason, MetadataRecord... records) {
        MetadataEntry entry = new MetadataEntry(
                image.tip(),
                Instant.parse((time.contains("T") ? time : TODAY + time) + "Z").toEpochMilli(),
                new MetadataEntry.Cause("Test", -1, -1, "", reason),
                List.of(records),
                new QuorumReply.Done());
        image = image.apply(image.index() + 1, entry);
        departures.observe(entry);
    }

    private void register(int broker, String time) {
        entry(
                time,
                "",
                new MetadataRecord.BrokerRegistered(
                        broker,
                        MetadataRecord.BrokerRegistered.THIS_INDEX,
                        "i",
                        List.of("d" + broker),
                        List.of(),
                        "",
                        "",
                        1,
                        1,
                        true));
    }

    /** Applies events such as {@code stop 3 17:53:06}. */
    private void happen(String events) {
        for (String event : events == null ? new String[0] : events.split(", ")) {
            String[] parts = event.split(" ");
            int broker = Integer.parseInt(parts[1]);
            long epoch = image.broker(broker).epoch();
            MetadataRecord fenced = new MetadataRecord.BrokerFenced(broker, epoch);
            switch (parts[0]) {
                case "begin" ->
                    entry(parts[2], "controlled shutdown", new MetadataRecord.BrokerShuttingDown(broker, epoch));
                case "stop" -> entry(parts[2], FenceReasons.SHUTDOWN_COMPLETE, fenced);
                case "kill" -> entry(parts[2], FenceReasons.PROCESS_GONE, fenced);
                case "silent" -> entry(parts[2], FenceReasons.SESSION_RAN_OUT, fenced);
                case "start" -> register(broker, parts[2]);
                case "back" -> entry(parts[2], "", new MetadataRecord.BrokerUnfenced(broker, epoch));
                default -> throw new IllegalArgumentException(event);
            }
        }
    }

    private static List<Integer> ids(String text) {
        return text == null
                ? List.of()
                : Arrays.stream(text.split(" ")).map(Integer::valueOf).toList();
    }

    /** The partition has the replicas 1, 2 and 3, and min ISR 2. */
    @ParameterizedTest(name = "{4}")
    @CsvSource(
            delimiter = '|',
            nullValues = "-",
            value = {
                "1  | 1 2 3 | -   | -                                 | -",
                "1  | 1 2   | -   | stop 3 17:53:06                   | -",
                "1  | 1     | 3   | stop 2 17:53:01, stop 3 17:53:06  | acks=all refused: 1 in sync, min ISR 2;"
                        + " broker 3 stopped in order at 17:53:06",
                "1  | 1     | 2   | stop 3 17:53:01, kill 2 17:53:06  | acks=all refused: 1 in sync, min ISR 2;"
                        + " broker 2 was killed or crashed at 17:53:06",
                "1  | 1     | 2   | kill 3 17:53:01, silent 2 17:53:06| acks=all refused: 1 in sync, min ISR 2;"
                        + " broker 2 was fenced at 17:53:06 (no heartbeat within the session timeout)",
                "1  | 1     | 2   | kill 3 17:53:01, begin 2 17:53:06 | acks=all refused: 1 in sync, min ISR 2;"
                        + " broker 2 began to shut down at 17:53:06",
                "1  | 1     | 2   | kill 2 17:53:01, start 2 17:53:06 | acks=all refused: 1 in sync, min ISR 2;"
                        + " broker 2 started at 17:53:06 and is not in service yet",
                "1  | 1     | 2   | stop 2 17:53:01, start 2 17:53:06, back 2 17:53:07 | acks=all refused:"
                        + " 1 in sync, min ISR 2; replica 2 and 3 are not caught up",
                "-1 | -     | 3 1 | stop 2 17:53:01, stop 3 17:53:06, kill 1 17:54:10 | reads and writes refused:"
                        + " no leader; broker 1 was killed or crashed at 17:54:10; a leader is elected when broker 1 or"
                        + " 3 is back",
                "-1 | 1     | -   | kill 1 17:54:10                   | reads and writes refused: no leader; broker 1"
                        + " was killed or crashed at 17:54:10; a leader is elected when broker 1 is back",
                "-1 | 1     | -   | -                                 | reads and writes refused: no leader; its"
                        + " replica on broker 1 is out of service: restart the broker",
                "-1 | -     | -   | -                                 | reads and writes refused: no leader; no live"
                        + " replica is known to have every acknowledged record: unclean.recovery.strategy decides"
                        + " whether another one may lead",
            })
    void impactIsNamedWithItsCause(int leader, String isr, String elr, String events, String expected) {
        for (int id = 1; id <= 3; id++) {
            register(id, "08:00:00");
            entry("08:00:01", "", new MetadataRecord.BrokerUnfenced(id, image.index()));
        }
        happen(events);
        assertThat(ClientImpact.of(partition(leader, ids(isr), ids(elr)), departures.in(image))
                        .map(ClientImpact::words))
                .isEqualTo(Optional.ofNullable(expected));
    }

    @Test
    void stoppedReplicaThatAnUncleanElectionWaitsForIsNamed() {
        for (int id = 1; id <= 3; id++) {
            register(id, "08:00:00");
        }
        happen("back 1 08:00:01, back 2 08:00:01, back 3 08:00:01, stop 3 17:53:06");
        PartitionState lost = partition(-1, List.of(), List.of(1, 2));
        List<ReplicaReport> reports = List.of(ReplicaReport.nothing(1, lost.id()), ReplicaReport.nothing(2, lost.id()));
        PartitionState reported = lost.with(new MetadataRecord.PartitionChanged(
                lost.id(), null, null, null, null, null, null, null, null, null, reports));
        assertThat(ClientImpact.of(reported, departures.in(image)).orElseThrow().why())
                .endsWith("a leader is elected when broker 3 is back, or by an unclean election that you request");
    }

    private static PartitionState partition(int leader, List<Integer> isr, List<Integer> elr) {
        return new PartitionState(
                new PartitionId(new TopicId(1, 1), 0),
                List.of(1, 2, 3),
                isr,
                elr,
                List.of(),
                leader,
                0,
                0,
                false,
                List.of(),
                List.of(),
                Floor.NONE,
                List.of(),
                2);
    }

    @Test
    void absentBrokerIsDescribedWithoutItsEntryToo() {
        register(1, "2026-12-21T23:59:59");
        assertThat(departures.in(image).state(1)).isEqualTo("started at 23:59:59 and is not in service yet");
        entry("08:00:00", "");
        assertThat(departures.in(image).state(1)).isEqualTo("started at 2026-12-21 23:59:59 and is not in service yet");
        departures.clear();
        assertThat(departures.in(image).state(1)).isEqualTo("is fenced");
        assertThat(departures.in(image).state(7)).isEqualTo("is not registered");
        assertThat(departures.in(image).isAbsent(7)).isTrue();
    }
}
