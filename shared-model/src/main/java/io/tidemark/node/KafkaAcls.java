package io.tidemark.node;

import io.tidemark.model.metadata.Acl;
import org.apache.kafka.common.acl.AclBinding;

/** Converts the ACLs that Kafka's admin client returns to those of the metadata, which uses no class of Kafka. */
public final class KafkaAcls {
    private KafkaAcls() {}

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
