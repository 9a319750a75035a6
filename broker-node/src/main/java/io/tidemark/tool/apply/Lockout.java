package io.tidemark.tool.apply;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.Multimap;
import io.tidemark.model.metadata.Acl;
import io.tidemark.model.metadata.ApplyView.Use;
import io.tidemark.model.metadata.OwnResource.Standing;
import io.tidemark.model.metadata.Ownership.Kind;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.Resource;

/** Finds out whether a plan takes from its own operator the login or a right that this or the next apply needs. */
final class Lockout {
    private static final List<AclOperation> NEEDED = List.of(
            AclOperation.ALTER,
            AclOperation.DESCRIBE,
            AclOperation.ALTER_CONFIGS,
            AclOperation.DESCRIBE_CONFIGS,
            AclOperation.CREATE,
            AclOperation.DELETE);

    private static final String REMEDY = "; let another operator apply that";

    private Lockout() {}

    /** Returns the refusal, if there is one. */
    static Optional<String> of(Plan plan, Definitions files, ClusterState cluster) {
        Standing operator = cluster.view().standing();
        String principal = operator.principal();
        if (plan.all(Step.ChangePassword.class).stream()
                .anyMatch(step -> step.action() != Step.Action.ADD
                        && principal.equals(ClusterState.USER + step.subject().name()))) {
            return Optional.of("the plan would change the password of its own operator " + principal + REMEDY);
        } else if (operator.superUser() || cluster.acls() == null) {
            return Optional.empty();
        }
        Set<Acl> acls = cluster.acls();
        AclEffect before = new AclEffect(acls, operator.openWithoutAcls());
        List<AclEffect> later = Stream.of(Step.Phase.DENIALS, Step.Phase.RELEASES)
                .map(phase -> plan.aclsAfter(phase, acls))
                .filter(after -> !after.equals(acls))
                .map(after -> new AclEffect(after, operator.openWithoutAcls()))
                .toList();
        return later.isEmpty()
                ? Optional.empty()
                : needs(plan, files, cluster)
                        .filter(use -> later.stream().anyMatch(after -> !after.allows(use)) && before.allows(use))
                        .findFirst()
                        .map(use -> "the plan would take " + AclWords.operation(use.operation()) + " on "
                                + AclWords.type(use.resourceType()) + " " + use.name() + " from its own operator "
                                + principal + REMEDY);
    }

    /** The operator's address is unknown, so this tries each one that its ACLs name. */
    private static Stream<Use> needs(Plan plan, Definitions files, ClusterState cluster) {
        String principal = cluster.view().standing().principal();
        Set<String> addresses = Stream.concat(
                        cluster.acls().stream(),
                        plan.all(Step.ChangeAcl.class).stream().map(Step.ChangeAcl::acl))
                .filter(acl ->
                        acl.principal().equals(principal) || acl.principal().equals(ClusterState.USER + Acl.WILDCARD))
                .map(Acl::host)
                .collect(Collectors.toCollection(TreeSet::new));
        addresses.add(Acl.WILDCARD);
        Multimap<Byte, String> resources = LinkedHashMultimap.create();
        resources.put(Acl.CLUSTER, Resource.CLUSTER_NAME);
        resources.putAll(Acl.TOPIC, files.topics().keySet());
        resources.putAll(Acl.GROUP, files.groups().keySet());
        for (Step step : plan.steps()) {
            if (step.subject().kind() == Kind.TOPIC || step.subject().kind() == Kind.GROUP) {
                resources.put(
                        step.subject().kind() == Kind.TOPIC ? Acl.TOPIC : Acl.GROUP,
                        step.subject().name());
            }
        }
        return resources.entries().stream()
                .flatMap(resource -> addresses.stream()
                        .flatMap(address -> NEEDED.stream()
                                .map(operation -> new Use(
                                        principal,
                                        "",
                                        address,
                                        operation.code(),
                                        resource.getKey(),
                                        resource.getValue()))));
    }
}
