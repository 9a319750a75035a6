package io.tidemark.common.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.tool.backup.upkeep.LocalHost;
import io.tidemark.tool.backup.upkeep.WriterLock;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.BucketVersioningStatus;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsResponse;

/** Stores and backups work on SeaweedFS. */
@Tag("long")
class SeaweedFsTest extends S3Contract {
    @Override
    S3Server start(Path folder) throws Exception {
        return S3Server.seaweedFs(folder);
    }

    @Test
    void lockLeavesNoVersionAndMissingRulesAreNoticed() throws Exception {
        S3Settings settings = new S3Settings(server.environment());
        try (S3Client client = settings.client(settings.credentials(), StoreRetry.USUAL.silence());
                LocalHost host = new LocalHost()) {
            client.createBucket(bucket -> bucket.bucket("versioned"));
            client.putBucketVersioning(bucket -> bucket.bucket("versioned")
                    .versioningConfiguration(versioning -> versioning.status(BucketVersioningStatus.ENABLED)));
            try (Store versioned = server.open("s3://versioned/backups")) {
                assertThat(versioned.versioning().warning(versioned))
                        .get()
                        .asString()
                        .contains("grows without end");
                try (WriterLock lock = WriterLock.take(versioned, host, note -> {})) {
                    lock.confirm();
                }
            }
            ListObjectVersionsResponse left = client.listObjectVersions(bucket -> bucket.bucket("versioned"));
            assertThat(left.versions()).noneMatch(version -> version.key().endsWith(".lock"));
            assertThat(left.deleteMarkers()).isEmpty();
        }
    }
}
