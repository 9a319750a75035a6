package io.tidemark.model.codec;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.tidemark.model.codec.proto.AlterPartitionP;
import io.tidemark.model.codec.proto.BrokerRefP;
import io.tidemark.model.codec.proto.BrokerStateP;
import io.tidemark.model.codec.proto.CompareClocksP;
import io.tidemark.model.codec.proto.HeartbeatP;
import io.tidemark.model.codec.proto.LoadP;
import io.tidemark.model.codec.proto.QuorumCommandP;
import io.tidemark.model.codec.proto.QuorumQueryP;
import io.tidemark.model.codec.proto.RegisterBrokerP;
import io.tidemark.model.codec.proto.RenewReplicaP;
import io.tidemark.model.codec.proto.ReportDisksP;
import io.tidemark.model.codec.proto.ReportHeapP;
import io.tidemark.model.codec.proto.ReportLogsP;
import io.tidemark.model.codec.proto.ReportOutOfServiceP;
import io.tidemark.model.codec.proto.TierCommandP;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;

/**
 * Finds the broker in whose name a command or a query speaks, without decoding the rest (U4.3). The result must equal
 * the decoder's for forged bytes too: a field can be repeated, and then its last value counts.
 */
public final class SpeakingBroker {
    /** For each kind that speaks as a broker, the numbers of the nested fields that lead to the broker's id. */
    private static final Map<Integer, List<Integer>> COMMANDS = Map.of(
            QuorumCommandP.REGISTER_BROKER_FIELD_NUMBER,
            List.of(RegisterBrokerP.BROKER_FIELD_NUMBER, BrokerStateP.ID_FIELD_NUMBER),
            QuorumCommandP.ALTER_PARTITION_FIELD_NUMBER,
            List.of(AlterPartitionP.BROKER_FIELD_NUMBER, BrokerRefP.BROKER_FIELD_NUMBER),
            QuorumCommandP.REPORT_OUT_OF_SERVICE_FIELD_NUMBER,
            List.of(ReportOutOfServiceP.BROKER_FIELD_NUMBER, BrokerRefP.BROKER_FIELD_NUMBER),
            QuorumCommandP.REPORT_DISKS_FIELD_NUMBER,
            List.of(ReportDisksP.BROKER_FIELD_NUMBER, BrokerRefP.BROKER_FIELD_NUMBER),
            QuorumCommandP.RENEW_REPLICA_FIELD_NUMBER,
            List.of(RenewReplicaP.BROKER_FIELD_NUMBER, BrokerRefP.BROKER_FIELD_NUMBER),
            QuorumCommandP.REPORT_LOGS_FIELD_NUMBER,
            List.of(ReportLogsP.BROKER_FIELD_NUMBER, BrokerRefP.BROKER_FIELD_NUMBER),
            QuorumCommandP.REPORT_HEAP_FIELD_NUMBER,
            List.of(ReportHeapP.BROKER_FIELD_NUMBER, BrokerRefP.BROKER_FIELD_NUMBER),
            QuorumCommandP.TIER_FIELD_NUMBER,
            List.of(TierCommandP.BROKER_FIELD_NUMBER, BrokerRefP.BROKER_FIELD_NUMBER),
            QuorumCommandP.ALLOCATE_PRODUCER_IDS_FIELD_NUMBER,
            List.of(BrokerRefP.BROKER_FIELD_NUMBER));

    private static final Map<Integer, List<Integer>> QUERIES = Map.of(
            QuorumQueryP.HEARTBEAT_FIELD_NUMBER,
            List.of(HeartbeatP.BROKER_FIELD_NUMBER),
            QuorumQueryP.LOAD_FIELD_NUMBER,
            List.of(LoadP.BROKER_FIELD_NUMBER),
            QuorumQueryP.CLOCKS_FIELD_NUMBER,
            List.of(CompareClocksP.BROKER_FIELD_NUMBER));

    private SpeakingBroker() {}

    /** Empty for the commands of clients. Throws {@link UnreadableException} for damage and for several kinds. */
    public static OptionalInt ofCommand(ByteBuffer command) {
        return find(command, COMMANDS);
    }

    /** Empty for all queries but heartbeats, loads and clocks. Throws {@link UnreadableException} for damage and for several kinds. */
    public static OptionalInt ofQuery(ByteBuffer query) {
        return find(query, QUERIES);
    }

    private static OptionalInt find(ByteBuffer bytes, Map<Integer, List<Integer>> paths) {
        CodedInputStream in = CodedInputStream.newInstance(bytes);
        try {
            int tag = in.readTag();
            List<Integer> path = paths.get(WireFormat.getTagFieldNumber(tag));
            OptionalInt broker = OptionalInt.empty();
            if (path != null && WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
                broker = OptionalInt.of(follow(in, path, 0));
            } else if (tag != 0) {
                in.skipField(tag);
            }
            if (!in.isAtEnd()) {
                throw new UnreadableException("a request has more than one kind, which no version writes");
            }
            return broker;
        } catch (IOException e) {
            throw new UnreadableException("a request is damaged: " + e.getMessage(), e);
        }
    }

    /** Reads one message and returns the last number at the end of the path, or {@code earlier} if it has none. */
    private static int follow(CodedInputStream in, List<Integer> path, int earlier) throws IOException {
        boolean last = path.size() == 1;
        int type = last ? WireFormat.WIRETYPE_VARINT : WireFormat.WIRETYPE_LENGTH_DELIMITED;
        int outer = in.pushLimit(in.readRawVarint32());
        int id = earlier;
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            if (WireFormat.getTagFieldNumber(tag) == path.get(0) && WireFormat.getTagWireType(tag) == type) {
                id = last ? in.readUInt32() : follow(in, path.subList(1, path.size()), id);
            } else if (!in.skipField(tag)) {
                throw new UnreadableException("a request ends a group that it has not begun");
            }
        }
        in.popLimit(outer);
        return id;
    }
}
