package io.tidemark.console.api;

import com.google.common.base.Strings;
import io.tidemark.common.defaults.RecordLoss;
import io.tidemark.config.TopicKeys;
import io.tidemark.console.cluster.KafkaCalls;
import io.tidemark.console.cluster.User;
import io.tidemark.console.http.Refusal;
import io.tidemark.console.http.Request;
import io.tidemark.model.metadata.BrokerKeys;
import io.tidemark.model.metadata.Protection;
import io.tidemark.node.Amounts;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.DescribeConfigsResponse;
import org.apache.kafka.common.requests.IncrementalAlterConfigsRequest;

/**
 * Serves the API paths that end in {@code settings}: describes the configuration of a topic or a broker, and changes
 * that of a topic. A change that can lose records needs confirmation ({@link RecordLoss}).
 */
record SettingsApi(KafkaCalls kafka) {
    /**
     * @param source "topic", "broker", "cluster", "file" or "default"
     * @param risky true if a change of this topic's setting can lose records, and may need {@code confirm}
     * @param noEffect the reason why the setting has no effect; null if it has one
     */
    record Setting(
            String name, String value, boolean secret, String source, String about, boolean risky, String noEffect) {}

    /** A value of null returns the setting to its default. */
    record Change(String name, String value, String confirm) {}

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
        List<DescribeConfigsResourceResult> rows = read(user, request.path().get(1), broker, type);
        Map<String, String> now = values(rows);
        Stream<Setting> settings = rows.stream()
                .map(row -> new Setting(
                        row.name(),
                        row.value(),
                        row.isSensitive(),
                        source(row.configSource()),
                        row.documentation(),
                        type == ConfigResource.Type.TOPIC && RecordLoss.isPossible(row.name(), null, now),
                        noEffect(row)))
                .sorted(Comparator.comparing((Setting one) -> one.source().equals("default"))
                        .thenComparing(one -> one.noEffect() != null)
                        .thenComparing(one -> !RecordLoss.RETENTION.contains(one.name()))
                        .thenComparing(Setting::name));
        if (type == ConfigResource.Type.TOPIC
                && rows.stream().noneMatch(row -> row.name().equals(Protection.KEY))) {
            // Kafka's tools see this key only where it is set.
            settings = Stream.concat(
                    Stream.of(new Setting(
                            Protection.KEY,
                            "false",
                            false,
                            "default",
                            TopicKeys.documentation(Protection.KEY),
                            false,
                            null)),
                    settings);
        }
        return Rows.matching(request, settings, Setting::name);
    }

    /** Returns the settings that apply to the topic of the request's path; none if the user may not read them. */
    Map<String, String> current(User user, Request request) {
        try {
            return values(read(user, request.path().get(1), kafka.here(), ConfigResource.Type.TOPIC));
        } catch (Refusal e) {
            if (e.status() != 403) {
                throw e;
            }
            return Map.of();
        }
    }

    private static Map<String, String> values(List<DescribeConfigsResourceResult> rows) {
        Map<String, String> values = new HashMap<>(Map.of(Protection.KEY, "false"));
        rows.stream().filter(row -> row.value() != null).forEach(row -> values.put(row.name(), row.value()));
        return values;
    }

    List<DescribeConfigsResourceResult> read(User user, String resource, int broker, ConfigResource.Type type) {
        String name = TopicChanges.fitting(resource);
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
        return result.configs();
    }

    private static String noEffect(DescribeConfigsResourceResult row) {
        String about = Strings.nullToEmpty(row.documentation());
        if (about.startsWith(TopicKeys.NO_EFFECT)) {
            return about.substring(TopicKeys.NO_EFFECT.length());
        }
        boolean untyped = row.configType() == DescribeConfigsResponse.ConfigType.UNKNOWN.id();
        return untyped && BrokerKeys.unknown(row.name()) ? "no node knows the key." : null;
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
        Change typed = request.json(Change.class);
        if (typed.name() == null) {
            throw Refusal.badInput("the setting needs a name");
        }
        Change change = new Change(typed.name(), stored(typed.name(), typed.value()), typed.confirm());
        if (!topic.equals(change.confirm()) && RecordLoss.isPossible(change.name(), change.value(), Map.of())) {
            // A user who may not change the topic learns that first.
            user.needTopic(AclOperation.ALTER_CONFIGS, topic);
            if (RecordLoss.isPossible(change.name(), change.value(), current(user, request))) {
                Done.confirm(topic, change.confirm());
            }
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
                .forEach(row -> KafkaCalls.check(
                        "change the topic " + topic,
                        "the right AlterConfigs on it",
                        row.errorCode(),
                        row.errorMessage()));
        return new Done(topic + " has "
                + (change.value() == null ? "the default of " + change.name() : change.name() + "=" + change.value()));
    }

    /** Reads a time or a size with its unit. Throws a Refusal if it cannot. */
    static String stored(String key, String typed) {
        try {
            return Amounts.ofSetting(key, TopicChanges.fitting(typed));
        } catch (IllegalArgumentException e) {
            throw Refusal.badInput(e.getMessage());
        }
    }
}
