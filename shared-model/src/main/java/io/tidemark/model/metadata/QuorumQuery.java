package io.tidemark.model.metadata;

import io.tidemark.model.ClockReading;
import io.tidemark.model.PartitionId;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A query to a controller, which writes nothing to the log, with its answer. */
public sealed interface QuorumQuery {
    /**
     * A broker's heartbeat to the active controller (R7.10), answered at once from the applied image.
     *
     * @param metadataIndex last entry that the broker has applied
     */
    record Heartbeat(int brokerId, long brokerEpoch, long metadataIndex, boolean wantFence, boolean wantShutDown)
            implements QuorumQuery {}

    /**
     * @param term of the controller that answered
     * @param caughtUp true if the broker has applied its own registration
     * @param shouldShutDown true if the broker may stop now (R7.11)
     * @param metadataIndex last entry that the controller has applied
     * @param wallClockMs the cluster's time, with which a broker of release 0.5 compares its clock. This is not the
     *     timestamp of an entry, since those never go back
     */
    record HeartbeatAnswer(
            ErrorCode error,
            long term,
            boolean caughtUp,
            boolean fenced,
            boolean shouldShutDown,
            long metadataIndex,
            long wallClockMs) {}

    /**
     * Long poll to any controller for the entries from {@code nextIndex} on. Gaps between indices are normal.
     *
     * @param waitMs how long to wait for a new entry, 0..10000
     * @param maxBytes limit of the entries in one answer; at least one entry is returned if there is one
     * @param knownQuorum {@link QuorumIdentity#key} of the identity that the caller knows, or one of the constants
     */
    record Poll(long nextIndex, int waitMs, int maxBytes, long knownQuorum) implements QuorumQuery {
        /** The caller does not want the quorum's identity. */
        public static final long NO_QUORUM = 0;

        /** The caller does not know the quorum's identity yet. */
        public static final long ANY_QUORUM = 1;

        /** Polls without asking for the quorum's identity. */
        public Poll(long nextIndex, int waitMs, int maxBytes) {
            this(nextIndex, waitMs, maxBytes, NO_QUORUM);
        }
    }

    /**
     * @param image set if the position is too old: the caller continues from this image; else null
     * @param entries in order, each with its index
     * @param nextIndex position of the next poll; all entries below it are in the image or the list
     * @param leaderId active controller as far as this one knows, -1 if unknown
     * @param quorum identity of the quorum if the caller knows another one; else null
     */
    record PollAnswer(
            ClusterImage image, List<IndexedEntry> entries, long nextIndex, int leaderId, QuorumIdentity quorum) {
        public PollAnswer(ClusterImage image, List<IndexedEntry> entries, long nextIndex, int leaderId) {
            this(image, entries, nextIndex, leaderId, null);
        }

        /** Adds the quorum's identity, unless the caller of that poll knows it or does not want it. */
        public PollAnswer telling(QuorumIdentity identity, Poll poll) {
            return poll.knownQuorum() == Poll.NO_QUORUM || poll.knownQuorum() == identity.key()
                    ? this
                    : new PollAnswer(image, entries, nextIndex, leaderId, identity);
        }
    }

    /**
     * The members of the quorum, and the last recovery of its history from an image.
     *
     * @param members of the quorum as {@code id@host:port}, in order
     */
    record QuorumIdentity(List<String> members, Recovery recovery) {
        /** Distinguishes two identities; never equals one of the constants of {@link Poll}. */
        public long key() {
            return (1L << 32) | Integer.toUnsignedLong(hashCode());
        }
    }

    /**
     * The last time that a quorum was restored from an image, after a majority of its controllers was lost. Later
     * entries of the history before are gone.
     *
     * @param id random id of the recovery; empty if there was none
     * @param index of the image, -1 without a recovery
     * @param earlier the recoveries before it, oldest first
     */
    record Recovery(String id, long index, List<Past> earlier) {
        public static final Recovery NONE = new Recovery("", -1);

