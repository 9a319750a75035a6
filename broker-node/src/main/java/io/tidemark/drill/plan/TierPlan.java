package io.tidemark.drill.plan;

import io.tidemark.common.yaml.YamlNode;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Gives the cluster of a drill a cold tier in an S3 server, and a further tiered topic as ballast.
 *
 * @param ballastRate the records a second that the ballast gets during the load, for one partition after the other
 */
public record TierPlan(int ballastPartitions, int ballastRate) {
    static TierPlan read(YamlNode node) {
        Map<String, YamlNode> fields = node.fields(Set.of("ballast-partitions", "ballast-rate"));
        YamlNode partitions = fields.get("ballast-partitions");
        YamlNode rate = fields.get("ballast-rate");
        return new TierPlan(
                partitions == null ? 1 : (int) partitions.number(1, 10_000),
                rate == null ? 0 : (int) rate.number(0, 10_000));
    }

    /** Returns why the steps of a drill do not fit its tier, or the lack of one; empty if they fit. */
    static Optional<String> problem(Drill drill) {
        if (drill.tier().isEmpty()) {
            return drill.steps().stream()
                    .filter(Step::isForTier)
                    .findFirst()
                    .map(step -> step.words() + " needs a tier");
        }
        if (drill.source().isPresent() || drill.cutsNetworks()) {
            return Optional.of("a drill with a tier has no source, and changes no cables");
        }
        return drill.steps().stream()
                                .filter(step -> step.action() == Action.READ_COLD)
                                .count()
                        > 1
                ? Optional.of("a drill can have only one read-cold")
                : Optional.empty();
    }
}
