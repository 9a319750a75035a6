package io.tidemark.broker.api.admin;

import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.QuorumCommand.ConfigEdit;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.server.metrics.ClientMetricsConfigs;

/** Checks and finds the subscriptions to clients' metrics (KIP-714), which are configurations in the metadata. */
final class Subscriptions {
    private Subscriptions() {}

    static ConfigResource resource(String name) {
        return new ConfigResource(ConfigResource.Type.CLIENT_METRICS, name);
    }

    /** Returns the values of each subscription, sorted by name. */
    static Map<String, Map<String, String>> in(ClusterImage image) {
        Map<String, Map<String, String>> all = new TreeMap<>();
        image.configs().forEach((resource, values) -> {
            if (resource.type() == ConfigResource.Type.CLIENT_METRICS) {
                all.put(resource.name(), Map.copyOf(values));
            }
        });
        return all;
    }

    /** Returns NONE if the edits may go to the controllers.  */
    static ApiError refusal(String name, List<ConfigEdit> edits) {
        try {
            ClientMetricsConfigs.validate(
                    name,
                    edits.stream()
                            .filter(edit -> edit.kind() != ConfigEdit.Kind.DELETE)
                            .collect(Collectors.toMap(ConfigEdit::key, ConfigEdit::value)));
            return ApiError.NONE;
        } catch (ApiException e) {
            return ApiError.fromThrowable(e);
        } catch (org.apache.kafka.common.config.ConfigException e) {
            return new ApiError(Errors.INVALID_CONFIG, e.getMessage());
        }
    }
}
