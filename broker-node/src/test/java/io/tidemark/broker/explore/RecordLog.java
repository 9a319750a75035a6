package io.tidemark.broker.explore;

import io.tidemark.model.EpochAndOffset;
import io.tidemark.model.EpochHistory;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The partition's log on disk. A record is identified by its offset and the leader epoch that wrote it: an epoch has
 * one leader (I7), which writes an offset once.
 *
 * @param records epoch of the record at each offset, from 0
 * @param epochs the checkpointed epoch history
 */
record RecordLog(List<Integer> records, EpochHistory epochs) {
    static final RecordLog EMPTY = new RecordLog(List.of(), EpochHistory.EMPTY);

    RecordLog {
        records = List.copyOf(records);
    }

    int end() {
        return records.size();
    }

    /** The records from this offset on. */
    List<EpochAndOffset> from(int offset) {
        return IntStream.range(offset, end())
                .mapToObj(at -> new EpochAndOffset(records.get(at), at))
                .toList();
    }

    boolean has(EpochAndOffset record) {
        return record.offset() < end() && records.get((int) record.offset()) == record.epoch();
    }

    /** The log truncated to {@code end} (R6.22). */
    RecordLog cut(int end) {
        return new RecordLog(records.subList(0, end), epochs.truncateFromEnd(end));
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        for (int offset = 0; offset < records.size(); offset++) {
            text.append(offset == 0 ? "" : " ").append(offset).append('@').append(records.get(offset));
        }
        return text.toString();
    }
}
