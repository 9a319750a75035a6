package io.tidemark.broker.api.records;

import io.tidemark.broker.api.Gather;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.TopicState;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;

/**
 * Passes each row of a request to the partition that it names. Whether this broker hosts the partition is known only on
 * that partition's loop.
 */
final class PartitionRows {
    private final Partitions partitions;
    private final Gather gather;

    PartitionRows(Partitions partitions, Gather gather) {
        this.partitions = partitions;
        this.gather = gather;
    }

    /**
     * Counts a part of the request as in progress and runs one of the two functions. {@code ask} runs on the
     * partition's loop if this broker hosts the partition, and must end the part with {@link Gather#done}. Otherwise
     * {@code refuse} sets the error of the row on the loop of the connection.
     */
    void ask(TopicState topic, int partition, Consumer<Errors> refuse, Consumer<PartitionHost> ask) {
        PartitionId id = TopicLookup.partition(topic, partition);
        gather.oneMore();
        new Visit(partitions.loopOf(id), id) {
            @Override
            void hosted(PartitionHost host) {
                ask.accept(host);
            }

            @Override
            void notHosted() {
                gather.done(() -> refuse.accept(TopicLookup.notHosted(topic, partition)));
            }
        }.start();
    }

    /** Visits the partition of one row. Frequent requests extend this class, so that a row costs a single object. */
    abstract static class Visit implements Runnable {
        private final PartitionLoop loop;
        private final PartitionId id;

        /** @param loop the loop of the partition */
        Visit(PartitionLoop loop, PartitionId id) {
            this.loop = loop;
            this.id = id;
        }

        /** Called on the partition's loop if this broker hosts the partition. */
        abstract void hosted(PartitionHost host);

        /** Called on the partition's loop if this broker has no replica of the partition. */
        abstract void notHosted();

        final PartitionLoop loop() {
            return loop;
        }

        final void start() {
            loop.execute(this);
        }

        @Override
        public final void run() {
            PartitionHost host = loop.host(id);
            if (host == null) {
                notHosted();
            } else {
                hosted(host);
            }
        }
    }
}
