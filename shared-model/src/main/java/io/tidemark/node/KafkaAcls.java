package io.tidemark.node;

import io.tidemark.model.metadata.Acl;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/** Converts between the ACLs of Kafka's admin client and those of the metadata, which uses no class of Kafka. */
public final class KafkaAcls {
    private KafkaAcls() {}

    public static AclBinding binding(Acl acl) {
        return new AclBinding(
                new ResourcePattern(
                        ResourceType.fromCode(acl.resourceType()), acl.name(), PatternType.fromCode(acl.patternType())),
                new AccessControlEntry(
                        acl.principal(),
                        acl.host(),
                        AclOperation.fromCode(acl.operation()),
                        AclPermissionType.fromCode(acl.permission())));
    }

    public static Acl of(AclBinding acl) {
        return new Acl(
                acl.pattern().resourceType().code(),
                acl.pattern().name(),
                acl.pattern().patternType().code(),
                acl.entry().principal(),
                acl.entry().host(),
                acl.entry().operation().code(),
                acl.entry().permissionType().code());
    }
}
