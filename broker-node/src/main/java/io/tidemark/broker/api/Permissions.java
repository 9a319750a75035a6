package io.tidemark.broker.api;

import static org.apache.kafka.common.acl.AclOperation.ALTER;
import static org.apache.kafka.common.acl.AclOperation.ALTER_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.CLUSTER_ACTION;
import static org.apache.kafka.common.acl.AclOperation.CREATE;
import static org.apache.kafka.common.acl.AclOperation.DELETE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.IDEMPOTENT_WRITE;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;

import io.tidemark.broker.security.access.Rights;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;

/** Returns the operations that a client may perform on a resource, as the bit sets of the protocol (U3.6). */
public final class Permissions {
    private static final AclOperation[] OF_TOPICS = {
        READ, WRITE, CREATE, DELETE, ALTER, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS
    };
    private static final AclOperation[] OF_GROUPS = {READ, DESCRIBE, DELETE, DESCRIBE_CONFIGS, ALTER_CONFIGS};
    private static final AclOperation[] OF_CLUSTER = {
        CREATE, ALTER, DESCRIBE, CLUSTER_ACTION, DESCRIBE_CONFIGS, ALTER_CONFIGS, IDEMPOTENT_WRITE
    };

    private Permissions() {}

    public static int onTopic(Rights rights, String topic) {
        return bits(rights, OF_TOPICS, ResourceType.TOPIC, topic);
    }

    public static int onGroup(Rights rights, String group) {
        return bits(rights, OF_GROUPS, ResourceType.GROUP, group);
    }

    /** Returns 0 for a client that may not describe the cluster. */
    public static int onCluster(Rights rights) {
        return rights.mayOnCluster(DESCRIBE)
                ? bits(rights, OF_CLUSTER, ResourceType.CLUSTER, Resource.CLUSTER_NAME)
                : 0;
    }

    private static int bits(Rights rights, AclOperation[] operations, ResourceType type, String name) {
        int bits = 0;
        for (AclOperation operation : operations) {
            if (rights.has(operation, type, name)) {
                bits |= 1 << operation.code();
            }
        }
        return bits;
    }
}
