package io.tidemark.drill.bench;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaFilter;

/** The calls of Kafka's admin client that read, each for everything that a {@link Population} has made. */
final class AdminCalls {
    private AdminCalls() {}

    static Map<String, Function<Admin, Future<?>>> of(Population population, int size) {
        List<String> topics = Population.first(size, population::topic);
        List<String> groups = Population.first(size, population::group);
        List<TopicPartition> partitions = Lists.transform(topics, topic -> new TopicPartition(topic, 0));
        List<ConfigResource> settings =
                Lists.transform(topics, topic -> new ConfigResource(ConfigResource.Type.TOPIC, topic));
        Map<String, Function<Admin, Future<?>>> calls = new LinkedHashMap<>();
        calls.put("describeCluster", admin -> admin.describeCluster().nodes());
        calls.put("describeFeatures", admin -> admin.describeFeatures().featureMetadata());
        calls.put(
                "describeMetadataQuorum",
                admin -> admin.describeMetadataQuorum().quorumInfo());
        calls.put("listTopics", admin -> admin.listTopics().names());
        calls.put("describeTopics", admin -> admin.describeTopics(topics).allTopicNames());
        calls.put("listConfigResources", admin -> admin.listConfigResources().all());
        calls.put("describeConfigs", admin -> admin.describeConfigs(settings).all());
        calls.put(
                "listOffsets",
                admin -> admin.listOffsets(Maps.toMap(partitions, _ -> OffsetSpec.latest()))
                        .all());
        calls.put(
                "describeProducers",
                admin -> admin.describeProducers(partitions).all());
        calls.put(
                "describeLogDirs",
                admin -> admin.describeLogDirs(List.of(1, 2, 3)).allDescriptions());
        calls.put(
                "listPartitionReassignments",
                admin -> admin.listPartitionReassignments().reassignments());
        calls.put("listGroups", admin -> admin.listGroups().all());
        calls.put(
                "describeConsumerGroups",
                admin -> admin.describeConsumerGroups(groups).all());
        calls.put(
                "listConsumerGroupOffsets",
                admin -> admin.listConsumerGroupOffsets(Maps.toMap(groups, _ -> new ListConsumerGroupOffsetsSpec()))
                        .all());
        calls.put("listTransactions", admin -> admin.listTransactions().all());
        calls.put(
                "describeAcls",
                admin -> admin.describeAcls(AclBindingFilter.ANY).values());
        calls.put(
                "describeClientQuotas",
                admin -> admin.describeClientQuotas(ClientQuotaFilter.all()).entities());
        calls.put(
                "describeUserScramCredentials",
                admin -> admin.describeUserScramCredentials().all());
        return calls;
    }
}
