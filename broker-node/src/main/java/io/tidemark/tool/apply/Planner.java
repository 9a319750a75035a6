package io.tidemark.tool.apply;

import io.tidemark.model.metadata.Acl;
import io.tidemark.model.metadata.BrokerKeys;
import io.tidemark.model.metadata.HeapLimit;
import io.tidemark.model.metadata.Ownership;
import io.tidemark.model.metadata.Ownership.Kind;
import io.tidemark.model.metadata.Ownership.Subject;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/**
 * Compares files with a cluster, and returns the {@link Plan}. This is a pure function. This class decides who owns what, and
 * so what may be changed or deleted; {@link TopicSteps} and {@link UserSteps} compare single things.
 */
public final class Planner {
    /**
     * @param prune true to delete what this owner has made, and the files no longer have
     * @param takeOver true to take what the files list from other owners
     */
    public record Options(String owner, boolean prune, boolean takeOver) {}

    private final Definitions files;
    private final ClusterState cluster;
    private final Options options;
    private final Map<String, List<Acl>> acls;
    private final Plan plan;

    private Planner(Definitions files, ClusterState cluster, Options options) {
        this.files = files;
        this.cluster = cluster;
        this.options = options;
        this.acls = cluster.aclsByUser();
        this.plan = new Plan(options.owner(), new ArrayList<>(), new HashMap<>(), new ArrayList<>(), new ArrayList<>());
    }

    public static Plan plan(Definitions files, ClusterState cluster, Options options) {
        Planner planner = new Planner(files, cluster, options);
        planner.compare();
        planner.prune();
        Plan plan = planner.plan;
        new Losses(plan, cluster).find();
        Lockout.of(plan, files, cluster).ifPresent(plan.refusals()::add);
        checkRoom(plan, cluster.view().room());
        return plan;
    }

    private void compare() {
        if (files.defaults() != null) {
            new TreeMap<>(files.defaults().values()).forEach(this::compareDefault);
        }
        new TreeMap<>(files.topics()).forEach((name, topic) -> {
            Subject subject = new Subject(Kind.TOPIC, name);
            ClusterState.Topic present = cluster.topics().get(name);
            define(subject, topic.place(), present != null, TopicSteps.of(subject, topic, cluster, plan));
        });
        new TreeMap<>(files.groups()).forEach((name, group) -> {
            Subject subject = new Subject(Kind.GROUP, name);
            Map<String, String> present = cluster.groups().getOrDefault(name, Map.of());
            define(subject, group.place(), !present.isEmpty(), SettingValues.steps(subject, present, group.values()));
        });
        new TreeMap<>(files.users()).forEach((name, user) -> {
            Subject subject = new Subject(Kind.USER, name);
            UserSteps present = new UserSteps(subject, acls.getOrDefault(name, List.of()), cluster);
            // A user with a certificate and without rights leaves no trace but its mark.
            boolean exists = present.exists() || markOf(subject) != null;
            define(subject, user.place(), exists, present.towards(user, exists, plan.refusals()));
        });
    }

    /** The cluster has defaults from many sources, so an owner has single keys. */
    private void compareDefault(String key, String value) {
        Subject subject = new Subject(Kind.DEFAULT, key);
        List<Step> steps = SettingValues.steps(subject, presentDefault(key), Map.of(key, value));
        if (!steps.isEmpty() && BrokerKeys.unknown(key)) {
            plan.refusals().add(files.defaults().place() + ": no broker knows the key " + key);
        }
        define(subject, files.defaults().place(), cluster.defaults().containsKey(key), steps);
    }

    private Map<String, String> presentDefault(String key) {
        String value = cluster.defaults().get(key);
        return value == null ? Map.of() : Map.of(key, value);
    }

    private Ownership markOf(Subject subject) {
        String stored = cluster.view().marks().get(subject.key());
        return stored == null ? null : Ownership.parse(stored);
    }

    /** Returns the id of the topic, or an empty text for a missing topic and for the other kinds. */
    private String idOf(Subject subject) {
        ClusterState.Topic topic =
                subject.kind() == Kind.TOPIC ? cluster.topics().get(subject.name()) : null;
        return topic == null ? "" : topic.id();
    }

