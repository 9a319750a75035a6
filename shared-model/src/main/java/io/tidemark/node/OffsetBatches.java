package io.tidemark.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;

/**
 * Limits the offsets in a request that sets or deletes those of a group. The coordinator writes each request as one
 * batch, of 1 MB at most by default, so the command and the console divide a larger change into several requests.
 */
public final class OffsetBatches {
    private static final int BATCH_BYTES = 900_000;
    /** Bytes of one offset in a batch, without the names of group and topic. */
    private static final int OFFSET_BYTES = 80;

    private OffsetBatches() {}

    /**
     * True for the errors of a request that exceeds a batch. Kafka 4's coordinator reports that as an unknown error.
     */
    public static boolean mayBeTooLarge(Errors error) {
        return error == Errors.INVALID_COMMIT_OFFSET_SIZE || error == Errors.UNKNOWN_SERVER_ERROR;
    }

    /** Returns how many of the group's offsets in these topics fit into one request; at least one. */
    public static int offsetsPerRequest(String group, Stream<String> topics) {
        int longestTopic = topics.mapToInt(String::length).max().orElse(0);
        return Math.max(1, BATCH_BYTES / (OFFSET_BYTES + group.getBytes(UTF_8).length + longestTopic));
    }
}
