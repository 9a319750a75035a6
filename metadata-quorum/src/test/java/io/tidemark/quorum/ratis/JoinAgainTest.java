package io.tidemark.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.node.Uuids;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The files that a controller last had as a member stay aside, however often it begins to join. */
@Tag("core")
class JoinAgainTest {
    private final String cluster = Uuids.random();

    @TempDir
    private Path directory;

    private void joinAgainWith(String file) throws IOException {
        Path group = Files.createDirectories(QuorumStorage.group(directory, cluster));
        Files.createFile(group.resolve(file));
        QuorumStorage.joinAgain(directory, cluster);
        assertThat(group).doesNotExist();
    }

    @Test
    void onlyAMemberReplacesTheFilesThatAreAside() throws IOException {
        Path aside = directory.resolve(QuorumStorage.SET_ASIDE);
        joinAgainWith("member");
        joinAgainWith("first attempt");
        joinAgainWith("second attempt");
        assertThat(aside.resolve("member")).exists();

        QuorumStorage.joined(directory);
        joinAgainWith("member again");
        assertThat(aside.resolve("member")).doesNotExist();
        assertThat(aside.resolve("member again")).exists();
    }
}
