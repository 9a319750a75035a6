package io.tidemark.console.api;

import com.google.common.base.Suppliers;
import com.google.common.collect.Iterables;
import io.tidemark.broker.health.BrokerReport;
import io.tidemark.broker.health.charts.TrafficMeter;
import io.tidemark.broker.health.lag.LagSampler;
import io.tidemark.console.cluster.ControllerWatch;
import io.tidemark.console.cluster.Survey;
import io.tidemark.console.cluster.User;
import io.tidemark.console.http.Request;
import io.tidemark.model.Quantities;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.LastBackup;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.quorum.status.BackupStatus;
import io.tidemark.quorum.status.Diagnosis;
import io.tidemark.quorum.status.Diagnosis.Line;
import io.tidemark.quorum.status.LossStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Serves {@code /api/v1/cluster}, the data of the overview page: the cluster's problems with their causes, and its
 * totals, as far as the user may see them. It also serves the search for topics and groups by name.
 */
record ClusterApi(Sources sources) {
    private static final int MOST_LINES = 50;
    /** The other notices of records that may be missing are only on their own page. */
    private static final int LOSSES_NAMED = 3;

    /**
     * @param operator true if the user may describe the cluster, and so see brokers and the history
     * @param moreLines the number of problems and warnings that the lists have no room for
     * @param hiddenTopics as in {@link Status}
     * @param lastBackup null before the first backup, and for other users
     */
    record Overview(
            boolean operator,
            List<Line> problems,
            List<Line> warnings,
            int readyBrokers,
            int topics,
            Placement.Counts partitions,
            TrafficMeter.Traffic traffic,
            int groups,
            boolean allGroupsKnown,
            GroupApi.Row furthestBehind,
            LastBackup lastBackup,
            int moreLines,
            int hiddenTopics) {}

    /**
     * @param doubt why all pages may be out of date; null while a controller is active
     * @param hiddenTopics the number of topics that an operator may not describe
     */
    record Status(String doubt, int hiddenTopics) {}

    /** @param more the number of further names that match */
    record Found(List<String> topics, List<String> groups, int more) {}

    Overview overview(User user, Request request) {
        sources.controllers().send();
        sources.lag().send();
        Survey.Result<BrokerReport> reports = sources.reports().take();
        List<TopicState> topics = user.topicsOf(user.image());
        Diagnosis diagnosis = new Diagnosis(user.image(), sources.absences(user, request), topics);
        List<Line> problems = new ArrayList<>(ofControllers(user));
        List<Line> warnings = new ArrayList<>();
        LossStatus.warnings(LossApi.visibleTo(user), request.zone(), LOSSES_NAMED)
                .forEach(text -> warnings.add(Line.of(text, false, null)));
        warnings.addAll(diagnosis.ofSettings(user::settings));
        problems.addAll(diagnosis.ofPartitions());
        if (user.seesCluster()) {
            problems.addAll(diagnosis.ofBrokers());
            List<Integer> controllers = sources.controllers().members().stream()
                    .map(ControllerWatch.Member::id)
                    .toList();
            warnings.addAll(diagnosis.ofRacks(controllers));
            List<TopicState> hidden = user.hiddenIn(user.image());
            Placement.Counts.of(hidden).ofHiddenTopics().ifPresent(problems::add);
            warnings.addAll(
                    ofHidden(user, new Diagnosis(user.image(), sources.absences(user, request), hidden), controllers));
            BackupStatus backups = new BackupStatus(user.image(), System.currentTimeMillis());
            backups.warnings().forEach(text -> warnings.add(Line.of(text, false, null)));
            reports.silent().forEach((broker, why) -> problems.add(Line.of(why, false, broker)));
            Supplier<Boolean> mayRead = Suppliers.memoize(user::seesEverything);
            // The report of a broker has the same, with the cause.
            diagnosis.ofDisks().stream()
                    .filter(line -> !reports.answers().containsKey(line.broker()) || !mayRead.get())
                    .forEach(problems::add);
            reports.answers().forEach((broker, report) -> {
                problems.addAll(ofBroker(broker, report.problems(), mayRead));
                warnings.addAll(ofBroker(broker, report.warnings(), mayRead));
            });
        }
        Survey.Result<LagSampler.Sample> lag = sources.lag().take();
        List<GroupApi.Row> groups = GroupApi.rows(user, lag, null);
        return new Overview(
                user.seesCluster(),
                worst(problems),
                worst(warnings),
                (int) user.image().brokers().values().stream()
                        .filter(BrokerState::active)
                        .count(),
                topics.size(),
                Placement.Counts.of(topics),
                Sources.traffic(reports.answers().values(), user::topic),
                groups.size(),
                GroupApi.whyMissing(user, lag).isEmpty(),
                Iterables.getFirst(groups, null),
                user.seesCluster() ? user.image().backups().last() : null,
                Math.max(0, problems.size() - MOST_LINES) + Math.max(0, warnings.size() - MOST_LINES),
                user.hiddenIn(user.image()).size());
    }

