package io.tidemark.broker.api.admin;

import io.tidemark.broker.api.ApiHandler;
import io.tidemark.broker.coordinator.group.GroupConfigs;
import io.tidemark.broker.net.Call;
import io.tidemark.config.Key;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigResource.Type;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsSynonym;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.DescribeConfigsResponse;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigType;
import org.apache.kafka.server.metrics.ClientMetricsConfigs;

/**
 * Handles DescribeConfigs: returns the effective values of topics and groups, and those of this broker or of the
 * cluster-wide default.
 */
final class DescribeConfigsHandler implements ApiHandler {
    /** Enough for all keys of 10,000 topics. A few bytes of a request ask for many values, which could fill the heap. */
    private static final int MOST_VALUES = 400_000;

    private final Supplier<ClusterImage> image;
    private final int brokerId;
    private final BrokerConfigs brokerConfigs;
    private final TopicConfigs topicConfigs;
    private final GroupConfigs groups;

    DescribeConfigsHandler(
            Supplier<ClusterImage> image,
            int brokerId,
            BrokerConfigs brokerConfigs,
            TopicConfigs topicConfigs,
            GroupConfigs groups) {
        this.image = image;
        this.brokerId = brokerId;
        this.brokerConfigs = brokerConfigs;
        this.topicConfigs = topicConfigs;
        this.groups = groups;
    }

    @Override
    public void handle(Call call) {
        DescribeConfigsRequestData request = ((DescribeConfigsRequest) call.body()).data();
        ClusterImage now = image.get();
        DescribeConfigsResponseData response = new DescribeConfigsResponseData();
        int values = 0;
        for (DescribeConfigsResource resource : request.resources()) {
            Errors refusal = ConfigAccess.refusal(
                    call.rights(), AclOperation.DESCRIBE_CONFIGS, resource.resourceType(), resource.resourceName());
            DescribeConfigsResult result;
            if (refusal != Errors.NONE) {
                result = failed(refusal, refusal.message());
            } else if (values >= MOST_VALUES) {
                result = failed(Errors.INVALID_REQUEST, "the response is full; describe fewer resources at a time");
            } else {
                result = describe(resource, request, now);
                values += result.configs().size();
            }
            response.results()
                    .add(result.setResourceType(resource.resourceType()).setResourceName(resource.resourceName()));
        }
        call.respond(new DescribeConfigsResponse(response));
    }

    private DescribeConfigsResult describe(
            DescribeConfigsResource resource, DescribeConfigsRequestData request, ClusterImage now) {
        return switch (Type.forId(resource.resourceType())) {
            case TOPIC -> topic(resource, request, now);
            case BROKER -> broker(resource, request, now);
            case BROKER_LOGGER -> loggers(resource);
            case GROUP -> group(resource, request, now);
            case CLIENT_METRICS -> subscription(resource, request, now);
            default -> failed(Errors.INVALID_REQUEST, "resources of this type have no configuration");
        };
    }

    private DescribeConfigsResult topic(
            DescribeConfigsResource resource, DescribeConfigsRequestData request, ClusterImage now) {
        String name = resource.resourceName();
        if (!Topic.isValid(name)) {
            return failed(Errors.INVALID_TOPIC_EXCEPTION, "invalid topic name");
        }
        if (now.topic(name) == null) {
            return failed(Errors.UNKNOWN_TOPIC_OR_PARTITION, "the topic does not exist");
        }
        List<DescribeConfigsResourceResult> entries = new ArrayList<>();
        int replicas = now.topic(name).partition(0).targetReplicas();
        for (TopicConfigs.Value value :
                topicConfigs.effective(now.configs(ConfigResource.topic(name)), replicas, now)) {
            if (asked(resource, value.key())) {
                entries.add(entry(
                                value.key(),
                                value.origins(),
                                ConfigType.valueOf(value.type().name()),
                                ConfigAccess.namesSecret(value.key()),
                                request)
                        .setDocumentation(request.includeDocumentation() ? value.documentation() : null));
            }
        }
        return new DescribeConfigsResult().setConfigs(entries);
    }

    private DescribeConfigsResult group(
            DescribeConfigsResource resource, DescribeConfigsRequestData request, ClusterImage now) {
        String name = resource.resourceName();
        if (name.isEmpty()) {
            return failed(Errors.INVALID_REQUEST, "Group name must not be empty");
        }
        Map<String, String> own = now.configs(new ConfigResource(ConfigResource.Type.GROUP, name));
        List<DescribeConfigsResourceResult> entries = new ArrayList<>();
        for (GroupConfigs.Key key : groups.keys(name)) {
            if (asked(resource, key.name())) {
                List<TopicConfigs.Origin> origins = new ArrayList<>();
                if (own.containsKey(key.name())) {
                    origins.add(new TopicConfigs.Origin(key.name(), own.get(key.name()), ConfigSource.GROUP_CONFIG));
                }
                origins.addAll(brokerConfigs.setByRequests(key.brokerKey(), now));
                if (key.brokers() != null) {
                    origins.add(
                            new TopicConfigs.Origin(key.brokerKey(), key.brokers(), ConfigSource.STATIC_BROKER_CONFIG));
                }
                origins.add(new TopicConfigs.Origin(key.brokerKey(), key.standard(), ConfigSource.DEFAULT_CONFIG));
                if (origins.get(0).value() == null) {
                    // Tools copy all settings of a group, and could not write this one back.
                    continue;
                }
                entries.add(entry(
                                key.name(),
                                origins,
                                ConfigType.valueOf(key.type().name()),
                                ConfigAccess.namesSecret(key.name()),
                                request)
                        .setDocumentation(request.includeDocumentation() ? key.documentation() : null));
            }
        }
        return new DescribeConfigsResult().setConfigs(entries);
    }

