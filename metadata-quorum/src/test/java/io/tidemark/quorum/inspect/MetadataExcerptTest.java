package io.tidemark.quorum.inspect;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.SavedOffset;
import io.tidemark.model.metadata.ScramKeys;
import io.tidemark.model.metadata.ScramUser;
import io.tidemark.model.metadata.Secret;
import io.tidemark.quorum.files.BundleSource;
import io.tidemark.quorum.files.DirectorySource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The metadata in a bundle tells the same story as the controller's own log, without its secrets. */
@Tag("core")
class MetadataExcerptTest {
    private static final long HOUR_MS = 3_600_000;

    @TempDir
    Path folder;

    private FixtureLog log;
    private Path bundle;

    @BeforeEach
    void begin() throws IOException {
        bundle = Files.createDirectory(folder.resolve("bundle"));
        log = new FixtureLog(folder.resolve("controller"));
        log.bootstrap();
        List.of(1, 2, 3).forEach(log::start);
        log.createTopic("orders", List.of(List.of(1, 2, 3)));
    }

    @AfterEach
    void end() {
        log.close();
    }

    private byte[] excerpt(long sinceMs, int mostBytes) throws IOException {
        log.committed().flush();
        byte[] bytes = MetadataExcerpt.of(new DirectorySource(log.directory(), finding -> {}), sinceMs, mostBytes);
        Files.write(bundle.resolve(BundleSource.FILE), bytes);
        return bytes;
    }

    private void tellsTheSame(Object... command) {
        Object[] ofBundle = Arrays.copyOf(command, command.length + 1);
        Object[] ofDirectory = ofBundle.clone();
        ofBundle[command.length] = "--bundle=" + bundle;
        ofDirectory[command.length] = "--dir=" + log.directory();
        Tool told = Tool.run(ofBundle);
        assertThat(told.status()).as(told.err()).isZero();
        assertThat(told.out()).isNotEmpty().isEqualTo(Tool.run(ofDirectory).out());
    }

    @Test
    void wholeLogTellsTheSame() throws IOException {
        log.later(1_000).fence("no heartbeat", 1);
        excerpt(0, MetadataExcerpt.MOST_BYTES);
        tellsTheSame("why");
        tellsTheSame("why", "--entries");
        tellsTheSame("why", "orders-0");
        tellsTheSame("show");
    }

    @Test
    void periodBeginsWithTheStateBeforeIt() throws IOException {
        log.snapshot();
        log.createTopic("earlier", List.of(List.of(1, 2, 3)));
        long sinceMs = log.image().timestampMs() + HOUR_MS;
        log.later(2 * HOUR_MS).fence("no heartbeat", 1);
        long fenced = log.last();
        excerpt(sinceMs, MetadataExcerpt.MOST_BYTES);

        tellsTheSame("show", "--at", fenced - 1);
        tellsTheSame("show", "--at", fenced);
        assertThat(Tool.run("why", "--entries", "--bundle", bundle).out())
                .contains("broker 1 lost", "earlier-0")
                .doesNotContain("created");
    }

    @Test
    void periodWithoutEntriesHasTheLastState() throws IOException {
        excerpt(log.image().timestampMs() + HOUR_MS, MetadataExcerpt.MOST_BYTES);
        tellsTheSame("show");
    }

    @Test
    void limitCostsTheOldestEntries() throws IOException {
        for (int i = 0; i < 100; i++) {
            log.createTopic("topic-" + i, List.of(List.of(1, 2, 3)));
        }
        excerpt(0, 2_000);
        tellsTheSame("show");
        assertThat(Tool.run("dump", "--bundle", bundle).out())
                .contains("topic-99")
                .doesNotContain("topic-50");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void noSecretIsCopiedFromEntriesOrFromTheState(boolean onlyState) throws IOException {
        byte[] secret = "s3cr".repeat(8).getBytes(ISO_8859_1);
        TopicId orders = log.image().topic("orders").id();
        long nowMs = log.image().timestampMs();
        log.append(new MetadataEntry(
                log.image().tip(),
                nowMs,
                new MetadataEntry.Cause("AlterConfigs", -1, -1, "", ""),
                List.of(
                        new MetadataRecord.ClusterSecretSet(new Secret(secret)),
                        new MetadataRecord.UserScramCredentialSet(
                                new ScramUser("ann", ScramUser.SHA_256), new ScramKeys(secret, secret, secret, 4096)),
                        new MetadataRecord.ConfigSet(ConfigResource.CLUSTER_DEFAULT, "plug.in.login", "s3cr"),
                        new MetadataRecord.ConfigSet(ConfigResource.topic("orders"), "plug.in.password", "s3cr"),
                        new MetadataRecord.ConfigSet(ConfigResource.topic("orders"), "retention.ms", "7777"),
                        new MetadataRecord.TopicHidden(orders, nowMs, "", nowMs + HOUR_MS),
                        new MetadataRecord.OffsetsSaved(
                                orders, List.of(new SavedOffset("billing", 0, 5, 0, "s3cr", nowMs)))),
                new QuorumReply.Rows(
                        List.of(new QuorumReply.Rows.Row(ErrorCode.INVALID_CONFIG, "s3cr is no number")))));

        assertThat(new String(excerpt(onlyState ? nowMs + 1 : 0, MetadataExcerpt.MOST_BYTES), ISO_8859_1))
                .contains("ann", "plug.in.login", "7777", "billing")
                .doesNotContain("s3cr");
        assertThat(Tool.run("show", "--bundle", bundle).out()).contains("plug.in.login=[hidden]");
        Tool export = Tool.run("export", "--bundle", bundle, folder.resolve("image"));
        assertThat(export.err()).contains("lacks the keys of the users");
        assertThat(folder.resolve("image")).doesNotExist();
    }

    @Test
    void damagedBundleIsNamed() throws IOException {
        byte[] whole = excerpt(0, MetadataExcerpt.MOST_BYTES);
        Path file = Files.write(bundle.resolve(BundleSource.FILE), Arrays.copyOf(whole, whole.length - 3));
        assertThat(Tool.run("why", "--bundle", bundle).err()).contains("is damaged");
        assertThat(Tool.run("why", "--bundle", file).err()).contains("is no whole archive");
    }
}