    Status status(User user, Request request) {
        return new Status(
                ofControllers(user).stream()
                        .filter(Line::severe)
                        .map(Line::text)
                        .findFirst()
                        .orElse(null),
                user.hiddenIn(user.image()).size());
    }

    /** Returns the warnings about the topics that an operator may not describe, without their names. */
    private static List<Line> ofHidden(User user, Diagnosis hidden, List<Integer> controllers) {
        List<Line> lines = new ArrayList<>();
        if (!hidden.partitions().isEmpty() && !hidden.ofRacks(controllers).isEmpty()) {
            lines.add(Line.of("topics that you may not describe would not survive the loss of a rack", false, null));
        }
        int notices = LossApi.hiddenFrom(user);
        if (notices > 0) {
            lines.add(Line.of(
                    "records may be missing in topics that you may not describe (" + Quantities.count(notices, "notice")
                            + ")",
                    false,
                    null));
        }
        return lines;
    }

    private List<Line> ofControllers(User user) {
        List<ControllerWatch.Member> members = sources.controllers().members();
        if (members.stream().noneMatch(member -> member.state().equals("active"))) {
            return List.of(Line.of(
                    Diagnosis.NO_CONTROLLER + "; the console shows the last metadata that broker "
                            + sources.backend().brokerId() + " has received",
                    true,
                    null));
        }
        return members.stream()
                .filter(member -> member.state().equals("silent") && user.seesCluster())
                .map(member -> Line.of(
                        "controller " + member.id() + " (" + member.address() + ") does not answer", false, null))
                .toList();
    }

    private static List<Line> ofBroker(int broker, List<String> lines, Supplier<Boolean> mayRead) {
        if (!lines.isEmpty() && !mayRead.get()) {
            return List.of(Line.of(
                    "broker " + broker
                            + " has a report; to read it, you need Describe on all topics, groups and transactional ids",
                    false,
                    broker));
        }
        return lines.stream()
                .map(line -> Line.of("broker " + broker + ": " + line, false, broker))
                .toList();
    }

    private static List<Line> worst(List<Line> lines) {
        return lines.stream()
                .sorted(Comparator.comparing(line -> !line.severe()))
                .limit(MOST_LINES)
                .toList();
    }

    /** {@code find}: the names that contain a text, the shortest first. */
    Found find(User user, Request request) {
        Function<Stream<String>, Rows<String>> matching =
                names -> Rows.matching(request, names.sorted(Comparator.comparingInt(String::length)), name -> name);
        Rows<String> topics =
                matching.apply(user.topicsOf(user.image()).stream().map(TopicState::name));
        Rows<String> groups = matching.apply(
                GroupApi.rows(user, sources.lag().take(), null).stream().map(GroupApi.Row::name));
        return new Found(
                topics.rows(),
                groups.rows(),
                topics.total()
                        - topics.rows().size()
                        + groups.total()
                        - groups.rows().size());
    }
}
