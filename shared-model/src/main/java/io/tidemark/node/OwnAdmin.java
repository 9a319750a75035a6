package io.tidemark.node;

import io.tidemark.model.metadata.Deletion;
import io.tidemark.model.metadata.OwnResource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Sends Tidemark's own commands for deleted topics, the balancer and disks through Kafka's admin client, as reads and
 * changes of the settings that {@link OwnResource} names.
 */
public record OwnAdmin(Admin admin) {
    /** This many code points fit the 32,767 bytes of a string of the protocol. */
    private static final int PIECE_LENGTH = 8_000;

    /** Returns JSON. */
    public KafkaFuture<String> describe(String resource) {
        ConfigResource own = new ConfigResource(ConfigResource.Type.TOPIC, resource);
        return admin.describeConfigs(List.of(own))
                .values()
                .get(own)
                .thenApply(pieces -> pieces.entries().stream()
                        .sorted(Comparator.comparing(ConfigEntry::name))
                        .map(ConfigEntry::value)
                        .collect(Collectors.joining()));
    }

    public KafkaFuture<Void> order(String resource, String verb, Object value) {
        int[] text = value.toString().codePoints().toArray();
        List<AlterConfigOp> pieces = new ArrayList<>();
        for (int from = 0; from == 0 || from < text.length; from += PIECE_LENGTH) {
            String piece = new String(text, from, Math.min(PIECE_LENGTH, text.length - from));
            pieces.add(new AlterConfigOp(
                    new ConfigEntry(OwnResource.pieceKey(verb, pieces.size()), piece), AlterConfigOp.OpType.SET));
        }
        return admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, resource), pieces))
                .all();
    }

    public KafkaFuture<Void> setForBroker(int broker, String key, Object value) {
        return editForBroker(broker, AlterConfigOp.OpType.SET, key, value);
    }

    public KafkaFuture<Void> editForBroker(int broker, AlterConfigOp.OpType operation, String key, Object value) {
        return edit(new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(broker)), operation, key, value);
    }

    public KafkaFuture<Void> setForCluster(String key, Object value) {
        return set(new ConfigResource(ConfigResource.Type.BROKER, ""), key, value);
    }

    /**
     * Makes the deletion of a tool's own topic erase it at once. Ends without an error also if the cluster refuses, as
     * one without undo does.
     */
    public CompletableFuture<Void> forgoUndo(String topic) {
        CompletableFuture<Void> answered = new CompletableFuture<>();
        set(new ConfigResource(ConfigResource.Type.TOPIC, topic), Deletion.RETENTION, 0)
                .whenComplete((nothing, refusal) -> answered.complete(null));
        return answered;
    }

    private KafkaFuture<Void> set(ConfigResource resource, String key, Object value) {
        return edit(resource, AlterConfigOp.OpType.SET, key, value);
    }

    private KafkaFuture<Void> edit(ConfigResource resource, AlterConfigOp.OpType operation, String key, Object value) {
        return admin.incrementalAlterConfigs(Map.of(
                        resource, List.of(new AlterConfigOp(new ConfigEntry(key, value.toString()), operation))))
                .all();
    }
}
