package io.tidemark.console.api;

import com.google.common.base.Strings;
import com.google.common.primitives.Ints;
import io.tidemark.broker.health.QueueReport;
import io.tidemark.broker.health.lag.GroupLag;
import io.tidemark.console.cluster.Survey;
import io.tidemark.console.cluster.User;
import io.tidemark.console.http.Refusal;
import io.tidemark.console.http.Request;
import io.tidemark.model.metadata.TopicState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.ResourceType;

/** Serves {@code /api/v1/groups/G/queue}: the held records, deliveries and dead-letter topic of a share group. */
record QueueApi(Sources sources) {
    /**
     * @param letterTopic empty if the group has none; null, like {@code deliveryLimit}, unless the user may read the
     *     group's settings
     * @param deliveryLimit also null if the group has none
     * @param silent a sentence for each broker whose partitions are missing
     */
    record Detail(QueueReport records, String letterTopic, Integer deliveryLimit, List<String> silent) {}

    Detail one(User user, Request request) {
        GroupLag group =
                new GroupApi(sources).sample(user, request, false).groups().get(0);
        if (!group.type().equals("share")) {
            throw new Refusal(404, "the group " + group.id() + " is no share group");
        }
        // The leaders know the held records also while the coordinator cannot tell the group's topics.
        Stream<String> candidates = group.known()
                ? group.topics().stream().map(GroupLag.OfTopic::topic)
                : user.topicsOf(user.image()).stream().map(TopicState::name);
        Set<String> topics = candidates.filter(user::topic).collect(Collectors.toSet());
        Survey.Result<QueueReport> reports = sources.ask(
                sources.backend().reachable(), QueueReport.QUESTION, new QueueReport.Wanted(group.id(), topics));
        Map<String, String> settings = new HashMap<>();
        if (user.has(AclOperation.DESCRIBE_CONFIGS, ResourceType.GROUP, group.id())) {
            new SettingsApi(sources.kafka())
                    .read(user, group.id(), sources.kafka().here(), ConfigResource.Type.GROUP)
                    .forEach(row -> settings.put(row.name(), Strings.nullToEmpty(row.value())));
        }
        return new Detail(
                QueueReport.join(reports.answers().values()),
                settings.get("errors.deadletterqueue.topic.name"),
                Ints.tryParse(settings.getOrDefault("share.delivery.count.limit", "")),
                List.copyOf(reports.silent().values()));
    }
}
