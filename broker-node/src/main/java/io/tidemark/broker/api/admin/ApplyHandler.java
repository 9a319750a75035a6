package io.tidemark.broker.api.admin;

import com.google.common.base.Preconditions;
import com.google.common.collect.Maps;
import io.tidemark.broker.api.OwnHandler;
import io.tidemark.broker.security.access.Rights;
import io.tidemark.model.metadata.ApplyOrder;
import io.tidemark.model.metadata.ApplyView;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.CopyState;
import io.tidemark.model.metadata.DefaultReplicas;
import io.tidemark.model.metadata.Deletion;
import io.tidemark.model.metadata.HeapLimit;
import io.tidemark.model.metadata.NodeHeap;
import io.tidemark.model.metadata.NodeValues;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.model.metadata.Ownership;
import io.tidemark.model.metadata.Ownership.Subject;
import io.tidemark.model.metadata.Protection;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.node.ScramSecrets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Serves the resource {@link OwnResource#APPLY} for {@code tidemark export}, {@code diff} and {@code apply}. A team needs rights
 * only for its own topics, so each row is checked by itself.
 *
 * @param uses asks all brokers for the rights that the connections of some principals have used
 */
public record ApplyHandler(
        Supplier<ClusterImage> images, BiFunction<Rights, List<String>, CompletionStage<ApplyView.Uses>> uses)
        implements OwnHandler {
    @Override
    public void authorize(Rights rights, AclOperation operation) {
        // The methods below check the rights for each part.
    }

    @Override
    public CompletionStage<?> describe(Rights rights, Map<String, String> parameters) {
        ClusterImage image = images.get();
        if (parameters.isEmpty()) {
            return CompletableFuture.completedFuture(view(rights, image));
        } else if (parameters.containsKey(ApplyView.PRINCIPAL + 0)) {
            OwnHandler.super.authorize(rights, AclOperation.DESCRIBE);
            return uses.apply(rights, List.copyOf(parameters.values()));
        }
        // A comparison can test guesses of a password, so it needs the right to replace that password.
        OwnHandler.super.authorize(rights, AclOperation.ALTER);
        return CompletableFuture.completedFuture(
                parameters.containsKey(ApplyView.SALTS) ? salts(image) : withOtherPassword(image, parameters));
    }

    private static List<ApplyView.Salt> salts(ClusterImage image) {
        return image.access().credentials().entrySet().stream()
                .map(one -> new ApplyView.Salt(
                        one.getKey().name(),
                        one.getKey().mechanism(),
                        Base64.getEncoder().encodeToString(one.getValue().salt()),
                        one.getValue().iterations()))
                .toList();
    }

    private static List<String> withOtherPassword(ClusterImage image, Map<String, String> parameters) {
        Map<String, String> proofs = new TreeMap<>();
        parameters.values().forEach(row -> {
            int last = row.lastIndexOf(':');
            proofs.put(row.substring(0, Math.max(0, last)), row.substring(last + 1));
        });
        return image.access().credentials().entrySet().stream()
                .filter(one -> {
                    String proof =
                            proofs.get(one.getKey().name() + ":" + one.getKey().mechanism());
                    return proof != null && !proof.equals(ScramSecrets.fingerprint(one.getValue()));
                })
                .map(one -> one.getKey().name())
                .toList();
    }

    private static ApplyView view(Rights rights, ClusterImage image) {
        Map<String, String> marks = Map.copyOf(
                Maps.filterKeys(image.configs(ConfigResource.OWNERS), key -> maySee(rights, Subject.of(key))));
        Map<String, Integer> growing = new TreeMap<>();
        Map<String, String> undeletable = new TreeMap<>();
        List<String> withoutDelete = new ArrayList<>();
        boolean deletes = !"false".equals(NodeValues.ofControllers(image).value("delete.topic.enable"));
        for (TopicState topic : image.topics().values()) {
            Subject subject = new Subject(Ownership.Kind.TOPIC, topic.name());
            topic.growsTo(image)
                    .filter(_ -> maySee(rights, subject))
                    .ifPresent(replicas -> growing.put(topic.name(), replicas));
            if (marks.containsKey(subject.key())) {
                if (!rights.has(AclOperation.DELETE, ResourceType.TOPIC, topic.name())
                        && !rights.hasOnCluster(AclOperation.DELETE)) {
                    withoutDelete.add(topic.name());
                }
                undeletable.compute(
                        topic.name(),
                        (_, _) -> deletes ? whyUndeletable(image, topic) : "delete.topic.enable is false");
            }
        }
        return new ApplyView(
                image.level(),
                DefaultReplicas.allowed(image, Integer.MAX_VALUE),
                marks,
                growing,
                undeletable,
                withoutDelete,
                List.copyOf(image.configs(ConfigResource.FROM_FILES).keySet()),
                rights.hasOnCluster(AclOperation.DESCRIBE) ? room(image) : Map.of(),
                rights.standing(),
                rights.seesEverything(image),
                rights.hasOnCluster(AclOperation.ALTER));
    }

    /** Returns null if the topic can be deleted, and then restored. */
    private static String whyUndeletable(ClusterImage image, TopicState topic) {
        String name = topic.name();
        if (Protection.covers(image, name)) {
            return Protection.refusal(name, "be deleted");
        } else if (topic.mode() != CopyState.Mode.WRITABLE) {
            return "it belongs to a mirror; see 'tidemark mirror status'";
        }
        return Long.parseLong(Objects.requireNonNullElse(image.topicConfig(name, Deletion.RETENTION), "0")
                                .strip())
                        > 0
                ? null
                : Deletion.RETENTION + " is 0, so nobody could undo that; raise it, or run 'tidemark topic delete'";
    }

    private static Map<HeapLimit, Long> room(ClusterImage image) {
        Map<HeapLimit, Long> room = new EnumMap<>(HeapLimit.class);
        List<NodeHeap> heaps = NodeHeap.all(image);
        for (HeapLimit limit : HeapLimit.values()) {
            for (NodeHeap heap : limit.judges(heaps)) {
                long used = image.heapUse().of(limit, heap.id());
                room.merge(limit, (long) Math.clamp(limit.most(heap) - used, 0, Integer.MAX_VALUE), Long::sum);
            }
        }
        return room;
    }

    private static boolean maySee(Rights rights, Subject subject) {
        return switch (subject.kind()) {
            case TOPIC -> rights.has(AclOperation.DESCRIBE, ResourceType.TOPIC, subject.name());
            case GROUP ->
                rights.has(AclOperation.DESCRIBE, ResourceType.GROUP, subject.name())
                        || rights.has(AclOperation.DESCRIBE_CONFIGS, ResourceType.GROUP, subject.name());
            case USER -> rights.hasOnCluster(AclOperation.DESCRIBE);
            case DEFAULT -> rights.hasOnCluster(AclOperation.DESCRIBE_CONFIGS);
        };
    }

    @Override
    public int longestOrder() {
        return ApplyOrder.MOST_ROWS * 1_000;
    }

    @Override
    public QuorumCommand order(Rights rights, String client, String verb, String value) {
        return JsonOrders.command(ApplyOrder.class, OwnResource.APPLY, verb, value, order -> {
            switch (order) {
                case ApplyOrder.Marks marks -> {
                    checkRows(marks.marks().size());
                    marks.marks().forEach(mark -> checkMayMark(rights, Subject.of(mark.key())));
                }
                case ApplyOrder.Replicas replicas -> {
                    checkRows(replicas.topics().size());
                    // Kafka asks for the same right before a reassignment.
                    OwnHandler.super.authorize(rights, AclOperation.ALTER);
                }
            }
            return new QuorumCommand.Apply(order, client);
        });
    }

    private static void checkRows(int rows) {
        Preconditions.checkArgument(
                rows > 0 && rows <= ApplyOrder.MOST_ROWS, "it needs 1 to %s rows", ApplyOrder.MOST_ROWS);
    }

    /** A mark can make a later apply delete its subject, so it needs a right that could do as much harm. */
    private static void checkMayMark(Rights rights, Subject subject) {
        boolean allowed = switch (subject.kind()) {
            case TOPIC -> rights.may(AclOperation.ALTER_CONFIGS, ResourceType.TOPIC, subject.name());
            case GROUP -> rights.may(AclOperation.ALTER_CONFIGS, ResourceType.GROUP, subject.name());
            case USER -> rights.mayOnCluster(AclOperation.ALTER);
            case DEFAULT -> rights.mayOnCluster(AclOperation.ALTER_CONFIGS);
        };
        if (!allowed) {
            throw Errors.CLUSTER_AUTHORIZATION_FAILED.exception(
                    "files can define the " + subject + " only with the right "
                            + switch (subject.kind()) {
                                case TOPIC, GROUP -> "AlterConfigs on it";
                                case USER -> "Alter on the cluster";
                                case DEFAULT -> "AlterConfigs on the cluster";
                            });
        }
    }
}
