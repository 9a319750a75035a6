package io.tidemark.model.metadata;

import java.util.List;

/**
 * One access control entry with its resource pattern (U3.7). The bytes are Kafka's codes.
 *
 * @param principal such as "User:alice", or "User:*"
 * @param host one address, or "*"
 */
public record Acl(
        byte resourceType,
        String name,
        byte patternType,
        String principal,
        String host,
        byte operation,
        byte permission) {
    /** The code that stands for every value in a filter, in all four tables. */
    public static final byte ANY = 1;
    /** The pattern type of a filter that selects all ACLs which apply to a resource. */
    public static final byte MATCH = 2;

    public static final byte LITERAL = 3;
    public static final byte PREFIXED = 4;
    /** The permission that refuses. */
    public static final byte DENY = 2;

    /** The resource type of a topic. */
    public static final byte TOPIC = 2;

    public static final byte GROUP = 3;

    /** The resource type of the cluster. */
    public static final byte CLUSTER = 4;

    public static final byte TRANSACTIONAL_ID = 5;
    /** The literal name that applies to every resource of a type. */
    public static final String WILDCARD = "*";

    /** Kafka's tables of codes. In each, 0 is UNKNOWN and 1 is ANY. */
    public enum Codes {
        RESOURCE_TYPE("TOPIC", "GROUP", "CLUSTER", "TRANSACTIONAL_ID", "DELEGATION_TOKEN", "USER"),
        PATTERN_TYPE("MATCH", "LITERAL", "PREFIXED"),
        OPERATION(
                "ALL",
                "READ",
                "WRITE",
                "CREATE",
                "DELETE",
                "ALTER",
                "DESCRIBE",
                "CLUSTER_ACTION",
                "DESCRIBE_CONFIGS",
                "ALTER_CONFIGS",
                "IDEMPOTENT_WRITE",
                "CREATE_TOKENS",
                "DESCRIBE_TOKENS",
                "TWO_PHASE_COMMIT"),
        PERMISSION("DENY", "ALLOW");

        @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable.
        private final List<String> names;

        Codes(String... names) {
            this.names = List.of(names);
        }

        /** True if the code is in the table and is neither UNKNOWN nor ANY. */
        public boolean isSpecific(byte code) {
            return code > ANY && code <= ANY + names.size();
        }

        /** Returns Kafka's name of the code. */
        public String nameOf(byte code) {
            if (isSpecific(code)) {
                return names.get(code - ANY - 1);
            }
            return code == ANY ? "ANY" : "UNKNOWN";
        }
    }

    public boolean denies() {
        return permission == DENY;
    }

    /** True if the ACL is for a prefix, or for every resource of its type. */
    public boolean isWide() {
        return patternType == PREFIXED || name.equals(WILDCARD);
    }

    /** Returns the text with which the names under a wide ACL begin. */
    public String prefix() {
        return patternType == PREFIXED ? name : "";
    }

    /** True if the ACL applies to the resource of its type with this name. */
    public boolean appliesTo(String resource) {
        return isWide() ? resource.startsWith(prefix()) : name.equals(resource);
    }

    /** Returns the same entry for another resource pattern. */
    public Acl on(byte otherPatternType, String otherName) {
        return new Acl(resourceType, otherName, otherPatternType, principal, host, operation, permission);
    }

    /** Returns the resource pattern, such as "TOPIC PREFIXED orders". */
    public String resource() {
        return Codes.RESOURCE_TYPE.nameOf(resourceType) + " " + Codes.PATTERN_TYPE.nameOf(patternType) + " " + name;
    }

    /** Returns the entry without its resource, such as "ALLOW User:alice READ from *". */
    public String entry() {
        return Codes.PERMISSION.nameOf(permission) + " " + principal + " " + Codes.OPERATION.nameOf(operation)
                + " from " + host;
    }

    @Override
    public String toString() {
        return entry() + " on " + resource();
    }
}
