package io.tidemark.tool.check.rules;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.common.check.Finding;
import io.tidemark.common.json.Mappers;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.DefaultReplicas;
import io.tidemark.model.metadata.LastBackup;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.node.check.DiskTimes;
import io.tidemark.node.check.LinkSpeed;
import io.tidemark.node.check.NodeProfile;
import io.tidemark.node.check.ProcessFacts;
import io.tidemark.node.check.Reach;
import io.tidemark.node.check.Volume;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * The survey of a cluster without any defect, into which a test plants one. Each of three machines has a broker N and a controller 100
 * + N, on disks of their own.
 */
final class SoundCluster {
    static final long NOW_MS = 1_800_000_000_000L;
    static final long GIB = 1L << 30;
    static final long DAY_MS = TimeUnit.DAYS.toMillis(1);

    /** Has everything but the metadata. */
    final Survey survey = Survey.empty(NOW_MS, new ArrayList<>(List.of(101, 102, 103)), ClusterImage.EMPTY);

    private final List<MetadataRecord> records = new ArrayList<>();

    SoundCluster() {
        records.add(new MetadataRecord.LevelFinalized(MetadataLevel.FEATURE, MetadataLevel.LATEST));
        setting(ConfigResource.CLUSTER_DEFAULT, ClusterImage.MIN_ISR_KEY, "2");
        for (int n = 1; n <= 3; n++) {
            Map<String, Integer> factors = new TreeMap<>();
            DefaultReplicas.KEYS_OF_INTERNAL.keySet().forEach(topic -> factors.put(topic, 3));
            NodeProfile.Broker broker = new NodeProfile.Broker(
                    "h" + n + ":9091", Map.of("CLIENTS", "h" + n + ":9092"), 100, true, 7 * DAY_MS, -1, factors, "");
            add(n, n, "sdb", broker, null);
            add(100 + n, n, "sda", null, new NodeProfile.Controller("h" + n + ":9093", 300, 2_500, 3, 2));
            survey.dataBytes().put(n, 10 * GIB);
            survey.speeds().put(n, new TreeMap<>(Map.of(n % 3 + 1, new LinkSpeed(100 << 20, ""))));
            survey.fromHere().put("h" + n + ":9092", new Reach("h" + n + ":9092", 0.3, ""));
            records.add(new MetadataRecord.BrokerRegistered(
                    n, n, "i" + n, List.of("d" + n), List.of(), "", "", 1, MetadataLevel.LATEST, false));
        }
        for (int id : survey.nodes().keySet()) {
            survey.reaches().put(id, new ArrayList<>());
            NetworkRules.peersOf(survey, id)
                    .forEach(peer -> survey.reaches().get(id).add(new Reach(peer.address(), 0.3, "")));
        }
        topic("orders", 1, 2, 3);
        survey.topicRates().put("orders", 100e3);
        backup(NOW_MS - 60_000, true);
    }

    private void add(int id, int machine, String device, NodeProfile.Broker broker, NodeProfile.Controller controller) {
        String path = "/" + device + "/data";
        ProcessFacts process = new ProcessFacts("m" + machine, "", 8, 16 * GIB, 2 * GIB, 2 * GIB, 0, 60, 100_000, 25);
        Volume disk = new Volume(
                path, broker == null, "ext4", List.of("rw"), "/dev/" + device, device, 500 * GIB, 400 * GIB, "");
        NodeProfile.Certificate certificate = new NodeProfile.Certificate("NODES", NOW_MS + 300 * DAY_MS, "");
        survey.nodes()
                .put(
                        id,
                        new NodeProfile(
                                id, false, "0.5.0", process, List.of(disk), List.of(certificate), broker, controller));
        survey.diskTimes().put(id, List.of(new DiskTimes(path, 1, 3, 300 << 20, 900 << 20, "")));
        survey.clocks().put(id, new Survey.Clock(machine, 2));
    }

    /** Changes one value of a node's profile. {@code pointer} is a JSON pointer such as {@code /process/cores}. */
    SoundCluster set(int id, String pointer, Object value) {
        ObjectMapper json = Mappers.strict();
        ObjectNode profile = json.valueToTree(survey.nodes().get(id));
        int last = pointer.lastIndexOf('/');
        ((ObjectNode) profile.at(pointer.substring(0, last))).set(pointer.substring(last + 1), json.valueToTree(value));
        survey.nodes().put(id, json.convertValue(profile, NodeProfile.class));
        return this;
    }

    void reach(int from, String address, double ms, String problem) {
        survey.reaches()
                .get(from)
                .replaceAll(old -> old.address().equals(address) ? new Reach(address, ms, problem) : old);
    }

    SoundCluster topic(String name, Integer... replicas) {
        TopicId id = new TopicId(1, records.size());
        records.add(new MetadataRecord.TopicCreated(name, id));
        records.add(new MetadataRecord.PartitionCreated(
                PartitionState.created(new PartitionId(id, 0), List.of(replicas), List.of(replicas), replicas[0])));
        return this;
    }

    SoundCluster setting(ConfigResource resource, String key, String value) {
        records.add(new MetadataRecord.ConfigSet(resource, key, value));
        return this;
    }

    void backup(long timeMs, boolean complete) {
        records.add(new MetadataRecord.BackupNoted(new LastBackup(timeMs, 300_000, complete, 0, 1, 1)));
    }

    void withoutBackup() {
        records.removeIf(MetadataRecord.BackupNoted.class::isInstance);
    }

    void beforeTheFirstStart() {
        records.clear();
        survey.dataBytes().clear();
    }

    List<Finding> findings() {
        MetadataEntry.Cause cause = new MetadataEntry.Cause("Test", -1, -1, "", "");
        ClusterImage image =
                ClusterImage.EMPTY.apply(9, new MetadataEntry(-1, NOW_MS, cause, records, new QuorumReply.Done()));
        return new Survey(
                        NOW_MS,
                        survey.controllerIds(),
                        image,
                        survey.nodes(),
                        survey.portless(),
                        survey.dataBytes(),
                        survey.topicRates(),
                        survey.diskTimes(),
                        survey.reaches(),
                        survey.speeds(),
                        survey.clocks(),
                        survey.fromHere())
                .findings();
    }
}
