package io.tidemark.store;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

/** Stores and backups work on SeaweedFS. */
@Tag("long")
class SeaweedFsTest extends S3Contract {
    @Override
    S3Server start(Path folder) throws Exception {
        return S3Server.seaweedFs(folder);
    }
}
