package io.tidemark.tool.cli.backup;

import com.google.common.base.Joiner;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.tidemark.model.metadata.Acl;
import io.tidemark.model.metadata.BackupOrder;
import io.tidemark.model.metadata.OwnResource.Standing;
import io.tidemark.model.metadata.ScramUser;
import io.tidemark.model.metadata.TopicAcls;
import io.tidemark.node.KafkaAcls;
import io.tidemark.tool.backup.format.Contents;
import io.tidemark.tool.backup.restore.TopicBackup;
import io.tidemark.tool.cli.common.Cluster;
import io.tidemark.tool.cli.common.Failure;
import io.tidemark.tool.cli.common.OwnCalls;
import io.tidemark.tool.cli.common.Text;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.AlterClientQuotasOptions;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.DuplicateResourceException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;

/**
 * Adds the users, ACLs and quotas of a backup to the cluster, and overwrites none (W10). A restore does so just before
 * it names the topics: they are never visible without their ACLs, and no restored quota slows the copy.
 *
 * @param acls those that the cluster is to have
 * @param differing receives a line for each user or quota that keeps another value
 */
record RestoredAccess(Cluster cluster, Contents contents, List<Acl> acls, Consumer<String> differing) {
    private static final int ROWS_PER_REQUEST = 1_000;

    /** Returns the ACLs of a backup. */
    static List<Acl> aclsOf(Contents contents) {
        return contents.acls().stream()
                .map(acl -> new Acl(
                        acl.resourceType(),
                        acl.name(),
                        acl.patternType(),
                        acl.principal(),
                        acl.host(),
                        acl.operation(),
                        acl.permission()))
                .toList();
    }

    /**
     * Returns the ACLs that keep single topics as closed as their former names were, in the backup and in this cluster (U3.9).
     *
     * @param topics by their new names
     */
    static List<Acl> aclsOf(Cluster cluster, Contents backup, Map<String, TopicBackup> topics) throws IOException {
        Standing user = new OwnCalls(cluster).standing();
        if (user.equals(Standing.NO_AUTHORIZER)) {
            // The check refuses these.
            return aclsOf(backup);
        }
        TopicAcls saved = new TopicAcls(aclsOf(backup));
        TopicAcls present =
                new TopicAcls(present(cluster).stream().map(KafkaAcls::of).toList());
        List<Acl> kept = new ArrayList<>();
        topics.forEach((name, source) -> {
            List<Acl> former = new ArrayList<>(saved.of(source.topic().name()));
            former.addAll(present.of(source.topic().name()));
            kept.addAll(present.keptBy(name, former, user.openWithoutAcls()));
        });
        return kept;
    }

    private static Set<AclBinding> present(Cluster cluster) {
        return new HashSet<>(
                cluster.await(cluster.admin.describeAcls(AclBindingFilter.ANY).values()));
    }

    /**
     * Changes nothing. Fails if the ACLs would have no effect, or could take away a right that the restore still needs.
     */
    void check() throws IOException {
        alterQuotas(true);
        if (acls().isEmpty()) {
            return;
        }
        Standing user = new OwnCalls(cluster).standing();
        if (user.equals(Standing.NO_AUTHORIZER)) {
            throw new Failure(
                    "the backup has " + Text.count(acls().size(), "ACL")
                            + ", and this cluster has no authorizer; secure it first, or add --no-acls to open the topics to everyone");
        }
        for (AclBinding acl : user.superUser() ? List.<AclBinding>of() : missingAcls()) {
            boolean denies = acl.entry().permissionType() == AclPermissionType.DENY
                    && List.of(user.principal(), "User:*").contains(acl.entry().principal());
            if (denies || user.openWithoutAcls()) {
                throw new Failure("the backup's ACL on " + acl.pattern().resourceType() + " "
                        + acl.pattern().name() + " could lock out " + user.principal()
                        + " before the restore ends; restore as one of super.users, or add --no-acls");
            }
        }
    }

    void add() {
        for (List<AclBinding> some : Lists.partition(missingAcls(), ROWS_PER_REQUEST)) {
            cluster.await(cluster.admin.createAcls(some).all());
        }
        alterQuotas(false);
        for (Contents.User user : contents.users()) {
            try {
                new OwnCalls(cluster)
                        .order(BackupOrder.User.of(new ScramUser(user.name(), user.mechanism()), user.keys()));
            } catch (DuplicateResourceException e) {
                differing.accept("the user " + user + " exists, and keeps its password");
            }
        }
    }

    /** Returns DENY before ALLOW, so that nobody gets more rights in between than the backup gives. */
    private List<AclBinding> missingAcls() {
        if (acls().isEmpty()) {
            return List.of();
        }
        Set<AclBinding> present = present(cluster);
        return acls().stream()
                .map(KafkaAcls::binding)
                .filter(acl -> !present.contains(acl))
                .sorted(Comparator.comparing(acl -> acl.entry().permissionType() != AclPermissionType.DENY))
                .toList();
    }

    private void alterQuotas(boolean validateOnly) {
        if (contents.quotas().isEmpty()) {
            return;
        }
        var present = cluster.await(
                cluster.admin.describeClientQuotas(ClientQuotaFilter.all()).entities());
        List<ClientQuotaAlteration> changes = new ArrayList<>();
        for (Contents.Quota quota : contents.quotas()) {
            ClientQuotaEntity entity = new ClientQuotaEntity(quota.entity());
            var difference = Maps.difference(quota.values(), present.getOrDefault(entity, Map.of()));
            difference
                    .entriesDiffering()
                    .forEach((key, values) -> differing.accept(key + " of "
                            + Joiner.on(',')
                                    .withKeyValueSeparator('=')
                                    .useForNull("<default>")
                                    .join(quota.entity()) + " stays " + values.rightValue() + "; the backup has "
                            + values.leftValue()));
            changes.add(new ClientQuotaAlteration(
                    entity,
                    difference.entriesOnlyOnLeft().entrySet().stream()
                            .map(value -> new ClientQuotaAlteration.Op(value.getKey(), value.getValue()))
                            .toList()));
        }
        changes.removeIf(change -> change.ops().isEmpty());
        for (List<ClientQuotaAlteration> some : Lists.partition(changes, ROWS_PER_REQUEST)) {
            cluster.await(cluster.admin
                    .alterClientQuotas(some, new AlterClientQuotasOptions().validateOnly(validateOnly))
                    .all());
        }
    }
}
