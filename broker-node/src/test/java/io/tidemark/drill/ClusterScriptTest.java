package io.tidemark.drill;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

/** Runs the tests of cluster.sh with the script itself. */
@Tag("long")
class ClusterScriptTest extends ClusterScriptCases {
    @Override
    String entrance() {
        return Path.of("../scripts/cluster.sh").toAbsolutePath().normalize().toString();
    }
}
