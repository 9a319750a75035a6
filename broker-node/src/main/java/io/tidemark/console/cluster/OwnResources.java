package io.tidemark.console.cluster;

import io.tidemark.common.json.Mappers;
import io.tidemark.model.metadata.OwnResource;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.IncrementalAlterConfigsRequest;

/**
 * Reads and controls the balancer and the restorable deleted topics in the name of a console user. Kafka has no
 * requests for these, so they travel as config requests for reserved names ({@link OwnResource}). Calls block, and
 * throw a Refusal on failure.
 */
public record OwnResources(KafkaCalls kafka) {
    public <T> T read(User user, String resource, Class<T> type, String deed) {
        DescribeConfigsRequestData data = new DescribeConfigsRequestData()
                .setResources(List.of(new DescribeConfigsResource()
                        .setResourceType(ConfigResource.Type.TOPIC.id())
                        .setResourceName(resource)));
        DescribeConfigsResult result = kafka.read(
                        user,
                        kafka.here(),
                        new DescribeConfigsRequest.Builder(data).build(),
                        DescribeConfigsResponseData.class)
                .results()
                .get(0);
        KafkaCalls.check(deed, right(resource, "Describe"), result.errorCode(), result.errorMessage());
        try {
            return Mappers.strict()
                    .readValue(
                            result.configs().stream()
                                    .map(DescribeConfigsResourceResult::value)
                                    .collect(Collectors.joining()),
                            type);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public void order(User user, String resource, String verb, String value, String deed) {
        AlterConfigsResource own = new AlterConfigsResource()
                .setResourceType(ConfigResource.Type.TOPIC.id())
                .setResourceName(resource);
        own.configs().add(new AlterableConfig().setName(verb).setValue(value));
        IncrementalAlterConfigsRequestData data = new IncrementalAlterConfigsRequestData();
        data.resources().add(own);
        kafka.change(
                        user,
                        kafka.here(),
                        new IncrementalAlterConfigsRequest.Builder(data).build(),
                        IncrementalAlterConfigsResponseData.class)
                .responses()
                .forEach(row -> KafkaCalls.check(deed, right(resource, "Alter"), row.errorCode(), row.errorMessage()));
    }

    private static String right(String resource, String onCluster) {
        return switch (resource) {
            case OwnResource.DELETED ->
                "the right Create on the topic, and more unless it has deleted that itself (docs/reference/access.md#deleted-topics)";
            case OwnResource.MIRROR ->
                "the right Describe on the cluster and on all topics, groups and transactional ids, or Alter on the cluster";
            default -> "the right " + onCluster + " on the cluster";
        };
    }
}
