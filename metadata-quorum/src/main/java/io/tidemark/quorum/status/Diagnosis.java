package io.tidemark.quorum.status;

import io.tidemark.model.metadata.Absences;
import io.tidemark.model.metadata.BrokerDisks;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.Departure;
import io.tidemark.model.metadata.DiskProblems;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.node.NodeFacts;
import io.tidemark.quorum.status.ClusterStatus.Partition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Describes the problems of partitions, brokers, disks and settings that follow from one image, as sentences for the
 * health check and the console. The caller passes the topics that its reader may see.
 */
public final class Diagnosis {
    public static final String NO_CONTROLLER =
            "there is no active controller, so no partition can get a new leader, and no topic can change";

    /**
     * @param severe true if requests of clients fail
     * @param topic and {@code partition}: one of the partitions that the sentence is about, or null; {@code broker} likewise
     */
    public record Line(String text, boolean severe, String topic, Integer partition, Integer broker) {
        public static Line of(String text, boolean severe, Integer broker) {
            return new Line(text, severe, null, null, broker);
        }

        static Line about(Partition example, String text, boolean severe) {
            return new Line(text, severe, example.topic(), example.state().id().partition(), null);
        }
    }

    private final ClusterImage image;
    private final Absences absences;
    private final List<TopicState> topics;
    private final List<Partition> partitions = new ArrayList<>();

    /** @param topics of the image, in the order in which they serve as examples */
    public Diagnosis(ClusterImage image, Absences absences, List<TopicState> topics) {
        this.image = image;
        this.absences = absences;
        this.topics = topics;
        topics.forEach(topic ->
                topic.partitions().forEach(state -> partitions.add(new Partition(topic.name(), state))));
    }

    /** Returns the state of a broker in a word. Either argument may be null. */
    public static String state(BrokerState broker, Departure departure) {
        if (broker == null || broker.active()) {
            return broker == null ? "removed" : "ready";
        } else if (departure == null) {
            return broker.fenced() ? "fenced" : "stopping";
        }
        return switch (departure.how()) {
            case SHUTTING_DOWN -> "stopping";
            case STOPPED -> "stopped";
            case DIED -> "killed";
            case FENCED -> "fenced";
            case STARTED -> "starting";
        };
    }

    public List<Partition> partitions() {
        return partitions;
    }

    /** Returns the problems of partitions, the worst first. */
    public List<Line> ofPartitions() {
        List<Partition> ailing = partitions.stream()
                .filter(one -> one.underReplicated() || one.underMinIsr())
                .toList();
        List<Line> lines = new ArrayList<>();
        ImpactGroup.of(ailing, absences)
                .forEach(group -> lines.add(Line.about(group.partitions().get(0), group.words(), true)));
        lines.addAll(RackStatus.waivers(partitions, absences));
        ailing.stream()
                .filter(one -> !one.underMinIsr())
                .findFirst()
                .ifPresent(example -> PartitionCounts.of(ailing, absences::isAbsent, Set.of())
                        .problems()
                        .forEach(found -> lines.add(Line.about(example, found.text(), false))));
        return lines;
    }

    public List<Line> ofBrokers() {
        return image.brokers().keySet().stream()
                .sorted()
                .filter(absences::isAbsent)
                .map(id -> Line.of("broker " + id + " " + absences.state(id), false, id))
                .toList();
    }

    /** Names the paths of offline disks, but no topic. */
    public List<Line> ofDisks() {
        return image.disks().all().stream()
                .map(BrokerDisks::brokerId)
                .flatMap(id -> new DiskProblems(image, id)
                        .ofDisks().stream().map(text -> Line.of("broker " + id + ": " + text, false, id)))
                .toList();
    }

    /** @param readable accepts the resources whose settings the reader may see */
    public List<Line> ofSettings(Predicate<ConfigResource> readable) {
        Stream<Line> ofMinIsr = topics.stream()
                .flatMap(topic -> ClusterStatus.minIsrWarning(image, topic)
                        .filter(text -> readable.test(ConfigResource.topic(topic.name())))
                        .map(text -> new Line(text, false, topic.name(), null, null))
                        .stream());
        List<String> ofFiles = readable.test(ConfigResource.CLUSTER_DEFAULT) ? UnheededFiles.of(image) : List.of();
        Stream<Line> idle = Stream.concat(IdleSettings.warnings(image, readable).stream(), ofFiles.stream())
                .map(text -> new Line(text, false, null, null, null));
        return Stream.concat(ofMinIsr, idle).toList();
    }

    /** Returns what keeps the topics with {@code min.insync.racks} from surviving a rack. */
    public List<Line> ofRacks(Collection<Integer> controllers) {
        return RackStatus.warnings(image, topics, controllers).stream()
                .map(text -> Line.of(text, false, null))
                .toList();
    }

    /** Describes the reassignments in progress. */
    public List<Line> moves(Map<Integer, NodeFacts> facts) {
        return Move.of(image, partitions, facts).stream()
                .map(move -> Line.about(move.partition(), move.words(), false))
                .toList();
    }
}
