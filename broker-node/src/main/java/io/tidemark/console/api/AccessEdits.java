package io.tidemark.console.api;

import io.tidemark.console.cluster.KafkaCalls;
import io.tidemark.console.cluster.User;
import io.tidemark.console.http.Refusal;
import io.tidemark.console.http.Request;
import io.tidemark.model.metadata.Acl;
import io.tidemark.model.metadata.ScramKeys;
import io.tidemark.model.metadata.ScramUser;
import io.tidemark.node.AclRules;
import io.tidemark.node.KafkaAcls;
import io.tidemark.node.Rates;
import io.tidemark.node.ScramSecrets;
import io.tidemark.node.UserNames;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialDeletion;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.message.DeleteAclsResponseData.DeleteAclsFilterResult;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.requests.AlterClientQuotasRequest;
import org.apache.kafka.common.requests.AlterUserScramCredentialsRequest;
import org.apache.kafka.common.requests.CreateAclsRequest;
import org.apache.kafka.common.requests.DeleteAclsRequest;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/** Serves the API calls that add and remove ACLs, SCRAM users and quotas, with Kafka's requests in the user's name. */
record AccessEdits(KafkaCalls kafka) {
    /** @param confirm repeats the name, to replace the password of an existing user */
    record NewUser(String name, String password, String confirm) {
        /** Omits the password. */
        @Override
        public String toString() {
            return "the user " + name;
        }
    }

    /** @param acls true to remove the ACLs that name the user too */
    record OldUser(String name, boolean acls, String confirm) {}

    /** A value of null removes the quota. {@code parts} is as in {@link AccessApi.Quota}. */
    record NewQuota(Map<String, String> parts, String name, String value) {
        Double number() {
            try {
                return value == null ? null : Rates.quota(name, value);
            } catch (IllegalArgumentException e) {
                throw Refusal.badInput(e.getMessage());
            }
        }
    }

    Done addAcl(User user, Request request) {
        AclBinding acl = request.json(AccessApi.Rule.class).binding();
        AclRules.flaw(KafkaAcls.of(acl)).ifPresent(flaw -> {
            throw Refusal.badInput("the ACL would never match: " + flaw);
        });
        CreateAclsRequestData data =
                new CreateAclsRequestData().setCreations(List.of(CreateAclsRequest.aclCreation(acl)));
        kafka.change(user, kafka.here(), new CreateAclsRequest.Builder(data).build(), CreateAclsResponseData.class)
                .results()
                .forEach(row -> KafkaCalls.check(
                        "add the ACL", "the right Alter on the cluster", row.errorCode(), row.errorMessage()));
        return new Done("added the ACL for " + acl.entry().principal());
    }

    Done removeAcl(User user, Request request) {
        AclBinding acl = request.json(AccessApi.Rule.class).binding();
        if (removeAcls(user, acl.toFilter()) == 0) {
            throw new Refusal(404, acl.entry().principal() + " has no such ACL");
        }
        return new Done("removed the ACL for " + acl.entry().principal());
    }

    /** Removes the ACLs that match the filter, and returns how many these were. */
    private int removeAcls(User user, AclBindingFilter filter) {
        DeleteAclsRequestData data =
                new DeleteAclsRequestData().setFilters(List.of(DeleteAclsRequest.deleteAclsFilter(filter)));
        DeleteAclsFilterResult result = kafka.change(
                        user, kafka.here(), new DeleteAclsRequest.Builder(data).build(), DeleteAclsResponseData.class)
                .filterResults()
                .get(0);
        KafkaCalls.check("remove ACLs", "the right Alter on the cluster", result.errorCode(), result.errorMessage());
        return result.matchingAcls().size();
    }

