package io.tidemark.quorum.core;

import io.tidemark.model.metadata.Acl;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.Mirror;
import io.tidemark.model.metadata.MirrorScope;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.TopicAcls;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Narrows the grants of mirrors in the entry that gives this cluster a topic of its own, so that no user of a source can
 * open that topic even for a moment (M6). After a switch the grants are this cluster's, and stay.
 */
final class MirrorGrants {
    /** Bounds the entry. The driver adds further ACLs in its next round. */
    private static final int MOST_CREATED = 5_000;

    private MirrorGrants() {}

    static Decision narrowed(ClusterImage image, QuorumCommand command, Decision decision, DecideContext context) {
        if (image.mirrors().all().isEmpty()) {
            return decision;
        }
        List<String> names =
                decision.records().stream().flatMap(MirrorGrants::newName).toList();
        Decision result = decision;
        for (Mirror mirror :
                names.isEmpty() ? List.<Mirror>of() : image.mirrors().all()) {
            boolean ownOrder = command instanceof QuorumCommand.OrderMirror given
                    && given.order().name().equals(mirror.name());
            if (!ownOrder && !mirror.phase().switched() && grantsAny(mirror, image, names)) {
                result = result.followedBy(narrow(Decision.after(image, result.records()), mirror, context));
            }
        }
        return result;
    }

    private static Stream<String> newName(MetadataRecord record) {
        if (record instanceof MetadataRecord.TopicCreated created) {
            return Stream.of(created.name());
        }
        return record instanceof MetadataRecord.TopicRestored restored ? Stream.of(restored.name()) : Stream.empty();
    }

    private static boolean grantsAny(Mirror mirror, ClusterImage image, List<String> topics) {
        TopicAcls copied = new TopicAcls(mirror.aclsIn(image.access()));
        return topics.stream().flatMap(topic -> copied.of(topic).stream()).anyMatch(acl -> !acl.denies());
    }

    private static List<MetadataRecord> narrow(ClusterImage after, Mirror mirror, DecideContext context) {
        MirrorScope scope = new MirrorScope(after, mirror, List.of());
        List<Acl> tooWide = mirror.aclsIn(after.access()).stream()
                .filter(scope::opensOwnTopic)
                .toList();
        List<MetadataRecord> records = new ArrayList<>();
        tooWide.forEach(acl -> records.add(after.access().removalOf(acl)));
        Seeded ids = new Seeded(context.random());
        tooWide.stream()
                .flatMap(acl -> scope.copiesOf(acl).stream())
                .distinct()
                .filter(acl -> !after.access().contains(acl))
                .limit(MOST_CREATED)
                .forEach(acl -> records.add(mirror.creationOf(acl, ids.next())));
        return records;
    }
}
