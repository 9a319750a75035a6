package io.tidemark.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;

/**
 * Says which version of Tidemark a node runs, so that an operator can follow an upgrade. A node reports {@link #OWN} and
 * {@link #OWN_COMMIT} in its {@link NodeFacts}.
 */
public final class Versions {
    /** Classes that are not in a jar of the build have no number. */
    public static final String OWN =
            Objects.requireNonNullElse(Versions.class.getPackage().getImplementationVersion(), "development");

    /** Ends in "-dirty" if the sources had uncommitted changes. Null if they were built without git or without Maven. */
    static final String OWN_COMMIT = readCommit();

    private Versions() {}

    /** The build of broker-node writes this resource. */
    private static String readCommit() {
        try (InputStream stamp = Versions.class.getResourceAsStream("/io/tidemark/COMMIT")) {
            String commit = stamp == null ? "" : new String(stamp.readAllBytes(), UTF_8).strip();
            return commit.isEmpty() ? null : commit;
        } catch (IOException e) {
            // The node works without knowing its commit.
            return null;
        }
    }
}
