package io.tidemark.tool.secure;

import io.tidemark.node.Rates;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The rights and quotas that {@code user add} gives to a user. A name that ends with * is a prefix. */
final class Rights {
    /** Begins the words of an ACL that denies. */
    static final String DENIED = "DENIED: ";

    @Option(names = "--produce", split = ",", paramLabel = "TOPIC")
    private List<String> produce = new ArrayList<>();

    @Option(names = "--consume", split = ",", paramLabel = "TOPIC")
    private List<String> consume = new ArrayList<>();

    @Option(names = "--group", split = ",", paramLabel = "GROUP")
    private List<String> groups = new ArrayList<>();

    @Option(names = "--transactional-id", split = ",", paramLabel = "ID")
    private List<String> transactionalIds = new ArrayList<>();

    @Option(names = "--admin")
    private boolean admin;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    private final Map<String, Double> quotas = new TreeMap<>();

    @Option(names = "--quota", split = ",", paramLabel = "KEY=VALUE")
    void setQuotas(Map<String, String> texts) {
        try {
            texts.forEach((name, text) -> quotas.put(name, Rates.quota(name, text)));
        } catch (IllegalArgumentException e) {
            throw new ParameterException(command.commandLine(), "--quota: " + e.getMessage());
        }
    }

    static Rights ofAdmin() {
        Rights rights = new Rights();
        rights.admin = true;
        return rights;
    }

    /** Returns the ACL with which the controllers refuse an operator (U7.7). */
    static AclBinding lockOut(String principal) {
        return new AclBinding(
                new ResourcePattern(ResourceType.CLUSTER, "kafka-cluster", PatternType.LITERAL),
                new AccessControlEntry(principal, "*", AclOperation.ALL, AclPermissionType.DENY));
    }

    /** Returns the ACLs. READ and WRITE include DESCRIBE (U3.2); a producer may not create topics. */
    List<AclBinding> acls(String principal) {
        List<AclBinding> acls = new ArrayList<>();
        produce.forEach(name -> acls.add(allow(principal, AclOperation.WRITE, ResourceType.TOPIC, name)));
        consume.forEach(name -> acls.add(allow(principal, AclOperation.READ, ResourceType.TOPIC, name)));
        groups.forEach(name -> acls.add(allow(principal, AclOperation.READ, ResourceType.GROUP, name)));
        transactionalIds.forEach(
                name -> acls.add(allow(principal, AclOperation.WRITE, ResourceType.TRANSACTIONAL_ID, name)));
        if (admin) {
            acls.add(allow(principal, AclOperation.ALL, ResourceType.CLUSTER, "kafka-cluster"));
            for (ResourceType type : List.of(ResourceType.TOPIC, ResourceType.GROUP, ResourceType.TRANSACTIONAL_ID)) {
                acls.add(allow(principal, AclOperation.ALL, type, ResourcePattern.WILDCARD_RESOURCE));
            }
        }
        return acls;
    }

    Map<String, Double> quotas() {
        return quotas;
    }

    private static AclBinding allow(String principal, AclOperation operation, ResourceType type, String name) {
        boolean prefix = name.length() > 1 && name.endsWith("*");
        return new AclBinding(
                new ResourcePattern(
                        type,
                        prefix ? name.substring(0, name.length() - 1) : name,
                        prefix ? PatternType.PREFIXED : PatternType.LITERAL),
                new AccessControlEntry(principal, "*", operation, AclPermissionType.ALLOW));
    }

    /** Returns an ACL without its principal, such as "write topic orders*". */
    static String words(AclBinding acl) {
        AccessControlEntry entry = acl.entry();
        ResourcePattern pattern = acl.pattern();
        return (entry.permissionType() == AclPermissionType.DENY ? DENIED : "")
                + (entry.operation() + " " + pattern.resourceType())
                        .toLowerCase(Locale.ROOT)
                        .replace('_', '-')
                + " " + pattern.name()
                + (pattern.patternType() == PatternType.PREFIXED ? "*" : "")
                + (entry.host().equals("*") ? "" : " from " + entry.host());
    }
}
