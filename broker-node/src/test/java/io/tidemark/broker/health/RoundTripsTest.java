package io.tidemark.broker.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.core.replica.RackDistances;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The distance to a rack is the least of its last ten round trips (RK8). */
@Tag("core")
class RoundTripsTest {
    private final RackDistances distances = new RackDistances();

    @Test
    void distanceFollowsALongerLinkOnlyAfterTenSamples() {
        RoundTrips trips = new RoundTrips(distances, 2_500);
        trips.add("west", 40);
        IntStream.range(0, 9).forEach(i -> trips.add("west", 900));
        assertThat(distances.roundTripsMs()).containsEntry("west", 40L);
        trips.add("west", 80);
        assertThat(distances.roundTripsMs()).containsEntry("west", 80L);
        trips.keep(Set.of());
        assertThat(distances.roundTripsMs()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"102, 2500, 0", "200, 2500, 1", "200, 5000, 0"})
    void warnsOfARackThatIsTooFarForTheSession(long ms, long sessionMs, int warnings) {
        RoundTrips trips = new RoundTrips(distances, sessionMs);
        trips.add("west", ms);
        assertThat(trips.warnings())
                .hasSize(warnings)
                .allMatch(line -> line.contains("broker.session.timeout.ms=5000"));
    }
}
