package io.tidemark.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.api.FakeCall;
import io.tidemark.broker.partition.loop.Slices;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** X21. */
@Tag("core")
class SessionBudgetTest extends HandDrivenBroker {
    private static final String NAME = "n".repeat(32_000);

    @Test
    void madeUpRowsEndTheSessionBeforeTheyFillTheHeap() {
        int tooMany = (int) (Runtime.getRuntime().maxMemory() / 4 / NAME.length());
        int session = fetchRows(0, 0, 1).sessionId();
        assertThat(session).isPositive();
        assertThat(fetchRows(session, 1, tooMany).error()).isEqualTo(Errors.FETCH_SESSION_ID_NOT_FOUND);

        FetchResponse full = fetchRows(0, 0, tooMany);
        assertThat(full.sessionId()).isZero();
        assertThat(full.data().responses().get(0).partitions().size()).isEqualTo(tooMany);
        assertThat(fetch.figures(loop)).isEqualTo(new ReaderFigures(0, 0, 0, 0));
    }

    private FetchResponse fetchRows(int session, int epoch, int count) {
        FetchRequestData.FetchTopic topic = new FetchRequestData.FetchTopic()
                .setTopic(NAME)
                .setPartitions(IntStream.range(0, count)
                        .mapToObj(i -> new FetchRequestData.FetchPartition().setPartition(i))
                        .toList());
        FakeCall call = new FakeCall(new FetchRequest(
                new FetchRequestData()
                        .setSessionId(session)
                        .setSessionEpoch(epoch)
                        .setTopics(List.of(topic)),
                (short) 12));
        fetch.handle(call);
        for (int rows = 0; rows <= count + Slices.ROWS; rows += Slices.ROWS) {
            turn();
        }
        return response(call);
    }
}
