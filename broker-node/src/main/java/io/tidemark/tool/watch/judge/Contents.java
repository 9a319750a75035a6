package io.tidemark.tool.watch.judge;

import io.tidemark.common.watch.Place;
import io.tidemark.common.watch.Sighting.Write;
import io.tidemark.tool.watch.judge.StoredLog.Batch;
import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Holds the logs that were read back after a watch, and the hashes of the refused records.
 *
 * @param logs of the partitions to which clients have written
 * @param identity names the key or header that identifies a record, such as "key"; null if the user has named none
 * @param refused the identities of the records in each refused batch that could be opened
 */
public record Contents(Map<Place, StoredLog> logs, String identity, Map<Write, long[]> refused) {
    public static final Contents UNREAD = new Contents(Map.of(), null, Map.of());

    StoredLog log(Place place) {
        return logs.getOrDefault(place, StoredLog.UNREAD);
    }

    /** True if the identity is that of the named key or header, and no hash of a record that lacks it. */
    static boolean isNamed(long identity) {
        return (identity & 1) == 1;
    }

    Stream<Map.Entry<Place, StoredLog>> logsOf(String topic) {
        return logs.entrySet().stream().filter(log -> log.getKey().topic().equals(topic));
    }

    /** Returns the identities of some batches of a topic, sorted. */
    long[] identities(String topic, Function<StoredLog, Collection<Batch>> batches) {
        return logsOf(topic)
                .flatMap(log -> batches.apply(log.getValue()).stream())
                .filter(batch -> batch.identities() != null)
                .flatMapToLong(batch -> Arrays.stream(batch.identities()))
                .sorted()
                .toArray();
    }
}
