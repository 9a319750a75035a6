package io.tidemark.quorum.status;

import com.google.common.collect.Maps;
import io.tidemark.model.metadata.Absences;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.RackSettings;
import io.tidemark.model.metadata.RackText;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.quorum.status.ClusterStatus.Partition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Describes the waivers and the weak points of the topics that set {@code min.insync.racks}, for health and the console. */
public final class RackStatus {
    private RackStatus() {}

    /** Returns a line for each group of partitions that commit in the same racks, with the time of their first waiver. */
    static List<Diagnosis.Line> waivers(List<Partition> partitions, Absences absences) {
        Map<String, List<Partition>> groups = partitions.stream()
                .filter(one -> one.state().racks().waived())
                .collect(Collectors.groupingBy(one -> RackText.waiver(one.state()), TreeMap::new, Collectors.toList()));
        List<Diagnosis.Line> lines = new ArrayList<>();
        for (List<Partition> group : groups.values()) {
            PartitionState first = group.stream()
                    .map(Partition::state)
                    .min(Comparator.comparingLong(state -> state.racks().waivedMs()))
                    .orElseThrow();
            String text = RackText.waiver(first, absences) + " on " + PartitionNames.count(group)
                    + PartitionNames.examples(group) + ": " + RackText.risk(first);
            lines.add(Diagnosis.Line.about(group.get(0), text, false));
        }
        return lines;
    }

    /**
     * Returns what keeps these topics from surviving a rack, although they ask for it. To wait for a lost rack is a
     * choice, and gets no warning.
     *
     * @param controllers the members of the quorum
     */
    public static List<String> warnings(
            ClusterImage image, Collection<TopicState> topics, Collection<Integer> controllers) {
        List<TopicState> asking = topics.stream()
                .filter(topic -> RackSettings.min(image, topic.name()) > 1)
                .sorted(Comparator.comparing(TopicState::name))
                .toList();
        if (asking.isEmpty()) {
            return List.of();
        }
        List<String> warnings = new ArrayList<>(unmet(asking));
        List<TopicState> waiving = asking.stream()
                .filter(topic -> RackSettings.waiveMs(image, topic.name()) != RackSettings.NEVER)
                .filter(topic -> topic.partitions().stream()
                        .anyMatch(state -> state.racks().applies()))
                .toList();
        for (RackForecast.Row row : RackForecast.of(image, waiving, Maps.toMap(controllers, any -> true))
                .racks()) {
            row.risks().stream()
                    .filter(risk -> risk.lasting() && !risk.losesRecords())
                    .forEach(risk -> warnings.add("if the rack " + row.rack() + " is lost, " + risk.text()));
        }
        return warnings;
    }

    /** A topic may have fewer replicas than the value. A broker that was unregistered or has moved can leave too few racks too. */
    private static List<String> unmet(List<TopicState> topics) {
        List<Partition> narrow = new ArrayList<>();
        topics.forEach(topic -> topic.partitions().stream()
                .filter(state ->
                        state.racks().span(state.target()) < state.racks().configured())
                .forEach(state -> narrow.add(new Partition(topic.name(), state))));
        return narrow.isEmpty()
                ? List.of()
                : List.of("the replicas of " + PartitionNames.count(narrow) + PartitionNames.examples(narrow)
                        + " are in fewer racks than " + RackSettings.MIN
                        + " asks for; reassign them, check the brokers' broker.rack, or lower the value");
    }
}
