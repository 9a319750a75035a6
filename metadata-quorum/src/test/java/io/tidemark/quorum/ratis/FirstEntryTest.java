package io.tidemark.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.metadata.AccessState;
import io.tidemark.model.metadata.ScramKeys;
import io.tidemark.model.metadata.ScramUser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** U2.7. */
@Tag("cluster")
class FirstEntryTest {
    @Test
    void firstUsersMoveFromTheDirectoriesIntoTheLog(@TempDir Path root) throws IOException {
        List<Path> files = new ArrayList<>();
        for (int id = 101; id <= 103; id++) {
            Path directory = Files.createDirectories(root.resolve("controller-" + id));
            files.add(Files.writeString(directory.resolve("quorum.first-users"), "2 4096 YWRtaW4= AQ== Ag== Aw==\n"));
        }
        try (QuorumHarness quorum = QuorumHarness.withCore(root, 3, QuorumHarness.SESSION_MS)) {
            Awaitility.await().until(() -> files.stream().noneMatch(Files::exists));
            AccessState access = quorum.converged().access();
            assertThat(Map.copyOf(access.credentials()))
                    .isEqualTo(Map.of(
                            new ScramUser("admin", ScramUser.SHA_512),
                            new ScramKeys(new byte[] {1}, new byte[] {2}, new byte[] {3}, 4096)));
            assertThat(access.secret()).hasSize(32);
        }
    }
}
