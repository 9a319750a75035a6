package io.tidemark.node;

import java.util.List;

/** One line of {@code tidemark cluster health}: a problem or a warning. Its kind leads to its alert. */
public record HealthFinding(FindingKind kind, String text) {
    public static List<String> texts(List<HealthFinding> findings) {
        return findings.stream().map(HealthFinding::text).toList();
    }
}
