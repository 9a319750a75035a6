package io.tidemark.model.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.Reachable;
import java.time.ZoneOffset;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks how the reason for fencing a broker is classified, so that a failure does not pass for a shutdown. */
@Tag("core")
class DepartureTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                FenceReasons.SHUTDOWN_COMPLETE + "|STOPPED",
                FenceReasons.SHUTDOWN_OF_NO_LEADER + "|STOPPED",
                FenceReasons.PROCESS_GONE + "|DIED",
                FenceReasons.SESSION_RAN_OUT + "|FENCED",
                FenceReasons.ASKED_FOR + "|FENCED"
            })
    void onlyAShutdownCountsAsAStop(String reason, Departure.How how) {
        assertThat(Departure.fenced(reason)).isEqualTo(how);
    }

    @Test
    void departureGoesWithTheRegistration() {
        int id = 4711;
        Departures departures = new Departures(ZoneOffset.UTC);
        departures.observe(new MetadataEntry(
                0,
                0,
                new MetadataEntry.Cause("Test", -1, -1, "", ""),
                List.of(new MetadataRecord.BrokerFenced(id, 1), new MetadataRecord.BrokerUnregistered(id, 1)),
                new QuorumReply.Done()));
        assertThat(Reachable.from(departures)).doesNotContain(id);
    }
}
