package io.tidemark.quorum.core;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.MetadataRecord.PartitionChanged;
import io.tidemark.model.metadata.QuorumCommand.BalanceLeaders.Balance;
import io.tidemark.model.metadata.QuorumCommand.FenceBrokers;
import io.tidemark.model.metadata.QuorumCommand.RegisterBroker;
import io.tidemark.model.metadata.QuorumCommand.UnregisterBroker;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The cost of a fence depends only on the partitions of the fenced brokers. Counted in partitions, not in time. */
@Tag("core")
class FenceCostTest {
    private static List<List<Integer>> copies(int count, List<Integer> replicas) {
        List<List<Integer>> assignment = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            assignment.add(replicas);
        }
        return assignment;
    }

    private static Set<PartitionId> partitions(TestCluster c, String topic) {
        Set<PartitionId> ids = new HashSet<>();
        c.image.topic(topic).partitions().forEach(partition -> ids.add(partition.id()));
        return ids;
    }

    @Test
    void fenceVisitsOnlyPartitionsOfFencedBrokers() {
        TestCluster c = TestCluster.baseline(5, 1, false);
        c.createTopic("big", copies(3000, List.of(1, 2)), Map.of());
        c.createTopic("small", copies(40, List.of(3, 4)), Map.of());
        c.createTopic("other", copies(7, List.of(5, 4)), Map.of());
        Set<PartitionId> ofThree = new HashSet<>(partitions(c, "small"));
        ofThree.addAll(partitions(c, "t"));
        assertThat(PartitionMoves.heldBy(c.image, Set.of(3))).containsExactlyInAnyOrderElementsOf(ofThree);
        Set<PartitionId> ofThreeAndFive = new HashSet<>(ofThree);
        ofThreeAndFive.addAll(partitions(c, "other"));
        assertThat(PartitionMoves.heldBy(c.image, Set.of(3, 5))).containsExactlyInAnyOrderElementsOf(ofThreeAndFive);

        c.fence(3, 5);
        Set<PartitionId> changed = new HashSet<>();
        c.lastRecords.stream()
                .filter(PartitionChanged.class::isInstance)
                .forEach(record -> changed.add(((PartitionChanged) record).id()));
        assertThat(changed).isEqualTo(ofThreeAndFive);
    }

    /**
     * The active controller sends no heartbeats while it decides, so a decision must not build changes that its entry has no
     * room for. Allocated bytes stand for the work, because they do not depend on the load of the machine.
     */
    @Test
    void decisionBuildsOnlyTheChangesOfItsEntry() {
        TestCluster c = TestCluster.baseline(3, 1, false);
        c.createTopic("big", copies(4_000, List.of(1, 2, 3)), Map.of());
        RegisterBroker returning = c.returning(1, TestCluster.Return.CLEAN);
        OutOfService none = OutOfService.NONE;
        Map<String, Function<EntryBound, Decision>> decisions = Map.of(
                "fence", most -> BrokerLifecycle.fence(c.image, new FenceBrokers(List.of(c.ref(1)), ""), none, most),
                "shutdown", most -> BrokerLifecycle.shutDown(c.image, c.ref(1), none, most),
                "register", most -> Registration.decide(c.image, returning, c.context(), most),
                "unregister", most -> BrokerLifecycle.unregister(c.image, new UnregisterBroker(1, "test"), none, most));
        decisions.forEach((name, decision) -> {
            assertThat(decision.apply(EntryBound.USUAL).records()).hasSizeGreaterThan(4_000);
            long whole = allocatedBy(() -> decision.apply(EntryBound.USUAL));
            long part = allocatedBy(() -> decision.apply(new EntryBound(10, Integer.MAX_VALUE)));
            assertThat(part).as(name).isLessThan(whole / 4);
        });
    }

    @Test
    void searchForPreferredLeadersBuildsNothingWhileTheyAreDown() {
        TestCluster c = TestCluster.baseline(3, 1, false);
        c.createTopic("big", copies(4_000, List.of(1, 2, 3)), Map.of());
        c.fence(1);
        assertThat(LeaderBalance.wanting(c.image, OutOfService.NONE, Balance.PREFERRED))
                .isZero();
        assertThat(allocatedBy(() -> LeaderBalance.wanting(c.image, OutOfService.NONE, Balance.PREFERRED)))
                .isLessThan(4_000 * 200);
    }

    private static long allocatedBy(Supplier<?> work) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        Object result = work.get();
        long allocated = threads.getCurrentThreadAllocatedBytes() - before;
        assertThat(result).isNotNull();
        return allocated;
    }
}
