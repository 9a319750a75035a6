package io.tidemark.quorum.status;

import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.HeapLimit;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.node.FindingKind;
import io.tidemark.node.HealthFinding;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Finds the warnings about settings and limits that follow from the metadata alone. {@code health} prints them, and the
 * active controller counts them for the alerts.
 */
public final class ImageWarnings {
    private ImageWarnings() {}

    /** @param controllers the members of the quorum */
    public static List<HealthFinding> of(ClusterImage image, Collection<Integer> controllers) {
        return Stream.of(
                        FindingKind.MIN_ISR_TOO_HIGH.ofEach(ofMinIsr(image)),
                        FindingKind.RACKS_AT_RISK.ofEach(
                                RackStatus.warnings(image, image.topics().values(), controllers)),
                        FindingKind.SETTING_WITHOUT_EFFECT.ofEach(IdleSettings.warnings(image, any -> true)),
                        FindingKind.FILES_DISAGREE.ofEach(UnheededFiles.of(image)),
                        FindingKind.LIMIT_NEAR.ofEach(HeapLimit.warnings(image)))
                .flatMap(List::stream)
                .toList();
    }

    /** As on Kafka, a topic may ask for more replicas in sync than it has, and then gets what it has (B3). */
    private static List<String> ofMinIsr(ClusterImage image) {
        return image.topics().values().stream()
                .sorted(Comparator.comparing(TopicState::name))
                .flatMap(topic -> ClusterStatus.minIsrWarning(image, topic).stream())
                .toList();
    }
}
