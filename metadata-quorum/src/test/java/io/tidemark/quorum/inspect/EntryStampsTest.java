package io.tidemark.quorum.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.Stamp;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The tool shows the stamps of entries, and compares them with the states that it computes. */
@Tag("core")
class EntryStampsTest {
    @TempDir
    private Path folder;

    private FixtureLog log;

    @BeforeEach
    void begin() {
        log = new FixtureLog(folder);
        log.run(new QuorumCommand.Bootstrap(MetadataLevel.STAMPS, Map.of()));
    }

    @AfterEach
    void close() {
        log.close();
    }

    /** Appends an entry whose stamp is wrong by {@code error}. */
    private long append(long error) {
        MetadataEntry.Cause cause = new MetadataEntry.Cause("NoOp", -1, -1, "", "", 102);
        Stamp stamp = new Stamp(log.image().index(), log.image().digest() + error);
        return log.append(new MetadataEntry(
                log.image().tip(), log.image().timestampMs(), cause, List.of(), new QuorumReply.Done(), stamp));
    }

    private Tool run(String command) {
        log.committed().flush();
        return Tool.run(command, "--json", "--dir", folder);
    }

    @Test
    void stampsThatAgreeAreCountedAndShown() {
        String digest = String.format("%016x", log.image().digest());
        long index = log.image().index();
        append(0);
        assertThat(run("verify").out()).contains("\"stamps\":1", "\"sound\":true");
        assertThat(run("dump").out())
                .containsOnlyOnce("stampIndex")
                .contains("\"stampIndex\":" + index + ",\"stampDigest\":\"" + digest + "\"");
    }

    @Test
    void differenceIsDamageUntilALaterStampAgrees() {
        long first = append(1);
        append(1);
        Tool lasting = run("verify");
        assertThat(lasting.out()).contains("\"sound\":false");
        assertThat(lasting.out()).containsOnlyOnce("entry " + first + ": controller 102 had the digest");

        long agreed = append(0);
        Tool ended = run("verify");
        assertThat(ended.status()).isZero();
        assertThat(ended.out()).contains("they agree again from entry " + agreed);
    }
}
