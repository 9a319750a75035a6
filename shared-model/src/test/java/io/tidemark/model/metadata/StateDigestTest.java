package io.tidemark.model.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes of all releases compare digests, so the bytes that are digested never change. */
@Tag("core")
class StateDigestTest {
    @Test
    void partitionIsDigestedAsInTheReleases() {
        PartitionState state = new PartitionState(
                new PartitionId(new TopicId(11, 12), 13),
                List.of(1, 2),
                List.of(3),
                List.of(4),
                List.of(5),
                14,
                15,
                16,
                true,
                List.of(6),
                List.of(7),
                Floor.NONE,
                List.of(),
                17);
        Hasher released =
                Hashing.murmur3_128().newHasher().putChar('P').putLong(11).putLong(12);
        List.of(13, 14, 15, 16).forEach(released::putInt);
        released.putBoolean(true).putInt(17).putInt(Floor.NONE.kind().ordinal());
        released.putLong(Floor.NONE.offset()).putInt(Floor.NONE.epoch()).putBoolean(Floor.NONE.exact());
        List.of(2, 1, 2, 1, 3, 1, 4, 1, 5, 1, 6, 1, 7).forEach(released::putInt);
        assertThat(StateDigest.of(state)).isEqualTo(released.hash().asLong());
    }
}
