package io.tidemark.quorum.core;

import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.AccessState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.HeapLimit;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.TopicState;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Refuses the records that would take a cluster past a {@link HeapLimit} (R7.140). Records that add nothing always pass,
 * so a cluster that is past a limit can still change and delete. Lives for one command.
 */
final class HeapRoom {
    /** @param broker -1 for a limit of the whole cluster */
    private record Account(HeapLimit limit, int broker) {}

    private final ClusterImage image;

    /** The limits, and the use with the records that have passed. Both are computed at their first need. */
    private final Map<Account, Long> most = new HashMap<>();

    private final Map<Account, Long> used = new HashMap<>();

    /** The names of the topics that the command creates. */
    private final Map<TopicId, String> created = new HashMap<>();

    HeapRoom(ClusterImage image) {
        this.image = image;
    }

    /** Refuses a decision as a whole unless its records fit. */
    static Decision checked(ClusterImage image, Decision decision) {
        Problem problem = new HeapRoom(image).admit(decision.records());
        return problem == null ? decision : Decision.refused(problem.error(), problem.message(), decision.cause());
    }

    /** Counts the records from that index on, and returns null. If they do not fit, removes them, and returns why. */
    Problem admit(List<MetadataRecord> records, int from) {
        List<MetadataRecord> added = records.subList(from, records.size());
        Problem problem = admit(added);
        if (problem != null) {
            added.clear();
        }
        return problem;
    }

    private Problem admit(List<MetadataRecord> records) {
        Map<Account, Long> growth = new LinkedHashMap<>();
        records.forEach(record -> count(record, growth));
        growth.keySet().removeIf(account -> most(account) == HeapLimit.NONE);
        for (Map.Entry<Account, Long> one : growth.entrySet()) {
            Account account = one.getKey();
            long after = used(account) + one.getValue();
            if (one.getValue() > 0 && after > most(account)) {
                return new Problem(
                        ErrorCode.POLICY_VIOLATION, account.limit.describe(image, account.broker, "would have", after));
            }
        }
        growth.forEach((account, more) -> used.merge(account, more, Long::sum));
        return null;
    }

    private long most(Account account) {
        return most.computeIfAbsent(account, first -> account.limit.most(image, account.broker));
    }

    private long used(Account account) {
        return used.computeIfAbsent(account, first -> account.limit.used(image, account.broker));
    }

    private void count(MetadataRecord record, Map<Account, Long> growth) {
        AccessState access = image.access();
        if (record instanceof MetadataRecord.TopicCreated topic) {
            created.put(topic.topicId(), topic.name());
            add(growth, HeapLimit.TOPICS, 1);
        } else if (record instanceof MetadataRecord.PartitionCreated partition) {
            add(growth, HeapLimit.PARTITIONS, 1);
            addReplicas(
                    growth, partition.state().id().topicId(), partition.state().replicas());
        } else if (record instanceof MetadataRecord.PartitionChanged change && change.replicas() != null) {
            List<Integer> present = image.partition(change.id()).replicas();
            addReplicas(growth, change.id().topicId(), PartitionChange.without(change.replicas(), present));
        } else if (record instanceof MetadataRecord.ConfigSet set) {
            String old = image.configs(set.resource()).get(set.key());
            add(
                    growth,
                    HeapLimit.SETTINGS,
                    HeapLimit.weight(set.resource(), set.key(), set.value())
                            - HeapLimit.weight(set.resource(), set.key(), old));
        } else if (record instanceof MetadataRecord.AclCreated acl) {
            add(growth, HeapLimit.ACLS, HeapLimit.weight(acl.acl()));
        } else if (record instanceof MetadataRecord.AclRemoved acl) {
            add(growth, HeapLimit.ACLS, -HeapLimit.weight(acl.acl()));
        } else if (record instanceof MetadataRecord.UserScramCredentialSet set) {
            add(
                    growth,
                    HeapLimit.CREDENTIALS,
                    HeapLimit.weight(set.user(), set.keys())
                            - HeapLimit.weight(set.user(), access.credentials().get(set.user())));
        } else if (record instanceof MetadataRecord.UserScramCredentialRemoved gone) {
            add(
                    growth,
                    HeapLimit.CREDENTIALS,
                    -HeapLimit.weight(gone.user(), access.credentials().get(gone.user())));
        } else if (record instanceof MetadataRecord.ClientQuotaSet set) {
            boolean had = access.quotas().getOrDefault(set.entity(), Map.of()).containsKey(set.key());
            add(
                    growth,
                    HeapLimit.QUOTAS,
                    HeapLimit.weight(set.entity()) * ((set.value() == null ? 0 : 1) - (had ? 1 : 0)));
        }
    }

    private void addReplicas(Map<Account, Long> growth, TopicId id, List<Integer> brokers) {
        TopicState topic = image.anyTopic(id);
        long weight = HeapLimit.weightOfReplica(topic == null ? created.get(id) : topic.name());
        brokers.forEach(broker -> growth.merge(new Account(HeapLimit.REPLICAS, broker), weight, Long::sum));
    }

    private static void add(Map<Account, Long> growth, HeapLimit limit, long more) {
        if (more != 0) {
            growth.merge(new Account(limit, -1), more, Long::sum);
        }
    }
}
