package io.tidemark.model.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.primitives.Bytes;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumCommand.AlterPartition;
import io.tidemark.model.metadata.QuorumQuery;
import java.lang.reflect.RecordComponent;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The guard of the controllers' port sees the same broker as the decoder (U4.3). */
@Tag("core")
class SpeakingBrokerTest {
    /** Returns the component brokerId, unless it names the broker that a client or the controller acts on. */
    private static OptionalInt speaker(Object request) throws ReflectiveOperationException {
        for (RecordComponent component : request.getClass().getRecordComponents()) {
            if (component.getName().equals("brokerId")
                    && !(request instanceof QuorumCommand.UnregisterBroker
                            || request instanceof QuorumCommand.RetireBroker
                            || request instanceof QuorumCommand.RebuildReplicas)) {
                return OptionalInt.of((Integer) component.getAccessor().invoke(request));
            }
        }
        return OptionalInt.empty();
    }

    /** Fails for a new kind with a broker's id until the guard knows it. */
    @Test
    void everyKindWithABrokerIsFound() throws ReflectiveOperationException {
        RandomValues values = new RandomValues(1);
        for (int i = 0; i < 20; i++) {
            for (Class<?> kind : QuorumCommand.class.getPermittedSubclasses()) {
                QuorumCommand command = (QuorumCommand) values.of(kind);
                assertThat(SpeakingBroker.ofCommand(ByteBuffer.wrap(CommandCodec.encode(command))))
                        .as(kind.getSimpleName())
                        .isEqualTo(speaker(command));
            }
            for (Class<?> kind : QuorumQuery.class.getPermittedSubclasses()) {
                QuorumQuery query = (QuorumQuery) values.of(kind);
                assertThat(SpeakingBroker.ofQuery(ByteBuffer.wrap(QueryCodec.encode(query))))
                        .as(kind.getSimpleName())
                        .isEqualTo(speaker(query));
            }
        }
    }

    @Test
    void secondCommandBehindAnAllowedOneIsRefused() {
        byte[] both = Bytes.concat(
                CommandCodec.encode(new QuorumCommand.NoOp()),
                CommandCodec.encode(new AlterPartition(2, 1, List.of())));
        assertThat(CommandCodec.decodeCommand(both)).isInstanceOf(AlterPartition.class);
        assertThatThrownBy(() -> SpeakingBroker.ofCommand(ByteBuffer.wrap(both)))
                .hasMessageContaining("more than one kind");
    }

    @Test
    void lastOfRepeatedIdsCountsAsInTheDecoder() {
        // An AlterPartition with three references to a broker: id 1, ids 3 and 2, and no id.
        byte[] forged = {0x42, 14, 0x0a, 2, 8, 1, 0x0a, 4, 8, 3, 8, 2, 0x0a, 2, 0x10, 2};
        assertThat(CommandCodec.decodeCommand(forged)).isEqualTo(new AlterPartition(2, 1, List.of()));
        assertThat(SpeakingBroker.ofCommand(ByteBuffer.wrap(forged))).hasValue(2);
    }
}
