package io.tidemark.quorum.inspect;

import com.google.common.collect.Lists;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.HiddenName;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.MetadataRecord;
import java.io.IOException;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;

/**
 * Searches the metadata log, through a {@link HistoryWindow}, for the events that the console shows: those of the
 * cluster, a topic or a partition, as far as the user may see them.
 *
 * @param topic null for the whole cluster
 * @param partition -1 for all of the topic
 * @param zone of the times in sentences
 */
public record EventSearch(Sight sight, String topic, int partition, ZoneId zone) {
    /** A partition in the reason of an entry, under its topic's name. */
    private static final Pattern PARTITION = Pattern.compile("(?<![\\w.-])~?([\\w.-]{1,249})-\\d+(?![\\w-])");

    /** @param next the index at which the search would go on; null at the end of the history */
    public record Found(List<HistoryEvent> events, Long next) {}

    /** Searches from that index on, up to {@code most} events. {@code goOn} is asked between two stretches. */
    public Found from(HistoryWindow window, long index, boolean forward, int most, BooleanSupplier goOn)
            throws IOException {
        List<HistoryEvent> events = new ArrayList<>();
        long next = forward ? Math.max(index, window.begins() + 1) : Math.min(index, window.ends());
        for (boolean first = true; next > window.begins() && next <= window.ends(); first = false) {
            if (events.size() == most || !first && !goOn.getAsBoolean()) {
                return new Found(events, next);
            }
            HistoryWindow.Stretch stretch = window.holding(next);
            if (stretch == null) {
                next = window.across(next, forward);
                continue;
            }
            List<Timeline.Step> steps = stretch.hasRecords() ? window.steps(stretch) : List.of();
            TopicNames names = new TopicNames();
            names.learn(stretch.before);
            steps.forEach(step -> names.learn(step.entry()));
            for (Timeline.Step step : forward ? steps : Lists.reverse(steps)) {
                long at = step.raw().index();
                if (events.size() == most) {
                    return new Found(events, at);
                }
                if (step.effective() && (forward ? at >= next : at <= next)) {
                    names.asOf(step.after());
                    withOutage(event(step, names), at, stretch.outages.floorEntry(at))
                            .ifPresent(events::add);
                }
            }
            next = forward ? stretch.last + 1 : stretch.first - 1;
        }
        return new Found(events, null);
    }

    /** @param last the latest outage up to this entry, with the index of the entry that has ended it; or null */
    private Optional<HistoryEvent> withOutage(Optional<HistoryEvent> event, long index, Map.Entry<Long, Outage> last) {
        if (last == null) {
            return event;
        }
        Outage outage = last.getValue();
        Optional<HistoryEvent> explained = event.map(one -> one.withCause(outage.explain(one.cause(), one.timeMs())));
        return last.getKey() < index
                ? explained
                : Optional.of(explained
                        .map(one -> one.withCause(outage.words(zone) + "; " + one.cause()))
                        .orElse(new HistoryEvent(
                                index, outage.toMs(), "Outage", "bad", outage.words(zone), 0, List.of())));
    }

    private Optional<HistoryEvent> event(Timeline.Step step, TopicNames names) {
        MetadataEntry entry = step.entry();
        List<MetadataRecord> kept = entry.records().stream()
                .flatMap(record -> DiskEvents.narrowed(record, id -> keeps(id, names)))
                .filter(record -> keeps(record, names))
                .toList();
        if (kept.stream().noneMatch(record -> topic == null || EntryFilter.brokerOf(record) < 0)) {
            return Optional.empty();
        }
        MetadataEntry seen =
                new MetadataEntry(entry.basedOn(), entry.timestampMs(), entry.cause(), kept, entry.reply());
        return Optional.ofNullable(
                        HistoryEvent.of(new Timeline.Step(step.raw(), seen, step.before(), step.after()), names))
                .map(event -> event.withCause(withoutHidden(event.cause(), step.before(), names)));
    }

    private String withoutHidden(String cause, ClusterImage image, TopicNames names) {
        return PARTITION
                .matcher(cause)
                .replaceAll(found -> image.topic(found.group(1)) == null && !names.contains(found.group(1))
                                || sight.topic(found.group(1))
                        ? found.group()
                        : "another partition");
    }

    private boolean keeps(MetadataRecord record, TopicNames names) {
        if (EntryFilter.partitionOf(record) != null) {
            return keeps(EntryFilter.partitionOf(record), names);
        } else if (record instanceof MetadataRecord.TopicCreated created) {
            return keeps(HiddenName.is(created.name()) ? names.of(created.topicId()) : created.name());
        } else if (EntryFilter.topicOf(record) != null) {
            return keeps(names.of(EntryFilter.topicOf(record)));
        } else if (record instanceof MetadataRecord.ConfigSet set) {
            return (topic == null || set.resource().equals(ConfigResource.topic(topic)))
                    && sight.settings(set.resource());
        } else if (record instanceof MetadataRecord.ClientQuotaSet) {
            return topic == null && sight.settings(ConfigResource.CLUSTER_DEFAULT);
        }
        // The words of a cause need the records of its brokers.
        return topic == null || EntryFilter.brokerOf(record) >= 0 || record instanceof MetadataRecord.ReplicasPlaced;
    }

    private boolean keeps(PartitionId id, TopicNames names) {
        return (partition < 0 || id.partition() == partition) && keeps(names.of(id.topicId()));
    }

    private boolean keeps(String name) {
        return (topic == null || topic.equals(name)) && sight.topic(name);
    }
}
