package io.tidemark.common.store;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

/** Stores and backups work on S3Proxy, which lacks many features of S3. */
@Tag("long")
class S3ProxyTest extends S3Contract {
    @Override
    S3Server start(Path folder) throws Exception {
        return S3Server.s3Proxy(folder);
    }
}