    /** Sets the password for both mechanisms. Each takes a request, because a request may name a user only once. */
    Done addUser(User user, Request request) {
        user.needOnCluster(AclOperation.ALTER);
        NewUser wanted = request.json(NewUser.class);
        String name = AccessApi.given("name", wanted.name());
        String password = AccessApi.given("password", wanted.password());
        boolean exists = !credentials(user, name).isEmpty();
        Optional<String> flaw = UserNames.flaw(name);
        if (!exists && flaw.isPresent()) {
            throw Refusal.badInput(flaw.get());
        } else if (exists && !name.equals(wanted.confirm())) {
            throw new Refusal(409, "the user " + name + " exists; to replace its password, confirm its name");
        }
        for (byte mechanism : List.of(ScramUser.SHA_256, ScramUser.SHA_512)) {
            byte[] salt = ScramSecrets.random().bytes();
            ScramCredentialUpsertion row = new ScramCredentialUpsertion()
                    .setName(name)
                    .setMechanism(mechanism)
                    .setIterations(ScramKeys.MIN_ITERATIONS)
                    .setSalt(salt)
                    .setSaltedPassword(ScramSecrets.salted(
                            new ScramUser(name, mechanism), password, salt, ScramKeys.MIN_ITERATIONS));
            alter(user, new AlterUserScramCredentialsRequestData().setUpsertions(List.of(row)));
        }
        return new Done((exists ? "replaced the password of " : "added the user ")
                + name
                + (exists && name.equals(UserNames.ADMIN) ? ". " + UserNames.adminRemedy() : ""));
    }

    /** Removes the ACLs first: that also stops the user's open connections, and a failed call can be repeated. */
    Done removeUser(User user, Request request) {
        user.needOnCluster(AclOperation.ALTER);
        OldUser old = request.json(OldUser.class);
        String name = AccessApi.given("name", old.name());
        String principal = KafkaPrincipal.USER_TYPE + ":" + name;
        Done.confirm(name, old.confirm());
        List<ScramUser> credentials = credentials(user, name);
        if (credentials.isEmpty()) {
            throw new Refusal(404, "there is no user " + name + " with a password");
        } else if (principal.equals(user.caller().principal().toString())) {
            throw new Refusal(409, "you are logged in as " + name + "; another user must remove this one");
        }
        // The ACLs of User:* are those of everybody.
        int acls = old.acls() && !name.equals(Acl.WILDCARD)
                ? removeAcls(
                        user,
                        new AclBindingFilter(
                                ResourcePatternFilter.ANY,
                                new AccessControlEntryFilter(principal, null, AclOperation.ANY, AclPermissionType.ANY)))
                : 0;
        for (ScramUser credential : credentials) {
            ScramCredentialDeletion row =
                    new ScramCredentialDeletion().setName(name).setMechanism(credential.mechanism());
            alter(user, new AlterUserScramCredentialsRequestData().setDeletions(List.of(row)));
        }
        return new Done("removed the user " + name + (acls > 0 ? " and its ACLs" : ""));
    }

    private static List<ScramUser> credentials(User user, String name) {
        return user.image().access().credentials().keySet().stream()
                .filter(one -> one.name().equals(name))
                .toList();
    }

    private void alter(User user, AlterUserScramCredentialsRequestData data) {
        kafka.change(
                        user,
                        kafka.here(),
                        new AlterUserScramCredentialsRequest.Builder(data).build(),
                        AlterUserScramCredentialsResponseData.class)
                .results()
                .forEach(row -> KafkaCalls.check("change the user " + row.user(), row.errorCode(), row.errorMessage()));
    }

    Done setQuota(User user, Request request) {
        NewQuota quota = request.json(NewQuota.class);
        if (quota.parts() == null || quota.parts().isEmpty()) {
            throw Refusal.badInput("a quota needs a user, a client id or an IP address");
        }
        Map<String, String> parts = new HashMap<>();
        quota.parts().forEach((type, name) -> parts.put(TopicChanges.fitting(type), TopicChanges.fitting(name)));
        ClientQuotaAlteration change = new ClientQuotaAlteration(
                new ClientQuotaEntity(parts),
                List.of(new ClientQuotaAlteration.Op(AccessApi.given("name", quota.name()), quota.number())));
        kafka.change(
                        user,
                        kafka.here(),
                        new AlterClientQuotasRequest.Builder(List.of(change), false).build(),
                        AlterClientQuotasResponseData.class)
                .entries()
                .forEach(row -> KafkaCalls.check(
                        "change the quota",
                        "the right AlterConfigs on the cluster",
                        row.errorCode(),
                        row.errorMessage()));
        return new Done((quota.value() == null ? "removed" : "set") + " the quota " + quota.name());
    }
}
