package io.tidemark.broker.core.mirror.driver;

import io.tidemark.model.metadata.AccessState;
import io.tidemark.model.metadata.Acl;
import io.tidemark.model.metadata.MirrorScope;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keeps the source's grants for many groups or transactional ids from opening this cluster's own (M6). A grant that
 * would do so is narrowed to the groups that the mirror copies. The source does not tell its transactional ids. While the
 * ids of either cluster are unknown, such a grant stays as it is here, so that no other ACL has to wait.
 */
final class IdGrants {
    /** The groups of the source, and those of them that have an offset in a topic of the mirror. */
    private final Set<String> ofSource = new HashSet<>();

    private final Set<String> copied = new HashSet<>();

    /** True once a reading has had all groups of the source. */
    private boolean knowsSource;

    /** Why this cluster's ids could not be read in the last round; null if they could. */
    private String failure;

    /** Returns the ACLs that this cluster gets for these grants, each of which {@link MirrorScope#dependsOnIds}. */
    List<Acl> copiesOf(List<Acl> grants, SyncRound round, SourceSnapshot snapshot, MirrorScope scope) {
        failure = null;
        if (grants.isEmpty()) {
            return List.of();
        }
        follow(snapshot);
        AccessState here = round.local().image().access();
        List<Acl> mayBeCopies = knowsSource ? List.of() : round.mirror().aclsIn(here);
        List<Acl> copies = new ArrayList<>();
        List<Acl> doubtful = new ArrayList<>();
        for (Acl grant : grants) {
            if (scope.isWhole()) {
                doubtful.add(grant);
            } else if (grant.patternType() != Acl.PREFIXED) {
                copies.addAll(narrowed(grant, mayBeCopies));
            } else {
                // An application that another mirror has moved here may live on this grant, with ids that look like own
                // ones.
                (here.contains(grant) ? copies : doubtful).add(grant);
            }
        }
        Optional<LocalCluster.Ids> used = doubtful.isEmpty() ? Optional.empty() : usedIds(round.local(), doubtful);
        for (Acl grant : doubtful) {
            boolean harmless = used.isPresent() && !opensOwn(grant, used.get());
            boolean unsure = used.isEmpty() || (grant.resourceType() == Acl.GROUP && !knowsSource);
            copies.addAll(harmless || (unsure && here.contains(grant)) ? List.of(grant) : narrowed(grant, mayBeCopies));
        }
        return copies;
    }

    Optional<String> note() {
        return Optional.ofNullable(failure)
                .map(reason ->
                        "grants for many groups or transactional ids are neither checked nor added now: " + reason);
    }

    private Optional<LocalCluster.Ids> usedIds(LocalCluster local, List<Acl> grants) {
        try {
            return Optional.of(local.ids(grants.stream().map(Acl::prefix).collect(Collectors.toSet())));
        } catch (CallFailed e) {
            failure = e.getMessage();
            return Optional.empty();
        }
    }

    /** A group that could not be read still exists. */
    private void follow(SourceSnapshot snapshot) {
        if (snapshot.groups().problems().isEmpty()) {
            knowsSource = true;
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

    /** @param mayBeCopies ACLs among which an earlier driver may have left some for this grant */
    private List<Acl> narrowed(Acl grant, List<Acl> mayBeCopies) {
        Stream<String> earlier = mayBeCopies.stream()
                .filter(acl -> acl.equals(grant.on(Acl.LITERAL, acl.name())))
                .map(Acl::name);
        return Stream.concat(copied.stream(), earlier)
                .filter(id -> grant.resourceType() == Acl.GROUP && grant.appliesTo(id))
                // An ACL cannot name a group without a name, and one for the group * would be a wildcard.
                .filter(id -> !id.isEmpty() && !id.equals(Acl.WILDCARD))
                .map(id -> grant.on(Acl.LITERAL, id))
                .toList();
    }
}
