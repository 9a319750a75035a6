package io.tidemark.broker.core.replica;

import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Remembers the partitions that one reader fetches (KIP-227, R4.30, R4.31): the position in each, what the reader was
 * last sent, and which partitions have changed since. An idle partition costs nothing to fetch.
 */
public final class FetchSession {
    /**
     * The name by which a reader fetches a partition. A topic that is named by its name may be deleted and created
     * again during the session; the name then stands for another partition (R4.33).
     *
     * @param topicId zero if the reader names the topic by name
     * @param topic empty if the reader names the topic by id
     */
    public record Name(TopicId topicId, String topic, int partition) implements Comparable<Name> {
        /** Keeps hash tables fast when a client chooses names that collide (X22). */
        @Override
        public int compareTo(Name other) {
            int byId = topicId.compareTo(other.topicId);
            int byTopic = byId != 0 ? byId : topic.compareTo(other.topic);
            return byTopic != 0 ? byTopic : Integer.compare(partition, other.partition);
        }

        /** Written by hand for the reason given at {@link TopicId}. */
        @Override
        public boolean equals(Object other) {
            return other instanceof Name name
                    && partition == name.partition
                    && topicId.equals(name.topicId)
                    && topic.equals(name.topic);
        }

        @Override
        public int hashCode() {
            return 31 * (31 * topicId.hashCode() + topic.hashCode()) + partition;
        }
    }

    /** What a session knows about a pause of one of its partitions (R4.26). */
    public enum Pause {
        NONE,
        /** A fetch has passed over the partition, which notifies the session when it resumes. */
        LASTS,
        /** The partition has resumed and was not read since. The next read waits even if it has paused again. */
        ENDED
    }

    /** One partition of the session: the reader's position, and what the reader was last sent. */
    public static final class Partition {
        public final Name name;

        private PartitionId id;
        private Want want;
        private long sentHighWatermark = -1;
        private long sentStableOffset = -1;
        private long sentLogStart = -1;
        private long offeredBound;
        private boolean watched;
        /** True if the last row had records, and the reader has not named the partition since. */
        private boolean sentRecords;

        private Pause pause = Pause.NONE;

        /** True while this partition is in {@link FetchSession#dirty}. */
        private boolean queued;

        /** Its place among the partitions whose records were left out of a response; the lowest is read first. */
        private long place = NOT_LEFT_OUT;

        /** Unlike the other fields, this one is used on the loop of the partition. */
        private volatile Object replica;

        /** True if the reader has sent its position and no read has passed that on to the partition yet. */
        private boolean told = true;
        /** The number of requests since an answer that the reader has not acknowledged. */
        private int unreadFor;

        /** The end of the records that the last read has found. */
        private long readTo;

        /** The end of the records that the reader was sent and has not acknowledged; 0 if there are none. */
        private long sentTo;

        Partition(Name name, Want want) {
            this.name = name;
            this.want = want;
        }

        /** The partition that the name stood for at the last look-up; null before the first. */
        public PartitionId id() {
            return id;
        }

        public Want want() {
            return want;
        }

        public Pause pause() {
            return pause;
        }

        public void pause(Pause now) {
            pause = now;
        }

        /** True until a response has had a row without an error for this partition. */
        public boolean isNew() {
            return sentLogStart < 0;
        }

        /**
         * R4.31: true if an answer without records or error must still have a row, because the high watermark, the
         * last stable offset or the log start has changed.
         */
        public boolean news(long highWatermark, long stableOffset, long logStart) {
            return highWatermark != sentHighWatermark || stableOffset != sentStableOffset || logStart != sentLogStart;
        }

        /**
         * R4.34: true if the reader has moved to the end of the records that it was just sent, and these were all that it
         * may read. The partition then counts as idle: it reports its next change, and a read before that finds nothing.
         */
        private boolean hasAllAt(Want next) {
            return sentRecords
                    && watched
                    && next.offset() == sentHighWatermark
                    && next.offset() == sentStableOffset
                    && next.leaderEpoch() == want.leaderEpoch();
        }

