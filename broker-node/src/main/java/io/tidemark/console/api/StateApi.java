package io.tidemark.console.api;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.collect.Ordering;
import com.google.common.hash.Hashing;
import io.tidemark.console.cluster.Past;
import io.tidemark.console.cluster.User;
import io.tidemark.console.http.Refusal;
import io.tidemark.console.http.Request;
import io.tidemark.model.metadata.Absences;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.quorum.inspect.EventSearch;
import io.tidemark.quorum.inspect.HistoryEvent;
import io.tidemark.quorum.inspect.HistoryWindow;
import io.tidemark.quorum.inspect.Outage;
import io.tidemark.quorum.status.ClusterStatus.Partition;
import io.tidemark.quorum.status.Diagnosis;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.internals.Topic;

/**
 * Serves {@code /api/v1/state?at=}: the brokers, leaders, ISRs and settings at a past time or index of the metadata
 * log, with the changes of the last event before it. The history page calls it as its slider moves.
 */
record StateApi(Past past) {
    private static final int COLUMNS = 120;
    private static final int MOST_SETTINGS = 200;

    /** @param before the placement before the event, if the event has changed it; else null */
    record Row(String topic, int partition, Placement placement, Placement before) {}

    /** @param name empty for the defaults of the cluster */
    record Setting(String type, String name, String key, String value, boolean changed) {}

    /**
     * @param event the last one up to this moment; null if there is none nearby
     * @param map one partition for each column of the picture: the worst of those for which the column stands
     * @param outage says that no controller was active at this moment, so that the state is an earlier one; else null
     */
    record State(
            long index,
            long timeMs,
            HistoryEvent event,
            List<Diagnosis.Line> problems,
            List<BrokerApi.Standing> brokers,
            Placement.Counts counts,
            List<Row> map,
            Rows<Row> partitions,
            Rows<Setting> settings,
            String outage) {}

    State at(User user, Request request) {
        EventSearch search = HistoryApi.search(user, request);
        return past.use(reading -> {
            HistoryWindow window = reading.window();
            long index = Math.min(
                    HistoryApi.index(reading, request), reading.source().committed());
            ClusterImage image = window.at(index);
            Optional<Long> timeMs = HistoryApi.time(request);
            if (image == null || image.timestampMs() > timeMs.orElse(Long.MAX_VALUE)) {
                throw new Refusal(
                        404,
                        reading.source().name() + " does not have the history at this moment;"
                                + " metadata.max.retention.ms says how long it is kept");
            }
            HistoryEvent event = Iterables.getFirst(
                    search.from(window, index, false, 1, () -> false).events(), null);
            ClusterImage before = event == null ? image : window.before(event.index());
            List<TopicState> topics = search.topic() == null
                    ? user.topicsOf(image)
                    : Stream.ofNullable(image.topic(search.topic())).toList();
            Absences absences = reading.outline().absences(image, request.zone());
            Diagnosis diagnosis = new Diagnosis(image, absences, topics);
            List<TopicState> hidden = search.topic() == null ? user.hiddenIn(image) : List.of();
            List<Diagnosis.Line> problems = new ArrayList<>(diagnosis.ofPartitions());
            Placement.Counts.of(hidden).ofHiddenTopics().ifPresent(problems::add);
            Optional<Outage> outage = timeMs.isPresent() ? window.outageAt(timeMs.get(), index) : Optional.empty();
            if (request.text("at", null) != null) {
                past.sliderMoved();
            }
            return new State(
                    index,
                    timeMs.orElse(image.timestampMs()),
                    event,
                    problems,
                    BrokerApi.standings(
                            image,
                            absences,
                            Lists.newArrayList(Iterables.concat(topics, hidden)),
                            user.caller().listener()),
                    Placement.Counts.of(topics),
                    map(diagnosis.partitions(), before),
                    Rows.of(request, notableFirst(diagnosis.partitions(), before, search.partition()))
                            .map(one -> row(one, before)),
                    settings(search, image, before),
                    outage.map(one -> one.words(request.zone())).orElse(null));
        });
    }

    private static List<Partition> notableFirst(List<Partition> all, ClusterImage before, int only) {
        List<Partition> changed = new ArrayList<>();
        List<Partition> ailing = new ArrayList<>();
        List<Partition> others = new ArrayList<>();
        for (Partition one : all) {
            if (only < 0 || one.state().id().partition() == only) {
                boolean healthy = Placement.Health.of(one.state()) == Placement.Health.HEALTHY;
                (earlier(one, before) != null ? changed : healthy ? others : ailing).add(one);
            }
        }
        return Lists.newArrayList(Iterables.concat(changed, ailing, others));
    }

    private static List<Row> map(List<Partition> all, ClusterImage before) {
        List<Row> columns = new ArrayList<>();
        for (List<Partition> some : Lists.partition(all, Math.max(1, (all.size() + COLUMNS - 1) / COLUMNS))) {
            // Leaders take turns, so the first partitions of all columns could have the same one.
            List<Partition> turned = new ArrayList<>(some);
            Collections.rotate(
                    turned, Hashing.murmur3_32_fixed().hashInt(columns.size()).asInt());
            columns.add(row(
                    Collections.min(turned, Comparator.comparing(one -> Placement.Health.of(one.state()))), before));
        }
        return columns;
    }

    /** Returns null unless the partition has changed since that image. */
    private static PartitionState earlier(Partition one, ClusterImage before) {
        PartitionState earlier = before.partition(one.state().id());
        return earlier == null || earlier.partitionEpoch() == one.state().partitionEpoch() ? null : earlier;
    }

    private static Row row(Partition one, ClusterImage before) {
        PartitionState earlier = earlier(one, before);
        return new Row(
                one.topic(),
                one.state().id().partition(),
                Placement.of(one.state()),
                earlier == null ? null : Placement.of(earlier));
    }

    private static Rows<Setting> settings(EventSearch search, ClusterImage image, ClusterImage before) {
        List<Setting> settings = new ArrayList<>();
        Collection<ConfigResource> resources = search.topic() == null
                ? image.configs().keySet()
                : List.of(ConfigResource.topic(search.topic()), ConfigResource.CLUSTER_DEFAULT);
        for (ConfigResource resource : Iterables.filter(resources, search.sight()::settings)) {
            image.configs(resource)
                    .forEach((key, value) -> settings.add(new Setting(
                            resource.type().name(),
                            resource.name(),
                            key,
                            value,
                            !value.equals(before.configs(resource).get(key)))));
        }
        Comparator<Setting> order = Comparator.comparing((Setting one) -> !one.changed())
                .thenComparing(one -> Topic.isInternal(one.name()))
                .thenComparing(Setting::name)
                .thenComparing(Setting::key);
        return new Rows<>(settings.size(), 0, Ordering.from(order).leastOf(settings, MOST_SETTINGS));
    }
}
