package io.tidemark.tool.apply;

import com.google.common.base.Joiner;
import io.tidemark.config.SecretKeys;
import io.tidemark.model.Quantities;
import io.tidemark.model.metadata.Acl;
import io.tidemark.model.metadata.Ownership;
import io.tidemark.model.metadata.Ownership.Kind;
import io.tidemark.model.metadata.Ownership.Subject;
import java.util.SortedSet;
import java.util.TreeMap;

/** One change of a {@link Plan}. No step has a password. */
public sealed interface Step {
    /** The order in which steps run. Any beginning of it is safe, because an apply can be interrupted. */
    enum Phase {
        /** A certificate is issued before the cluster knows its user, since only a new user gets one. */
        CERTIFICATES,
        CLAIMS,
        /** Denials come before grants, and go after them, so that nobody is let in between. */
        DENIALS,
        /** This comes before the next two, so that a policy sees the topic as it did in the trial. */
        PARTITIONS,
        /** All settings change in one request, or a topic could lose records under a default that is not meant for it. */
        SETTINGS,
        REPLICAS,
        /** Topics exist before their clients get rights, so that none is created automatically. */
        TOPICS,
        QUOTAS,
        /** New rights come before old ones go, so that nobody is locked out between. */
        GRANTS,
        PASSWORDS,
        OLD_GRANTS,
        OLD_PASSWORDS,
        OLD_DENIALS,
        OLD_TOPICS,
        /** A mark goes last, so that the next apply finishes a prune. */
        RELEASES
    }

    /** A step adds, changes or removes its subject. A plan shows each action with its sign. */
    enum Action {
        ADD("+"),
        CHANGE("~"),
        REMOVE("-");

        public final String sign;

        Action(String sign) {
            this.sign = sign;
        }

        static Action of(Object from, Object to) {
            return from == null ? ADD : to == null ? REMOVE : CHANGE;
        }
    }

    Phase phase();

    Subject subject();

    Action action();

    /** Describes the step, without its subject. */
    String words();

    private static String fromTo(String key, String from, String to) {
        return from == null ? key + "=" + to : to == null ? key + "=" + from : key + ": " + from + " -> " + to;
    }

    /** Changes the {@link Ownership} of something; null stands for no mark. This alone is no difference. */
    record Mark(Subject subject, Ownership before, Ownership after) implements Step {
        @Override
        public Phase phase() {
            return after == null ? Phase.RELEASES : Phase.CLAIMS;
        }

        @Override
        public Action action() {
            return Action.of(before, after);
        }

        @Override
        public String words() {
            return after == null ? "no files define it" : "the files of " + after.owner() + " define it";
        }
    }

    /** Creates a topic, which the controllers mark as made by this owner. */
    record CreateTopic(Subject subject, Definitions.Topic topic) implements Step {
        @Override
        public Phase phase() {
            return Phase.TOPICS;
        }

        @Override
        public Action action() {
            return Action.ADD;
        }

        @Override
        public String words() {
            StringBuilder text = new StringBuilder(
                            topic.partitions() == null
                                    ? "the default partitions"
                                    : Quantities.count(topic.partitions(), "partition"))
                    .append(", ")
                    .append(
                            topic.replicas() == null
                                    ? "the default replicas"
                                    : Quantities.count(topic.replicas(), "replica"));
            new TreeMap<>(topic.settings())
                    .forEach((key, value) -> text.append(", " + key + "=" + SecretKeys.shownOfResource(key, value)));
            return text.toString();
        }
    }

    /** Deletes the topic with this id, so that another one of that name stays. */
    record DeleteTopic(Subject subject, String id) implements Step {
        @Override
        public Phase phase() {
            return Phase.OLD_TOPICS;
        }

        @Override
        public Action action() {
            return Action.REMOVE;
        }

        @Override
        public String words() {
            return "the whole topic; 'tidemark topic restore " + subject.name() + "' undoes that";
        }
    }

    /** Raises the number of a topic's partitions. */
    record AddPartitions(Subject subject, int from, int to) implements Step {
        @Override
        public Phase phase() {
            return Phase.PARTITIONS;
        }

        @Override
        public Action action() {
            return Action.CHANGE;
        }

        @Override
        public String words() {
            return "partitions: " + from + " -> " + to + "; keys then go to other partitions";
        }
    }

    /** Changes the replication factor of a topic, whose partitions may differ in it. */
    record SetReplicas(Subject subject, SortedSet<Integer> from, int to) implements Step {
        @Override
        public Phase phase() {
            return Phase.REPLICAS;
        }

        @Override
        public Action action() {
            return Action.CHANGE;
        }

        @Override
        public String words() {
            return "replicas: " + Joiner.on(" or ").join(from) + " -> " + to;
        }
    }

    /** Changes a setting of a topic or a group, or a default of the cluster; null stands for no value. */
    record Configure(Subject subject, String key, String from, String to) implements Step {
        @Override
        public Phase phase() {
            return Phase.SETTINGS;
        }

        @Override
        public Action action() {
            return Action.of(from, to);
        }

        @Override
        public String words() {
            return fromTo(key, shown(from), shown(to));
        }

        private String shown(String value) {
            if (value == null) {
                return null;
            }
            return subject.kind() == Kind.DEFAULT
                    ? SecretKeys.shown(key, value)
                    : SecretKeys.shownOfResource(key, value);
        }
    }

    /** Changes a quota of a user; null stands for none. */
    record SetQuota(Subject subject, String key, Double from, Double to) implements Step {
        @Override
        public Phase phase() {
            return Phase.QUOTAS;
        }

        @Override
        public Action action() {
            return Action.of(from, to);
        }

        @Override
        public String words() {
            return "quota " + fromTo(key, SettingValues.plain(from), SettingValues.plain(to));
        }
    }

    /** Adds or removes an ACL of a user. */
    record ChangeAcl(Subject subject, Action action, Acl acl) implements Step {
        @Override
        public Phase phase() {
            if (action == Action.ADD) {
                return acl.denies() ? Phase.DENIALS : Phase.GRANTS;
            }
            return acl.denies() ? Phase.OLD_DENIALS : Phase.OLD_GRANTS;
        }

        /** True if the step can take a right from a client. */
        public boolean withdraws() {
            return acl.denies() == (action == Action.ADD);
        }

        @Override
        public String words() {
            return (acl.denies() ? "deny " : "allow ") + AclWords.operation(acl.operation()) + " on "
                    + (acl.resourceType() == Acl.CLUSTER
                            ? "the cluster"
                            : AclWords.type(acl.resourceType()) + " " + acl.name()
                                    + (acl.patternType() == Acl.PREFIXED ? " (prefix)" : ""))
                    + (acl.host().equals(Acl.WILDCARD) ? "" : " from " + acl.host());
        }
    }

    /** Sets a user's first password, replaces it with the one that the files give, or removes it. */
    record ChangePassword(Subject subject, Action action) implements Step {
        @Override
        public Phase phase() {
            return action == Action.REMOVE ? Phase.OLD_PASSWORDS : Phase.PASSWORDS;
        }

        @Override
        public String words() {
            return action == Action.CHANGE ? "another password" : "password";
        }
    }

    /** Issues a certificate for a new user. */
    record IssueCertificate(Subject subject, String name) implements Step {
        @Override
        public Phase phase() {
            return Phase.CERTIFICATES;
        }

        @Override
        public Action action() {
            return Action.ADD;
        }

        @Override
        public String words() {
            return "certificate";
        }
    }
}