        /** Called after {@link #sent} if that row had records. */
        public void sentRecords() {
            sentRecords = true;
            sentTo = readTo;
        }

        /** Notes the offset behind the records that a read has put into the response. */
        public void readTo(long nextOffset) {
            readTo = nextOffset;
        }

        /**
         * See {@link Fetch.OfFollower#sentTo}.
         *
         * @param overlaps true if the follower's fetches overlap (RK11)
         */
        public long sentTo(boolean overlaps) {
            return overlaps || want.fetchesAhead() ? Math.max(sentTo, want.writtenEnd()) : 0;
        }

        /** True if the reader's next position has only a part of the records that it was sent (RK11, B50). */
        private boolean awaitsMoreAt(Want next) {
            return next.leaderEpoch() == want.leaderEpoch()
                    && next.received() >= want.received()
                    && next.received() < sentTo;
        }

        public void sent(long highWatermark, long stableOffset, long logStart) {
            sentRecords = false;
            sentHighWatermark = highWatermark;
            sentStableOffset = stableOffset;
            sentLogStart = logStart;
        }

        /** G1.31: a follower must learn of another settled bound, also in an idle partition. */
        public void offers(long bound) {
            if (bound != offeredBound) {
                offeredBound = bound;
                sentHighWatermark = -1;
            }
        }

        /** Makes the next successful answer count as a change (R4.31). */
        public void sentError() {
            sentHighWatermark = -1;
            sentTo = 0;
        }

        /**
         * True if the reader must register for changes before it reads: the first time, and again after
         * {@link #notWatched}. The call itself marks the reader as registered.
         */
        public boolean takeWatch() {
            boolean due = !watched;
            watched = true;
            return due;
        }

        /**
         * R4.10: true if the next read must report the reader's position to the partition. The fetch that named the
         * position may be abandoned before it reaches this partition, and the session does not name a position again
         * that has not moved.
         */
        public boolean takeTold() {
            boolean due = told;
            told = false;
            return due;
        }

        /**
         * The read was refused or has diverged, so the partition has not recorded the position. The reader may never
         * hear of that, if its fetch is abandoned and the next read succeeds.
         */
        public void notRecorded() {
            told = true;
        }

        /**
         * True if the last read found another incarnation of the replica. That one has taken the registration along, when it
         * moved away or its disk failed.
         */
        public boolean meetsAnother(Object incarnation) {
            if (incarnation == replica) {
                return false;
            }
            replica = incarnation;
            return true;
        }

        /** The registration for changes failed: the partition was missing or did not accept it. */
        public void notWatched() {
            watched = false;
        }
    }

    /**
     * A reader's position in one partition.
     *
     * @param writtenEnd see {@link FetchPosition#writtenEnd}
     */
    public record Want(
            long offset,
            int maxBytes,
            int leaderEpoch,
            int lastFetchedEpoch,
            long logStart,
            long settledTo,
            long writtenEnd) {
        public boolean fetchesAhead() {
            return writtenEnd != FetchAhead.OFF;
        }

        /** Returns the end of the records that the reader has, synced or not. */
        private long received() {
            return Math.max(offset, writtenEnd);
        }
    }

    /** A row of a request: a partition to add, or a new position in a known one. */
    public record Row(Name name, Want want) {}

    /** An estimate of the heap that one partition takes, with its entries in the tables below. */
    static final int ROW_BYTES = 300;

    private static final long NOT_LEFT_OUT = Long.MAX_VALUE;
    private static final Comparator<Partition> BY_PLACE = Comparator.comparingLong(partition -> partition.place);

    private final int id;
    private final boolean follower;
    private final Map<Name, Partition> partitions = new HashMap<>();
    /** Partitions found so far, by the id that change notifications carry. */
    private final Map<PartitionId, Partition> found = new HashMap<>();
    /** Partitions to read, in the order of their changes. */
    private List<Partition> dirty = new ArrayList<>();
    /** Partitions whose last answer the reader has not acknowledged by naming them again. */
    private final Set<Partition> unread = new LinkedHashSet<>();

