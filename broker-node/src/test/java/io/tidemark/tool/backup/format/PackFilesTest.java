package io.tidemark.tool.backup.format;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.store.Store;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("core")
class PackFilesTest {
    private static final String RUN = "0123456789abcdef";

    @Test
    void listingMayHaveGapsAndRepeatNames() {
        PackFiles.Builder builder = new PackFiles.Builder();
        IntStream.of(9, 2, 3, 2, 3, 4, 7)
                .forEach(number -> builder.add(new Store.Entry(BackupListing.pack(number, RUN), 100)));
        PackFiles packs = builder.build();

        assertThat(IntStream.range(0, 12).filter(number -> packs.contains(BackupListing.pack(number, RUN))))
                .containsExactly(2, 3, 4, 7, 9);
        assertThat(packs.bytes()).isEqualTo(500);
    }
}
