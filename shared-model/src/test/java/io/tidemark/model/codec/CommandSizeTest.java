package io.tidemark.model.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.CodedOutputStream;
import io.tidemark.model.EpochHistory;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.fuzz.Proportion;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.ReplicaReport;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The limits grow with the heap, so the sizes here are computed from them. */
@Tag("cluster")
class CommandSizeTest {
    private static final int REGISTER_BROKER = 1;
    private static final int REPORTS = 5;
    private static final int DELETE_TOPICS = 6;
    private static final int TOPICS = 1;

    /** Encodes a command whose rows have no content: two bytes each. */
    private static byte[] emptyRows(int command, int field, int count) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        out.writeTag(command, 2);
        out.writeUInt32NoTag(2 * count);
        for (int i = 0; i < count; i++) {
            out.writeTag(field, 2);
            out.writeUInt32NoTag(0);
        }
        out.flush();
        return bytes.toByteArray();
    }

    private static void isRefusedUnread(byte[] command) throws Exception {
        Proportion.hold(
                0,
                0,
                () -> assertThatThrownBy(() -> CommandCodec.decodeCommand(command))
                        .isInstanceOf(UnreadableException.class)
                        .hasMessageContaining("is too large for this controller's heap"));
    }

    @Test
    void commandsThatWouldFillTheHeapAreNotDecoded() throws Exception {
        int rows = CommandCodec.MAX_COMMAND_BYTES / 3;
        isRefusedUnread(emptyRows(DELETE_TOPICS, TOPICS, rows));
        isRefusedUnread(emptyRows(REGISTER_BROKER, REPORTS, rows));
        isRefusedUnread(new byte[CommandCodec.MAX_COMMAND_BYTES + 1]);
    }

    @Test
    void brokerWithManyPartitionsCanRegister() {
        List<ReplicaReport> reports = IntStream.range(0, CommandCodec.MAX_COMMAND_BYTES / 100)
                .mapToObj(partition -> new ReplicaReport(
                        1,
                        new PartitionId(new TopicId(Long.MAX_VALUE, partition), partition),
                        1_000_000,
                        2_000_000,
                        EpochHistory.of(0, 0, 3, 1_500_000, 7, 1_900_000)))
                .toList();
        QuorumCommand registration = new QuorumCommand.RegisterBroker(
                "cluster", 1, "incarnation", List.of("directory"), List.of(), "", -1, "", true, 1, 1, reports);
        byte[] bytes = CommandCodec.encode(registration);
        assertThat(bytes.length).isGreaterThan(CommandCodec.MAX_COMMAND_BYTES / 2);
        assertThat(CommandCodec.decodeCommand(bytes)).isEqualTo(registration);
    }

    @Test
    void oversizedQueryIsRefused() {
        assertThatThrownBy(() -> QueryCodec.decodeQuery(new byte[1 << 20]))
                .isInstanceOf(UnreadableException.class)
                .hasMessageContaining("a query of 1048576 bytes");
    }
}
