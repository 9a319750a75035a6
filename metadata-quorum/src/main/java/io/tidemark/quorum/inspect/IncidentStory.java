package io.tidemark.quorum.inspect;

import com.google.common.collect.Maps;
import io.tidemark.model.Quantities;
import io.tidemark.model.metadata.RackText;
import io.tidemark.quorum.inspect.Incident.Cost;
import io.tidemark.quorum.inspect.Incident.Part;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * One incident in at most five lines, as {@code why}, a drill's report and the console tell it: what failed, what became of
 * the writes, where records were committed, whether one is missing, and when it ended.
 *
 * @param index of its first entry; {@code timeMs} is its beginning
 * @param endMs null if it is not over
 * @param tone "bad" if writes stopped or records may be missing, else "warn"
 */
public record IncidentStory(long index, long timeMs, Long endMs, String tone, List<String> lines) {
    /**
     * Returns null if the incident has not touched the wanted topic.
     *
     * @param topic null for the whole cluster
     * @param named accepts the topics whose names the reader may see; the others count too
     */
    static IncidentStory of(Incident incident, String topic, Predicate<String> named, ZoneId zone) {
        Words words = new Words(incident, topic, named, new Moments(zone));
        if (topic != null && words.costs().isEmpty() && incident.outages.isEmpty()) {
            return null;
        }
        boolean bad = words.count(cost -> cost.stopped) + words.count(cost -> cost.unclean) > 0;
        return new IncidentStory(
                incident.index,
                incident.fromMs,
                incident.over ? incident.changedMs : null,
                bad ? "bad" : "warn",
                Stream.of(words.failures(), words.writes(), words.waivers(), words.records(), words.end())
                        .filter(line -> !line.isEmpty())
                        .toList());
    }

    private record Words(Incident incident, String topic, Predicate<String> named, Moments moments) {
        Map<String, Cost> costs() {
            return Maps.filterKeys(incident.costs, name -> topic == null || topic.equals(name));
        }

        List<Part> own(Collection<Part> parts) {
            return parts.stream()
                    .filter(part -> topic == null || topic.equals(part.topic()))
                    .toList();
        }

        int count(Function<Cost, BitSet> partitions) {
            return costs().values().stream()
                    .map(partitions)
                    .mapToInt(BitSet::cardinality)
                    .sum();
        }

        String failures() {
            List<String> parts = new ArrayList<>();
            incident.outages.forEach(outage -> parts.add(
                    "no controller was active for about " + Quantities.exactTime(outage.toMs() - outage.fromMs())));
            incident.brokers.forEach((how, brokers) -> {
                if (!brokers.isEmpty()) {
                    parts.add(subject(brokers) + " " + how);
                }
            });
            // The brokers of a site may fail in different ways.
            incident.sites.forEach((site, brokers) -> {
                if (incident.brokers.values().stream().noneMatch(alike -> alike.containsAll(brokers))) {
                    parts.addFirst("site " + site + " failed");
                }
            });
            return parts.isEmpty()
                    ? "a setting asked for more replicas or racks than were in sync"
                    : String.join("; ", parts);
        }

        private String subject(SortedSet<Integer> brokers) {
            List<String> parts = new ArrayList<>();
            SortedSet<Integer> others = new TreeSet<>(brokers);
            incident.sites.forEach((site, own) -> {
                if (brokers.containsAll(own)) {
                    parts.add("site " + site + " (" + brokers(own) + ")");
                    others.removeAll(own);
                }
            });
            if (!others.isEmpty()) {
                parts.add(brokers(others));
            }
            return RackText.names(parts);
        }

        private static String brokers(Set<Integer> ids) {
            return (ids.size() == 1 ? "broker " : "brokers ")
                    + RackText.names(ids.stream().sorted().map(String::valueOf).toList());
        }

        /** The log has no entry before the controllers notice a failure, so a client's pause is longer by that time. */
        String writes() {
            OptionalLong sinceMs = own(incident.stoppedSinceMs.keySet()).stream()
                    .mapToLong(incident.stoppedSinceMs::get)
                    .min();
            long pauseMs = costs().values().stream()
                    .mapToLong(cost -> cost.pauseMs)
                    .max()
                    .orElse(0);
            if (sinceMs.isPresent()) {
                return "writes with acks=all stopped in " + topics(cost -> cost.stopped) + "; some have waited since "
                        + time(sinceMs.getAsLong());
            } else if (count(cost -> cost.stopped) > 0) {
                return "no writes with acks=all for up to " + Quantities.exactTime(pauseMs)
                        + " after that was noticed: " + topics(cost -> cost.stopped);
            } else if (count(cost -> cost.moved) > 0) {
                return "writes went on with new leaders as soon as that was noticed: " + topics(cost -> cost.moved);
            }
            return incident.partial ? "" : "no partition lost its leader or its min ISR";
        }

        /** Names a few topics of users, and counts the others. */
        private String topics(Function<Cost, BitSet> partitions) {
            Set<String> hit = Maps.filterValues(
                            costs(), cost -> !partitions.apply(cost).isEmpty())
                    .keySet();
            List<String> ofUsers =
                    hit.stream().filter(name -> !name.startsWith("__")).toList();
            List<String> parts =
                    new ArrayList<>(ofUsers.stream().filter(named).limit(3).toList());
            int more = ofUsers.size() - parts.size();
            if (more > 0) {
                parts.add(Quantities.countWithCommas(more, parts.isEmpty() ? "topic" : "more topic"));
            }
            if (ofUsers.size() < hit.size()) {
                parts.add(topic == null ? "internal topics" : topic);
            }
            return Quantities.countWithCommas(count(partitions), "partition") + " of " + RackText.names(parts);
        }

        String waivers() {
            return incident.waivers.isEmpty()
                    ? ""
                    : "a waiver allowed " + RackText.names(List.copyOf(incident.waivers));
        }

        String records() {
            int leaderless = own(incident.leaderless).size();
            if (count(cost -> cost.unclean) > 0) {
                return "acknowledged records MAY BE MISSING after an unclean election in "
                        + topics(cost -> cost.unclean) + "; 'tidemark loss list' has the offsets";
            } else if (leaderless > 0) {
                return "whether a record is missing is unknown for "
                        + Quantities.countWithCommas(leaderless, "partition") + " without a leader";
            }
            return incident.partial
                    ? "some of its entries were not read, so its cost is unknown; try an earlier --from, and 'tidemark loss list'"
                    : "no record is missing that was acknowledged with acks=all";
        }

        String end() {
            if (incident.over) {
                return "it ended at " + time(incident.changedMs) + ", after "
                        + Quantities.exactTime(incident.changedMs - incident.fromMs);
            }
            List<String> left = new ArrayList<>();
            if (!incident.away.isEmpty()) {
                left.add(brokers(incident.away) + " out of service");
            }
            addCount(left, incident.offlineDisks.size(), "disk", "offline");
            addCount(left, own(incident.stoppedSinceMs.keySet()).size(), "partition", "without writes");
            addCount(left, own(incident.outOfSync.keySet()).size(), "partition", "with replicas out of sync");
            return "it is not over" + (left.isEmpty() ? "" : ": " + String.join(", ", left));
        }

        private String time(long ms) {
            return moments.day(ms).equals(moments.day(incident.fromMs)) ? moments.time(ms) : moments.dayAndTime(ms);
        }

        private static void addCount(List<String> parts, int count, String noun, String state) {
            if (count > 0) {
                parts.add(Quantities.countWithCommas(count, noun) + " " + state);
            }
        }
    }
}