    private final SessionClock clock = new SessionClock();
    /** The epoch the next request must carry; 1 after opening, wraps to 1. */
    private int nextEpoch = 1;

    private long lastUsedMs;

    /** The number of earlier requests that were in flight when the last one was sent; -1 unless they overlap (RK11). */
    private int inFlight = -1;
    /** The largest size so far. Hash tables do not shrink when partitions are forgotten. */
    private int mostRows;

    private long nameBytes;

    /** The next {@link Partition#place}. */
    private long nextPlace;

    public FetchSession(int id, boolean follower, long nowMs) {
        this.id = id;
        this.follower = follower;
        this.lastUsedMs = nowMs;
    }

    /** 0 for a fetch without a session. */
    public int id() {
        return id;
    }

    public boolean isFollower() {
        return follower;
    }

    public SessionClock clock() {
        return clock;
    }

    public int nextEpoch() {
        return nextEpoch;
    }

    public long lastUsedMs() {
        return lastUsedMs;
    }

    /** A request with epoch {@link #nextEpoch} was accepted. */
    public void advance(long nowMs) {
        nextEpoch = nextEpoch == Integer.MAX_VALUE ? 1 : nextEpoch + 1;
        lastUsedMs = nowMs;
    }

    /** Called before {@link #update}, with the number of a follower's requests in flight; -1 unless they overlap. */
    public void overlaps(int requests) {
        inFlight = requests;
    }

    /**
     * Applies one request: adds or moves partitions, then removes the forgotten ones. Unacknowledged answers about
     * partitions that the request does not name are due again.
     *
     * @param dropped receives the removed partitions
     * @return the partitions that are new in this session
     */
    public List<Partition> update(List<Row> rows, List<Name> forgotten, List<Partition> dropped) {
        List<Partition> added = new ArrayList<>();
        boolean adding = partitions.isEmpty();
        for (Row row : rows) {
            // A search among names that collide is slow, so a run of new rows takes only one for each (X22).
            Partition known = adding ? null : partitions.get(row.name());
            Partition fresh = null;
            if (known == null) {
                fresh = new Partition(row.name(), row.want());
                known = partitions.putIfAbsent(row.name(), fresh);
            }
            adding = known == null;
            if (adding) {
                known = fresh;
                added.add(known);
                mostRows = Math.max(mostRows, partitions.size());
                nameBytes += bytesOf(row.name());
            } else {
                boolean keepsUp = !follower && known.hasAllAt(row.want());
                acknowledge(known, row.want());
                known.want = row.want();
                known.told = true;
                known.sentRecords = false;
                if (follower) {
                    // R4.31: a follower ignores an answer to its former position, and so the high watermark in it.
                    known.sentHighWatermark = -1;
                }
                if (keepsUp) {
                    continue;
                }
            }
            markDirty(known);
        }
        for (Name gone : forgotten) {
            Partition partition = partitions.remove(gone);
            if (partition != null) {
                found.remove(partition.id, partition);
                partition.queued = false;
                unread.remove(partition);
                dropped.add(partition);
                nameBytes -= bytesOf(gone);
            }
        }
        if (!forgotten.isEmpty()) {
            dirty.removeIf(partition -> !partition.queued);
        }
        sendAgain();
        return added;
    }

    /** A new position ends the wait for an acknowledgement, unless further records are on their way to the reader. */
    private void acknowledge(Partition partition, Want next) {
        if (!streams(next) || next.writtenEnd() == FetchAhead.AGAIN || !partition.awaitsMoreAt(next)) {
            partition.sentTo = 0;
            unread.remove(partition);
        } else if (next.received() > partition.want.received()) {
            partition.unreadFor = 0;
        }
    }

