package io.tidemark.broker.core.mirror.driver;

import io.tidemark.model.metadata.Acl;
import io.tidemark.model.metadata.MirrorScope;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Keeps the source's grants for many groups or transactional ids from opening this cluster's own (M6). A grant that
 * would do so is narrowed to the groups that the mirror copies. The source does not tell its transactional ids.
 */
final class IdGrants {
    /** The groups of the source, and those of them that have an offset in a topic of the mirror. */
    private final Set<String> ofSource = new HashSet<>();

    private final Set<String> copied = new HashSet<>();

    /** Returns the ACLs that this cluster gets for these grants, each of which {@link MirrorScope#dependsOnIds}. */
    List<Acl> copiesOf(List<Acl> grants, SyncRound round, SourceSnapshot snapshot, MirrorScope scope) {
        if (grants.isEmpty()) {
            return List.of();
        }
        follow(snapshot);
        List<Acl> copies = new ArrayList<>();
        List<Acl> doubtful = new ArrayList<>();
        for (Acl grant : grants) {
            if (scope.isWhole()) {
                doubtful.add(grant);
            } else if (grant.patternType() != Acl.PREFIXED) {
                copies.addAll(narrowed(grant));
            } else {
                // An application that another mirror has moved here may live on this grant, with ids that look like own
                // ones.
                (round.local().image().access().contains(grant) ? copies : doubtful).add(grant);
            }
        }
        if (!doubtful.isEmpty()) {
            LocalCluster.Ids used =
                    round.local().ids(doubtful.stream().map(Acl::prefix).collect(Collectors.toSet()));
            doubtful.forEach(grant -> copies.addAll(opensOwn(grant, used) ? narrowed(grant) : List.of(grant)));
        }
        return copies;
    }

    /** A group that could not be read still exists. */
    private void follow(SourceSnapshot snapshot) {
        if (snapshot.groups().problems().isEmpty()) {
            ofSource.clear();
            copied.clear();
        }
        for (SourceCluster.Group group : snapshot.groups().groups()) {
            ofSource.add(group.id());
            if (group.offsets().stream().anyMatch(offset -> snapshot.topics().containsKey(offset.topic()))) {
                copied.add(group.id());
            }
        }
    }

    private boolean opensOwn(Acl grant, LocalCluster.Ids used) {
        return grant.resourceType() == Acl.GROUP
                ? used.groups().stream().anyMatch(id -> grant.appliesTo(id) && !ofSource.contains(id))
                : grant.resourceType() != Acl.TRANSACTIONAL_ID
                        || used.transactional().stream().anyMatch(grant::appliesTo);
    }

    private List<Acl> narrowed(Acl grant) {
        return copied.stream()
                .filter(id -> grant.resourceType() == Acl.GROUP && grant.appliesTo(id))
                // An ACL cannot name a group without a name, and one for the group * would be a wildcard.
                .filter(id -> !id.isEmpty() && !id.equals(Acl.WILDCARD))
                .map(id -> grant.on(Acl.LITERAL, id))
                .toList();
    }
}
