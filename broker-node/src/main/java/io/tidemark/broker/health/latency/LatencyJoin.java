package io.tidemark.broker.health.latency;

import com.google.common.base.Joiner;
import com.google.common.collect.Maps;
import io.tidemark.broker.latency.Cause;
import io.tidemark.broker.latency.Culprit;
import io.tidemark.broker.latency.Explained;
import io.tidemark.broker.latency.Histograms;
import io.tidemark.broker.latency.LatencyReport;
import io.tidemark.broker.latency.LatencyReport.Blame;
import io.tidemark.broker.latency.LatencyReport.OfKind;
import io.tidemark.broker.latency.LatencyReport.Spell;
import io.tidemark.broker.latency.LatencyReport.Wanted;
import io.tidemark.broker.latency.RequestTimes;
import io.tidemark.model.LatencySummary;
import io.tidemark.model.Quantities;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/**
 * Joins the reports of all brokers into one summary. A leader knows only which follower it has waited for; the stalls of
 * that follower at the same time say why. Pure.
 *
 * @param missing a sentence for each broker without a report
 */
record LatencyJoin(Wanted wanted, Map<Integer, LatencyReport> reports, Map<Integer, String> missing) {
    private static final int MOST_CAUSES = 10;
    private static final int MOST_EXAMPLES = 20;

    /** Brokers make their reports at slightly different moments, so their ages differ by up to this. */
    private static final double SKEW_MS = 1_500;

    /** Stalls explain a follower's delay from this part of it on. */
    private static final double ENOUGH = 1 / 3.0;

    /** Of several stalls that each explain this part, the first cause counts: a collection also makes a sync long. */
    private static final double WHOLLY = 0.8;

    /**
     * One line of causes. The waits of all leaders for one follower are one line, and so is the time that one client or
     * quota has cost at all brokers. All other causes have a line for each broker.
     *
     * @param broker -1 for a client or quota
     */
    private record Subject(int broker, Culprit culprit) {
        static Subject of(int reporter, Culprit culprit) {
            if (culprit.cause() == Cause.CLIENT || culprit.cause() == Cause.QUOTA) {
                return new Subject(-1, culprit);
            }
            return new Subject(culprit.follower() < 0 ? reporter : culprit.follower(), culprit);
        }
    }

    LatencySummary summary() {
        long slowMs =
                reports.values().stream().mapToLong(LatencyReport::slowMs).min().orElse(0);
        List<LatencySummary.Kind> kinds = kinds(any -> true);
        List<String> notes = new ArrayList<>();
        missing.values().forEach(why -> notes.add(why + "; its requests are missing"));
        reports.forEach((broker, report) -> {
            long unnamed = report.kinds().stream().mapToLong(OfKind::unnamed).sum();
            if (unnamed > 0) {
                notes.add("broker " + broker + " has not kept the topics and clients of " + unnamed
                        + " slow requests; choose a shorter time, or no topic and client");
            }
        });
        Set<Integer> young = Maps.filterValues(reports, report -> report.upMs() < wanted.sinceMs())
                .keySet();
        if (!young.isEmpty()) {
            notes.add(brokers(young) + " started within this time; earlier requests are missing");
        }
        return new LatencySummary(verdict(kinds, slowMs), wanted.sinceMs(), slowMs, kinds, notes);
    }

    private String verdict(List<LatencySummary.Kind> kinds, long slowMs) {
        String of = (wanted.client() == null ? "" : " of client " + wanted.client())
                + (wanted.topic() == null || wanted.partition() >= 0 ? "" : " for topic " + wanted.topic());
        if (reports.isEmpty()) {
            return "No broker has reported its requests";
        } else if (kinds.isEmpty() || kinds.get(0).slow() == 0) {
            return "No request" + of + " was slow (" + slowMs + " ms or more)"
                    + (missing.isEmpty() ? "" : ", but the requests of " + brokers(missing.keySet()) + " are missing")
                    + ". Brokers cannot see the client's own queue, or the network to it";
        }
        LatencySummary.Kind worst = kinds.get(0);
        LatencySummary.Share main = worst.causes().get(0);
        return Quantities.countWithCommas(worst.slow(), "slow " + worst.request() + " request") + of + ", main cause: "
                + main.text()
                + (Cause.valueOf(main.cause().toUpperCase(Locale.ROOT)).isOfOneClient() ? otherRequests() : "");
    }