    /** Adds the steps for something that the files list, and claims it, unless it belongs to another owner. */
    private void define(Subject subject, String place, boolean exists, List<Step> steps) {
        Ownership mark = markOf(subject);
        String id = idOf(subject);
        // A mark without an id belongs to an apply that was interrupted after it had created the topic.
        boolean holds = mark != null
                && exists
                && (mark.topicId().isEmpty() || mark.topicId().equals(id));
        boolean own = holds && mark.owner().equals(options.owner());
        if (holds && !own && !options.takeOver()) {
            if (steps.isEmpty()) {
                plan.notes().add("the " + subject + " stays with the owner " + mark.owner());
            } else {
                plan.refusals()
                        .add(place + ": the " + subject + " belongs to the files of " + mark.owner() + "; give --owner "
                                + mark.owner() + " if these are those files, or else --take-over");
            }
        } else {
            Ownership wanted = new Ownership(options.owner(), own ? mark.made() : !exists, id);
            if (!wanted.equals(mark)) {
                plan.steps().add(new Step.Mark(subject, mark, wanted));
            }
        }
        plan.steps().addAll(steps);
    }

    private void prune() {
        for (String key : new TreeSet<>(cluster.view().marks().keySet())) {
            Subject subject = Subject.of(key);
            Ownership mark = markOf(subject);
            if (!mark.owner().equals(options.owner()) || files.lists(subject)) {
                continue;
            }
            // A default goes with its line in the document, as a setting of a topic does.
            boolean isSetting = subject.kind() == Kind.DEFAULT && files.defaults() != null;
            List<Step> steps = mark.made() || isSetting ? removal(subject, mark) : List.of();
            if (options.prune() || isSetting) {
                plan.steps().addAll(steps);
                plan.steps().add(new Step.Mark(subject, mark, null));
                if (!mark.made() && !isSetting) {
                    plan.notes().add("the " + subject + " stays, because no apply of " + mark.owner() + " has made it");
                }
            } else if (!steps.isEmpty()) {
                plan.notes().add("the files no longer have the " + subject + "; --prune would delete it");
            }
        }
    }

    private List<Step> removal(Subject subject, Ownership mark) {
        String name = subject.name();
        return switch (subject.kind()) {
            case TOPIC -> {
                if (mark.topicId().isEmpty() || !mark.topicId().equals(idOf(subject))) {
                    yield List.of();
                } else if (options.prune() && cluster.view().undeletable().containsKey(name)) {
                    plan.refusals()
                            .add("--prune cannot delete the " + subject + ": "
                                    + cluster.view().undeletable().get(name));
                }
                yield List.of(new Step.DeleteTopic(subject, mark.topicId()));
            }
            case USER -> new UserSteps(subject, acls.getOrDefault(name, List.of()), cluster).removal();
            case GROUP -> SettingValues.steps(subject, cluster.groups().getOrDefault(name, Map.of()), Map.of());
            case DEFAULT ->
                cluster.view().defaultsOfFiles().contains(name)
                        ? List.of()
                        : SettingValues.steps(subject, presentDefault(name), Map.of());
        };
    }

    /** A trial run sees one request, but the limits count all of them together. */
    private static void checkRoom(Plan plan, Map<HeapLimit, Long> room) {
        Map<HeapLimit, Long> needed = new EnumMap<>(HeapLimit.class);
        BiConsumer<HeapLimit, Integer> add = (limit, count) -> needed.merge(limit, (long) count, Long::sum);
        for (Step step : plan.steps()) {
            int added = step.action() == Step.Action.ADD ? 1 : 0;
            switch (step) {
                case Step.CreateTopic(var _, var topic) -> {
                    int partitions = Objects.requireNonNullElse(topic.partitions(), 1);
                    add.accept(HeapLimit.TOPICS, 1);
                    add.accept(HeapLimit.PARTITIONS, partitions);
                    needed.merge(
                            HeapLimit.REPLICAS,
                            (long) partitions * Objects.requireNonNullElse(topic.replicas(), 1),
                            Long::sum);
                    add.accept(HeapLimit.SETTINGS, topic.settings().size());
                }
                case Step.AddPartitions(var _, int from, int to) -> add.accept(HeapLimit.PARTITIONS, to - from);
                case Step.ChangeAcl _ -> add.accept(HeapLimit.ACLS, added);
                case Step.ChangePassword _ -> add.accept(HeapLimit.CREDENTIALS, 2 * added);
                case Step.SetQuota _ -> add.accept(HeapLimit.QUOTAS, added);
                case Step.Configure _, Step.Mark _ -> add.accept(HeapLimit.SETTINGS, added);
                default -> {}
            }
        }
        needed.forEach((limit, count) -> {
            if (count > room.getOrDefault(limit, Long.MAX_VALUE)) {
                plan.refusals().add(limit.lacksRoom(count, room.get(limit)));
            }
        });
    }
}
