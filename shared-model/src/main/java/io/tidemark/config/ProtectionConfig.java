package io.tidemark.config;

import io.tidemark.config.Protections.Gap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The protections that a node's file gives it, and those that its operator lets it lack (U4.14).
 *
 * @param waived the entries of {@link #WAIVE}; the names of listeners are in upper case
 */
public record ProtectionConfig(Protections has, List<String> waived) {
    public static final String WAIVE = "security.waive";

    private static final String ALL = "all";
    private static final Set<String> WORDS = Set.of(ALL, Protections.AUTHORIZER, Protections.CONTROLLERS);

    static ProtectionConfig read(ConfigReader reader, SecurityConfig security, List<Listener> listeners) {
        return new ProtectionConfig(
                Protections.of(security, listeners),
                DiskConfig.ENTRIES
                        .splitToStream(reader.text(WAIVE))
                        .map(entry -> WORDS.contains(entry) ? entry : entry.toUpperCase(Locale.ROOT))
                        .toList());
    }

    /**
     * Returns why the node must not start; empty if it has the expected protections, or may lack the missing ones.
     *
     * @param evidence a sentence that says why they are expected
     */
    public Optional<String> refusal(Protections expected, String evidence) {
        List<Gap> gaps = has.gapsTo(expected).stream()
                .filter(gap -> !waived.contains(ALL) && !waived.contains(gap.name()))
                .toList();
        if (gaps.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(Variables.explain(evidence + ", but this node would start without "
                + gaps.stream().map(Gap::text).collect(Collectors.joining(", and without "))
                + ". Give it its security settings. If it is meant to be that open, set " + WAIVE + "="
                + Stream.concat(waived.stream(), gaps.stream().map(Gap::name)).collect(Collectors.joining(","))
                + " (docs/reference/node-files.md#a-secured-node-stays-secured)"));
    }
}