        public Recovery {
            earlier = List.copyOf(earlier);
        }

        /** The first recovery of a history. */
        public Recovery(String id, long index) {
            this(id, index, List.of());
        }

        /** An earlier recovery. */
        public record Past(String id, long index) {}

        /** All recoveries, oldest first. */
        public List<Past> all() {
            return id.isEmpty()
                    ? List.of()
                    : Stream.concat(earlier.stream(), Stream.of(new Past(id, index)))
                            .toList();
        }

        /**
         * Returns the last index up to which this history and the one that ends with {@code other} are the same;
         * {@link Long#MAX_VALUE} if they are one history. Two histories with a recovery in common have everything
         * before it in common. After that, each later recovery removed the entries behind its image.
         */
        public long sharedWith(Recovery other) {
            List<Past> mine = all();
            List<Past> theirs = other.all();
            for (int i = mine.size() - 1; i >= 0; i--) {
                for (int j = theirs.size() - 1; j >= 0; j--) {
                    if (mine.get(i).id().equals(theirs.get(j).id())) {
                        return Math.min(lowest(mine, i + 1), lowest(theirs, j + 1));
                    }
                }
            }
            return Math.min(lowest(mine, 0), lowest(theirs, 0));
        }

        private static long lowest(List<Past> recoveries, int from) {
            return recoveries.stream().skip(from).mapToLong(Past::index).min().orElse(Long.MAX_VALUE);
        }
    }

    /** An entry with its index. It stays encoded, so that it is encoded and decoded only once. */
    record IndexedEntry(long index, byte[] bytes) {}

    /** Asks a controller for its own status; any controller answers. */
    record Status() implements QuorumQuery {}

    /**
     * @param image the image that the controller has applied
     * @param digest of that image, to compare replicas
     * @param fastPathOff from the active controller only: brokers whose death only the session timeout would show, each
     *     with the reason
     * @param members the ids of the quorum's members as this controller holds them at {@code appliedIndex}, in order;
     *     empty during a change, and below {@link MetadataLevel#STAMPS}
     */
    record StatusAnswer(
            int nodeId,
            int leaderId,
            long term,
            long commitIndex,
            long appliedIndex,
            long voidEntries,
            long digest,
            ClusterImage image,
            Map<Integer, String> fastPathOff,
            List<Integer> members) {}

    /**
     * Asks a controller for its own {@link Stamp} at the index of the caller's. A controller whose stamp differs then
     * asks the others itself. Needs {@link MetadataLevel#STAMPS}.
     */
    record Compare(Stamp stamp) implements QuorumQuery {}

    /**
     * Reads the log from {@code fromIndex} on as it is on the controller's disk, including the kept history. For tools.
     *
     * @param maxBytes limit of the entries in one answer; at least one entry is returned if there is one
     */
    record ReadHistory(long fromIndex, int maxBytes) implements QuorumQuery {}

    /**
     * @param entries in order; empty at the end of the log
     * @param committed highest index that the controller knows to be committed
     * @param keyframes images that the controller has, by ascending index
     * @param findings problems of the files that were read, as text
     */
    record HistoryAnswer(
            List<StoredEntry> entries, long committed, List<KeyframeRef> keyframes, List<String> findings) {}

    /**
     * An entry of the log as it is stored.
     *
     * @param kind 0 for a metadata entry, 1 for a configuration of Ratis, 2 for a commit index that Ratis stored
     * @param bytes of the metadata entry; for kind 1, of the configuration as Ratis encodes it, or empty if an older
     *     controller sent the entry; for kind 2 empty
     * @param commitIndex for kind 2, else -1
     */
    record StoredEntry(long index, long term, int kind, byte[] bytes, long commitIndex) {
        public boolean isMetadata() {
            return kind == 0;
        }
    }

    /** Identifies an image. */
    record KeyframeRef(long term, long index) {}

    /** Reads the controller's image for exactly that index. For tools. */
    record ReadKeyframe(long index) implements QuorumQuery {}