    /** Names the brokers' own main cause, which one client that is held or stuck all the time would outweigh. */
    private String otherRequests() {
        LatencySummary.Kind worst = kinds(blame -> !blame.culprit().cause().isOfOneClient()
                        && blame.spells().stream().anyMatch(spell -> spell.count() > 0))
                .get(0);
        return worst.causes().isEmpty()
                ? ""
                : ". Other " + worst.request() + " requests: "
                        + worst.causes().get(0).text();
    }

    private static String brokers(Set<Integer> ids) {
        return (ids.size() == 1 ? "broker " : "brokers ") + Joiner.on(", ").join(ids);
    }

    /** Returns the kinds of request with the chosen causes. The kind that has lost the most time to them is first. */
    private List<LatencySummary.Kind> kinds(Predicate<Blame> chosen) {
        return Stream.of(Explained.values())
                .map(request -> kind(request, chosen))
                .filter(kind -> kind.requests() > 0)
                .sorted(Comparator.comparingDouble(kind -> -kind.causes().stream()
                        .mapToDouble(LatencySummary.Share::seconds)
                        .sum()))
                .toList();
    }

    private LatencySummary.Kind kind(Explained request, Predicate<Blame> chosen) {
        List<OfKind> parts = new ArrayList<>();
        Map<Subject, Map<Integer, Blame>> blames = new LinkedHashMap<>();
        List<LatencySummary.Slow> slowest = new ArrayList<>();
        reports.forEach((broker, report) -> report.kinds().stream()
                .filter(part -> part.request() == request)
                .forEach(part -> {
                    parts.add(part);
                    part.slowest()
                            .forEach(one -> slowest.add(new LatencySummary.Slow(
                                    report.timeMs() - (long) one.ageMs(),
                                    broker,
                                    one.client(),
                                    one.topic(),
                                    one.partition(),
                                    one.ms(),
                                    one.stagesMs(),
                                    CauseText.stages(one))));
                    for (Blame blame : part.causes().stream().filter(chosen).toList()) {
                        blames.computeIfAbsent(Subject.of(broker, blame.culprit()), first -> new TreeMap<>())
                                .put(broker, blame);
                    }
                }));
        double allMs = blames.values().stream()
                .flatMap(some -> spells(some.values()).stream())
                .mapToDouble(Spell::totalMs)
                .sum();
        Histogram delays = Histograms.sum(parts.stream().map(OfKind::delays));
        RequestTimes.Percentiles percentiles = RequestTimes.Percentiles.of(delays);
        long slow = parts.stream().mapToLong(OfKind::slow).sum();
        return new LatencySummary.Kind(
                request.label(),
                Math.max(slow, delays.getTotalCount()),
                percentiles.medianMs(),
                percentiles.p99Ms(),
                slow,
                blames.entrySet().stream()
                        .map(line -> share(line.getKey(), line.getValue(), allMs))
                        .sorted(Comparator.comparingDouble(share -> -share.seconds()))
                        .limit(MOST_CAUSES)
                        .toList(),
                slowest.stream()
                        .sorted(Comparator.comparingDouble(one -> -one.ms()))
                        .limit(MOST_EXAMPLES)
                        .toList());
    }

