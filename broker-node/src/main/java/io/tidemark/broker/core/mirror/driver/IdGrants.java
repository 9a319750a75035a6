package io.tidemark.broker.core.mirror.driver;

import io.tidemark.model.metadata.AccessState;
import io.tidemark.model.metadata.Acl;
import io.tidemark.model.metadata.Mirror;
import io.tidemark.model.metadata.MirrorScope;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Keeps the source's grants for many groups or transactional ids from opening this cluster's own (M6). A grant that
 * would do so is narrowed to the groups that the mirror copies. The source does not tell its transactional ids. While the
 * ids of either cluster are unknown, such a grant stays as it is here, so that no other ACL has to wait.
 */
final class IdGrants {
    /** Each user of a grant gets an ACL for each group. In a cluster that is full of those, no denial could be created. */
    private static final int MOST_NAMED = 10_000;

    /** The groups of the source, and those of them that have an offset in a topic of the mirror. */
    private final Set<String> ofSource = new HashSet<>();

    private final Set<String> copied = new HashSet<>();

    /** True once a reading has had all groups of the source. */
    private boolean knowsSource;

    private final List<String> notes = new ArrayList<>();

    /** Returns the ACLs that this cluster gets for these grants, each of which {@link MirrorScope#dependsOnIds}. */
    List<Acl> copiesOf(List<Acl> grants, SyncRound round, SourceSnapshot snapshot, MirrorScope scope) {
        notes.clear();
        if (grants.isEmpty()) {
            return List.of();
        }
        follow(snapshot);
        AccessState here = round.local().image().access();
        List<Acl> copies = new ArrayList<>();
        List<Acl> doubtful = new ArrayList<>();
        List<Acl> tooWide = new ArrayList<>();
        for (Acl grant : grants) {
            if (scope.isWhole()) {
                doubtful.add(grant);
            } else if (grant.patternType() != Acl.PREFIXED) {
                tooWide.add(grant);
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
            (harmless || (unsure && here.contains(grant)) ? copies : tooWide).add(grant);
        }
        copies.addAll(narrowed(tooWide, round.mirror(), here));
        return copies;
    }

    List<String> notes() {
        return notes;
    }

    private Optional<LocalCluster.Ids> usedIds(LocalCluster local, List<Acl> grants) {
        try {
            return Optional.of(local.ids(grants.stream().map(Acl::prefix).collect(Collectors.toSet())));
        } catch (CallFailed e) {
            notes.add(
                    "grants for many groups or transactional ids are neither checked nor added now: " + e.getMessage());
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

    /** Keeps the grants for single groups that exist here, and adds others while there is room. */
    private List<Acl> narrowed(List<Acl> grants, Mirror mirror, AccessState here) {
        Set<String> groups = new TreeSet<>(copied);
        if (!knowsSource) {
            // An earlier driver may have known more groups.
            mirror.aclsIn(here).stream()
                    .filter(acl -> acl.resourceType() == Acl.GROUP)
                    .forEach(acl -> groups.add(acl.name()));
        }
        // An ACL cannot name a group without a name, and one for the group * would be a wildcard.
        groups.removeAll(Set.of("", Acl.WILDCARD));
        List<Acl> kept = new ArrayList<>();
        List<Acl> added = new ArrayList<>();
        long wanted = 0;
        for (Acl grant : grants) {
            for (String group : grant.resourceType() == Acl.GROUP ? groups : Set.<String>of()) {
                Acl single = grant.on(Acl.LITERAL, group);
                boolean present = here.contains(single);
                if (grant.appliesTo(group) && (present || copied.contains(group))) {
                    wanted++;
                    if (present || added.size() < MOST_NAMED) {
                        (present ? kept : added).add(single);
                    }
                }
            }
        }
        added.stream().limit(Math.max(0, MOST_NAMED - kept.size())).forEach(kept::add);
        if (wanted > kept.size()) {
            notes.add(
                    (wanted - kept.size()) + " grants for single groups are left out, because a mirror creates at most "
                            + MOST_NAMED + "; add the ACLs that the consumers need here");
        }
        return kept;
    }
}
