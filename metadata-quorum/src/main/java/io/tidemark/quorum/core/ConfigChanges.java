package io.tidemark.quorum.core;

import io.tidemark.config.DiskConfig;
import io.tidemark.model.metadata.BrokerDefaults;
import io.tidemark.model.metadata.BrokerKeys;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.MetadataEntry.Cause;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.MetadataRecord.ConfigSet;
import io.tidemark.model.metadata.QuorumCommand.AlterConfigs;
import io.tidemark.model.metadata.QuorumCommand.ConfigChange;
import io.tidemark.model.metadata.QuorumCommand.ConfigEdit;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.QuorumReply.Rows.Row;
import io.tidemark.model.metadata.RackSettings;
import io.tidemark.model.metadata.ThrottledReplicas;
import io.tidemark.model.metadata.Tiering;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Changes the dynamic configuration of topics, groups, brokers and the cluster's default (the resource with the empty
 * name). Each resource is changed as a whole or not at all.
 *
 * <p>Brokers accept their own keys ({@link BrokerKeys}) and the defaults for topics without a value of their own
 * ({@link BrokerDefaults}). Defaults that the quorum itself acts on can be set only for the cluster as a whole (R7.48).
 * Unknown keys of brokers are accepted, too, and have no effect. So are keys of Kafka that have no effect here, if a
 * running Kafka broker accepts them.
 *
 * <p>The fold derives what the change means for partitions (B3), with one exception: if unclean elections become
 * allowed, partitions without a leader get one at once (R7.35).
 */
final class ConfigChanges {
    /** Keys whose value is a list, each with the list that an unset key starts from. */
    private static final Map<String, String> LIST_KEYS = Map.of(
            DiskConfig.CORDONED,
            "",
            "match",
            "",
            "metrics",
            "",
            "cleanup.policy",
            BrokerDefaults.standard("cleanup.policy"),
            "log.cleanup.policy",
            BrokerDefaults.standard("cleanup.policy"),
            RackSettings.PREFERRED,
            "",
            "streams.rack.aware.assignment.tags",
            "",
            ThrottledReplicas.LEADER_KEY,
            "",
            ThrottledReplicas.FOLLOWER_KEY,
            "");

    /**
     * A replacement of all settings keeps these and those about racks if it omits them, because tools for Kafka do not
     * know them.
     */
    private static final Set<String> FOUNDED = FileSettings.ALWAYS_SET;

    private final ClusterImage image;
    private final List<MetadataRecord> records = new ArrayList<>();
    private final HeapRoom room;
    private boolean uncleanAllowed;

    private ConfigChanges(ClusterImage image) {
        this.image = image;
        this.room = new HeapRoom(image);
    }

    static Decision decide(ClusterImage image, AlterConfigs command, OutOfService outOfService) {
        return decide(image, command, outOfService, EntryBound.USUAL);
    }

    /**
     * If one entry has no room for all elections, the active controller continues with the rest ({@link
     * ElectionRemainder}).
     */
    static Decision decide(ClusterImage image, AlterConfigs command, OutOfService outOfService, EntryBound most) {
        ConfigChanges changes = new ConfigChanges(image);
        List<Row> rows = new ArrayList<>();
        Set<ConfigResource> seen = new HashSet<>();
        for (ConfigChange change : command.changes()) {
            Problem problem = seen.add(change.resource())
                    ? changes.change(change)
                    : new Problem(ErrorCode.INVALID_REQUEST, "the request names the resource twice");
            rows.add(problem == null ? Row.DONE : new Row(problem.error(), problem.message()));
        }
        Cause cause = Causes.client("AlterConfigs", command.client());
        QuorumReply reply = new QuorumReply.Rows(rows);
        if (command.validateOnly()) {
            return Decision.of(List.of(), reply, cause);
        }
        Decision configured = Decision.of(changes.records, reply, cause);
        return changes.uncleanAllowed ? changes.electing(configured, outOfService, most) : configured;
    }

    /** Adds the elections of leaderless partitions that the new configuration allows. */
    private Decision electing(Decision decision, OutOfService outOfService, EntryBound most) {
        ClusterImage configured = Decision.after(image, decision.records());
        PartitionMoves.Elections elections =
                PartitionMoves.electLeaderless(configured, outOfService, most.beside(records));
        List<MetadataRecord> all = new ArrayList<>(records);
        all.addAll(elections.changes());
        return Decision.of(all, decision.reply(), decision.cause()).owingElections(!elections.whole());
    }

