package io.tidemark.common.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.check.FlawedS3.Flaw;
import io.tidemark.common.store.Store;
import io.tidemark.drill.run.SeaweedFs;
import io.tidemark.tool.backup.format.Backups;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The check of a store names each broken assumption, and deletes its own files but no others. */
@Tag("cluster")
class StoreCheckTest {
    @TempDir
    Path folder;

    private List<Finding> check(FlawedS3 server, boolean load) {
        return new StoreCheck(load)
                .run(() -> Store.openBucket("s3://bucket/own", SeaweedFs.environment(folder, server.url())));
    }

    /** Leaves out the warnings about time, which depend on the test's machine. */
    private static List<Finding> faults(List<Finding> findings) {
        return findings.stream()
                .filter(finding -> !finding.is(Finding.Level.OK))
                .filter(finding ->
                        !finding.is(Finding.Level.WARNING) || !finding.check().matches("store-(write|size)"))
                .toList();
    }

    @ParameterizedTest
    @CsvSource({
        "HIDES_NEW_FILES, danger store-write, is missing",
        "KEEPS_OLD_CONTENT, danger store-write, other content",
        "ENDS_LISTINGS_EARLY, danger store-listing, has 2 entries",
        "LISTS_WRONG_SIZES, danger store-listing, with 0 of the 9",
        "SHIFTS_RANGES, danger store-ranges, other bytes",
        "IGNORES_RANGES, warning store-ranges, header Range",
        "ACCEPTS_WRONG_CHECKSUMS, danger store-checksum, Content-MD5",
        "REFUSES_LARGE_FILES, danger store-size, accept larger requests",
        "CUTS_LARGE_FILES, danger store-size, other content",
        "KEEPS_DELETED_FILES, danger store-deletion, can still be read",
        "DENIES_LISTS, danger store-access, s3:ListBucket",
        "DENIES_READS, danger store-write, s3:GetObject",
        "DENIES_WRITES, danger store-write, s3:PutObject",
        "DENIES_DELETIONS, danger store-deletion warning store-cleanup, s3:DeleteObject",
        "EXPIRES_FILES, danger store-expiry, tidy",
        "ARCHIVES_FILES, danger store-expiry, tidy",
        "TIERS_FILES, unknown store-expiry, list-bucket-intelligent-tiering-configurations",
        "TIERS_AND_EXPIRES_FILES, danger store-expiry, tidy",
        "HIDES_RULES, unknown store-expiry, s3:GetLifecycleConfiguration",
        "KEEPS_VERSIONS, warning store-versioning, NoncurrentVersionExpiration"
    })
    void flawIsNamed(Flaw flaw, String expected, String words) throws IOException {
        try (FlawedS3 server = new FlawedS3(flaw)) {
            List<Finding> faults = faults(check(server, flaw.name().contains("LARGE")));
            assertThat(String.join(
                            " ",
                            faults.stream()
                                    .map(one -> one.level() + " " + one.check())
                                    .toList()))
                    .isEqualTo(expected);
            assertThat(faults.get(0).toString()).contains(words);
            assertThat(server.files.isEmpty()).isEqualTo(!flaw.name().contains("DELET"));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"NONE", "EXPIRES_OTHER_FILES", "TIERS_OTHER_FILES"})
    void soundBucketPassesEveryTrial(Flaw flaw) throws IOException {
        try (FlawedS3 server = new FlawedS3(flaw)) {
            List<Finding> findings = check(server, flaw == Flaw.NONE);
            assertThat(faults(findings)).isEmpty();
            assertThat(findings).hasSize(flaw == Flaw.NONE ? 8 : 7);
            assertThat(server.files).isEmpty();
        }
    }

    @Test
    void soundDirectoryIsEmptyAfterwards() {
        assertThat(faults(new StoreCheck(true).run(() -> Store.open(folder.toString()))))
                .isEmpty();
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void missingDirectoryIsNotCreated() {
        assertThat(new StoreCheck(true)
                        .run(() -> Store.open(folder.resolve("unmounted").toString())))
                .singleElement()
                .matches(finding ->
                        finding.is(Finding.Level.DANGER) && finding.remedy().contains("unmounted"));
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void filesOfAKilledCheckDisturbNoBackupAndALaterCheckDeletesOnlyThese() throws IOException {
        String running = Store.CHECKS + System.currentTimeMillis() + "-running/small/0";
        try (Store store = Store.open(folder.toString())) {
            store.put(Store.CHECKS + "1000-killed/small/0", ByteBuffer.allocate(1));
            store.put(running, ByteBuffer.allocate(1));
            assertThat(new Backups(store).files().strangers()).isEmpty();
            store.put("1000-mine", ByteBuffer.allocate(1));

            new StoreCheck(false).run(() -> Store.open(folder.toString()));

            assertThat(store.list("")).extracting(Store.Entry::name).containsExactlyInAnyOrder(running, "1000-mine");
        }
    }
}
