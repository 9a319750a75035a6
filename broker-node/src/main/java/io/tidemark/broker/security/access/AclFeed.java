package io.tidemark.broker.security.access;

import io.tidemark.model.metadata.Acl;
import io.tidemark.node.AclRules;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.metadata.authorizer.ClusterMetadataAuthorizer;
import org.apache.kafka.metadata.authorizer.StandardAcl;

/**
 * Passes the ACLs of each cluster image to an authorizer that keeps them in memory: the first as a snapshot, the others
 * as differences (U3.1). Called on the thread that publishes the metadata only.
 */
final class AclFeed {
    private final ClusterMetadataAuthorizer authorizer;

    /** The ACLs of the last image; null before the first. */
    private Map<UUID, Acl> followed;

    /**
     * The id under which the authorizer holds each ACL. An ACL that is deleted and created again between two images has
     * a new id in the metadata, but stays in the authorizer, which cannot hold it twice.
     */
    private final Map<Acl, Uuid> loaded = new HashMap<>();

    AclFeed(ClusterMetadataAuthorizer authorizer) {
        this.authorizer = authorizer;
    }

    /** Returns false if the ACLs are those of the last call. */
    boolean follow(Map<UUID, Acl> acls) {
        if (acls == followed) {
            return false;
        }
        Map<Acl, Uuid> wanted = new HashMap<>();
        acls.forEach((id, acl) -> wanted.put(
                AclRules.withPlainHost(acl), new Uuid(id.getMostSignificantBits(), id.getLeastSignificantBits())));
        if (followed == null) {
            loadFirst(wanted);
        } else {
            // Requests are decided during the change. In this order no step allows what both images refuse.
            add(wanted, AclPermissionType.DENY);
            add(wanted, AclPermissionType.ALLOW);
            removeOthers(wanted, AclPermissionType.ALLOW);
            removeOthers(wanted, AclPermissionType.DENY);
        }
        followed = acls;
        return true;
    }

    private void loadFirst(Map<Acl, Uuid> wanted) {
        Map<Uuid, StandardAcl> snapshot = new HashMap<>();
        wanted.forEach((acl, id) -> snapshot.put(id, standard(acl)));
        authorizer.loadSnapshot(snapshot);
        loaded.putAll(wanted);
        authorizer.completeInitialLoad();
    }

    private void add(Map<Acl, Uuid> wanted, AclPermissionType permission) {
        wanted.forEach((acl, id) -> {
            if (acl.permission() == permission.code() && loaded.putIfAbsent(acl, id) == null) {
                authorizer.addAcl(id, standard(acl));
            }
        });
    }

    private void removeOthers(Map<Acl, Uuid> wanted, AclPermissionType permission) {
        loaded.entrySet().removeIf(entry -> {
            boolean gone = entry.getKey().permission() == permission.code() && !wanted.containsKey(entry.getKey());
            if (gone) {
                authorizer.removeAcl(entry.getValue());
            }
            return gone;
        });
    }

    private static StandardAcl standard(Acl acl) {
        return new StandardAcl(
                ResourceType.fromCode(acl.resourceType()),
                acl.name(),
                PatternType.fromCode(acl.patternType()),
                acl.principal(),
                acl.host(),
                AclOperation.fromCode(acl.operation()),
                AclPermissionType.fromCode(acl.permission()));
    }
}