    private Problem change(ConfigChange change) {
        ConfigResource resource = change.resource();
        Problem unknown = unknown(resource);
        if (unknown != null) {
            return unknown;
        }
        Map<String, String> before = image.configs(resource);
        boolean ofTopic = resource.type() == ConfigResource.Type.TOPIC;
        Map<String, String> after = new TreeMap<>(before);
        if (change.replace()) {
            Set<String> kept = ofTopic ? ProtectionRules.kept(before).keySet() : FOUNDED;
            after.keySet().removeIf(key -> !kept.contains(key) && !RackSettings.KEYS.contains(key));
        }
        Set<String> keys = new HashSet<>();
        boolean ofCluster = resource.equals(ConfigResource.CLUSTER_DEFAULT);
        for (ConfigEdit edit : change.edits()) {
            if (!keys.add(edit.key())) {
                return new Problem(ErrorCode.INVALID_REQUEST, "the request names " + edit.key() + " twice");
            }
            Problem problem = apply(edit, after);
            if (problem != null) {
                return problem;
            }
        }
        Set<String> written = new HashSet<>(keys);
        written.retainAll(after.keySet());
        if (ofTopic) {
            ProtectionRules.pin(image, before, after);
        } else if (ofCluster) {
            // Only the files can remove their values.
            image.configs(ConfigResource.FROM_FILES).forEach(after::putIfAbsent);
        }
        Problem problem = problem(resource, before, after, keys);
        if (problem == null) {
            keys.forEach(key -> after.computeIfPresent(key, (same, value) -> stored(resource, key, value)));
            problem = ofTopic ? ProtectionRules.problem(image, resource.name(), before, after) : null;
        }
        if (problem == null && ofTopic) {
            problem = MirroredTopicRules.problem(image, image.topic(resource.name()), before, after);
        }
        if (problem == null && ofTopic) {
            problem = TierRules.problem(image, resource.name(), before, after);
        }
        if (problem == null) {
            problem = RackChecks.ofChange(image, resource, before, after, records);
        }
        if (problem == null) {
            int first = records.size();
            if (ofCluster) {
                noteOrigins(written, before, after);
            }
            record(resource, before, after);
            if (ofTopic && written.contains(ClusterImage.MIN_ISR_KEY)) {
                MirroredTopicRules.minIsrSetByUser(image, image.topic(resource.name()))
                        .ifPresent(records::add);
            }
            if (ofTopic && Tiering.turnsOff(before, after)) {
                records.add(new MetadataRecord.TierEmptied(
                        image.topic(resource.name()).id()));
            }
            problem = room.admit(records, first);
        }
        return problem;
    }

    /**
     * Notes that the written defaults of the cluster come from a request now, also if their values stay (R7.132). A deleted one gets
     * the value of the files at once, because each change of a minimum in between would empty the ELRs.
     */
    private void noteOrigins(Set<String> written, Map<String, String> before, Map<String, String> after) {
        for (String key : FileSettings.KEYS) {
            boolean deleted = before.containsKey(key) && !after.containsKey(key);
            String ofFiles =
                    deleted && FileSettings.obstacle(image, key) == null ? FileSettings.ofFiles(image, key) : null;
            if (ofFiles != null) {
                after.put(key, ofFiles);
                records.add(new ConfigSet(ConfigResource.FROM_FILES, key, ofFiles));
            } else if (written.contains(key)
                    && image.configs(ConfigResource.FROM_FILES).containsKey(key)) {
                records.add(new ConfigSet(ConfigResource.FROM_FILES, key, null));
            }
            if ((deleted || written.contains(key))
                    && image.configs(ConfigResource.OF_UNKNOWN_ORIGIN).containsKey(key)) {
                records.add(new ConfigSet(ConfigResource.OF_UNKNOWN_ORIGIN, key, null));
            }
        }
    }

    private Problem unknown(ConfigResource resource) {
        if (resource.type() == ConfigResource.Type.FILE) {
            return new Problem(ErrorCode.INVALID_REQUEST, "a request cannot change the file of a node");
        }
        if (resource.type() == ConfigResource.Type.CLIENT_METRICS) {
            return null;
        }
        if (resource.type() == ConfigResource.Type.GROUP) {
            return resource.name().isEmpty()
                    ? new Problem(ErrorCode.INVALID_REQUEST, "Default group resources are not allowed.")
                    : null;
        }
        if (resource.type() == ConfigResource.Type.BROKER) {
            return resource.equals(ConfigResource.CLUSTER_DEFAULT) ? null : unknownBroker(resource.name());
        }
        if (resource.type() == ConfigResource.Type.TOPIC) {
            return image.topic(resource.name()) != null
                    ? null
                    : new Problem(
                            ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                            "The topic '" + resource.name() + "' does not exist.");
        }
        return null;
    }

    private Problem unknownBroker(String name) {
        Problem none = new Problem(ErrorCode.INVALID_REQUEST, "Node id must be an integer, but it is: " + name);
        int id;
        try {
            id = Integer.parseInt(name);
        } catch (NumberFormatException e) {
            return none;
        }
        if (!Integer.toString(id).equals(name)) {
            return none; // for example "01": no broker would use its values
        }
        return image.broker(id) != null
                ? null
                : new Problem(ErrorCode.BROKER_ID_NOT_REGISTERED, "No node with id " + id + " found.");
    }