    private static DescribeConfigsResult subscription(
            DescribeConfigsResource resource, DescribeConfigsRequestData request, ClusterImage now) {
        if (resource.resourceName().isEmpty()) {
            return failed(Errors.INVALID_REQUEST, "a subscription needs a name");
        }
        Map<String, String> own = now.configs(Subscriptions.resource(resource.resourceName()));
        DescribeConfigsResult result = new DescribeConfigsResult();
        ClientMetricsConfigs.configDef().configKeys().forEach((name, key) -> {
            TopicConfigs.Origin origin = own.containsKey(name)
                    ? new TopicConfigs.Origin(name, own.get(name), ConfigSource.CLIENT_METRICS_CONFIG)
                    : new TopicConfigs.Origin(
                            name, ConfigDef.convertToString(key.defaultValue, key.type), ConfigSource.DEFAULT_CONFIG);
            if (asked(resource, name)) {
                result.configs()
                        .add(entry(name, List.of(origin), ConfigType.valueOf(key.type.name()), false, request)
                                .setDocumentation(request.includeDocumentation() ? key.documentation : null));
            }
        });
        return result;
    }

    private DescribeConfigsResult broker(
            DescribeConfigsResource resource, DescribeConfigsRequestData request, ClusterImage now) {
        boolean clusterDefault = resource.resourceName().isEmpty();
        if (!clusterDefault && !resource.resourceName().equals(Integer.toString(brokerId))) {
            return failed(
                    Errors.INVALID_REQUEST,
                    "broker " + brokerId + " cannot describe the configuration of " + resource.resourceName());
        }
        List<DescribeConfigsResourceResult> entries = new ArrayList<>();
        for (BrokerConfigs.Value value :
                clusterDefault ? brokerConfigs.ofAllBrokers(now) : brokerConfigs.ofThisBroker(now)) {
            if (asked(resource, value.name())) {
                Key key = value.key();
                ConfigType type = key == null
                        ? ConfigType.UNKNOWN
                        : ConfigType.valueOf(key.type().name());
                entries.add(entry(value.name(), value.origins(), type, value.hidden(), request)
                        .setReadOnly(value.readOnly())
                        .setDocumentation(request.includeDocumentation() && key != null ? key.documentation() : null));
            }
        }
        return new DescribeConfigsResult().setConfigs(entries);
    }

    private DescribeConfigsResult loggers(DescribeConfigsResource resource) {
        if (!resource.resourceName().equals(Integer.toString(brokerId))) {
            return failed(
                    Errors.INVALID_REQUEST,
                    "broker " + brokerId + " cannot describe the loggers of " + resource.resourceName());
        }
        DescribeConfigsResult result = new DescribeConfigsResult();
        LogLevels.all().forEach((name, level) -> {
            if (asked(resource, name)) {
                result.configs()
                        .add(new DescribeConfigsResourceResult()
                                .setName(name)
                                .setValue(level)
                                .setConfigSource(ConfigSource.DYNAMIC_BROKER_LOGGER_CONFIG.id()));
            }
        });
        return result;
    }

    private static boolean asked(DescribeConfigsResource resource, String key) {
        List<String> keys = resource.configurationKeys();
        return keys == null || keys.isEmpty() || keys.contains(key);
    }

    /** @param origins the effective value first; empty if the key has no value, which is reported as its default */
    private static DescribeConfigsResourceResult entry(
            String key,
            List<TopicConfigs.Origin> origins,
            ConfigType type,
            boolean sensitive,
            DescribeConfigsRequestData request) {
        DescribeConfigsResourceResult entry = new DescribeConfigsResourceResult()
                .setName(key)
                .setValue(sensitive || origins.isEmpty() ? null : origins.get(0).value())
                .setConfigSource((origins.isEmpty()
                                ? ConfigSource.DEFAULT_CONFIG
                                : origins.get(0).source())
                        .id())
                .setConfigType(type.id())
                .setIsSensitive(sensitive);
        if (request.includeSynonyms()) {
            for (TopicConfigs.Origin origin : origins) {
                entry.synonyms()
                        .add(new DescribeConfigsSynonym()
                                .setName(origin.key())
                                .setValue(sensitive ? null : origin.value())
                                .setSource(origin.source().id()));
            }
        }
        return entry;
    }

    private static DescribeConfigsResult failed(Errors error, String message) {
        return new DescribeConfigsResult().setErrorCode(error.code()).setErrorMessage(message);
    }
}
