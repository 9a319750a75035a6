package io.tidemark.quorum.ratis;

import io.tidemark.model.metadata.Acl;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.node.AclRules;
import io.tidemark.tls.NodeIdentity;
import io.tidemark.tls.NodeRights;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;

/**
 * Finds in the ACLs of the metadata who has CLUSTER_ACTION, by the rules of Kafka's authorizer (U4.12). Thread-safe.
 */
final class ClusterAction implements NodeRights.Acls {
    private record Selection(Map<UUID, Acl> all, List<Acl> ofCluster) {}

    private final Supplier<Map<UUID, Acl>> acls;
    private volatile Selection selection = new Selection(Map.of(), List.of());

    /** @param acls returns the same object until an ACL changes */
    ClusterAction(Supplier<Map<UUID, Acl>> acls) {
        this.acls = acls;
    }

    /**
     * Lets the ACLs of a controller's image decide at its port. Where the controllers are super users, nobody else gets
     * in before there is an image. Elsewhere a joining controller could never receive one.
     */
    static void grantAt(NodeIdentity controller, Supplier<ClusterImage> image) {
        NodeRights rights = controller.trust().rights();
        ClusterAction acls = new ClusterAction(() -> image.get().access().acls());
        boolean waits = rights.isSuperUser(controller.certificates().own());
        rights.follow(new NodeRights.Acls() {
            @Override
            public Optional<Boolean> allow(String principal, String host) {
                return waits && image.get().level() == 0 ? Optional.of(false) : acls.allow(principal, host);
            }

            @Override
            public boolean locksOut(String principal) {
                return acls.locksOut(principal);
            }
        });
    }

    @Override
    public boolean locksOut(String principal) {
        return ofCluster().stream()
                .anyMatch(acl -> acl.permission() == AclPermissionType.DENY.code()
                        && acl.operation() == AclOperation.ALL.code()
                        && acl.principal().equals(principal)
                        && acl.host().equals(Acl.WILDCARD));
    }

    @Override
    public Optional<Boolean> allow(String principal, String host) {
        List<Acl> ofCluster = ofCluster();
        boolean allowed = false;
        for (Acl acl : ofCluster) {
            boolean denies = acl.permission() == AclPermissionType.DENY.code();
            boolean applies =
                    (acl.principal().equals(principal) || acl.principal().equals("User:*"))
                            && (acl.operation() == AclOperation.CLUSTER_ACTION.code()
                                    || acl.operation() == AclOperation.ALL.code())
                            && (acl.host().equals(Acl.WILDCARD)
                                    || (host == null
                                            ? !denies
                                            : AclRules.withPlainHost(acl).host().equals(host)));
            if (applies && denies) {
                return Optional.of(false);
            }
            allowed |= applies;
        }
        return ofCluster.isEmpty() ? Optional.empty() : Optional.of(allowed);
    }

    private List<Acl> ofCluster() {
        Map<UUID, Acl> now = acls.get();
        Selection known = selection;
        if (known.all() != now) {
            known = new Selection(
                    now,
                    now.values().stream()
                            .filter(acl -> acl.resourceType() == Acl.CLUSTER)
                            .toList());
            selection = known;
        }
        return known.ofCluster();
    }
}
