package io.tidemark.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.Bytes;
import com.google.common.primitives.Longs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The journal keeps to its size, to the disk's reserve and to ten minutes, and no write waits for its room (J9). */
@Tag("core")
class JournalLimitsTest {
    private static final int FILE_BYTES = 8 << 10;
    private static final int FILES = 6;
    private static final long MINUTE_MS = 60_000;

    /** The timestamp by which a test finds one record in the files. */
    private static final long MARK = 0x1A2B3C4D5EL;

    private JournaledLoop loop;
    private List<PartitionHost> hosts;

    @BeforeEach
    void start() throws IOException {
        loop = new JournaledLoop(FILE_BYTES, FILES);
        hosts = loop.leaders(0, 4);
    }

    private List<byte[]> files() throws IOException {
        Path folder = JournaledLoop.ROOT.resolve("journal");
        List<byte[]> files = new ArrayList<>();
        for (String name : loop.disk.list(folder)) {
            if (name.endsWith(".frames")) {
                files.add(loop.disk.read(folder.resolve(name)));
            }
        }
        return files;
    }

    /** Writes to all logs so many times, and returns the syncs of segments that their acknowledgements have waited for. */
    private long write(int rounds) throws IOException {
        long before = loop.directory.journal().figures().ownSyncs();
        for (int i = 0; i < rounds; i++) {
            loop.answers.clear();
            hosts.forEach(loop::produce);
            loop.turns(5);
            assertThat(loop.answers).hasSameSizeAs(hosts).allMatch(answer -> answer.matches("\\d+"));
            assertThat(files()).hasSizeLessThanOrEqualTo(FILES);
        }
        return loop.directory.journal().figures().ownSyncs() - before;
    }

    @Test
    void halfFullJournalHasItsLogsFlushedBeforeItRunsOut() throws IOException {
        assertThat(write(200)).isZero();
        assertThat(loop.directory.journal().figures().writtenBytes()).isGreaterThan(2 * FILES * FILE_BYTES);
    }

    @Test
    void logSyncsItsOwnSegmentWhileNoFileIsFree() throws IOException {
        write(1);
        // The flushes of these logs hang, and keep the oldest file needed.
        loop.flushes.hang = true;
        loop.pass(MINUTE_MS);
        loop.flushes.hang = false;
        hosts = loop.leaders(4, 2);
        assertThat(write(200)).isPositive();
        assertThat(loop.directory.journal().mostWriteBytes()).isZero();

        loop.flushes.resume();
        loop.pass(MINUTE_MS);

        assertThat(write(20)).isZero();
    }

    @Test
    void diskBelowItsReserveGetsTheFilesBack() throws IOException {
        write(20);
        loop.directory.room().update(1L << 30, JournaledLoop.RESERVE_BYTES - 1);
        loop.pass(3 * MINUTE_MS);
        assertThat(files()).isEmpty();

        loop.directory.room().update(1L << 30, 2 * JournaledLoop.RESERVE_BYTES);
        write(1);

        assertThat(write(20)).isZero();
    }

    /** The record lies late in its file, where a lighter load does not overwrite it. */
    @ParameterizedTest
    @CsvSource({"idle, 600000", "trickling, 100000", "trickling, 20000", "heavy, 500"})
    void recordLeavesAllFilesWithinTenMinutes(String load, long everyMs) throws IOException {
        write(5);
        loop.produce(hosts.getFirst(), MARK);
        long untilMs = loop.nowMs + 10 * MINUTE_MS;
        loop.turns(3);
        assertThat(files()).anyMatch(JournalLimitsTest::hasMark);

        while (loop.nowMs < untilMs) {
            loop.produce(hosts.getLast());
            loop.pass(Math.min(everyMs, untilMs - loop.nowMs));
        }

        assertThat(files()).as(load).isNotEmpty().noneMatch(JournalLimitsTest::hasMark);
    }

    private static boolean hasMark(byte[] file) {
        return Bytes.indexOf(file, Longs.toByteArray(MARK)) >= 0;
    }
}
