package io.tidemark.quorum.inspect;

import io.tidemark.model.codec.Json;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.DiskUse;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.model.metadata.PossibleLoss;
import io.tidemark.model.metadata.ReplicaDisk;
import io.tidemark.model.metadata.TierPointer;
import io.tidemark.quorum.status.ClusterStatus;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Formats a state, or a part of it, as JSON. */
final class StateJson {
    private StateJson() {}

    static String of(Locator.Located located, StateSelection selection) {
        ClusterImage image = located.image();
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("index", located.index());
        row.put("term", located.term());
        row.put("tip", image.tip());
        row.put("timestampMs", image.timestampMs());
        row.put("time", Instant.ofEpochMilli(image.timestampMs()).toString());
        if (located.outage() != null) {
            row.put(
                    "outage",
                    new TreeMap<>(Map.of(
                            "fromMs",
                            located.outage().fromMs(),
                            "toMs",
                            located.outage().toMs())));
        }
        row.put("historyId", String.format("%016x", image.historyId()));
        row.put("level", image.level());
        row.put("featureLevels", new TreeMap<>(image.featureLevels()));
        row.put("nextProducerId", image.nextProducerId());
        row.put("digest", String.format("%016x", image.digest()));
        row.put(
                "brokers",
                selection.brokers(image).stream()
                        .map(one -> withDisks(
                                broker(one),
                                DiskUse.of(image, one.id()).stream()
                                        .map(DiskUse::json)
                                        .toList()))
                        .toList());
        row.put(
                "partitions",
                selection.partitions(image).stream()
                        .map(one -> withDisks(
                                withPointer(
                                        partition(one),
                                        image.tier().pointer(one.state().id())),
                                ReplicaDisk.of(image, one.state()).stream()
                                        .map(ReplicaDisk::json)
                                        .toList()))
                        .toList());
        row.put("configs", selection.configs(image));
        List<AccessWords.Item> access = selection.access(image);
        row.put("acls", AccessWords.fields(access, "acl"));
        row.put("users", AccessWords.fields(access, "user"));
        row.put("quotas", AccessWords.fields(access, "quota"));
        if (!image.mirrors().isEmpty()) {
            row.put("mirrors", MirrorWords.all(image));
        }
        if (!image.tier().isEmpty()) {
            row.put("tier", TierFields.ofCluster(image));
        }
        List<Map<String, Object>> losses = selection.partitions(image).stream()
                .flatMap(one -> image.losses().of(one.state().id()).stream()
                        .map(notice -> PossibleLoss.of(one.topic(), notice).json()))
                .toList();
        if (!losses.isEmpty()) {
            row.put("possibleLosses", losses);
        }
        return Json.of(row);
    }

    private static Map<String, Object> withPointer(Map<String, Object> row, TierPointer pointer) {
        if (pointer.number() > 0) {
            row.put("pointer", TierFields.of(pointer));
        }
        return row;
    }

    private static Map<String, Object> withDisks(Map<String, Object> row, List<?> disks) {
        if (!disks.isEmpty()) {
            row.put("disks", disks);
        }
        return row;
    }

    static Map<String, Object> broker(BrokerState broker) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("id", broker.id());
        row.put("epoch", broker.epoch());
        row.put("fenced", broker.fenced());
        row.put("shuttingDown", broker.shuttingDown());
        row.put("incarnation", broker.incarnationId());
        row.put("directories", broker.directoryIds());
        row.put("rack", broker.rack());
        row.put(
                "endpoints",
                List.copyOf(Endpoint.listeners(broker.endpoints()).stream()
                        .map(RecordFields::of)
                        .toList()));
        row.put("bootEvidence", broker.bootEvidence());
        row.put("minLevel", broker.minLevel());
        row.put("maxLevel", broker.maxLevel());
        row.put("shutdownIndex", broker.shutdownIndex());
        return row;
    }

    static Map<String, Object> partition(ClusterStatus.Partition partition) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("topic", partition.topic());
        row.put("topicId", partition.state().id().topicId().toString());
        row.put("partition", partition.state().id().partition());
        row.putAll(RecordFields.of(partition.state()));
        return row;
    }
}
