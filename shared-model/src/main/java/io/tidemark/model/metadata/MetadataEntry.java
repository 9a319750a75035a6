package io.tidemark.model.metadata;

import java.util.List;

/**
 * One entry of the metadata log: the records that a command led to, and the reason.
 *
 * @param basedOn tip of the image that the decision was made on; on an image with another tip the entry is void (chain
 *     rule)
 * @param timestampMs wall clock of the leader, never below that of an earlier entry
 * @param reply sent to the caller once the entry is applied
 * @param stamp of the image that the active controller had applied when it decided; the fold ignores it
 */
public record MetadataEntry(
        long basedOn, long timestampMs, Cause cause, List<MetadataRecord> records, QuorumReply reply, Stamp stamp) {

    /** An entry without a stamp. */
    public MetadataEntry(long basedOn, long timestampMs, Cause cause, List<MetadataRecord> records, QuorumReply reply) {
        this(basedOn, timestampMs, cause, records, reply, Stamp.NONE);
    }

    /**
     * The reason for an entry.
     *
     * @param kind the kind of the command, such as "AlterPartition"
     * @param brokerId the broker that sent the command, -1 if it came from a controller or a client;
     *     {@code brokerEpoch} likewise
     * @param client client id of the request, or ""
     * @param reason as text, or ""
     * @param controllerId the controller that decided, -1 if unknown
     */
    public record Cause(String kind, int brokerId, long brokerEpoch, String client, String reason, int controllerId) {
        /** A cause before it is known which controller decides. */
        public Cause(String kind, int brokerId, long brokerEpoch, String client, String reason) {
            this(kind, brokerId, brokerEpoch, client, reason, -1);
        }

        /** The same cause, decided by that controller. */
        public Cause by(int controller) {
            return new Cause(kind, brokerId, brokerEpoch, client, reason, controller);
        }
    }

    public MetadataEntry {
        records = List.copyOf(records);
    }

    /** The same entry with that stamp. */
    public MetadataEntry with(Stamp other) {
        return new MetadataEntry(basedOn, timestampMs, cause, records, reply, other);
    }
}
