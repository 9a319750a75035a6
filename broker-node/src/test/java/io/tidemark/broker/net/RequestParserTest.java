package io.tidemark.broker.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.IntFunction;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.CreateTopicsRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.utils.internals.ByteUtils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** X22. */
@Tag("long")
class RequestParserTest {
    /** Writes CreateTopics of version 4 by hand, since Kafka's classes are as slow in building it as in parsing it. */
    private static ByteBuffer createTopics(int count, IntFunction<String> names) {
        ByteBuffer frame = ByteBuffer.allocate(RequestParser.MAX_BYTES_WITHOUT_RECORDS);
        frame.putShort(ApiKeys.CREATE_TOPICS.id).putShort((short) 4).putInt(0).putShort((short) 0);
        frame.putInt(count);
        for (int i = 0; i < count; i++) {
            byte[] name = names.apply(i).getBytes(StandardCharsets.UTF_8);
            frame.putShort((short) name.length).put(name);
            frame.putInt(1).putShort((short) 1).putInt(0).putInt(0);
        }
        return frame.putInt(0).put((byte) 0).flip();
    }

    /** The time limit of the parser would not end the one step in which its table grows. */
    @ParameterizedTest
    @ValueSource(ints = {3_000, 10_000, 100_000})
    @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void requestWhoseNamesRepeatOrCollideIsRefusedUnparsed(int count) {
        // "Aa" and "BB" have the same hash code.
        IntFunction<String> colliding =
                i -> Integer.toBinaryString(1 << 17 | i).replace("0", "Aa").replace("1", "BB");
        for (IntFunction<String> names : List.of(colliding, i -> "same")) {
            assertThatThrownBy(() -> RequestParser.parse(createTopics(count, names)))
                    .hasMessageContaining("keys repeat or have the same hash code");
        }
    }

    @Test
    void repeatedRowsAreFoundInsideOtherRowsOfAFlexibleVersion() {
        ByteBuffer body = ByteBuffer.allocate(1 << 20);
        body.put(new byte[] {2, 2, 't'}).putInt(-1).putShort((short) -1); // one topic
        ByteUtils.writeUnsignedVarint(5_000 + 1, body);
        for (int i = 0; i < 5_000; i++) {
            body.putInt(7).put(new byte[] {1, 1, 9, 1, 0}); // partition 7 on no broker, with an unknown tag
        }
        assertThat(CollidingRows.areIn(ApiKeys.CREATE_TOPICS, (short) 7, body.flip()))
                .isTrue();
    }

    @Test
    void manySmallTablesOfRepeatedRowsAddUp() {
        ByteBuffer frame = ByteBuffer.allocate(RequestParser.MAX_BYTES_WITHOUT_RECORDS);
        frame.putShort(ApiKeys.CREATE_TOPICS.id).putShort((short) 4).putInt(0).putShort((short) 0);
        frame.putInt(3_800);
        for (int topic = 0; topic < 3_800; topic++) {
            frame.putShort((short) 4).put(String.format("%04d", topic).getBytes(StandardCharsets.UTF_8));
            frame.putInt(-1)
                    .putShort((short) -1)
                    .putInt(256)
                    .put(new byte[256 * 8])
                    .putInt(0);
        }
        assertThatThrownBy(() -> RequestParser.parse(frame.flip())).hasMessageContaining("keys repeat");
    }

    @Test
    void parsingThatIsSlowAllTheSameIsGivenUp() {
        ByteBuffer frame = createTopics(300_000, i -> "same");
        RequestHeader.parse(frame);
        assertThatThrownBy(
                        () -> CreateTopicsRequest.parse(new RequestFields(frame, RequestFields.MAX_FIELDS), (short) 4))
                .hasMessageContaining("parsing takes too long");
    }

    @Test
    void requestWithManyDifferentNamesIsParsed() throws InvalidFrameException {
        CreateTopicsRequest request = (CreateTopicsRequest)
                RequestParser.parse(createTopics(100_000, i -> "topic-" + i)).body();
        assertThat(request.data().topics().size()).isEqualTo(100_000);
    }
}
