package io.tidemark.quorum.ratis.guard;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.quorum.files.KeyframeFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Arranges the folders as a crash leaves them while Ratis swaps the snapshot at 5 for the one at 9. */
@Tag("core")
class ReceivedSnapshotsTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "before the members are noted, sm,      tmp/snapshot-1, false, 5",
        "before the first rename,      sm,      tmp/snapshot-1, true,  9",
        "between the renames,          sm.tmp1, tmp/snapshot-1, true,  9",
        "between them in release 0.5,  sm.tmp1, tmp/snapshot-1, false, 5",
        "after the second rename,      sm.tmp1, sm,             true,  9",
    })
    void startFindsOneWholeSnapshot(
            String when, String old, String arrived, boolean noted, long then, @TempDir Path group) throws IOException {
        KeyframeFile.write(Files.createDirectories(group.resolve(old)), 1, 5, new byte[] {5});
        KeyframeFile.write(Files.createDirectories(group.resolve(arrived)), 1, 9, new byte[] {9});
        if (noted) {
            RaftConfigurationProto.Builder members =
                    RaftConfigurationProto.newBuilder().addPeers(RaftPeerProto.getDefaultInstance());
            new MembersFile(group)
                    .keep(
                            9,
                            LogEntryProto.newBuilder()
                                    .setConfigurationEntry(members)
                                    .build());
        }

        ReceivedSnapshots.finish(group);

        KeyframeFile published = new KeyframeFile(group.resolve("sm").resolve(KeyframeFile.nameOf(1, then)), 1, then);
        assertThat(published.verifiedBytes()).containsExactly((int) then);
        assertThat(group.resolve("sm/snapshot.1_9").toFile().exists()).isEqualTo(then == 9);
        assertThat(group.resolve("sm.tmp1")).doesNotExist();
        assertThat(group.resolve("tmp/snapshot-1")).doesNotExist();
    }
}
