package io.tidemark.drill;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

/** Runs the tests of cluster.sh through the command tidemark. */
@Tag("long")
class ClusterEntranceTest extends ClusterScriptCases {
    @Override
    String entrance() {
        return Path.of("../scripts/tidemark").toAbsolutePath().normalize() + " cluster";
    }
}
