package io.tidemark.quorum.core.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.BalanceReport;
import io.tidemark.model.metadata.BalanceSettings;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumCommand;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;

/** The controller places new partitions so that the balancer leaves their leaders alone (R7.82, R7.110). */
@Tag("cluster")
class NewLeadersTest {
    /** Racks of unequal size can force a gap, which the balancer closes later with any partition. */
    @Property(tries = 30)
    void balancerMovesNoNewLeaderWhateverTheRacks(@ForAll long seed) {
        LoadedCluster c = new LoadedCluster(seed);
        int racks = 1 + c.random.nextInt(3);
        for (int left = 3 + c.random.nextInt(6); left > 0; left--) {
            c.add("rack" + c.random.nextInt(racks), LoadedCluster.TIB);
        }
        switch (c.random.nextInt(4)) {
            case 0 -> c.lose(1);
            case 1 -> c.run(new QuorumCommand.RetireBroker(1, true, ""));
            case 2 -> c.topic("pinned", 40, 0, 1, 2);
            default -> {}
        }
        assertThatNewLeadersStay(c, () -> c.minutes(9));
    }

    @Example
    void balancerNeverMovesThemIfTheRacksAreEqual() {
        for (String racks : List.of("aaa", "aaaaa", "abc", "aabb", "aabbcc")) {
            for (int pinned : List.of(1, 40)) {
                LoadedCluster c = cluster(racks);
                c.topic("pinned", pinned, 0, 1, 2);
                assertThatNewLeadersStay(c, c::settle);
            }
        }
    }

    /** Creates and grows topics of any size and replication factor, each time after the balancer has come to rest. */
    private static void assertThatNewLeadersStay(LoadedCluster c, Runnable meanwhile) {
        for (int round = 0; round < 6; round++) {
            c.settle();
            boolean grows = round > 0 && c.random.nextInt(3) == 0;
            String name = "t" + (grows ? 0 : round);
            int first = grows ? c.image.topic(name).partitions().size() : 0;
            int count = first + 1 + c.random.nextInt(c.random.nextBoolean() ? 4 : 60);
            if (grows) {
                c.grow(name, count);
            } else {
                c.emptyTopic(name, count, 1 + c.random.nextInt(Math.min(3, c.disks.size() - 1)));
            }
            List<Integer> placed = leaders(c, name).subList(first, count);

            meanwhile.run();

            assertThat(leaders(c, name).subList(first, count)).as(name).isEqualTo(placed);
        }
    }

    @Example
    void topicsOfOnePartitionTakeTurnsAlsoIfOneIsCreatedAnew() {
        LoadedCluster c = cluster("abbb");
        for (int i = 0; i < 40; i++) {
            c.emptyTopic("t" + i, 1, 2);
        }
        for (int i = 0; i < 10; i++) {
            List<Integer> before = leaders(c, "t" + i);
            c.run(new QuorumCommand.DeleteTopics(List.of(new QuorumCommand.TopicRef("t" + i, TopicId.ZERO)), ""));
            c.emptyTopic("t" + i, 1, 2);
            assertThat(leaders(c, "t" + i)).isEqualTo(before);
        }
        assertThat(c.image.topics().values().stream().map(topic -> topic.partition(0)))
                .satisfies(all -> assertThat(all.stream()
                                .collect(Collectors.groupingBy(PartitionState::leader, Collectors.counting()))
                                .values())
                        .containsExactly(10L, 10L, 10L, 10L));
    }

    @Example
    void brokerWithManyPinnedLeadersGetsNoNewOne() {
        LoadedCluster c = cluster("aaa");
        c.topic("pinned", 30, 0, 1, 2, 3);
        c.minutes(11);

        c.topic("t", 6, 0);
        c.step(300);
        c.settle();

        assertThat(c.image.topic("t").partitions()).allMatch(state -> state.leaderEpoch() == 0);
        assertThat(leaders(c, "t")).containsExactlyInAnyOrder(2, 2, 2, 3, 3, 3);
    }

    @Example
    void topicIsSpreadEvenlyIfTheBalancerOnlyAdvises() {
        LoadedCluster c = cluster("aaa");
        c.set(BalanceSettings.MODE, "advise");
        c.topic("pinned", 30, 0, 1, 2, 3);

        c.topic("t", 6, 0);

        assertThat(leaders(c, "t")).containsExactlyInAnyOrder(1, 1, 2, 2, 3, 3);
    }

    @Example
    void newBrokerIsFilledWithOlderPartitionsAndGetsOnlyItsShareOfANewTopic() {
        LoadedCluster c = cluster("aaa");
        c.topic("old", 60, LoadedCluster.GIB / 10);
        c.minutes(1);
        c.add("a", LoadedCluster.TIB);
        c.step(1_000);

        c.topic("t", 40, 0);
        c.minutes(9);

        assertThat(c.image.topic("t").partitions()).allMatch(state -> state.partitionEpoch() == 0);
        assertThat(leaders(c, "t").stream().collect(Collectors.groupingBy(id -> id, Collectors.counting())))
                .isEqualTo(Map.of(1, 10L, 2, 10L, 3, 10L, 4, 10L));
        assertThat(c.report().brokers())
                .extracting(BalanceReport.Broker::leaders)
                .allMatch(count -> count >= 24 && count <= 26);
    }

    /** Has one broker for each letter, which is its rack. */
    private static LoadedCluster cluster(String racks) {
        LoadedCluster c = new LoadedCluster(1);
        racks.chars().forEach(rack -> c.add(Character.toString(rack), LoadedCluster.TIB));
        return c;
    }

    private static List<Integer> leaders(LoadedCluster c, String topic) {
        return c.image.topic(topic).partitions().stream()
                .map(PartitionState::leader)
                .toList();
    }
}
