package io.tidemark.broker.explore;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Explores a partition that a tool or a mirror fills, and its change to a writable one (M9 to M12). */
@Tag("long")
@Tag("simulation")
class CopyExplorerTest {
    /** The first bounds reach the delayed fetch of a follower that has copied more than its new leader. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "copy=1 E=1 P=0 F=1 L=1 LE=1 PE=1 B=1 H=1",
                "copy=1 mirror=1 E=1 P=0 F=1 L=1 LE=1 PE=1 B=1 H=1",
                "copy=2 P=1 F=1",
                "copy=2 E=2 fsync=1 P=2 F=0 B=1 H=1"
            })
    void invariantsHoldInEveryOrder(String bounds) {
        assertThat(new Explorer(new Cluster(Bounds.of(bounds)))
                        .run(100_000, progress -> {})
                        .breach())
                .isNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"copy=1 C=1 T=1", "copy=2 A=2 U=1", "copy=1 mirror=1 C=1 T=1", "copy=2 mirror=1 A=2 U=1"})
    void invariantsHoldOnLongPaths(String faults) {
        Cluster cluster = new Cluster(Bounds.of("P=1 F=2 L=3 B=3 LE=9 PE=20 " + faults));

        assertThat(new Walks(cluster).run(200).breach()).isNull();
    }
}
