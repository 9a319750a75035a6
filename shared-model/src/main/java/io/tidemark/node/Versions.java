package io.tidemark.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tidemark.model.metadata.BrokerState;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.Objects;

/**
 * Says which version of Tidemark a node runs, so that an operator can follow an upgrade. A node reports {@link #OWN} and
 * {@link #OWN_COMMIT} in its {@link NodeFacts}. The releases before 0.4 do not report their numbers, so {@code status} and
 * the console recognise them with {@link #of}.
 */
public final class Versions {
    /** Classes that are not in a jar of the build have no number. */
    public static final String OWN =
            Objects.requireNonNullElse(Versions.class.getPackage().getImplementationVersion(), "development");

    /** Ends in "-dirty" if the sources had uncommitted changes. Null if they were built without git or without Maven. */
    static final String OWN_COMMIT = readCommit();

    /** The version that 0.2 and 0.3 report. The release 0.1 reports no facts. */
    private static final String UNNUMBERED = "0.1.0-SNAPSHOT";

    /** The releases by the highest metadata level that they read. */
    private static final Map<Integer, String> BY_LEVEL = Map.of(1, "0.1", 3, "0.2", 4, "0.3");

    private Versions() {}

    /** True if these facts, which may be null, tell the node's version. */
    public static boolean isReported(NodeFacts facts) {
        return facts != null && !facts.version().equals(UNNUMBERED);
    }

    /**
     * Returns the version of a node, or null if nothing tells it.
     *
     * @param facts null if the node has reported none
     * @param level the highest metadata level that the node reads; 0 if unknown
     */
    public static String of(NodeFacts facts, int level) {
        if (facts == null) {
            return BY_LEVEL.get(level);
        }
        return isReported(facts) ? facts.version() : BY_LEVEL.getOrDefault(level, UNNUMBERED);
    }

    /** The registration of a fenced broker may stem from the version that it ran before its last start. */
    public static String of(NodeFacts facts, BrokerState broker) {
        return of(facts, broker.fenced() ? 0 : broker.maxLevel());
    }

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