    /** Applies one edit to {@code after}, which also holds the lists that are appended to or subtracted from. */
    private static Problem apply(ConfigEdit edit, Map<String, String> after) {
        switch (edit.kind()) {
            case SET -> after.put(edit.key(), edit.value().trim());
            case DELETE -> after.remove(edit.key());
            default -> {
                if (!LIST_KEYS.containsKey(edit.key())) {
                    return invalid("Can't " + edit.kind() + " to key " + edit.key() + " because its type is not LIST.");
                }
                Set<String> items = TopicConfigRules.items(after.getOrDefault(edit.key(), LIST_KEYS.get(edit.key())));
                if (edit.kind() == ConfigEdit.Kind.APPEND) {
                    items.addAll(TopicConfigRules.items(edit.value()));
                } else {
                    items.removeAll(TopicConfigRules.items(edit.value()));
                }
                after.put(edit.key(), String.join(",", items));
            }
        }
        return null;
    }

    /** Returns the spelling of a legal value that the fold and the brokers rely on. */
    private static String stored(ConfigResource resource, String key, String value) {
        String topicKey = switch (resource.type()) {
            case TOPIC -> key;
            case BROKER -> BrokerDefaults.topicKey(key);
            default -> null;
        };
        return topicKey == null ? value : TopicConfigRules.stored(topicKey, value);
    }

    /** @param keys named in the request; values that were set before are not checked again */
    private Problem problem(
            ConfigResource resource, Map<String, String> before, Map<String, String> after, Set<String> keys) {
        if (resource.type() == ConfigResource.Type.BROKER) {
            return brokerProblem(resource, before, after, keys);
        }
        Map<String, String> given = new TreeMap<>(after);
        given.keySet().retainAll(keys);
        String wrong = switch (resource.type()) {
            case GROUP -> GroupConfigRules.problem(given);
            // Brokers check subscriptions with Kafka's classes, and skip one that they cannot use.
            case CLIENT_METRICS -> null;
            default -> TopicConfigRules.problem(given);
        };
        if (wrong == null && resource.type() == ConfigResource.Type.TOPIC) {
            wrong = TopicConfigRules.conflict(after);
        }
        return wrong == null ? null : invalid(wrong);
    }

    private Problem brokerProblem(
            ConfigResource resource, Map<String, String> before, Map<String, String> after, Set<String> keys) {
        for (String key : new TreeSet<>(keys)) {
            // Deleting a key that is not set changes nothing and is always accepted: tools do that to clean up.
            if (!Objects.equals(before.get(key), after.get(key))) {
                String wrong = brokerKeyProblem(resource, key, after.get(key));
                if (wrong != null) {
                    return invalid(wrong);
                }
            }
        }
        String conflict = BrokerKeys.conflict(after);
        if (conflict != null) {
            return invalid(conflict);
        }
        return image.level() < MetadataLevel.NODE_FILES
                        && before.containsKey(ClusterImage.MIN_ISR_KEY)
                        && !after.containsKey(ClusterImage.MIN_ISR_KEY)
                ? invalid("Cluster-level min.insync.replicas cannot be removed while ELR is enabled.")
                : null;
    }

    /** @param value null if the key is deleted */
    private String brokerKeyProblem(ConfigResource resource, String key, String value) {
        if (BrokerKeys.contains(key)) {
            return value == null || BrokerKeys.legal(key, value) ? null : invalidValue(key, value);
        }
        String topicKey = BrokerDefaults.topicKey(key);
        if (topicKey == null) {
            return BrokerKeys.unknown(key) || BrokerKeys.withoutEffect(key)
                    ? null
                    : "Cannot update these configs dynamically: [" + key + "]";
        }
        if (BrokerKeys.forAllAlike(key) && !resource.equals(ConfigResource.CLUSTER_DEFAULT)) {
            return key + " cannot be altered for a single broker, only for topics and the cluster's default";
        }
        return value == null || TopicConfigRules.valueProblem(topicKey, value) == null
                ? null
                : invalidValue(key, value);
    }

    private static String invalidValue(String key, String value) {
        return "invalid value " + value + " for configuration " + key;
    }

    private void record(ConfigResource resource, Map<String, String> before, Map<String, String> after) {
        for (String key : differing(before, after)) {
            records.add(new ConfigSet(resource, key, after.get(key)));
            uncleanAllowed |= key.equals(RecoveryStrategy.UNCLEAN_KEY) || key.equals(RecoveryStrategy.KEY);
        }
    }

    /** Returns the keys that are set, changed or removed, in order. */
    static Set<String> differing(Map<String, String> before, Map<String, String> after) {
        Set<String> keys = new TreeSet<>(before.keySet());
        keys.addAll(after.keySet());
        keys.removeIf(key -> Objects.equals(before.get(key), after.get(key)));
        return keys;
    }

    private static Problem invalid(String message) {
        return new Problem(ErrorCode.INVALID_CONFIG, message);
    }
}
