package io.tidemark.console.api;

import io.tidemark.config.TopicKeys;
import io.tidemark.console.cluster.KafkaCalls;
import io.tidemark.console.cluster.User;
import io.tidemark.console.http.Refusal;
import io.tidemark.console.http.Request;
import io.tidemark.model.metadata.Protection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.DescribeConfigsResponse;
import org.apache.kafka.common.requests.IncrementalAlterConfigsRequest;

/** {@code settings} of a topic or a broker. */
record SettingsApi(KafkaCalls kafka) {
    /** @param source "topic", "broker", "cluster", "file" or "default" */
    record Setting(String name, String value, boolean secret, String source, String about) {}

    /** A value of null returns the setting to its default. */
    record Change(String name, String value, String confirm) {}

    /** A change of these can delete records at once. They are also the ones that users look for most. */
    private static final Set<String> DESTRUCTIVE = Set.of("retention.ms", "retention.bytes", "cleanup.policy");

    Rows<Setting> ofTopic(User user, Request request) {
        user.needTopic(AclOperation.DESCRIBE_CONFIGS, request.path().get(1));
        return describe(user, request, kafka.here(), ConfigResource.Type.TOPIC);
    }

    Rows<Setting> ofBroker(User user, Request request) {
        user.needOnCluster(AclOperation.DESCRIBE_CONFIGS);
        return describe(
                user, request, (int) request.numberAt(1, "the broker", Integer.MAX_VALUE), ConfigResource.Type.BROKER);
    }

    private Rows<Setting> describe(User user, Request request, int broker, ConfigResource.Type type) {
        String name = TopicChanges.fitting(request.path().get(1));
        DescribeConfigsRequestData data = new DescribeConfigsRequestData()
                .setIncludeDocumentation(true)
                .setResources(List.of(new DescribeConfigsResource()
                        .setResourceType(type.id())
                        .setResourceName(name)
                        .setConfigurationKeys(null)));
        DescribeConfigsResponseData.DescribeConfigsResult result = kafka.read(
                        user,
                        broker,
                        new DescribeConfigsRequest.Builder(data).build(),
                        DescribeConfigsResponseData.class)
                .results()
                .get(0);
        KafkaCalls.check("read the settings of " + name, result.errorCode(), result.errorMessage());
        Stream<Setting> settings = result.configs().stream()
                .map(row -> new Setting(
                        row.name(), row.value(), row.isSensitive(), source(row.configSource()), row.documentation()))
                .sorted(Comparator.comparing((Setting one) -> one.source().equals("default"))
                        .thenComparing(one -> !DESTRUCTIVE.contains(one.name()))
                        .thenComparing(Setting::name));
        if (type == ConfigResource.Type.TOPIC
                && result.configs().stream().noneMatch(row -> row.name().equals(Protection.KEY))) {
            // Kafka's tools see this key only where it is set.
            settings = Stream.concat(
                    Stream.of(new Setting(
                            Protection.KEY, "false", false, "default", TopicKeys.documentation(Protection.KEY))),
                    settings);
        }
        return Rows.matching(request, settings, Setting::name);
    }

    private static String source(byte id) {
        return switch (DescribeConfigsResponse.ConfigSource.forId(id)) {
            case TOPIC_CONFIG -> "topic";
            case DYNAMIC_BROKER_CONFIG -> "broker";
            case DYNAMIC_DEFAULT_BROKER_CONFIG -> "cluster";
            case STATIC_BROKER_CONFIG -> "file";
            default -> "default";
        };
    }

    Done change(User user, Request request) {
        String topic = TopicChanges.fitting(request.path().get(1));
        Change change = request.json(Change.class);
        if (change.name() == null) {
            throw Refusal.badInput("the setting needs a name");
        } else if (DESTRUCTIVE.contains(change.name())) {
            Done.confirm(topic, change.confirm());
        }
        AlterConfigsResource resource = new AlterConfigsResource()
                .setResourceType(ConfigResource.Type.TOPIC.id())
                .setResourceName(topic);
        resource.configs()
                .add(new AlterableConfig()
                        .setName(TopicChanges.fitting(change.name()))
                        .setValue(TopicChanges.fitting(change.value()))
                        .setConfigOperation(
                                (change.value() == null ? AlterConfigOp.OpType.DELETE : AlterConfigOp.OpType.SET)
                                        .id()));
        IncrementalAlterConfigsRequestData data = new IncrementalAlterConfigsRequestData();
        data.resources().add(resource);
        kafka.change(
                        user,
                        kafka.here(),
                        new IncrementalAlterConfigsRequest.Builder(data).build(),
                        IncrementalAlterConfigsResponseData.class)
                .responses()
                .forEach(row -> KafkaCalls.check("change the topic " + topic, row.errorCode(), row.errorMessage()));
        return new Done(topic + " has "
                + (change.value() == null ? "the default of " + change.name() : change.name() + "=" + change.value()));
    }
}
