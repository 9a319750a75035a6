package io.tidemark.broker.storage.directory;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("core")
class DiskRoomTest {
    private static final long GIB = 1L << 30;

    /** In GiB: the size of the disk, {@code log.dir.reserve.bytes}, and the reserve. */
    @ParameterizedTest
    @CsvSource({"1000, -1, 2", "100, -1, 2", "50, -1, 1", "50, 7, 7", "50, 0, 0"})
    void reserveIsAPartOfTheDiskUnlessItIsSet(long total, long configured, long reserve) {
        DiskRoom room = new DiskRoom(configured < 0 ? DiskRoom.AUTOMATIC : configured * GIB);
        room.update(total * GIB, total * GIB);
        assertThat(room.reserveBytes()).isEqualTo(reserve * GIB);
        assertThat(room.low()).isFalse();
        room.update(total * GIB, 0);
        assertThat(room.low()).isEqualTo(reserve > 0);
    }

    @Test
    void clientsWriteAgainOnceATenthMoreIsFree() {
        DiskRoom room = new DiskRoom(1_000);
        room.update(10_000, 1_000);
        assertThat(room.low()).isFalse();
        room.update(10_000, 999);
        assertThat(room.low()).isTrue();
        room.update(10_000, 1_099);
        assertThat(room.low()).isTrue();
        room.update(10_000, 1_100);
        assertThat(room.low()).isFalse();
    }

    @Test
    void diskThatDoesNotSayItsSizeHasRoom() {
        DiskRoom room = new DiskRoom(1_000);
        room.update(0, 0);
        assertThat(room.low()).isFalse();
    }
}
