package io.tidemark.broker.explore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.broker.core.replica.SessionClock;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
@Tag("simulation")
class ExplorerTest {
    private static final long ALL = 1_000_000;

    private static Explorer.Outcome explore(Cluster cluster, long states) {
        return new Explorer(cluster).run(states, progress -> {});
    }

    private static Explorer.Outcome explore(String bounds, long states) {
        return explore(new Cluster(Bounds.of(bounds)), states);
    }

    @Test
    void invariantsHoldInAHundredThousandStates() {
        Explorer.Outcome outcome = explore("min=2 A=1 LE=2 P=1 C=1 S=1 F=1 T=1 L=1", 100_000);
        assertThat(outcome.breach()).isNull();
        assertThat(outcome.states()).isGreaterThanOrEqualTo(100_000);
    }

    /** B16. */
    @Test
    void powerLossesTakeNothingExposedIfOnlySyncedRecordsCount() {
        assertThat(explore("fsync=1 min=2 A=1 LE=2 PE=4 P=3 F=0 B=1 H=1", 100_000)
                        .breach())
                .isNull();
    }

    /** B50. */
    @Test
    void powerLossesTakeNothingExposedIfFollowersFetchAhead() {
        Cluster cluster = new Cluster(Bounds.of("fsync=1 ahead=1 min=2 A=6 LE=3 PE=8 P=3 F=0"));
        assertThat(new Walks(cluster).run(300).breach()).isNull();
    }

    /** B24, B25. */
    @Test
    void failureRightAfterASlowReplicaHasLeftLosesNothing() {
        assertThat(explore("W=1 min=2 A=1 LE=2 PE=4 P=1 F=0 B=1 H=1", 100_000).breach())
                .isNull();
    }

    @Test
    void logTruncatedAtRestIsNotTakenForIntact() {
        assertThat(explore("min=1 A=2 LE=2 PE=6 P=0 F=0 S=1 C=1 K=1 B=1", 100_000)
                        .breach())
                .isNull();
    }

    @Test
    void olderCopyOfADirectoryIsDetected() {
        String bounds = "min=2 isr=1,2 A=1 LE=0 PE=3 P=0 F=0 C=2 O=1 B=1 H=1";
        assertThat(explore(bounds, 100_000).breach()).isNull();
    }

    /** B26, B27. */
    @ParameterizedTest
    @ValueSource(strings = {"V=1 P=0", "V=0 P=1 L=1 T=1"})
    void returnFromAnOutageLosesNothingSilently(String faults) {
        Cluster cluster = new Cluster(Bounds.of("min=2 U=1 A=4 LE=9 PE=20 F=2 " + faults));
        assertThat(new Walks(cluster).run(150).breach()).isNull();
    }

    /**
     * B9 releases the joiners of a refused expansion because a call is executed at most once. With D=1 a call is
     * executed twice, and a replica joins that lacks records.
     */
    @Test
    void breachIsFoundAndWrittenAsAScenario() {
        Bounds bounds = Bounds.of("min=2 isr=1,3 A=1 LE=2 P=0 F=1 D=1");
        Cluster cluster = new Cluster(bounds);
        Explorer.Outcome outcome = explore(cluster, ALL);
        assertThat(outcome.breach()).startsWith("I4: broker 2 is in the ISR");
        String story = Story.of(cluster, bounds, outcome);
        assertThat(story.lines()).contains("fence 2", "append 1 count=1", "# " + outcome.breach());
        assertThat(story).containsSubsequence("sends a1", "arrive a1", "unfence 2", "arrive a1");
    }

    @Test
    void smallSpaceIsExhaustedWithTheSameResult() {
        String bounds = "min=2 isr=1,3 A=1 LE=1 PE=2 P=0 F=0 T=1 B=1";
        Explorer.Outcome one = explore(bounds, ALL);
        assertThat(one.exhausted()).isTrue();
        assertThat(one.breach()).isNull();
        assertThat(explore(bounds, ALL)).isEqualTo(one);
    }

    @Test
    void brokerStateFollowsFromItsInputs() {
        Cluster cluster = new Cluster(Bounds.of("min=2 A=1 LE=2 PE=4 P=1 F=1 L=1"));
        explore(cluster, 20_000);
        assertThat(cluster.brokers.size()).isGreaterThan(500);
        for (int broker = 0; broker < cluster.brokers.size(); broker++) {
            cluster.brokers.verify(broker);
        }
    }

    /** A leader distinguishes sessions by identity, not by their values. */
    @Test
    void oneSessionDiffersFromTwoEqualOnes() {
        SessionClock one = new SessionClock();
        assertThat(code(List.of(one, one))).isNotEqualTo(code(List.of(one, new SessionClock())));
        SessionClock other = new SessionClock();
        assertThat(code(List.of(one, one))).isEqualTo(code(List.of(other, other)));
    }

    private static StateCode.Code code(List<SessionClock> sessions) {
        StateCode code = new StateCode(Map.of());
        code.put(sessions);
        return code.code();
    }

    @Test
    void objectsOfUnknownClassesAreRefused() {
        assertThatThrownBy(() -> new StateCode(Map.of()).put(new StringBuilder()))
                .hasMessageContaining("StringBuilder");
    }

    @Test
    void invalidBoundsAreRefused() {
        assertThatThrownBy(() -> Bounds.of("Q=1")).hasMessageContaining("Q=1");
        assertThatThrownBy(() -> Bounds.of("A=8")).hasMessageContaining("A=8");
        assertThatThrownBy(() -> Bounds.of("min")).hasMessageContaining("min");
    }
}