    /**
     * Reads a part of an answer that was too large for one message, from {@code offset} on. The controller that gave
     * the answer decides how many bytes it sends. It drops the answer if nobody has read from it for some time.
     *
     * @param id from the note that replaced the answer
     */
    record ReadPart(long id, long offset) implements QuorumQuery {}

    /** Asks the active controller for the progress of all followers of the metadata log. */
    record Members() implements QuorumQuery {}

    /**
     * @param endIndex last entry of the active controller's log
     * @param voters the members of the quorum, including the active controller; during a change both the old and the
     *     new members
     * @param changing true while a change of the members is in progress
     * @param level the cluster's finalized metadata level; 0 before its first entry
     * @param followers the brokers that have sent a heartbeat to this controller since it became active
     */
    record MembersAnswer(
            int leaderId,
            long term,
            long commitIndex,
            long endIndex,
            List<Member> voters,
            boolean changing,
            List<Member> followers,
            Recovery recovery,
            int level) {}

    /** Asks which metadata levels a controller can read; any controller answers. */
    record Levels() implements QuorumQuery {}

    record LevelsAnswer(int oldest, int latest) {}

    /** Tells a controller the clocks that a broker knows, and asks for those that it knows; any controller answers. */
    record Clocks(int brokerId, List<ClockReading> readings) implements QuorumQuery {}

    /** Asks for the cluster's id. Over gRPC any controller answers, also if the request names another cluster. */
    record ClusterId() implements QuorumQuery {}

    /**
     * The progress of one member. Times are wall-clock milliseconds of the active controller, -1 if unknown.
     *
     * @param address host:port of a voter; empty for brokers
     * @param endIndex last entry that it has, -1 if it has none or that is unknown
     * @param seenMs when the active controller last heard from it
     * @param caughtUpMs when it last had all entries of the active controller, as precisely as the intervals between
     *     observations allow
     */
    record Member(int id, String address, long endIndex, long seenMs, long caughtUpMs) {}

    /**
     * One part of a broker's report to the balancer. The answer is the write rate of the moving partitions that the broker
     * leads or receives. Rates are bytes per second.
     *
     * @param moveRate the broker's present limit for moves
     * @param slow true if most writes to its disks are slow; false if its version does not report that
     * @param first the place of this part's first replica among the {@code total} of the report
     */
    record Load(
            int brokerId,
            long brokerEpoch,
            DiskLoad disk,
            long moveRate,
            boolean slow,
            int first,
            int total,
            List<ReplicaLoad> replicas)
            implements QuorumQuery {
        /** The longest time between two reports. */
        public static final long EVERY_MS = 30_000;

        /** Keeps a part below the largest query. */
        public static final int MOST_REPLICAS = 1_000;
    }

    /**
     * The disks of a broker as a whole, with each file system once.
     *
     * @param capacity 0 if the volume does not report its size
     * @param lacksReserve true if all its directories do
     * @param directories those that are online; none if the broker's version does not report them
     */
    record DiskLoad(long capacity, long free, boolean lacksReserve, List<DirectoryLoad> directories) {
        public DiskLoad(long capacity, long free, boolean lacksReserve) {
            this(capacity, free, lacksReserve, List.of());
        }

        /** The fraction that is in use. */
        public double used() {
            return DiskFill.used(capacity, free);
        }
    }

    /**
     * One data directory, with the figures of its file system.
     *
     * @param volume equal for two directories of a broker that share a file system
     */
    record DirectoryLoad(String id, String volume, long capacity, long free, long reserve, boolean lacksReserve) {
        /** The fraction that is in use. */
        public double used() {
            return DiskFill.used(capacity, free);
        }
    }

    /** The rates are those of clients at this replica, since the last report. */
    record ReplicaLoad(PartitionId id, long bytes, long writeRate, long readRate) {}

    /** Asks the active controller for a {@link BalanceReport}. */
    record Balance() implements QuorumQuery {}
}