    /** @param byReporter the part that each broker has reported */
    private LatencySummary.Share share(Subject subject, Map<Integer, Blame> byReporter, double allMs) {
        Collection<Blame> blames = byReporter.values();
        List<Spell> waits = spells(blames);
        Culprit culprit = subject.culprit();
        int broker = subject.broker() >= 0
                ? subject.broker()
                : Collections.max(
                        byReporter.keySet(),
                        Comparator.comparingDouble(
                                id -> totalMs(byReporter.get(id).spells())));
        String text;
        if (subject.broker() < 0 && byReporter.size() > 1) {
            text = CauseText.ofClient(culprit, waits) + " (at " + brokers(byReporter.keySet()) + ")";
        } else if (culprit.follower() < 0) {
            List<Spell> stalls = stallsDuring(broker, culprit, waits);
            text = CauseText.of(broker, culprit, stalls.isEmpty() ? waits : stalls);
        } else {
            int partitions = blames.stream().mapToInt(Blame::partitions).sum();
            Optional<Culprit> behind = reports.containsKey(broker) ? behind(broker, waits) : Optional.empty();
            text = "waiting for broker " + broker
                    + (partitions == 0 || wanted.partition() >= 0
                            ? ""
                            : ", on " + Quantities.countWithCommas(partitions, "partition"))
                    + "; "
                    + behind.map(found -> CauseText.of(broker, found, stallsDuring(broker, found, waits)))
                            .orElseGet(() -> withoutStall(broker, waits));
            culprit = behind.orElse(culprit);
        }
        double ms = totalMs(waits);
        return new LatencySummary.Share(
                100 * ms / allMs, ms / 1e3, subject.culprit().cause().label(), broker, culprit.detail(), text);
    }

    /** Returns the stall of a follower that explains the most time of these waits, unless more time has no stall. */
    private Optional<Culprit> behind(int follower, List<Spell> waits) {
        List<Culprit> suspects = reports.get(follower).stalls().stream()
                .map(Blame::culprit)
                .filter(culprit -> culprit.cause().delaysReplication())
                .sorted(Comparator.comparing(Culprit::cause))
                .toList();
        Map<Optional<Culprit>, Double> explained = new LinkedHashMap<>();
        for (Spell wait : waits) {
            Culprit best = null;
            double bestPart = ENOUGH;
            for (Culprit suspect : suspects) {
                List<Spell> stalls = stallsDuring(follower, suspect, List.of(wait));
                // Either one stall was about as long as the longest wait, or many short ones filled the time.
                double part = Math.min(
                        WHOLLY,
                        Math.max(
                                CauseText.longestMs(stalls) / wait.longestMs(),
                                stalls.stream()
                                        .mapToDouble(stall -> partWithin(stall, wait))
                                        .sum()));
                best = part > bestPart ? suspect : best;
                bestPart = Math.max(part, bestPart);
            }
            explained.merge(Optional.ofNullable(best), wait.totalMs(), Double::sum);
        }
        return Collections.max(explained.keySet(), Comparator.comparing(explained::get));
    }

    /** Returns the part of a spell of waits that a spell of evenly spread stalls can fill. */
    private static double partWithin(Spell stalls, Spell waits) {
        return stalls.totalMs() / Math.max(stalls.fromAgeMs() - stalls.toAgeMs(), waits.fromAgeMs() - waits.toAgeMs());
    }

    private String withoutStall(int follower, List<Spell> waits) {
        if (!reports.containsKey(follower)) {
            return "the reason is unknown, because now "
                    + missing.getOrDefault(follower, "broker " + follower + " is no longer registered");
        }
        boolean restarted = Collections.max(waits, Comparator.comparingDouble(Spell::totalMs))
                        .fromAgeMs()
                > reports.get(follower).upMs();
        return restarted
                ? "broker " + follower + " has restarted since"
                : "the network, or broker " + follower + " is busy";
    }

    private List<Spell> stallsDuring(int broker, Culprit culprit, List<Spell> waits) {
        return reports.get(broker).stalls().stream()
                .filter(stalls -> stalls.culprit().equals(culprit))
                .flatMap(stalls -> stalls.spells().stream())
                .filter(stall -> waits.stream()
                        .anyMatch(wait -> stall.toAgeMs() < wait.fromAgeMs() + SKEW_MS
                                && wait.toAgeMs() < stall.fromAgeMs() + SKEW_MS))
                .toList();
    }

    private static double totalMs(List<Spell> spells) {
        return spells.stream().mapToDouble(Spell::totalMs).sum();
    }

    private static List<Spell> spells(Collection<Blame> blames) {
        return blames.stream().flatMap(blame -> blame.spells().stream()).toList();
    }
}
