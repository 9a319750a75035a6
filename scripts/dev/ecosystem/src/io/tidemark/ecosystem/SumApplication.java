package io.tidemark.ecosystem;

import java.io.IOException;
import java.util.Properties;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.streams.CloseOptions;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.processor.StateRestoreListener;

/**
 * A Streams application: changes the keys, so that all records pass a repartition topic, and sums up the numbers of
 * each key in a store with a changelog. It adds whatever it receives, so a repeated or lost record falsifies a sum for
 * good. It does not replace a thread that has failed. The only argument is the file of its settings.
 */
public final class SumApplication {
    /** The names of the topics are the application's id with these endings. */
    static final String INPUT = "-work";

    static final String OUTPUT = "-output";
    /** Begins a line of the log that counts records restored from the changelog. */
    static final String RESTORED = "restored ";

    private SumApplication() {}

    public static void main(String[] arguments) throws IOException {
        Properties settings = Utils.loadProps(arguments[0]);
        KafkaStreams streams = new KafkaStreams(topology(settings.getProperty("application.id")), settings);
        streams.setGlobalStateRestoreListener(new RestoreLog());
        CloseOptions leave = CloseOptions.groupMembershipOperation(CloseOptions.GroupMembershipOperation.LEAVE_GROUP);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> streams.close(leave)));
        streams.start();
    }

    private static Topology topology(String id) {
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(id + INPUT, Consumed.with(Serdes.String(), Serdes.Long()))
                .groupBy((key, value) -> "sum of " + key, Grouped.with(Serdes.String(), Serdes.Long()))
                .reduce(Long::sum, Materialized.as("sums"))
                .toStream()
                .to(id + OUTPUT, Produced.with(Serdes.String(), Serdes.Long()));
        return builder.build();
    }

    private static final class RestoreLog implements StateRestoreListener {
        @Override
        public void onRestoreStart(TopicPartition partition, String store, long from, long to) {}

        @Override
        public void onBatchRestored(TopicPartition partition, String store, long offset, long records) {
            System.out.println(RESTORED + records);
        }

        @Override
        public void onRestoreEnd(TopicPartition partition, String store, long records) {}
    }
}