    /** True if a reader at this position takes records that follow those on their way to it. */
    private boolean streams(Want want) {
        return inFlight >= 0 || want.fetchesAhead();
    }

    /** Returns an estimate of the heap that this session takes. */
    long bytes() {
        return (long) mostRows * ROW_BYTES + nameBytes;
    }

    /** Returns the most that {@link #update} with these rows adds to {@link #bytes}. */
    long growth(List<Row> rows) {
        long size = partitions.size();
        long names = 0;
        for (int i = 0; i < rows.size(); i++) {
            Name name = rows.get(i).name();
            if (!partitions.containsKey(name)) {
                size++;
                names += bytesOf(name);
            }
        }
        return Math.max(0, size - mostRows) * ROW_BYTES + names;
    }

    private static long bytesOf(Name name) {
        return (long) Character.BYTES * name.topic().length();
    }

    /**
     * R4.31: the reader was sent records, a divergence, an error or a nearer replica. A reader that has received this
     * names the partition in its next request with another position, or forgets it. Otherwise its position is unchanged
     * and it needs the same answer again. A follower may already have sent its next request, so for a follower the one
     * after that counts. If its requests overlap, all those in flight are passed over too.
     */
    public void unread(Partition partition) {
        // Further records must not hide that the follower has dropped the first ones.
        if (unread.add(partition) || !streams(partition.want)) {
            partition.unreadFor = 0;
        }
    }

    private void sendAgain() {
        int patience = follower ? 2 + Math.max(0, inFlight) : 1;
        for (Iterator<Partition> all = unread.iterator(); all.hasNext(); ) {
            Partition partition = all.next();
            partition.unreadFor++;
            if (partition.unreadFor >= patience) {
                all.remove();
                partition.sentTo = 0;
                markDirty(partition);
            }
        }
    }

    /**
     * Sets the partition that the name stands for now. If it was another one before, the reader is not registered with
     * the new one and has been sent nothing of it.
     */
    public void found(Partition partition, PartitionId now) {
        if (now.equals(partition.id)) {
            return;
        }
        found.remove(partition.id, partition);
        found.put(now, partition);
        partition.id = now;
        partition.watched = false;
        partition.pause = Pause.NONE;
        partition.told = true;
        partition.sentHighWatermark = -1;
    }

    /** The partition may have something new to read. */
    public void changed(PartitionId partition) {
        Partition known = found.get(partition);
        if (known != null) {
            markDirty(known);
        }
    }

    /** Returns the partitions to read, in order, and marks them as read until they change. */
    public List<Partition> takeDirty() {
        List<Partition> result = dirty;
        dirty = new ArrayList<>();
        boolean anyLeftOut = false;
        for (int i = 0; i < result.size(); i++) {
            result.get(i).queued = false;
            anyLeftOut |= result.get(i).place != NOT_LEFT_OUT;
        }
        if (anyLeftOut) {
            result.sort(BY_PLACE);
        }
        return result;
    }

    /**
     * Notes the outcome of a read. Only the first partition with records may exceed the limits of a response, so one with
     * a large batch would starve behind a busy one unless it moves to the front (R4.24).
     *
     * @param leftOut true if the partition has records for the reader, and the read has returned none
     */
    public void wasRead(Partition partition, boolean leftOut) {
        partition.place = leftOut ? Math.min(partition.place, nextPlace++) : NOT_LEFT_OUT;
    }

    private void markDirty(Partition partition) {
        if (!partition.queued) {
            partition.queued = true;
            dirty.add(partition);
        }
    }

    /**
     * Reads the partition again with the next fetch: it had more than was taken, or the reader was not sent its answer.
     */
    public void keepDirty(Partition partition) {
        if (partitions.get(partition.name) == partition) {
            markDirty(partition);
        }
    }

    public Partition partition(Name name) {
        return partitions.get(name);
    }

    public Collection<Partition> partitions() {
        return partitions.values();
    }

    public int size() {
        return partitions.size();
    }
}
