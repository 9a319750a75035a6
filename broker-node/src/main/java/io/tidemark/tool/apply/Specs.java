package io.tidemark.tool.apply;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Maps;
import com.google.common.primitives.Doubles;
import io.tidemark.common.yaml.FileMistake;
import io.tidemark.common.yaml.YamlNode;
import io.tidemark.model.metadata.Acl;
import io.tidemark.node.AclRules;
import io.tidemark.tool.apply.Definitions.Login;
import io.tidemark.tool.apply.Definitions.SecretKey;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.Resource;

/** Reads the {@code spec} of each kind of document. An unknown field or a wrong value throws {@link FileMistake}. */
final class Specs {
    private static final Map<String, Login> LOGINS = ImmutableMap.of(
            "scram-sha-512", Login.PASSWORD, "tls", Login.CERTIFICATE, "tls-external", Login.OUTSIDE_CERTIFICATE);

    /** The longest text that fits into a string of the protocol in any script. */
    private static final int LONGEST_TEXT = 8_000;

    private Specs() {}

    /** The fields of one value. As in Kubernetes, a field without a value counts as missing. */
    record Fields(YamlNode node, Map<String, YamlNode> all) {
        static Fields of(YamlNode node, String... allowed) {
            return new Fields(node, allowed.length == 0 ? node.fields() : node.fields(ImmutableSet.copyOf(allowed)));
        }

        Optional<YamlNode> get(String name) {
            return Optional.ofNullable(all.get(name)).filter(value -> !value.isNull());
        }

        YamlNode need(String name) {
            return get(name).orElseThrow(() -> node.wrong("the field " + name + " is missing"));
        }
    }

    /** @param spec null for a document without one */
    static Definitions.Topic topic(String name, YamlNode spec, String place) {
        if (spec == null) {
            return new Definitions.Topic(name, null, null, Map.of(), place);
        }
        Fields fields = Fields.of(spec, "topicName", "partitions", "replicas", "config");
        return new Definitions.Topic(
                fields.get("topicName").map(Specs::name).orElse(name),
                fields.get("partitions")
                        .map(value -> (int) value.number(1, Integer.MAX_VALUE))
                        .orElse(null),
                fields.get("replicas")
                        .map(value -> (int) value.number(1, Short.MAX_VALUE))
                        .orElse(null),
                fields.get("config").map(Specs::settings).orElse(Map.of()),
                place);
    }

    static String name(YamlNode node) {
        return fitting(node, node.exact().isEmpty() ? node.text() : node.exact());
    }

    private static String fitting(YamlNode node, String text) {
        if (text.length() > LONGEST_TEXT) {
            throw node.wrong("a name or a value can have at most " + LONGEST_TEXT + " characters");
        }
        return text;
    }

    static Map<String, String> settings(YamlNode node) {
        Map<String, String> settings = new TreeMap<>();
        if (!node.isNull()) {
            node.fields().forEach((key, value) -> {
                String written = value.isItems()
                        ? value.items().stream().map(YamlNode::exact).collect(Collectors.joining(","))
                        : value.exact();
                try {
                    settings.put(fitting(value, key), SettingValues.of(key, fitting(value, written)));
                } catch (IllegalArgumentException e) {
                    throw value.wrong(e.getMessage());
                }
            });
        }
        return settings;
    }

    /**
     * @param secret may have the password, if the document names none
     * @param notes receives a sentence for each field that has no effect
     */
    static Definitions.User user(String name, String secret, YamlNode spec, String place, List<String> notes) {
        Fields fields = Fields.of(spec, "authentication", "authorization", "quotas", "template");
        // The template only labels the Secret that Strimzi would make.
        fields.get("template")
                .flatMap(template -> Fields.of(template, "secret").get("secret"))
                .flatMap(ofSecret -> Fields.of(ofSecret, "metadata").get("metadata"))
                .ifPresent(metadata -> Fields.of(metadata, "labels", "annotations"));
        Login login = Login.NONE;
        SecretKey password = null;
        if (fields.get("authentication").isPresent()) {
            YamlNode authentication = fields.need("authentication");
            login = oneOf(Fields.of(authentication).need("type"), LOGINS);
            if (login == Login.PASSWORD) {
                password = Fields.of(authentication, "type", "password")
                        .get("password")
                        .map(Specs::secretKey)
                        .orElse(new SecretKey(secret, "password", true));
            } else if (Fields.of(authentication, "type", "validityDays", "renewalDays")
                            .all()
                            .size()
                    > 1) {
                notes.add(authentication.place()
                        + ": validityDays and renewalDays have no effect; a certificate is valid for a year");
            }
        }
        String principal = ClusterState.USER + Definitions.User.kafkaName(name, login);
        return new Definitions.User(
                name,
                login,
                password,
                fields.get("authorization").map(node -> acls(node, principal)).orElse(Map.of()),
                fields.get("quotas").map(Specs::quotas).orElse(Map.of()),
                place);
    }

