package io.tidemark.tool.apply;

import com.google.common.collect.Sets;
import io.tidemark.model.metadata.Acl;
import io.tidemark.model.metadata.Ownership.Subject;
import io.tidemark.node.AclRules;
import io.tidemark.node.UserNames;
import io.tidemark.tool.apply.Step.Action;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Compares the definition of one user with the cluster.
 *
 * @param acls those that the user has now
 */
record UserSteps(Subject subject, List<Acl> acls, ClusterState cluster) {
    /** True for the principal of a node or an operator. Only {@code tidemark cluster} changes their rights. */
    static boolean isOfCluster(String name) {
        return UserNames.isReserved(name) && !name.equals("ANONYMOUS");
    }

    /** Returns the ACL as a document would have it. The cluster has one name, so a prefix makes no difference there. */
    private static Acl plain(Acl acl) {
        return AclRules.withPlainHost(acl.resourceType() == Acl.CLUSTER ? acl.on(Acl.LITERAL, acl.name()) : acl);
    }

    private boolean hasPassword() {
        return cluster.passwords().contains(subject.name());
    }

    private Map<String, Double> quotas() {
        return cluster.quotas().getOrDefault(subject.name(), Map.of());
    }

    boolean exists() {
        return hasPassword() || !acls.isEmpty() || !quotas().isEmpty();
    }

    /** @param known false if the cluster has no trace of this user */
    List<Step> towards(Definitions.User wanted, boolean known, List<String> refusals) {
        List<Step> steps = new ArrayList<>();
        if (wanted.login() == Definitions.Login.PASSWORD && !hasPassword()) {
            steps.add(new Step.ChangePassword(subject, Action.ADD));
            UserNames.flaw(wanted.name()).ifPresent(flaw -> refusals.add(wanted.place() + ": " + flaw));
        } else if (wanted.login() == Definitions.Login.PASSWORD
                && cluster.otherPasswords().contains(subject.name())) {
            steps.add(new Step.ChangePassword(subject, Action.CHANGE));
        } else if (wanted.login() == Definitions.Login.CERTIFICATE && !known) {
            steps.add(new Step.IssueCertificate(subject, wanted.name()));
        }
        Set<Acl> present = acls.stream().map(UserSteps::plain).collect(Collectors.toSet());
        wanted.acls().forEach((acl, place) -> {
            if (!present.contains(acl)) {
                steps.add(new Step.ChangeAcl(subject, Action.ADD, acl));
                AclRules.flaw(acl).ifPresent(flaw -> refusals.add(place + ": the ACL would never match: " + flaw));
            }
        });
        steps.addAll(withOnly(wanted.acls().keySet(), wanted.quotas()));
        if (cluster.acls() == null && !wanted.acls().isEmpty()) {
            refusals.add(wanted.place() + ": the " + subject
                    + " has ACLs, and this cluster has no authorizer; run 'tidemark cluster secure' first");
        } else if (!steps.isEmpty() && isOfCluster(subject.name()) && wanted.login() != Definitions.Login.PASSWORD) {
            refusals.add(wanted.place() + ": " + UserNames.flaw(subject.name()).orElseThrow());
        }
        return steps;
    }

    List<Step> removal() {
        List<Step> steps = withOnly(Set.of(), Map.of());
        if (hasPassword()) {
            steps.add(new Step.ChangePassword(subject, Action.REMOVE));
        }
        return steps;
    }

    /** Returns the steps that remove all other ACLs, and set exactly these quotas. */
    private List<Step> withOnly(Set<Acl> kept, Map<String, Double> wanted) {
        List<Step> steps = new ArrayList<>();
        acls.stream()
                .filter(acl -> !kept.contains(plain(acl)))
                .forEach(acl -> steps.add(new Step.ChangeAcl(subject, Action.REMOVE, acl)));
        for (String key : new TreeSet<>(Sets.union(quotas().keySet(), wanted.keySet()))) {
            if (!Objects.equals(quotas().get(key), wanted.get(key))) {
                steps.add(new Step.SetQuota(subject, key, quotas().get(key), wanted.get(key)));
            }
        }
        return steps;
    }
}
