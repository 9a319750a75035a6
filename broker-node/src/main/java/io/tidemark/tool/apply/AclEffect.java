package io.tidemark.tool.apply;

import io.tidemark.model.metadata.Acl;
import io.tidemark.model.metadata.ApplyView.Use;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;

/** Answers as Kafka's standard authorizer would with a given set of ACLs, to foresee what a plan does to clients. */
public final class AclEffect {
    private static final String EVERYBODY = ClusterState.USER + Acl.WILDCARD;

    private final Map<String, List<Acl>> byPrincipal;
    private final Collection<Acl> all;
    private final boolean openWithoutAcls;

    public AclEffect(Collection<Acl> acls, boolean openWithoutAcls) {
        this.byPrincipal = acls.stream().collect(Collectors.groupingBy(Acl::principal));
        this.all = acls;
        this.openWithoutAcls = openWithoutAcls;
    }

    public boolean allows(Use use) {
        List<Acl> matching = Stream.of(use.principal(), EVERYBODY)
                .flatMap(principal -> byPrincipal.getOrDefault(principal, List.of()).stream())
                .filter(acl -> matches(acl, use))
                .toList();
        return matching.isEmpty()
                ? openWithoutAcls && all.stream().noneMatch(acl -> covers(acl, use))
                : matching.stream().noneMatch(Acl::denies);
    }

    /** True if the ACL allows or denies this use. */
    public static boolean matches(Acl acl, Use use) {
        return covers(acl, use)
                && (acl.principal().equals(use.principal()) || acl.principal().equals(EVERYBODY))
                && (acl.host().equals(Acl.WILDCARD) || acl.host().equals(use.address()))
                && includes(acl, AclOperation.fromCode(use.operation()));
    }

    private static boolean covers(Acl acl, Use use) {
        return acl.resourceType() == use.resourceType() && acl.appliesTo(use.name());
    }

    private static boolean includes(Acl acl, AclOperation used) {
        AclOperation named = AclOperation.fromCode(acl.operation());
        boolean implied = switch (named) {
            case READ, WRITE, DELETE, ALTER -> used == AclOperation.DESCRIBE;
            case ALTER_CONFIGS -> used == AclOperation.DESCRIBE_CONFIGS;
            default -> false;
        };
        return named == AclOperation.ALL || named == used || (implied && !acl.denies());
    }
}
