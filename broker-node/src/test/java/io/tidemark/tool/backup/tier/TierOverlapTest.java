package io.tidemark.tool.backup.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.tidemark.common.store.Store;
import io.tidemark.model.metadata.TierView;
import io.tidemark.tool.backup.format.BackupException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A restore reads the folder "old" of the store "cold", and the cluster must not upload there (W12). */
@Tag("core")
class TierOverlapTest {
    @ParameterizedTest
    @CsvSource({
        // the cluster's store, its id, the id of its store, the outcome
        "cold, old, '', refused",
        "link/, old, '', refused",
        "cold/old, new, '', refused",
        "elsewhere, old, first, refused",
        "cold, new, '', allowed",
        "cold, older, '', allowed",
        "cold, old, second, allowed",
        "elsewhere, old, '', warned"
    })
    void clusterNeedsAFolderOfItsOwn(String store, String clusterId, String storeId, String outcome, @TempDir Path root)
            throws IOException {
        Store read = Store.openOrCreate(root.resolve("cold").toString());
        read.put("old/store-id/first", ByteBuffer.allocate(0));
        Files.createSymbolicLink(root.resolve("link"), root.resolve("cold"));
        TierView here = new TierView(root.toUri() + store, clusterId, storeId, List.of(), List.of());
        List<String> warnings = new ArrayList<>();
        Throwable thrown = catchThrowable(() -> TierOverlap.check(read, "old", here, warnings::add));
        if (outcome.equals("refused")) {
            assertThat(thrown).isInstanceOf(BackupException.class);
        } else {
            assertThat(thrown).isNull();
        }
        assertThat(warnings).hasSize(outcome.equals("warned") ? 1 : 0);
    }

    @Test
    void spellingsOfABucketAreOnePlace() throws IOException {
        for (String location :
                List.of("s3://bucket/cold", "s3://bucket/cold/", "S3://bucket/cold", "s3a://bucket/cold")) {
            assertThat(Store.place(location)).isEqualTo("s3://bucket/cold/");
        }
    }
}