    private static SecretKey secretKey(YamlNode password) {
        if (!password.isFields()) {
            throw password.wrong("a password does not belong into this document; name it with valueFrom.secretKeyRef");
        }
        YamlNode from = Fields.of(password, "valueFrom").need("valueFrom");
        Fields key = Fields.of(Fields.of(from, "secretKeyRef").need("secretKeyRef"), "name", "key", "optional");
        return new SecretKey(
                key.need("name").text(),
                key.need("key").text(),
                key.get("optional").map(YamlNode::flag).orElse(false));
    }

    private static Map<String, Double> quotas(YamlNode node) {
        Map<String, Double> quotas = new TreeMap<>();
        Maps.filterValues(node.fields(AclWords.QUOTAS.keySet()), value -> !value.isNull())
                .forEach((field, value) -> {
                    Double number = Doubles.tryParse(value.text());
                    if (number == null || !Double.isFinite(number) || number < 0) {
                        throw value.wrong(field + " must be a number that is not negative");
                    }
                    quotas.put(AclWords.QUOTAS.get(field), number);
                });
        return quotas;
    }

    private static Map<Acl, String> acls(YamlNode authorization, String principal) {
        Fields fields = Fields.of(authorization, "type", "acls");
        oneOf(fields.need("type"), Map.of("simple", true));
        Map<Acl, String> acls = new LinkedHashMap<>();
        for (YamlNode item : fields.get("acls").map(YamlNode::items).orElse(List.of())) {
            Fields rule = Fields.of(item, "resource", "operation", "operations", "host", "type");
            Fields resource = Fields.of(rule.need("resource"), "type", "name", "patternType");
            byte type = oneOf(resource.need("type"), AclWords.TYPES);
            String name = type == Acl.CLUSTER ? Resource.CLUSTER_NAME : name(resource.need("name"));
            byte pattern = resource.get("patternType")
                    .map(value -> oneOf(value, ImmutableMap.of("literal", Acl.LITERAL, "prefix", Acl.PREFIXED)))
                    .filter(_ -> type != Acl.CLUSTER)
                    .orElse(Acl.LITERAL);
            AclPermissionType permission = rule.get("type")
                    .map(value -> oneOf(
                            value, ImmutableMap.of("allow", AclPermissionType.ALLOW, "deny", AclPermissionType.DENY)))
                    .orElse(AclPermissionType.ALLOW);
            String host = rule.get("host").map(Specs::name).orElse(Acl.WILDCARD);
            List<YamlNode> operations =
                    new ArrayList<>(rule.get("operations").map(YamlNode::items).orElse(List.of()));
            rule.get("operation").ifPresent(operations::add);
            if (operations.isEmpty()) {
                throw item.wrong("an ACL needs operations, such as [Read, Describe]");
            }
            for (YamlNode operation : operations) {
                byte code = oneOf(operation, AclWords.OPERATIONS);
                acls.putIfAbsent(
                        AclRules.withPlainHost(new Acl(type, name, pattern, principal, host, code, permission.code())),
                        item.place());
            }
        }
        return acls;
    }

    private static <T> T oneOf(YamlNode node, Map<String, T> choices) {
        T chosen = choices.get(node.text());
        if (chosen == null) {
            throw node.wrong(node.text() + " is not one of " + String.join(", ", choices.keySet()));
        }
        return chosen;
    }
}
