package io.tidemark.tool.cli.apply;

import io.tidemark.model.codec.Json;
import io.tidemark.model.metadata.ApplyView.Use;
import io.tidemark.model.metadata.ApplyView.Uses;
import io.tidemark.model.metadata.Ownership.Kind;
import io.tidemark.model.metadata.Requester;
import io.tidemark.tool.apply.AclEffect;
import io.tidemark.tool.apply.Plan;
import io.tidemark.tool.apply.Plan.Erosion;
import io.tidemark.tool.apply.Step;
import io.tidemark.tool.cli.apply.RecordCounts.Count;
import io.tidemark.tool.cli.common.Cluster;
import io.tidemark.tool.cli.common.Text;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A plan as the commands print it, with what it would cost in this cluster now.
 *
 * @param equal true if there is neither a change nor a refusal
 * @param skipped the number of documents that define nothing, by their kind or by the reason
 */
record PlanReport(
        boolean equal, List<Change> changes, List<String> refusals, List<String> notes, Map<String, Integer> skipped)
        implements Json.Output {
    private static final int NAMED_CLIENTS = 10;

    /**
     * @param records the most that the change deletes; null if it deletes none of the present ones by itself
     * @param loss says in words what can be lost; null unless {@code losesRecords}
     * @param clients those that use a right that the change withdraws
     */
    record Change(
            String action,
            String kind,
            String name,
            String what,
            boolean losesRecords,
            Long records,
            String loss,
            List<Client> clients)
            implements Json.Output {}

    /** One client with an open connection. */
    record Client(String principal, String id, String address) implements Json.Output {
        @Override
        public String toString() {
            return new Requester(id, address, principal).toString();
        }
    }

    /** Asks the cluster for the records and the clients that the plan affects. */
    static PlanReport of(Cluster cluster, PlanCommand.Planned planned) throws IOException {
        Plan plan = planned.plan();
        List<Erosion> erosions =
                plan.losses().values().stream().flatMap(List::stream).toList();
        Map<String, Count> counts =
                erosions.isEmpty() ? Map.of() : RecordCounts.of(cluster, planned.reader(), erosions);
        List<Use> stopped = stoppedUses(planned);
        List<Change> changes = new ArrayList<>();
        for (Step step : plan.changes()) {
            List<Erosion> eroded = plan.losses().get(step);
            Count count = eroded == null || eroded.isEmpty()
                    ? null
                    : eroded.stream().map(one -> counts.get(one.topic())).reduce(Count.NONE, Count::plus);
            changes.add(new Change(
                    step.action().name().toLowerCase(Locale.ROOT),
                    step.subject().kind().toString(),
                    step.subject().name(),
                    step.words(),
                    eroded != null,
                    count == null ? null : count.records(),
                    eroded == null ? null : loss(step, eroded, count),
                    clientsOf(step, stopped)));
        }
        return new PlanReport(
                changes.isEmpty() && plan.refusals().isEmpty(),
                changes,
                plan.refusals(),
                plan.notes(),
                planned.skipped());
    }

    /** Returns the uses of open connections that the ACLs would no longer allow. */
    private static List<Use> stoppedUses(PlanCommand.Planned planned) throws IOException {
        Plan plan = planned.plan();
        Set<String> principals = plan.all(Step.ChangeAcl.class).stream()
                .filter(Step.ChangeAcl::withdraws)
                .map(step -> step.acl().principal())
                .collect(Collectors.toSet());
        if (principals.isEmpty() || planned.state().acls() == null) {
            return List.of();
        }
        Uses found = planned.reader().uses(principals);
        found.gaps().forEach(gap -> plan.notes().add("the plan may not name all clients that lose a right: " + gap));
        boolean open = planned.state().view().standing().openWithoutAcls();
        AclEffect before = new AclEffect(planned.state().acls(), open);
        AclEffect after = new AclEffect(
                plan.aclsAfter(Step.Phase.RELEASES, planned.state().acls()), open);
        return found.uses().stream()
                .filter(use -> before.allows(use) && !after.allows(use))
                .toList();
    }

    private static List<Client> clientsOf(Step step, List<Use> stopped) {
        return step instanceof Step.ChangeAcl change && change.withdraws()
                ? stopped.stream()
                        .filter(use -> AclEffect.matches(change.acl(), use))
                        .map(use -> new Client(use.principal(), use.client(), use.address()))
                        .distinct()
                        .sorted(Comparator.comparing(Client::toString))
                        .toList()
                : List.of();
    }

    private static String loss(Step step, List<Erosion> eroded, Count count) {
        if (count == null) {
            return "can lose records, now or at a later failure";
        }
        boolean compacts =
                !(step instanceof Step.DeleteTopic) && eroded.stream().anyMatch(Erosion::any);
        return "deletes " + (count.estimated() ? "about " : "up to ") + Text.count(count.records(), "record")
                + (step.subject().kind() == Kind.DEFAULT ? " of " + Text.count(eroded.size(), "topic") : "")
                + (compacts ? "; compaction keeps the newest of each key" : "")
                + (count.uncounted() == 0
                        ? ""
                        : "; more in " + Text.count(count.uncounted(), "partition") + " without a leader");
    }

    /** Returns the plan as text, without its last line and the refusals. */
    List<String> lines() {
        List<String> lines = new ArrayList<>();
        for (Change change : changes) {
            String sign = Step.Action.valueOf(change.action.toUpperCase(Locale.ROOT)).sign;
            String subject = change.kind.equals(Kind.DEFAULT.toString()) ? "defaults" : change.kind + " " + change.name;
            lines.add(sign + " " + subject + ": " + change.what);
            if (change.losesRecords) {
                lines.add("!   " + change.loss);
            }
            change.clients.stream().limit(NAMED_CLIENTS).forEach(client -> lines.add("!   in use by " + client));
            if (change.clients.size() > NAMED_CLIENTS) {
                lines.add("!   and by " + (change.clients.size() - NAMED_CLIENTS) + " more, which --json lists");
            }
        }
        notes.forEach(note -> lines.add("note: " + note));
        if (!skipped.isEmpty()) {
            lines.add(words(skipped));
        }
        return lines;
    }

    static String words(Map<String, Integer> skipped) {
        return skipped.entrySet().stream()
                .map(kind -> kind.getValue() + " " + kind.getKey())
                .collect(Collectors.joining(", ", "skipped: ", ""));
    }

    long losing() {
        return changes.stream().filter(Change::losesRecords).count();
    }

    /** Returns the last line of a plan. */
    String summary() {
        if (changes.isEmpty()) {
            return "no change";
        }
        return Text.count(changes.size(), "change")
                + (losing() == 0 ? "" : ", of which " + losing() + " can lose records");
    }
}
