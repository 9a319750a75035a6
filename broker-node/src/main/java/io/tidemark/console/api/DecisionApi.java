package io.tidemark.console.api;

import com.google.common.net.InetAddresses;
import io.tidemark.broker.net.Caller;
import io.tidemark.broker.security.access.Decisions;
import io.tidemark.broker.security.access.Rights;
import io.tidemark.console.cluster.Backend;
import io.tidemark.console.cluster.User;
import io.tidemark.console.http.Refusal;
import io.tidemark.console.http.Request;
import io.tidemark.model.metadata.Acl;
import io.tidemark.model.metadata.AclFilter;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.node.AclRules;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.utils.internals.SecurityUtils;

/**
 * Serves {@code /api/v1/access/decision}: answers "may this user read this topic?" for any operation and resource. The
 * broker's authorizer gives the verdict. It does not tell its reason, so this class finds the rule that decides (U3.2).
 */
record DecisionApi(Backend backend) {
    /** An ACL that allows one of the values also allows their key. One that denies implies nothing. */
    private static final Map<AclOperation, Set<AclOperation>> IMPLIED_BY = Map.of(
            AclOperation.DESCRIBE,
                    Set.of(AclOperation.READ, AclOperation.WRITE, AclOperation.DELETE, AclOperation.ALTER),
            AclOperation.DESCRIBE_CONFIGS, Set.of(AclOperation.ALTER_CONFIGS));

    /**
     * @param rule null if no ACL decides
     * @param host the client's address for which the answer holds
     */
    record Decision(boolean allowed, String reason, AccessApi.Rule rule, String host) {}

    Decision decide(User user, Request request) {
        user.needOnCluster(AclOperation.DESCRIBE);
        Caller asked = client(user.caller(), request);
        AclOperation operation = AccessApi.constant(AclOperation.class, "operation", request.text("operation", "READ"));
        ResourceType type =
                AccessApi.constant(ResourceType.class, "resourceType", request.text("resourceType", "TOPIC"));
        String name = type == ResourceType.CLUSTER
                ? Resource.CLUSTER_NAME
                : AccessApi.given("resource", request.text("resource", null));
        String host = asked.address().getHostAddress();
        if (backend.authorization().isEmpty()) {
            return new Decision(true, "The cluster has no authorizer, so everybody may do everything.", null, host);
        }
        Rights rights = backend.authorization().get().rightsOf(asked.asking(ApiKeys.ENVELOPE), false, new Decisions());
        if (type == ResourceType.TOPIC && operation == AclOperation.CREATE && rights.hasOnCluster(operation)) {
            // Create on the cluster covers every topic.
            type = ResourceType.CLUSTER;
            name = Resource.CLUSTER_NAME;
        }
        AclFilter ofResource = new AclFilter(type.code(), name, Acl.MATCH, null, null, Acl.ANY, Acl.ANY);
        Decision byRules = explain(
                user.image().access().acls().values().stream()
                        .filter(ofResource::selects)
                        .toList(),
                rights.standing(),
                operation,
                host);
        boolean allowed = rights.has(operation, type, name);
        return allowed == byRules.allowed()
                ? byRules
                : new Decision(
                        allowed, "The class in authorizer.class.name decides this by a rule of its own.", null, host);
    }

    /** Returns the client that the question is about. Its address is the browser's unless the request names one. */
    private static Caller client(Caller asker, Request request) {
        String host = request.text("host", null);
        try {
            return new Caller(
                    SecurityUtils.parseKafkaPrincipal(request.text("principal", "")),
                    host == null ? asker.address() : InetAddresses.forString(host),
                    asker.listener(),
                    asker.protocol());
        } catch (IllegalArgumentException e) {
            throw Refusal.badInput("give a principal such as User:alice, and an IP address or nothing as the host");
        }
    }

    /** @param acls all that apply to the resource, for any principal */
    private static Decision explain(List<Acl> acls, OwnResource.Standing client, AclOperation operation, String host) {
        if (client.superUser()) {
            return new Decision(true, "The broker's super.users names this principal.", null, host);
        } else if (acls.isEmpty() && client.openWithoutAcls()) {
            return new Decision(
                    true, "The resource has no ACL, and allow.everyone.if.no.acl.found is true.", null, host);
        }
        List<Acl> own = acls.stream()
                .filter(acl ->
                        List.of(client.principal(), "User:*").contains(acl.principal()) && covers(acl, operation))
                .sorted(Comparator.comparing(DecisionApi::allows).thenComparing(Acl::toString))
                .toList();
        for (Acl acl : own) {
            if (List.of(host, Acl.WILDCARD).contains(AclRules.withPlainHost(acl).host())) {
                return new Decision(
                        allows(acl),
                        allows(acl)
                                ? "This ACL allows it, and none denies it."
                                : "This ACL denies it, whatever others allow.",
                        rule(acl),
                        host);
            }
        }
        return new Decision(
                false,
                own.stream().anyMatch(DecisionApi::allows)
                        ? "ACLs allow it only from other hosts."
                        : "No ACL allows it.",
                null,
                host);
    }

    private static boolean covers(Acl acl, AclOperation wanted) {
        AclOperation named = AclOperation.fromCode(acl.operation());
        return named == wanted
                || named == AclOperation.ALL
                || allows(acl) && IMPLIED_BY.getOrDefault(wanted, Set.of()).contains(named);
    }

    private static boolean allows(Acl acl) {
        return acl.permission() == AclPermissionType.ALLOW.code();
    }

    private static AccessApi.Rule rule(Acl acl) {
        return new AccessApi.Rule(
                acl.principal(),
                Acl.Codes.PERMISSION.nameOf(acl.permission()),
                Acl.Codes.OPERATION.nameOf(acl.operation()),
                Acl.Codes.RESOURCE_TYPE.nameOf(acl.resourceType()),
                Acl.Codes.PATTERN_TYPE.nameOf(acl.patternType()),
                acl.name(),
                acl.host());
    }
}
