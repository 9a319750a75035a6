package io.tidemark.drill.soak;

import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Remembers how the transactions of a soak's transactional producer have ended. Each writes its number to all partitions
 * of one topic. A commit without an answer may end either way, but not in part. Thread-safe.
 */
public final class TransactionOutcomes {
    /** Retention keeps at least so many of the newest transactions. */
    private static final int KEPT = 100;

    /** Transactions are few, and their topic must fill as soon as the others. Until then its files would seem to leak. */
    private static final int VALUE_BYTES = 3_000;

    private final SoakTopic topic;
    private final BitSet committed = new BitSet();

    /** The transactions that the producer never asks to commit. */
    private final BitSet doomed = new BitSet();

    private final List<WrittenOffsets> offsets;

    private int begun;

    public TransactionOutcomes(SoakTopic topic) {
        this.topic = topic;
        offsets = Stream.generate(WrittenOffsets::new).limit(topic.partitions()).toList();
    }

    public SoakTopic topic() {
        return topic;
    }

    public static byte[] value(int partition, long number) {
        return RecordContents.value(partition, number, VALUE_BYTES);
    }

    /** Returns the number of a new transaction. */
    public synchronized int begin(boolean willCommit) {
        doomed.set(begun, !willCommit);
        return begun++;
    }

    public void written(int partition, int number, long offset) {
        offsets.get(partition).written(number, offset);
    }

    public synchronized void commit(int number) {
        committed.set(number);
    }

    /** Returns the number after the last transaction that is known to be committed. */
    public synchronized int committedEnd() {
        return committed.length();
    }

    public synchronized int committedCount() {
        return committed.cardinality();
    }

    /** The transactions that one reader with {@code read_committed} has got. */
    public final class Seen {
        private final String reader;
        private final Breaches breaches;
        private final List<BitSet> byPartition =
                Stream.generate(BitSet::new).limit(topic.partitions()).toList();

        /** For each partition, the records that retention had deleted before the reader came. */
        private final List<BitSet> deleted =
                Stream.generate(BitSet::new).limit(topic.partitions()).toList();

        public Seen(String reader, Breaches breaches) {
            this.reader = reader;
            this.breaches = breaches;
        }

        public void add(int partition, long offset, byte[] value) {
            synchronized (TransactionOutcomes.this) {
                long number = RecordContents.number(value);
                BitSet seen = byPartition.get(partition);
                if (number < 0 || number >= begun || !Arrays.equals(value, value(partition, number))) {
                    breaches.add(Breach.WRONG, describe(partition, offset, number) + ", which was not written there");
                } else if (doomed.get((int) number)) {
                    breaches.add(Breach.WRONG, describe(partition, offset, number) + ", which was aborted");
                } else if (number < seen.length()) {
                    breaches.add(
                            Breach.DUPLICATED, describe(partition, offset, number) + " after " + (seen.length() - 1));
                } else {
                    seen.set((int) number);
                }
            }
        }

        /** Notes that the cluster has refused the reader's position, and has then named this log start offset. */
        public void metStart(int partition, long refused, long logStart) {
            synchronized (TransactionOutcomes.this) {
                int proved = (int) Math.min(offsets.get(partition).below(logStart), begun - KEPT);
                int from = (int) offsets.get(partition).below(refused);
                deleted.get(partition).set(from, Math.max(from, proved));
            }
        }

        /** Returns the number up to which all partitions were read or deleted. */
        public int next() {
            synchronized (TransactionOutcomes.this) {
                return IntStream.range(0, topic.partitions())
                        .map(partition -> Math.max(
                                byPartition.get(partition).length(),
                                deleted.get(partition).length()))
                        .min()
                        .orElseThrow();
            }
        }

        /** Judges a reader that has passed this transaction. */
        public void judgeUpTo(int end) {
            judge(end, end);
        }

        /** Judges a reader of the whole log. It must have the commits before {@code promised}. */
        public void judgeAll(int promised) {
            synchronized (TransactionOutcomes.this) {
                judge(promised, begun);
            }
        }

        private void judge(int promised, int end) {
            synchronized (TransactionOutcomes.this) {
                for (int number = 0; number < end; number++) {
                    int parts = 0;
                    boolean lacksOne = false;
                    for (int partition = 0; partition < topic.partitions(); partition++) {
                        boolean got = byPartition.get(partition).get(number);
                        parts += got ? 1 : 0;
                        lacksOne |= !got && !deleted.get(partition).get(number);
                    }
                    if (lacksOne && (parts > 0 || (number < promised && committed.get(number)))) {
                        breaches.add(
                                parts > 0 ? Breach.TORN : Breach.LOST,
                                reader + " got transaction " + number + " from " + parts + " of the "
                                        + topic.partitions() + " partitions of " + topic.name());
                    }
                }
            }
        }

        private String describe(int partition, long offset, long number) {
            return reader + " got transaction " + number + " at offset " + offset + " of " + topic.name() + "-"
                    + partition;
        }
    }
}
