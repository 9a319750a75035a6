package io.tidemark.tool.apply;

import com.google.common.base.Joiner;
import com.google.common.collect.Iterables;
import com.google.common.collect.Multiset;
import com.google.common.collect.TreeMultiset;
import io.tidemark.model.Quantities;
import io.tidemark.model.metadata.Acl;
import io.tidemark.model.metadata.BrokerKeys;
import io.tidemark.model.metadata.Ownership;
import io.tidemark.model.metadata.Ownership.Kind;
import io.tidemark.model.metadata.Ownership.Subject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Compares files with a cluster, and returns the {@link Plan}. This is a pure function. This class decides who owns what, and
 * so what may be changed or deleted; {@link TopicSteps} and {@link UserSteps} compare single things.
 */
public final class Planner {
    /** A note names this many things. */
    private static final int NAMED = 5;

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

    /** Counts by owner what the files list as it is, and what belongs to somebody else. */
    private final Multiset<String> ofOthers = TreeMultiset.create();

    private Planner(Definitions files, ClusterState cluster, Options options) {
        this.files = files;
        this.cluster = cluster;
        this.options = options;
        this.acls = cluster.aclsByUser();
        this.plan = new Plan(new ArrayList<>(), new HashMap<>(), new ArrayList<>(), new ArrayList<>());
    }

    public static Plan plan(Definitions files, ClusterState cluster, Options options) {
        Planner planner = new Planner(files, cluster, options);
        planner.compare();
        planner.prune();
        planner.checkCertificates();
        Plan plan = planner.plan;
        planner.ofOthers.forEachEntry((owner, count) -> plan.notes()
                .add("the owner " + owner + " keeps " + Quantities.count(count, "definition")
                        + " that these files have too"));
        new Losses(plan, cluster).find();
        Lockout.of(plan, files, cluster).ifPresent(plan.refusals()::add);
        plan.refusals().addAll(Room.refusals(plan, cluster));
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
            UserSteps present = presentUser(subject);
            boolean exists = present.exists() || (user.leavesNoTrace() && markOf(subject) != null);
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
        boolean holds = mark != null && exists && mark.topicId().equals(id);
        boolean own = holds && mark.owner().equals(options.owner());
        if (holds && !own && !options.takeOver()) {
            if (steps.isEmpty()) {
                ofOthers.add(mark.owner());
            } else {
                plan.refusals()
                        .add(place + ": the " + subject + " belongs to the files of " + mark.owner() + "; give --owner "
                                + mark.owner() + " if these are those files, or else --take-over");
            }
        } else if (exists || subject.kind() != Kind.TOPIC) {
            // The controllers mark a new topic in the entry that creates it.
            Ownership wanted = new Ownership(options.owner(), own ? mark.made() : !exists, id);
            if (!wanted.equals(mark)) {
                plan.steps().add(new Step.Mark(subject, mark, wanted));
            }
        }
        plan.steps().addAll(steps);
    }

    private void prune() {
        List<Subject> unlisted = new ArrayList<>();
        for (String key : new TreeSet<>(cluster.view().marks().keySet())) {
            Subject subject = Subject.of(key);
            Ownership mark = markOf(subject);
            if (!mark.owner().equals(options.owner()) || files.lists(subject)) {
                continue;
            }
            // A default goes with its line in the document, as a setting of a topic does.
            boolean isSetting = subject.kind() == Kind.DEFAULT && files.defaults() != null;
            if (isGone(subject, mark)) {
                // The mark must not apply to what somebody else makes under this name.
                plan.steps().add(new Step.Mark(subject, mark, null));
            } else if (options.prune() || isSetting) {
                if (mark.made() || isSetting) {
                    plan.steps().addAll(removal(subject, mark));
                } else {
                    plan.notes().add("the " + subject + " stays, because no apply of " + mark.owner() + " has made it");
                }
                plan.steps().add(new Step.Mark(subject, mark, null));
            } else if (mark.made()) {
                unlisted.add(subject);
            }
        }
        if (!unlisted.isEmpty()) {
            plan.notes()
                    .add("the files no longer have the " + Joiner.on(", ").join(Iterables.limit(unlisted, NAMED))
                            + (unlisted.size() > NAMED ? " and " + (unlisted.size() - NAMED) + " more" : "")
                            + "; --prune would delete " + (unlisted.size() == 1 ? "it" : "them"));
        }
    }

    private UserSteps presentUser(Subject subject) {
        return new UserSteps(subject, acls.getOrDefault(subject.name(), List.of()), cluster);
    }

    private boolean isGone(Subject subject, Ownership mark) {
        return switch (subject.kind()) {
            case TOPIC -> !mark.topicId().equals(idOf(subject));
            case USER -> !presentUser(subject).exists();
            case GROUP ->
                cluster.groups().getOrDefault(subject.name(), Map.of()).isEmpty();
            case DEFAULT -> !cluster.defaults().containsKey(subject.name());
        };
    }

    /** A user's folder holds one kind of login, so a certificate would replace the files of a user with a password. */
    private void checkCertificates() {
        for (Step.IssueCertificate step : plan.all(Step.IssueCertificate.class)) {
            Subject namesake = new Subject(Kind.USER, step.name());
            if (plan.steps().contains(new Step.ChangePassword(namesake, Step.Action.ADD))
                    || (cluster.passwords().contains(step.name())
                            && !plan.steps().contains(new Step.ChangePassword(namesake, Step.Action.REMOVE)))) {
                plan.refusals()
                        .add(
                                files.placeOf(step.subject()).orElseThrow() + ": " + step.name()
                                        + " has a password, and cannot have a certificate too; choose another name, or remove that user first");
            }
        }
    }

    private List<Step> removal(Subject subject, Ownership mark) {
        String name = subject.name();
        return switch (subject.kind()) {
            case TOPIC -> {
                if (cluster.view().undeletable().containsKey(name)) {
                    plan.refusals()
                            .add("--prune cannot delete the " + subject + ": "
                                    + cluster.view().undeletable().get(name));
                }
                yield List.of(new Step.DeleteTopic(subject, mark.topicId()));
            }
            case USER -> presentUser(subject).removal();
            case GROUP -> SettingValues.steps(subject, cluster.groups().getOrDefault(name, Map.of()), Map.of());
            case DEFAULT ->
                cluster.view().defaultsOfFiles().contains(name)
                        ? List.of()
                        : SettingValues.steps(subject, presentDefault(name), Map.of());
        };
    }
}
