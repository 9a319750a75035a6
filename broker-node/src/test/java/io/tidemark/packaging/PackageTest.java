package io.tidemark.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.TestSoftware;
import io.tidemark.common.store.S3Server;
import io.tidemark.server.ProcessCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The unpacked package does the main job by itself. Run it with {@code .ci/run --only PackageTest}, which builds the jars. */
@Tag("long")
class PackageTest {
    @Test
    void mainJobWorksInAFolderWithASpace(@TempDir Path folder) throws Exception {
        TestSoftware.require(TestSoftware.SHELLS);
        Path tarball = Packages.pack(folder.resolve("package.tar.gz"));
        assertThat(Files.size(tarball)).isLessThanOrEqualTo(100_000_000);
        Packages.test(
                folder,
                List.of(),
                "unpacked.sh",
                tarball,
                Files.write(folder.resolve("free.conf"), ProcessCluster.onFreePorts()));

        // The launcher finds the jars for S3, and the runtime has their modules.
        try (S3Server server = S3Server.s3Proxy(folder)) {
            Map<String, String> environment = server.environment();
            environment.put("TIDEMARK_CLASSPATH", "");
            List<String> list = List.of(folder.resolve("path/tidemark").toString(), "backup", "list", "s3://mistyped");
            assertThat(ProcessCluster.run(list, environment, folder, 120).output())
                    .contains("NoSuchBucket");
        }
    }
}
