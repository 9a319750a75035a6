package io.tidemark.tool.backup.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.broker.storage.remote.RemoteName;
import io.tidemark.common.store.StoreException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.TreeMap;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Gives up parts of a stored log. */
@Tag("core")
class LostRecordsTest extends StoredTransactions {
    private LostRecords find(long localStart) throws IOException {
        return LostRecords.find(store, "c", folder.partition(), manifest.pointer(localStart), localStart, bytes -> {});
    }

    @Test
    void everyOtherRecordKeepsItsOutcomeAndEveryOffsetItsEpoch() throws IOException {
        for (int round = 0; round < 40; round++) {
            write();
            TreeMap<Long, ControlRecordType> expected = outcomes(manifest.pointer(END));
            for (int first = END - 10; first >= 0; first -= 10) {
                if (random.nextInt(4) == 0) {
                    flipBitAt(first);
                    expected.subMap((long) first, first + 10L).clear();
                } else if (first % 30 == 0 && random.nextInt(3) == 0) {
                    store.delete(folder.path(RemoteName.object(1, first)));
                    expected.subMap((long) first, first + 30L).clear();
                }
            }
            assertThat(outcomes(find(END).replace(manifest.pointer(END), random::nextLong, 0)))
                    .isEqualTo(expected);
        }
    }

    @Test
    void recordsThatMayStillExistAreNotGivenUp() throws IOException {
        write();
        flipBitAt(45);
        assertThat(find(40).offsets()).as("on the brokers' disks").isEmpty();
        LostRecords lost = find(END);
        assertThat(lost.offsets()).containsExactly(new LostRecords.Offsets(40, 49));

        flipBitAt(45);
        assertThatThrownBy(() -> lost.replace(manifest.pointer(END), random::nextLong, 0))
                .hasMessageContaining("have changed");

        store.before((call, name) -> {
            if (name.contains("objects/")) {
                throw new StoreException(StoreException.Kind.UNAVAILABLE, "down");
            }
        });
        assertThatThrownBy(() -> find(END)).hasMessage("down");

        store.put(folder.path(RemoteName.manifest(3, 0)), ByteBuffer.allocate(1));
        assertThatThrownBy(() -> find(END)).hasMessageContaining("tier adopt");
    }
}
