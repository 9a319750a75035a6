package io.tidemark.quorum.inspect;

import static io.tidemark.quorum.inspect.FixtureLog.NOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.FenceReasons;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.quorum.files.DirectorySource;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that the console's history, {@code show} and {@code why} take the same silences of a log for outages. */
@Tag("core")
class OutageTest {
    private static final String STOPPED = "the cluster was stopped";

    @TempDir
    private Path directory;

    /** The log is silent from noon on, and then a broker's session runs out. */
    private void write(long silenceMs, boolean election, boolean voidEntry) {
        try (FixtureLog log = new FixtureLog(directory)) {
            log.bootstrap();
            IntStream.rangeClosed(1, 3).forEach(log::start);
            log.createTopic("orders", List.of(List.of(1, 2, 3)));
            log.committed().later(silenceMs);
            if (election) {
                log.nextTerm();
            }
            if (voidEntry) {
                log.append(new MetadataEntry(
                        1,
                        NOON,
                        new MetadataEntry.Cause("FenceBrokers", -1, -1, "", "void"),
                        List.of(),
                        new QuorumReply.Refused(ErrorCode.NONE, "")));
            }
            log.fence(FenceReasons.SESSION_RAN_OUT, 1);
            log.committed();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "60000, true, false, true",
        "60000, true, true, true",
        "60000, false, false, false",
        "6000, true, false, false"
    })
    void outageIsALongSilenceThatEndsWithAnElection(long silenceMs, boolean election, boolean voidEntry, boolean found)
            throws IOException {
        write(silenceMs, election, voidEntry);
        long middleMs = NOON + silenceMs / 2;
        List<Outage> expected = found ? List.of(new Outage(NOON, NOON + silenceMs)) : List.of();

        try (DirectorySource source = new DirectorySource(directory, _ -> {})) {
            HistoryWindow window = new HistoryWindow(source, 1 << 20);
            assertThat(window.outageAt(middleMs, window.indexAt(middleMs)).stream())
                    .isEqualTo(expected);
            HistoryOutline outline = new HistoryOutline();
            outline.advance(source, window, () -> true);
            assertThat(outline.outages(0, Long.MAX_VALUE)).isEqualTo(expected);
        }
        String shown = Tool.run("show", "--dir", directory, "--at", Instant.ofEpochMilli(middleMs))
                .out();
        assertThat(shown).contains("state at index");
        assertThat(shown.contains(STOPPED)).as(shown).isEqualTo(found);
        String told = Tool.run("why", "--dir", directory, "orders-0").out();
        assertThat(told.contains(STOPPED)).as(told).isEqualTo(found);
        assertThat(told.contains("no heartbeat")).as(told).isEqualTo(!found);
    }
}
