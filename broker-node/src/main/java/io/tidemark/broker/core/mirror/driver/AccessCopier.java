package io.tidemark.broker.core.mirror.driver;

import io.tidemark.model.metadata.AccessState;
import io.tidemark.model.metadata.Acl;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.Mirror;
import io.tidemark.model.metadata.MirrorOrder;
import io.tidemark.model.metadata.MirrorScope;
import io.tidemark.model.metadata.MirrorStatus;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumCommand.ConfigChange;
import io.tidemark.model.metadata.QuorumCommand.ConfigEdit;
import io.tidemark.model.metadata.QuorumCommand.QuotaChange;
import io.tidemark.model.metadata.QuorumCommand.QuotaEdit;
import io.tidemark.model.metadata.QuotaEntity;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Copies the ACLs, quotas and group settings of the source, and finds the users that are missing here (M5, M6). */
final class AccessCopier {
    private final SourceCluster source;
    /** The source's values when they were last copied. */
    private Map<QuotaEntity, Map<String, Double>> quotas = Map.of();

    private Map<String, Map<String, String>> groupSettings = Map.of();
    /** The source's ACLs for a range of addresses, which this cluster does not accept. */
    private List<String> ranges = List.of();
    /** The source's grants that this cluster has only in part. */
    private List<String> narrowed = List.of();

    private IdGrants idGrants = new IdGrants();

    AccessCopier(SourceCluster source) {
        this.source = source;
    }

    void copyAcls(SyncRound round, SourceSnapshot snapshot) {
        Mirror mirror = round.mirror();
        if (!mirror.settings().acls()) {
            narrowed = List.of();
            idGrants = new IdGrants();
            return;
        }
        MirrorScope scope =
                new MirrorScope(round.local().image(), mirror, snapshot.topics().keySet());
        List<Acl> followed =
                source.acls().stream().filter(scope::includes).collect(Collectors.toCollection(ArrayList::new));
        if (!followed.isEmpty() && !round.local().hasAuthorizer()) {
            throw new CallFailed(
                    "the source has ACLs, and this cluster has no authorizer; secure it, or repeat 'tidemark mirror start "
                            + mirror.name() + "' with --no-acls");
        }
        ranges = followed.stream()
                .filter(acl -> acl.host().contains("/"))
                .map(Acl::toString)
                .sorted()
                .toList();
        if (ranges.stream().anyMatch(acl -> acl.startsWith("DENY"))) {
            throw new CallFailed(
                    "the source denies a range of addresses, and an ACL here names one address; replace these ACLs, or repeat 'tidemark mirror start "
                            + mirror.name() + "' with --no-acls: " + MirrorStatus.some(ranges));
        }
        followed.removeIf(acl -> acl.host().contains("/"));
        Set<Acl> wanted = new HashSet<>(
                idGrants.copiesOf(followed.stream().filter(scope::dependsOnIds).toList(), round, snapshot, scope));
        followed.forEach(acl -> wanted.addAll(scope.copiesOf(acl)));
        narrowed = followed.stream()
                .filter(acl ->
                        !wanted.contains(acl) && !round.local().image().access().contains(acl))
                .map(Acl::toString)
                .sorted()
                .toList();
        AccessState access = round.local().image().access();
        // A DENY is created first and deleted last, so that nobody gains a right between two commands.
        Comparator<Acl> denyFirst = Comparator.comparingInt(Acl::permission).thenComparing(Acl::toString);
        round.order(
                wanted.stream()
                        .filter(acl -> !access.contains(acl))
                        .sorted(denyFirst)
                        .toList(),
                some -> new MirrorOrder.Acls(mirror.name(), mirror.version(), some, List.of()));
        round.order(
                mirror.aclsIn(access).stream()
                        .filter(acl -> !wanted.contains(acl))
                        .sorted(denyFirst.reversed())
                        .toList(),
                some -> new MirrorOrder.Acls(mirror.name(), mirror.version(), List.of(), some));
    }

