package io.tidemark.broker.api.records;

import io.tidemark.broker.latency.LoopWatch;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.partition.loop.HostedLoop;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.model.MonoTime;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.TopicState;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/**
 * A broker with any number of loops, which counts the tasks that they pass to each other. Connections belong to the
 * first loop.
 */
abstract class ManyLoopsBroker extends HandDrivenBroker {
    /** The tasks that one loop has posted to another. */
    int handOffs;

    private PartitionLoop running;

    void restart(int loops, LogSettings settings) throws IOException {
        if (loops > 1) {
            directory.close();
            start(loops, settings);
        }
        running = loop;
        for (PartitionLoop one : partitions.loops()) {
            one.hostedBy(
                    new HostedLoop.Waker() {
                        @Override
                        public void wake() {
                            handOffs += inLoop() ? 0 : 1;
                        }

                        @Override
                        public boolean inLoop() {
                            return running == one;
                        }
                    },
                    LoopWatch.none());
        }
    }

    /** Runs one turn of each loop, and that of the connections last. */
    void round() {
        for (int i = partitions.loops().size() - 1; i >= 0; i--) {
            running = partitions.loop(i);
            running.runOnce(new MonoTime(nowMs));
        }
    }

    /** Runs many rounds, but no blocking work: a paused partition stays paused. */
    void rounds() {
        for (int i = 0; i < 200; i++) {
            round();
        }
    }

    @Override
    void settle() {
        if (running == null) {
            super.settle();
            return;
        }
        for (rounds(); !blocking.isEmpty(); rounds()) {
            blocking.poll().run();
        }
    }

    TopicState openTopic(int count, int replicas) {
        quorum.submit(new QuorumCommand.CreateTopics(
                List.of(new QuorumCommand.NewTopic("t", count, replicas, List.of(), Map.of())), false, "test"));
        publisher.publish(quorum.get());
        settle();
        return quorum.get().topic("t");
    }

    PartitionHost host(TopicState topic, int partition) {
        PartitionId id = new PartitionId(topic.id(), partition);
        return partitions.loopOf(id).host(id);
    }
}
