package io.tidemark.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.node.NodeDirectory;
import io.tidemark.quorum.files.NodeFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Starts a controller without a snapshot, whose files of the members would keep Ratis from starting. */
@Tag("cluster")
class MembersAtStartTest {
    private static final int FOUNDER = 101;

    private QuorumHarness quorum;

    @BeforeEach
    void startAndKillOne(@TempDir Path folder) {
        quorum = new QuorumHarness(folder, 1, _ -> new ScriptedDecisions());
        quorum.kill(FOUNDER);
    }

    @AfterEach
    void stop() {
        quorum.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\0\0\0\0", "half"})
    void logMakesUpForADamagedFile(String damaged) throws IOException {
        Path group = QuorumStorage.group(quorum.directory(FOUNDER), quorum.clusterId());
        Files.writeString(group.resolve("current/raft-meta.conf"), damaged);

        quorum.startNode(FOUNDER);

        assertThat(quorum.leader().members().voters()).hasSize(1);
    }

    @Test
    void wrongVotersOfTheFirstStartCanBeCorrected() throws IOException {
        var right = quorum.voters();
        quorum.wipe(FOUNDER);
        NodeDirectory.format(quorum.directory(FOUNDER), quorum.clusterId(), FOUNDER, false);
        quorum.another();
        quorum.startNode(FOUNDER);
        quorum.kill(FOUNDER);
        assertThat(NodeFiles.scan(quorum.directory(FOUNDER)).findings()).isEmpty();

        quorum.startNode(FOUNDER, right);

        assertThat(quorum.leader().members().voters()).hasSize(1);
    }
}
