package io.tidemark.broker.storage.directory;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.node.DiskSpace;
import java.io.IOException;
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

    /** Of 10,000 free bytes, the reserve and the margin keep 1,100. */
    @Test
    void copiesToOneFileSystemShareItsRoom() throws IOException {
        CopyAccounts accounts = new CopyAccounts();
        DiskRoom first = new DiskRoom(1_000, accounts);
        DiskRoom second = new DiskRoom(1_000, accounts);
        DiskRoom apart = new DiskRoom(1_000, accounts);
        first.measure(() -> new DiskSpace(10_000, 10_000, "a"));
        second.measure(() -> new DiskSpace(10_000, 10_000, "a"));
        apart.measure(() -> new DiskSpace(10_000, 10_000, "b"));
        RoomPromise running = new RoomPromise(first);

        assertThat(running.hold(5_000)).isTrue();
        running.wrote(2_000);

        assertThat(new RoomPromise(second).hold(3_901)).isFalse();
        assertThat(apart.roomForCopies()).isEqualTo(8_900);
        running.release();
        assertThat(second.roomForCopies()).isEqualTo(6_900);
    }

    @Test
    void bytesThatAreCopiedDuringAMeasurementKeepCounting() throws IOException {
        DiskRoom room = new DiskRoom(1_000);
        room.update(10_000, 10_000);
        RoomPromise running = new RoomPromise(room);
        running.wrote(1_000);

        room.measure(() -> {
            running.wrote(500);
            return new DiskSpace(10_000, 9_000);
        });

        assertThat(room.roomForCopies()).isEqualTo(7_400);
    }

    @Test
    void diskThatDoesNotSayItsSizeHasRoom() {
        DiskRoom room = new DiskRoom(1_000);
        room.update(0, 0);
        assertThat(room.low()).isFalse();
    }
}