    void copyQuotas(SyncRound round) {
        Map<QuotaEntity, Map<String, Double>> now = source.quotas();
        Map<QuotaEntity, Map<String, Double>> here =
                round.local().image().access().quotas();
        List<QuotaChange> changes = new ArrayList<>();
        edits(quotas, now, entity -> here.getOrDefault(entity, Map.of()), QuotaEdit::new)
                .forEach((entity, edits) -> changes.add(new QuotaChange(entity, edits)));
        round.submit(changes, some -> new QuorumCommand.AlterClientQuotas(some, false, round.client()))
                .forEach((change, reason) -> {
                    throw new CallFailed("the quota of " + change.entity() + " is not copied: " + reason);
                });
        quotas = now;
    }

    void copyGroupSettings(SyncRound round) {
        Map<String, Map<String, String>> now = new HashMap<>(source.groupSettings());
        Map<String, String> unread = source.leftOut();
        // Settings that cannot be read stay as they are.
        unread.keySet().forEach(id -> now.put(id, groupSettings.getOrDefault(id, Map.of())));
        List<ConfigChange> changes = new ArrayList<>();
        List<String> refused = new ArrayList<>();
        edits(groupSettings, now, id -> round.local().image().configs(group(id)), AccessCopier::edit)
                .forEach((id, edits) -> {
                    if (round.local().accepts(ConfigResource.Type.GROUP, now.getOrDefault(id, Map.of()))) {
                        changes.add(new ConfigChange(group(id), false, edits));
                    } else {
                        refused.add(id);
                    }
                });
        round.submit(changes, some -> new QuorumCommand.AlterConfigs(some, false, round.client()))
                .keySet()
                .forEach(change -> refused.add(change.resource().name()));
        groupSettings = new HashMap<>(now);
        refused.forEach(groupSettings::remove);
        if (!refused.isEmpty()) {
            throw new CallFailed(
                    "the settings of these groups are not copied, because they are unknown here or exceed the brokers' limits: "
                            + MirrorStatus.some(refused));
        } else if (!unread.isEmpty()) {
            throw new CallFailed(String.join("; ", MirrorStatus.ofGroups(unread)));
        }
    }

    private static ConfigResource group(String id) {
        return new ConfigResource(ConfigResource.Type.GROUP, id);
    }

    private static ConfigEdit edit(String key, String value) {
        return value == null
                ? new ConfigEdit(ConfigEdit.Kind.DELETE, key, "")
                : new ConfigEdit(ConfigEdit.Kind.SET, key, value);
    }

    /**
     * Returns an edit for each value that has changed at the source and differs here, with null for a removed one. Unchanged
     * values are left alone, or two mirrors would overwrite each other's for ever.
     */
    private static <K, V, E> Map<K, List<E>> edits(
            Map<K, Map<String, V>> before,
            Map<K, Map<String, V>> now,
            Function<K, Map<String, V>> here,
            BiFunction<String, V, E> edit) {
        Map<K, List<E>> edits = new LinkedHashMap<>();
        for (K owner : keys(before, now)) {
            Map<String, V> old = before.getOrDefault(owner, Map.of());
            Map<String, V> values = now.getOrDefault(owner, Map.of());
            for (String key : keys(old, values)) {
                V value = values.get(key);
                if (!Objects.equals(value, old.get(key))
                        && !Objects.equals(value, here.apply(owner).get(key))) {
                    edits.computeIfAbsent(owner, first -> new ArrayList<>()).add(edit.apply(key, value));
                }
            }
        }
        return edits;
    }

    private static <K> List<K> keys(Map<K, ?> one, Map<K, ?> other) {
        return Stream.concat(one.keySet().stream(), other.keySet().stream())
                .distinct()
                .sorted(Comparator.comparing(Object::toString))
                .toList();
    }

    List<String> missingUsers(SyncRound round) {
        Set<String> missing = new TreeSet<>(source.users());
        round.local().image().access().credentials().keySet().forEach(user -> missing.remove(user.name()));
        return List.copyOf(missing);
    }

    List<String> notes() {
        List<String> notes = new ArrayList<>();
        if (!ranges.isEmpty()) {
            notes.add("ACLs for a range of addresses are not copied: " + MirrorStatus.some(ranges));
        }
        if (!narrowed.isEmpty()) {
            notes.add(
                    "these grants could open this cluster's own resources, so they apply only to the mirror's topics and groups;"
                            + " add ACLs for the other names and the transactional ids that applications need here: "
                            + MirrorStatus.some(narrowed));
        }
        notes.addAll(idGrants.notes());
        return notes;
    }
}
