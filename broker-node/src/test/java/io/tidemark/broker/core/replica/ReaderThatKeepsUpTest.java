package io.tidemark.broker.core.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** R4.34: a consumer's new position at the end causes no read, unless anything else has happened. */
@Tag("core")
class ReaderThatKeepsUpTest {
    private static final PartitionId ID = new PartitionId(new TopicId(1, 2), 0);
    private static final FetchSession.Name NAME = new FetchSession.Name(ID.topicId(), "", 0);
    private static final long HIGH_WATERMARK = 10;

    @ParameterizedTest
    @CsvSource({
        // follower, the row had records, its stable offset, changed since, the next offset and leader epoch, is read
        "false, true, 10, false, 10, 3, false",
        "true, true, 10, false, 10, 3, true",
        "false, false, 10, false, 10, 3, true",
        "false, true, 8, false, 10, 3, true",
        "false, true, 8, false, 8, 3, true",
        "false, true, 10, true, 10, 3, true",
        "false, true, 10, false, 9, 3, true",
        "false, true, 10, false, 11, 3, true",
        "false, true, 10, false, 10, 4, true",
    })
    void aNewPositionIsReadUnlessNothingCanBeThere(
            boolean follower, boolean records, long stable, boolean changed, long offset, int epoch, boolean read) {
        FetchSession session = new FetchSession(1, follower, 0);
        FetchSession.Partition partition = ask(session, 5, 3).get(0);
        session.found(partition, ID);
        partition.takeWatch();
        partition.sent(HIGH_WATERMARK, stable, 0);
        session.unread(partition);
        if (records) {
            partition.sentRecords();
        }
        if (changed) {
            session.changed(ID);
        }

        assertThat(ask(session, offset, epoch)).hasSize(read ? 1 : 0);

        session.changed(ID);
        assertThat(session.takeDirty()).containsExactly(partition);
        assertThat(partition.want().offset()).isEqualTo(offset);
    }

    private static List<FetchSession.Partition> ask(FetchSession session, long offset, int epoch) {
        FetchSession.Want want = new FetchSession.Want(offset, 1 << 20, epoch, -1, -1, 0, FetchAhead.OFF);
        session.update(List.of(new FetchSession.Row(NAME, want)), List.of(), new ArrayList<>());
        return session.takeDirty();
    }
}
