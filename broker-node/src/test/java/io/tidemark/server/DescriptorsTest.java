package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The number of connections depends on the limit of open files and on the other files that are open. */
@Tag("core")
class DescriptorsTest {
    @ParameterizedTest
    @CsvSource({
        // limit, others, open segments, open connections, share of segments, share of connections
        "1024,   168,   0,   0, 150, 450",
        "1024,   168, 130,   0, 260, 340",
        "1024,   168, 130, 420, 180, 340",
        "1024,   168, 400,   0, 450, 150",
        "1024,  1024,   0,   0,  32,  96",
        "100000, 200, 9000, 500, 24438, 73314",
        "10,      10,   0,   0,   1,   1",
        "-1,     200,   0,   0, 2147483647, 2147483647",
        "9223372036854775807, 200, 0, 0, 2147483647, 2147483647",
    })
    void segmentsGetRoomToGrowAndConnectionsTheRest(
            long limit, long others, int segments, int connections, int forSegments, int forConnections) {
        assertThat(Descriptors.shares(limit, others, segments, connections))
                .isEqualTo(new Descriptors.Shares(forSegments, forConnections));
    }
}
