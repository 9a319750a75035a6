package io.tidemark.released;

import io.tidemark.model.metadata.MetadataLevel;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Takes the steps of {@link UpgradeTest} from the release 0.4, so that the cluster skips a version. */
@Tag("long")
class UpgradeFromFourthReleaseTest {
    @Test
    void loadedClusterIsUpgradedAndGoesBack(@TempDir Path data) throws Exception {
        UpgradeTest.upgradeAndGoBack(Release.FOURTH, "0.4.0", MetadataLevel.BACKUPS, data);
    }
}
