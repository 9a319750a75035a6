package io.tidemark.console.api;

import com.google.common.base.Strings;
import io.tidemark.console.cluster.KafkaCalls;
import io.tidemark.console.cluster.User;
import io.tidemark.console.http.Refusal;
import io.tidemark.console.http.Request;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.requests.DescribeAclsRequest;
import org.apache.kafka.common.requests.DescribeAclsResponse;
import org.apache.kafka.common.requests.DescribeClientQuotasRequest;
import org.apache.kafka.common.requests.DescribeUserScramCredentialsRequest;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/** Serves {@code /api/v1/access}: lists ACLs, SCRAM users and quotas, with Kafka's requests in the user's name. */
record AccessApi(KafkaCalls kafka) {
    record Rule(
            String principal,
            String permission,
            String operation,
            String resourceType,
            String patternType,
            String name,
            String host) {
        static Rule of(AclBinding acl) {
            return new Rule(
                    acl.entry().principal(),
                    acl.entry().permissionType().name(),
                    acl.entry().operation().name(),
                    acl.pattern().resourceType().name(),
                    acl.pattern().patternType().name(),
                    acl.pattern().name(),
                    acl.entry().host());
        }

        /** Throws a Refusal unless all fields are specific: as a filter, a vague rule would remove many ACLs. */
        AclBinding binding() {
            return new AclBinding(
                    new ResourcePattern(
                            constant(ResourceType.class, "resourceType", resourceType),
                            given("name", name),
                            constant(PatternType.class, "patternType", patternType)),
                    new AccessControlEntry(
                            given("principal", principal),
                            given("host", host),
                            constant(AclOperation.class, "operation", operation),
                            constant(AclPermissionType.class, "permission", permission)));
        }
    }

    /** @param enforced false if the broker has no authorizer, so that everybody may do everything */
    record Rules(boolean enforced, Rows<Rule> acls, boolean mayChange, boolean mayChangeQuotas) {}

    record Account(String name, List<String> mechanisms) {}

    /** @param parts the entity's name for each of its types: user, client-id or ip; null stands for the default */
    record Quota(String entity, String name, double value, Map<String, String> parts) {}

    Rules acls(User user, Request request) {
        user.needOnCluster(AclOperation.DESCRIBE);
        DescribeAclsResponseData response = kafka.read(
                user,
                kafka.here(),
                new DescribeAclsRequest.Builder(AclBindingFilter.ANY).build(),
                DescribeAclsResponseData.class);
        boolean enforced = response.errorCode() != Errors.SECURITY_DISABLED.code();
        if (enforced) {
            KafkaCalls.check("read the ACLs", response.errorCode(), response.errorMessage());
        }
        Function<Rule, String> text = rule ->
                String.join(" ", rule.principal(), rule.resourceType(), rule.name(), rule.operation(), rule.host());
        Stream<Rule> rules =
                DescribeAclsResponse.aclBindings(response.resources()).stream().map(Rule::of);
        return new Rules(
                enforced,
                Rows.matching(request, rules.sorted(Comparator.comparing(text)), text),
                user.has(AclOperation.ALTER, ResourceType.CLUSTER, Resource.CLUSTER_NAME),
                user.has(AclOperation.ALTER_CONFIGS, ResourceType.CLUSTER, Resource.CLUSTER_NAME));
    }

    Rows<Account> users(User user, Request request) {
        DescribeUserScramCredentialsResponseData response = kafka.read(
                user,
                kafka.here(),
                new DescribeUserScramCredentialsRequest.Builder(new DescribeUserScramCredentialsRequestData()).build(),
                DescribeUserScramCredentialsResponseData.class);
        KafkaCalls.check(
                "read the users", "the right Describe on the cluster", response.errorCode(), response.errorMessage());
        Stream<Account> accounts = response.results().stream()
                .map(row -> new Account(
                        row.user(),
                        row.credentialInfos().stream()
                                .map(one ->
                                        ScramMechanism.fromType(one.mechanism()).mechanismName())
                                .sorted()
                                .toList()));
        return Rows.matching(request, accounts.sorted(Comparator.comparing(Account::name)), Account::name);
    }

    Rows<Quota> quotas(User user, Request request) {
        DescribeClientQuotasResponseData response = kafka.read(
                user,
                kafka.here(),
                new DescribeClientQuotasRequest.Builder(ClientQuotaFilter.all()).build(),
                DescribeClientQuotasResponseData.class);
        KafkaCalls.check(
                "read the quotas",
                "the right DescribeConfigs on the cluster",
                response.errorCode(),
                response.errorMessage());
        Stream<Quota> quotas = response.entries().stream().flatMap(entry -> {
            String entity = entry.entity().stream()
                    .map(part -> part.entityName() == null
                            ? "each " + part.entityType()
                            : part.entityType() + " " + part.entityName())
                    .collect(Collectors.joining(", "));
            Map<String, String> parts = new TreeMap<>();
            entry.entity().forEach(part -> parts.put(part.entityType(), part.entityName()));
            return entry.values().stream().map(value -> new Quota(entity, value.key(), value.value(), parts));
        });
        return Rows.matching(
                request, quotas.sorted(Comparator.comparing(Quota::entity).thenComparing(Quota::name)), Quota::entity);
    }

    /** Throws a Refusal if the field is empty or too long. */
    static String given(String field, String text) {
        if (Strings.isNullOrEmpty(text)) {
            throw Refusal.badInput("the field " + field + " is empty");
        }
        return TopicChanges.fitting(text);
    }

    /** Reads a constant of one of Kafka's enums for ACLs, except those that only filters may have. */
    static <T extends Enum<T>> T constant(Class<T> type, String field, String text) {
        List<T> choices = Stream.of(type.getEnumConstants())
                .filter(one -> !one.name().matches("UNKNOWN|ANY|MATCH"))
                .toList();
        return choices.stream()
                .filter(one -> one.name().equalsIgnoreCase(text))
                .findFirst()
                .orElseThrow(() -> Refusal.badInput(field + " must be one of " + choices));
    }
}
