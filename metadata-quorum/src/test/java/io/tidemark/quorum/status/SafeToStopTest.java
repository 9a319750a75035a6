package io.tidemark.quorum.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.Floor;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumQuery.Member;
import io.tidemark.model.metadata.QuorumQuery.MembersAnswer;
import io.tidemark.model.metadata.QuorumQuery.Recovery;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.RackSettings;
import io.tidemark.quorum.status.ClusterStatus.Partition;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A stop is unsafe exactly if a partition or the quorum would not tolerate it. */
@Tag("core")
class SafeToStopTest {
    /**
     * Can broker 2 be stopped? Lists are ids with blanks between; brokers in {@code gone} are fenced, those in {@code
     * silent} do not answer.
     */
    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            emptyValue = "",
            nullValues = "-",
            value = {
                // case                             |replicas|leader|ISR    |ELR  |last|min|gone|silent| reason
                "all in sync                        | 1 2 3  | 1    | 1 2 3 | -   | -  | 2 | -  | -    | -",
                "it leads                           | 1 2 3  | 2    | 1 2 3 | -   | -  | 2 | -  | -    | -",
                "one lags                           | 1 2 3  | 1    | 1 2   | -   | -  | 2 | -  | -    | would remain",
                "it lags itself                     | 1 2 3  | 1    | 1 3   | -   | -  | 2 | -  | -    | -",
                "it lags, below min ISR             | 1 2 3  | 1    | 1     | 2   | -  | 2 | 3  | -    | must first"
                        + " return",
                "it lags, out of the ELR            | 1 2 3  | 1    | 1     | 3   | -  | 2 | 3  | -    | must first"
                        + " return",
                "the last in sync                   | 1 2 3  | 2    | 2     | 1 3 | -  | 2 | -  | -    | no other"
                        + " replica is",
                "min ISR 1, two in sync             | 1 2 3  | 2    | 1 2   | -   | -  | 1 | -  | -    | -",
                "min ISR 1, the last in sync        | 1 2 3  | 2    | 2     | -   | -  | 1 | -  | -    | no other"
                        + " replica is",
                "min ISR of all replicas            | 1 2 3  | 1    | 1 2 3 | -   | -  | 3 | -  | -    | would remain",
                "a single replica                   | 2      | 2    | 2     | -   | -  | 1 | -  | -    | there is no"
                        + " other",
                "one in sync is fenced by now       | 1 2 3  | 1    | 1 2 3 | -   | -  | 2 | 3  | -    | would remain",
                "one in sync does not answer        | 1 2 3  | 1    | 1 2 3 | -   | -  | 2 | -  | 3    | would remain",
                "it lags, the only leader is silent | 1 2    | 1    | 1     | -   | -  | 1 | -  | 1    | no in-sync"
                        + " replica",
                "nobody leads, it is in the ELR     | 1 2 3  | -1   | -     | 1 2 | 1  | 2 | 1  | -    | there is no"
                        + " leader",
                "nobody leads, it led last          | 1 2 3  | -1   | -     | 1   | 2  | 2 | 1  | -    | there is no"
                        + " leader",
                "nobody leads, it is in the ISR     | 1 2 3  | -1   | 2     | -   | -  | 2 | 1  | -    | there is no"
                        + " leader",
                "nobody leads, others may           | 1 2 3  | -1   | -     | 1 3 | 1  | 2 | 1  | -    | -"
            })
    void brokerIsSafeToStopIfPartitionsStayAvailable(
            String name,
            String replicas,
            int leader,
            String isr,
            String elr,
            String last,
            int minIsr,
            String gone,
            String silent,
            String reason) {
        PartitionState state = new PartitionState(
                new PartitionId(new TopicId(1, 1), 0),
                ids(replicas),
                ids(isr),
                ids(elr),
                ids(last),
                leader,
                0,
                0,
                false,
                List.of(),
                List.of(),
                Floor.NONE,
                List.of(),
                minIsr);
        SafeToStop answer = SafeToStop.brokers(status(101, ids(gone), ids(silent), state), List.of(2));
        assertThat(answer.reasons()).isEmpty();
        assertThat(answer.partitions()).hasSize(1);
        assertThat(answer.safe()).isEqualTo(reason == null);
        assertThat(answer.partitions().get(0).reason()).contains(reason == null ? "" : reason);
    }

    /** Brokers 1 and 2 are in east, and 3 and 4 in west. The partition wants both racks. */
    @ParameterizedTest
    @CsvSource({
        "1 2 3 4, 1 2 3 4, 10000, 1 2, true, 14000",
        "1 2 3 4, 1 2 3 4, -1, 1 2, false, 0",
        "1 2 3 4, 1 2 3 4, 10000, 1, true, 0",
        "1 2 3 4, 2 3 4, 10000, 2, false, 0",
        "1 2 3 4, 1 2 3, 10000, 1 2, false, 0",
        "1 2 3, 1 2 3, 10000, 1 2, false, 0"
    })
    void onlyAWholeRackCountsOnAWaiverAndHasThePauseOfTheForecast(
            String replicas, String isr, long waiveMs, String stopped, boolean safe, long pauseMs) {
        PartitionId id = new PartitionId(new TopicId(1, 1), 0);
        List<MetadataRecord> records =
                new ArrayList<>(List.of(new MetadataRecord.LevelFinalized(MetadataLevel.LATEST)));
        for (int broker = 1; broker <= 4; broker++) {
            records.add(new MetadataRecord.BrokerRegistered(
                    broker,
                    1,
                    "i" + broker,
                    List.of("d" + broker),
                    List.of(),
                    broker <= 2 ? "east" : "west",
                    "",
                    1,
                    1,
                    true));
            records.add(new MetadataRecord.BrokerUnfenced(broker, 1));
        }
        records.add(new MetadataRecord.TopicCreated("orders", id.topicId()));
        records.add(new MetadataRecord.ConfigSet(ConfigResource.topic("orders"), RackSettings.MIN, "2"));
        records.add(new MetadataRecord.ConfigSet(ConfigResource.topic("orders"), RackSettings.WAIVE, "" + waiveMs));
        records.add(new MetadataRecord.PartitionCreated(PartitionState.created(id, ids(replicas), ids(isr), 3)));
        ClusterImage image = ClusterImage.EMPTY.apply(
                1,
                new MetadataEntry(
                        -1, 0, new MetadataEntry.Cause("test", -1, -1, "", ""), records, new QuorumReply.Done()));
        SafeToStop answer = SafeToStop.brokers(
                new ClusterStatus(
                        List.of(), 101, image, List.of(new Partition("orders", image.partition(id))), List.of()),
                ids(stopped));
        assertThat(answer.safe()).isEqualTo(safe);
        assertThat(answer.pauseMs()).isEqualTo(pauseMs);
        assertThat(answer.withoutPause().safe()).isEqualTo(safe && pauseMs == 0);
        if (stopped.equals("1 2") && isr.equals(replicas)) {
            assertThat(RackForecast.of(image, image.topics().values(), Map.of())
                            .racks()
                            .getFirst()
                            .now())
                    .isEqualTo(new RackForecast.Outcome(false, !safe, pauseMs));
        }
    }

    /** A hung leader serves nobody, however many other replicas are in sync. */
    @Test
    void hungLeaderMakesAStopUnsafe() {
        PartitionState state =
                PartitionState.created(new PartitionId(new TopicId(1, 1), 0), List.of(1, 2, 3), List.of(1, 2, 3), 1);
        NodeAnswer stuck = new NodeAnswer(1, "h:1", true, true, "", List.of("is not alive: why"), List.of(), List.of());
        ClusterStatus status = status(101, List.of(), List.of(), state);
        ClusterStatus failed = new ClusterStatus(
                status.controllers(), status.leaderId(), status.image(), status.partitions(), List.of(stuck));
        assertThat(SafeToStop.brokers(failed, List.of(2)).against())
                .singleElement()
                .extracting(SafeToStop.Answer::reason)
                .isEqualTo("its leader, broker 1, is down or has the partition out of service");
        assertThat(SafeToStop.brokers(failed, List.of(1)).safe()).isTrue();
    }

    /** The only other member of the ISR accepts no appends, although its broker says that it is ready. */
    @Test
    void replicaOutOfServiceDoesNotCount() {
        PartitionState state =
                PartitionState.created(new PartitionId(new TopicId(1, 1), 0), List.of(1, 2), List.of(1, 2), 1);
        ClusterStatus status = status(101, List.of(), List.of(), state);
        assertThat(SafeToStop.brokers(status, List.of(2)).safe()).isTrue();
        NodeAnswer failing = new NodeAnswer(
                1, "h:1", true, true, "", List.of(), List.of("orders-0: out of service: why"), List.of());
        ClusterStatus failed = new ClusterStatus(
                status.controllers(), status.leaderId(), status.image(), status.partitions(), List.of(failing));
        assertThat(SafeToStop.brokers(failed, List.of(2)).against())
                .singleElement()
                .extracting(SafeToStop.Answer::reason)
                .isEqualTo("no other replica is live and in sync");
        assertThat(SafeToStop.brokers(failed, List.of(1)).safe())
                .as("its own restart is the remedy")
                .isTrue();
    }

    @Test
    void partitionsOfOtherBrokersDoNotCount() {
        PartitionState elsewhere =
                PartitionState.created(new PartitionId(new TopicId(1, 1), 0), List.of(1), List.of(1), 1);
        SafeToStop answer = SafeToStop.brokers(status(101, List.of(), List.of(), elsewhere), List.of(2));
        assertThat(answer.safe()).isTrue();
        assertThat(answer.partitions()).isEmpty();
    }

    @Test
    void withoutAnActiveControllerNoStopIsSafe() {
        SafeToStop answer = SafeToStop.brokers(status(-1, List.of(), List.of()), List.of(2));
        assertThat(answer.safe()).isFalse();
        assertThat(answer.reasons()).singleElement().asString().contains("no active controller");
        assertThat(SafeToStop.brokers(ClusterStatus.of(List.of()), List.of(2)).safe())
                .isFalse();
    }

    /** Can controller 102 be stopped, while 101 is the active one? */
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "all of three are there, 101 102 103, '', true",
        "another one is away, 101 102, 103, false",
        "it is away itself, 101 103, 102, true",
        "one of five is away, 101 102 103 104, 105, true",
        "two of five are away, 101 102 103, 104 105, false",
        "two members, 101 102, '', false",
        "it is no member, 101 103, 104, true"
    })
    void controllerIsSafeToStopIfAMajorityRemains(String name, String there, String away, boolean safe) {
        assertThat(SafeToStop.controllers(members(ids(there), ids(away), false), List.of(102))
                        .safe())
                .isEqualTo(safe);
    }

    @Test
    void laggingMemberOrPendingChangeMakesAStopUnsafe() {
        MembersAnswer behind = members(List.of(101, 102), List.of(), false, new Member(103, "h:1", 5, 100_000, 0));
        assertThat(SafeToStop.controllers(behind, List.of(102)).safe()).isFalse();
        assertThat(SafeToStop.controllers(members(List.of(101, 102, 103), List.of(), true), List.of(102))
                        .reasons())
                .singleElement()
                .asString()
                .contains("in progress");
    }

    @Test
    void stopOfTheActiveControllerIsNoted() {
        SafeToStop answer = SafeToStop.controllers(members(List.of(101, 102, 103), List.of(), false), List.of(101));
        assertThat(answer.safe()).isTrue();
        assertThat(answer.notes()).singleElement().asString().contains("is the active controller");
    }

    @Test
    void textNamesTheEffectAndTheAffectedPartitions() {
        PartitionState[] states = IntStream.range(0, 30)
                .mapToObj(i -> partition(i, i == 0 ? List.of(2) : i < 26 ? List.of(1, 2) : List.of(1, 3)))
                .toArray(PartitionState[]::new);
        SafeToStop answer = SafeToStop.brokers(status(101, List.of(), List.of(), states), List.of(2));
        List<String> lines = text(answer);
        assertThat(lines.get(0))
                .isEqualTo("node 2 is NOT safe to stop: 1 of 30 partitions would have no leader,"
                        + " 25 of 30 partitions would refuse acks=all");
        assertThat(lines.get(1))
                .isEqualTo("  orders-0: ISR [2], ELR [], min ISR 2, left []: there is no other replica");
        assertThat(lines).hasSize(22).last().asString().contains("6 more");
        assertThat(SafeToStopText.json(List.of(2), answer))
                .contains("\"safe\":false", "\"partition\":25", "\"left\":[1]");
        assertThat(text(SafeToStop.brokers(
                        status(101, List.of(), List.of(), partition(0, List.of(1, 2, 3))), List.of(2))))
                .containsExactly("node 2 is safe to stop: all its partitions stay available");
    }

    private static PartitionState partition(int index, List<Integer> replicas) {
        return new PartitionState(
                new PartitionId(new TopicId(1, 1), index),
                replicas,
                replicas,
                List.of(),
                List.of(),
                replicas.get(0),
                0,
                0,
                false,
                List.of(),
                List.of(),
                Floor.NONE,
                List.of(),
                2);
    }

    private static List<String> text(SafeToStop answer) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        SafeToStopText.print(new PrintStream(bytes, true, StandardCharsets.UTF_8), List.of(2), answer);
        return bytes.toString(StandardCharsets.UTF_8).lines().toList();
    }

    private static List<Integer> ids(String text) {
        return text == null || text.isBlank()
                ? List.of()
                : Arrays.stream(text.trim().split(" ")).map(Integer::valueOf).toList();
    }

    /** Brokers 1, 2 and 3; those in {@code gone} are fenced. */
    private static ClusterStatus status(
            int leader, List<Integer> gone, List<Integer> silent, PartitionState... partitions) {
        List<MetadataRecord> records = new ArrayList<>();
        for (int id = 1; id <= 3; id++) {
            records.add(new MetadataRecord.BrokerRegistered(
                    id, 1, "i" + id, List.of("d" + id), List.of(), "", "", 1, 1, true));
            if (!gone.contains(id)) {
                records.add(new MetadataRecord.BrokerUnfenced(id, 1));
            }
        }
        ClusterImage image = ClusterImage.EMPTY.apply(
                1,
                new MetadataEntry(
                        -1, 0, new MetadataEntry.Cause("test", -1, -1, "", ""), records, new QuorumReply.Done()));
        return new ClusterStatus(
                List.of(),
                leader,
                image,
                Arrays.stream(partitions)
                        .map(state -> new Partition("orders", state))
                        .toList(),
                silent.stream()
                        .map(id -> new NodeAnswer(id, "h:1", false, false, "silent", List.of(), List.of(), List.of()))
                        .toList());
    }

    private static MembersAnswer members(List<Integer> there, List<Integer> away, boolean changing, Member... others) {
        List<Member> voters = Stream.of(
                        there.stream().map(id -> new Member(id, "h:1", 10, 100_000, 100_000)),
                        away.stream().map(id -> new Member(id, "h:1", 10, 50_000, 50_000)),
                        Arrays.stream(others))
                .flatMap(members -> members)
                .toList();
        return new MembersAnswer(101, 1, 10, 10, voters, changing, List.of(), Recovery.NONE, 2);
    }

    @Test
    void nodesThatAreSafeAloneMayNotBeSafeTogether() {
        ClusterStatus status = status(101, List.of(), List.of(), partition(0, List.of(1, 2, 3)));
        MembersAnswer members = members(List.of(101, 102, 103), List.of(), false);
        SafeToStop oneBroker = SafeToStop.brokers(status, List.of(1));

        assertThat(oneBroker.and(SafeToStop.controllers(members, List.of(101))).safe())
                .isTrue();
        assertThat(oneBroker
                        .and(SafeToStop.controllers(members, List.of(101, 102)))
                        .safe())
                .isFalse();
        assertThat(text(SafeToStop.brokers(status, List.of(1, 2))))
                .anyMatch(line -> line.endsWith("1 of 1 partitions would refuse acks=all"));
        assertThat(text(SafeToStop.brokers(status, List.of(1, 2, 3))))
                .anyMatch(line -> line.endsWith("1 of 1 partitions would have no leader"));
    }
}
