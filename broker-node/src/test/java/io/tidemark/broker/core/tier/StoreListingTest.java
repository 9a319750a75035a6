package io.tidemark.broker.core.tier;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("core")
class StoreListingTest {

    /** Lists files of one byte under the pointer 7. A name has the commit number, and begins with m for a manifest. */
    static StoreListing listing(String... names) {
        return new StoreListing(
                new LeaderViewTest.Log().view().pointer(),
                Stream.of(names)
                        .map(name ->
                                new StoreListing.File(name, Long.parseLong(name.substring(1)), name.startsWith("m"), 1))
                        .toList());
    }

    @Test
    void filesOfLaterCommitsAreNeverDead() {
        assertThat(listing("o5", "o6", "m6", "o7", "m7", "o8", "m8", "o9").dead(Set.of("o5", "m7")))
                .extracting(StoreListing.File::name)
                .containsExactly("o6", "m6", "o7");
    }

    @Test
    void onlyAMissingOrMuchNewerManifestContradictsThePointer() {
        assertThat(listing("m7", "m8", "o9").contradiction()).isEmpty();
        assertThat(listing("m8").contradiction()).contains("the store lacks the file m7");
        assertThat(listing("m7", "m9").contradiction().orElseThrow()).contains("manifest of commit 9");
    }

    @Test
    void fileWithAnotherSizeCountsAsMissing() {
        assertThat(listing("o1", "o2").missing(Map.of("o1", 1L, "o2", 2L, "o3", 1L)))
                .containsExactly("o2", "o3");
    }
}
