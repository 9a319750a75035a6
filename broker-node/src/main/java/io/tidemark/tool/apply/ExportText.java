package io.tidemark.tool.apply;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Ascii;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import com.google.common.hash.Hashing;
import com.google.common.math.DoubleMath;
import io.tidemark.model.metadata.Acl;
import io.tidemark.model.metadata.ApplyView;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.schema.CoreSchema;

/** Writes a cluster as the documents that {@link Documents} reads. They have no passwords. */
public final class ExportText {
    private static final Pattern KUBERNETES_NAME =
            Pattern.compile("[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*");

    private ExportText() {}

    /** @param omitted receives a sentence for each thing that no document can have */
    public static List<Map<String, Object>> documents(ClusterState cluster, Consumer<String> omitted) {
        List<Map<String, Object>> documents = new ArrayList<>(List.of(settings(cluster, omitted)));
        new TreeMap<>(cluster.topics()).forEach((name, topic) -> documents.add(topic(name, topic, cluster.view())));
        Map<String, List<Acl>> acls = cluster.aclsByUser();
        Set<String> users = new TreeSet<>(cluster.passwords());
        users.addAll(acls.keySet());
        users.addAll(cluster.quotas().keySet());
        for (String name : users) {
            if (UserSteps.isOfCluster(name) || name.isEmpty()) {
                omitted.accept("the user '" + name + "', whose name is reserved");
            } else {
                documents.add(user(name, acls.getOrDefault(name, List.of()), cluster));
            }
        }
        Objects.requireNonNullElse(cluster.acls(), Set.<Acl>of()).stream()
                .map(Acl::principal)
                .filter(principal -> !principal.startsWith(ClusterState.USER))
                .distinct()
                .sorted()
                .forEach(principal -> omitted.accept("the ACLs of " + principal + ", which is no user"));
        return documents;
    }

    /** Every value of a setting is a string, so that no other tool rounds it. */
    public static String yaml(List<Map<String, Object>> documents) {
        DumpSettings settings = DumpSettings.builder()
                .setSchema(new CoreSchema())
                .setDefaultFlowStyle(FlowStyle.BLOCK)
                .setExplicitStart(true)
                .setSplitLines(false)
                .setDereferenceAliases(true)
                .build();
        return new Dump(settings).dumpAllToString(documents.iterator());
    }

    private static Map<String, Object> document(String version, String kind, String name, Map<String, Object> spec) {
        spec.values().removeIf(value -> value == null || (value instanceof Map<?, ?> map && map.isEmpty()));
        return ImmutableMap.of("apiVersion", version, "kind", kind, "metadata", Map.of("name", name), "spec", spec);
    }

    private static Map<String, Object> settings(ClusterState cluster, Consumer<String> omitted) {
        Map<String, String> defaults = new TreeMap<>();
        new TreeMap<>(cluster.defaults()).forEach((key, value) -> {
            if (value == null) {
                omitted.accept("the default " + key + ", whose value the cluster hides");
            } else if (!cluster.view().defaultsOfFiles().contains(key) && !TopicSteps.isThrottle(key)) {
                defaults.put(key, value);
            }
        });
        Map<String, Object> groups = new TreeMap<>();
        cluster.groups().forEach((name, values) -> {
            if (!values.isEmpty()) {
                groups.put(name, new TreeMap<>(values));
            }
        });
        Map<String, Object> spec = new TreeMap<>(Map.of("defaults", defaults, "groups", groups));
        return document(Documents.OWN, Documents.SETTINGS, "cluster", spec);
    }

    private static Map<String, Object> topic(String name, ClusterState.Topic topic, ApplyView view) {
        boolean fits = KUBERNETES_NAME.matcher(name).matches();
        Map<String, Object> spec = new LinkedHashMap<>();
        spec.put("topicName", fits ? null : name);
        spec.put("partitions", topic.partitions());
        spec.put(
                "replicas",
                view.growing()
                        .getOrDefault(
                                name,
                                topic.replicas().size() == 1 ? topic.replicas().first() : null));
        spec.put("config", new TreeMap<>(Maps.filterKeys(topic.settings(), key -> !TopicSteps.isThrottle(key))));
        String letters = Ascii.truncate(name.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", "-"), 200, "");
        String plain = (letters + "-" + Hashing.crc32c().hashString(name, UTF_8)).replaceFirst("^-+", "");
        return document(Documents.STRIMZI + "v1", Documents.TOPIC, fits ? name : plain, spec);
    }

    private static Map<String, Object> user(String name, List<Acl> acls, ClusterState cluster) {
        boolean hasPassword = cluster.passwords().contains(name);
        boolean certified = !hasPassword && name.matches(Definitions.User.SUBJECT + "[^,]+");
        Map<String, Object> spec = new LinkedHashMap<>();
        if (hasPassword || certified) {
            spec.put("authentication", Map.of("type", hasPassword ? "scram-sha-512" : "tls-external"));
        }
        if (!acls.isEmpty()) {
            spec.put("authorization", ImmutableMap.of("type", "simple", "acls", rules(acls)));
        }
        Map<String, Object> quotas = new TreeMap<>();
        cluster.quotas()
                .getOrDefault(name, Map.of())
                .forEach((key, value) -> quotas.put(
                        AclWords.QUOTAS.inverse().get(key),
                        DoubleMath.isMathematicalInteger(value)
                                ? BigDecimal.valueOf(value).toBigInteger()
                                : value));
        spec.put("quotas", quotas);
        String own = certified ? name.substring(Definitions.User.SUBJECT.length()) : name;
        return document(Documents.STRIMZI + "v1", Documents.USER, own, spec);
    }

    /** Joins the ACLs that differ only in their operation. */
    private static List<Map<String, Object>> rules(List<Acl> acls) {
        Map<Map<String, Object>, List<String>> operations = new LinkedHashMap<>();
        for (Acl acl : acls) {
            Map<String, String> resource = new LinkedHashMap<>(Map.of("type", AclWords.type(acl.resourceType())));
            if (acl.resourceType() != Acl.CLUSTER) {
                resource.put("name", acl.name());
                resource.put("patternType", acl.patternType() == Acl.PREFIXED ? "prefix" : "literal");
            }
            Map<String, Object> rule = new LinkedHashMap<>(Map.of("resource", resource));
            if (acl.denies()) {
                rule.put("type", "deny");
            }
            if (!acl.host().equals(Acl.WILDCARD)) {
                rule.put("host", acl.host());
            }
            operations.computeIfAbsent(rule, _ -> new ArrayList<>()).add(AclWords.operation(acl.operation()));
        }
        return operations.entrySet().stream()
                .<Map<String, Object>>map(rule -> ImmutableMap.<String, Object>builder()
                        .putAll(rule.getKey())
                        .put("operations", rule.getValue())
                        .buildOrThrow())
                .toList();
    }
}
