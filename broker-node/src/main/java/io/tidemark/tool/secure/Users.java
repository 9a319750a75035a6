package io.tidemark.tool.secure;

import com.google.common.base.Splitter;
import io.tidemark.common.json.Mappers;
import io.tidemark.config.HostPort;
import io.tidemark.model.metadata.ApplyOrder;
import io.tidemark.model.metadata.ApplyView;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.model.metadata.Ownership;
import io.tidemark.node.AclRules;
import io.tidemark.node.ClusterCommand;
import io.tidemark.node.KafkaAcls;
import io.tidemark.node.OwnAdmin;
import io.tidemark.node.ScramSecrets;
import io.tidemark.node.UserNames;
import io.tidemark.tls.SecretFile;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialAlteration;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.resource.ResourcePatternFilter;

/** Treats a user's password or certificate, ACLs, quotas and files as one object (U7.2). */
final class Users {
    /** The first administrator, a super user. */
    static final String ADMIN = UserNames.ADMIN;

    private static final String USER = "User:";
    private static final String SUBJECT = "CN=";
    private static final int ITERATIONS = 4_096;
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private final Keyring keyring;
    private final KeyFolder folder;
    private final Admin admin;

    /** @param admin a client with the rights of a super user */
    Users(Keyring keyring, Admin admin) {
        this.keyring = keyring;
        this.folder = keyring.folder();
        this.admin = admin;
    }

    /**
     * A principal that has a login, a right or a quota.
     *
     * @param logins SCRAM mechanisms, or "certificate"
     */
    record User(String principal, Set<String> logins, Set<String> rights, Map<String, Double> quotas) {
        String text() {
            return principal + " (" + (logins.isEmpty() ? "no login known" : String.join(", ", logins)) + "): "
                    + (rights.isEmpty() ? "no rights" : String.join(", ", rights))
                    + quotas.entrySet().stream()
                            .map(quota -> "; " + quota.getKey() + "="
                                    + BigDecimal.valueOf(quota.getValue())
                                            .stripTrailingZeros()
                                            .toPlainString())
                            .collect(Collectors.joining());
        }
    }

    /** Refuses a name that is no file name, that would need quoting, or that could be taken for a node's. */
    static void checkName(String name) {
        if (!UserNames.fitsFiles(name)) {
            throw new SecureException(
                    "'" + name + "' cannot be a user's name: use up to 64 letters, digits and . _ @ -");
        }
        UserNames.flaw(name).ifPresent(flaw -> {
            throw new SecureException(flaw);
        });
    }

    /**
     * Creates a user, or adds to the rights of an existing one. Can be repeated after an interruption.
     *
     * @param renew true to replace an existing password or certificate
     * @return a sentence about the user's files
     */
    String add(String name, Rights rights, boolean certificate, boolean renew) throws IOException {
        checkName(name);
        for (AclBinding acl : rights.acls(USER + name)) {
            AclRules.flaw(KafkaAcls.of(acl)).ifPresent(flaw -> {
                throw new SecureException("nothing was changed, because a right would never match: " + flaw);
            });
        }
        ClientFiles files = folder.user(name);
        List<ScramMechanism> mechanisms = credentials().getOrDefault(name, List.of());
        boolean known = !mechanisms.isEmpty();
        if (certificate && known) {
            throw new SecureException(name + " has a password, and cannot have a certificate too; choose another name,"
                    + " or first run: " + ClusterCommand.of("user remove " + name));
        }
        // Another operator may have created, changed or removed the user since this folder got its files.
        boolean certified = certificate || (!known && (files.hasCertificate() || hasAcls(SUBJECT + name)));
        boolean issue = certified && (renew || (certificate && !hasValidCertificate(keyring, files)));
        if (issue) {
            keyring.issuers();
        }
        if (certified ? files.hasPassword() : files.hasCertificate()) {
            files.delete();
        }
        grant(certified ? SUBJECT + name : name, rights);
        if (issue) {
            keyring.issueToClient(name, KeyFolder.YEAR, files.key());
        } else if (certified) {
            if (!files.hasCertificate()) {
                return name + " keeps a certificate that was not issued here, so there are no files; --cert issues one";
            }
        } else if (renew || !known) {
            setPassword(files, ScramSecrets.newPassword());
        } else if (files.hasPassword() && mechanisms.equals(List.of(ScramMechanism.SCRAM_SHA_256))) {
            // The creation was interrupted between the two mechanisms.
            setPassword(files, files.password());
        } else if (!files.hasPassword() || Login.refusesPassword(files.java())) {
            if (files.hasPassword()) {
                files.delete();
                keyring.refresh();
            }
            return name + " keeps a password that was not set here, so there are no files; --renew replaces it";
        }
        files.write(Pem.of(keyring.secret().trusted()));
        keyring.refresh();
        awaitLogin(files);
        return USER + (certified ? SUBJECT : "") + name + " can log in at " + files.bootstrap()
                + "; the files for its clients are in " + files.folder();
    }

    /** Writes a user's files for the password in its folder, or for a certificate, and returns a sentence about them. */
    static String writeFiles(Keyring keyring, String name, boolean certificate) throws IOException {
        checkName(name);
        ClientFiles files = keyring.folder().user(name);
        if (certificate && name.equals(ADMIN)) {
            throw new SecureException("admin is the super user, and logs in with its password");
        } else if (certificate && !hasValidCertificate(keyring, files)) {
            keyring.issueToClient(name, KeyFolder.YEAR, files.key());
        } else if (!certificate && !files.hasPassword()) {
            throw new SecureException(
                    "there is no " + files.passwordFile() + "; run: " + ClusterCommand.of("user add " + name));
        }
        files.write(Pem.of(keyring.secret().trusted()));
        return "the files for the clients of " + name + " are in " + files.folder();
    }

    /** True unless the certificate is missing, or its issuer has been replaced. */
    private static boolean hasValidCertificate(Keyring keyring, ClientFiles files) throws IOException {
        Secret secret = keyring.secret();
        return KeyFolder.certificateIn(files.key())
                .filter(own -> !secret.issues()
                        || secret.issuers().trusted(Issuers.Kind.CLIENTS).stream()
                                .anyMatch(issuer -> Issuers.signed(issuer, own)))
                .isPresent();
    }

    private boolean hasAcls(String user) {
        return !Requests.answer(admin.describeAcls(aclsOf(user)).values()).isEmpty();
    }

    private static AclBindingFilter aclsOf(String user) {
        return new AclBindingFilter(
                ResourcePatternFilter.ANY,
                new AccessControlEntryFilter(USER + user, null, AclOperation.ANY, AclPermissionType.ANY));
    }

    private void grant(String user, Rights rights) {
        if (!rights.quotas().isEmpty()) {
            alterQuotas(new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, user)), rights.quotas());
        }
        List<AclBinding> acls = rights.acls(USER + user);
        if (!acls.isEmpty()) {
            Requests.answer(admin.createAcls(acls).all());
        }
    }

    /** @param values null removes a quota */
    private void alterQuotas(ClientQuotaEntity entity, Map<String, Double> values) {
        List<ClientQuotaAlteration.Op> changes = new ArrayList<>();
        values.forEach((key, value) -> changes.add(new ClientQuotaAlteration.Op(key, value)));
        Requests.answer(admin.alterClientQuotas(List.of(new ClientQuotaAlteration(entity, changes)))
                .all());
    }

    /** Stores the password before the cluster learns it, so that an interruption cannot lose it. */
    private void setPassword(ClientFiles files, String password) throws IOException {
        SecretFile.write(files.passwordFile(), password + "\n");
        // A request may name a user only once. The files use the mechanism that is set last.
        for (ScramMechanism mechanism : List.of(ScramMechanism.SCRAM_SHA_256, ScramMechanism.SCRAM_SHA_512)) {
            alter(new UserScramCredentialUpsertion(
                    files.name(), new ScramCredentialInfo(mechanism, ITERATIONS), password));
        }
    }

    private void alter(UserScramCredentialAlteration change) {
        Requests.answer(admin.alterUserScramCredentials(List.of(change)).all());
    }

    /** Waits until each running broker accepts the login. A broker that knows the password knows the earlier ACLs. */
    private void awaitLogin(ClientFiles files) throws IOException {
        Map<String, String> settings = files.java();
        for (String broker : Splitter.on(',').split(files.bootstrap())) {
            if (Port.isOpen(HostPort.parse(broker))) {
                settings.put("bootstrap.servers", broker);
                Requests.await(
                        LIMIT,
                        () -> Login.problem(settings)
                                .map(problem -> files.name() + " cannot log in at " + broker + ": " + problem));
            }
        }
    }

    /**
     * Removes everything that belongs to a user; the rights first, since that also stops its open connections.
     *
     * @return a sentence about what was removed
     */
    String remove(String name) throws IOException {
        checkName(name);
        if (name.equals(ADMIN)) {
            throw new SecureException("admin is the super user, and stays; to replace its password: "
                    + ClusterCommand.of("user add admin --renew"));
        }
        List<String> names = List.of(name, SUBJECT + name);
        boolean certified = folder.user(name).hasCertificate() || hasAcls(SUBJECT + name);
        int acls = Requests.answer(
                        admin.deleteAcls(names.stream().map(Users::aclsOf).toList())
                                .all())
                .size();
        List<ScramMechanism> mechanisms = deletePassword(name);
        boolean limited = removeQuotas(names);
        releaseFromFiles(names);
        ClientFiles files = folder.user(name);
        if (Files.exists(files.folder())) {
            files.delete();
        } else if (acls == 0 && mechanisms.isEmpty() && !limited) {
            throw new SecureException("there is no user " + name + "; see " + ClusterCommand.of("user list"));
        }
        return "removed " + name + " and its " + acls + " ACLs"
                + (certified
                        ? ". Copies of its certificate can still connect, without rights, until the issuers are"
                                + " replaced; do not use this name again before that"
                        : "");
    }

    /**
     * Returns the reserved names that have a password. Kafka's tools can create one, and so could anybody before the
     * cluster was secured. The password of operator-admin would be that of a super user.
     */
    List<String> impostors() {
        return credentials().keySet().stream()
                .filter(UserNames::isReserved)
                .sorted()
                .toList();
    }

    /** Returns a sentence for each stored ACL that can never match. Kafka's tools create such ACLs without a word. */
    List<String> idleAcls() {
        return Requests.answer(admin.describeAcls(AclBindingFilter.ANY).values()).stream()
                .map(KafkaAcls::of)
                .flatMap(acl -> AclRules.flaw(acl).map(flaw -> "the ACL " + acl + " never matches: " + flaw).stream())
                .sorted()
                .toList();
    }

    /** Returns the mechanisms for which the user had a password. */
    List<ScramMechanism> deletePassword(String name) {
        List<ScramMechanism> mechanisms = credentials().getOrDefault(name, List.of());
        mechanisms.forEach(mechanism -> alter(new UserScramCredentialDeletion(name, mechanism)));
        return mechanisms;
    }

    /** Removes the marks of {@code tidemark apply}, so that no prune deletes a later user of the same name. */
    private void releaseFromFiles(List<String> users) throws IOException {
        OwnAdmin own = new OwnAdmin(admin);
        Map<String, String> marks;
        try {
            marks = Mappers.lenient()
                    .readValue(Requests.answer(own.describe(OwnResource.APPLY)), ApplyView.class)
                    .marks();
        } catch (InvalidTopicException takenForATopic) {
            // A broker of 0.5 answers so, and its cluster has no marks.
            return;
        }
        List<ApplyOrder.Mark> rows = users.stream()
                .map(user -> new Ownership.Subject(Ownership.Kind.USER, user).key())
                .filter(marks::containsKey)
                .map(key -> new ApplyOrder.Mark(key, marks.get(key), ""))
                .toList();
        if (!rows.isEmpty()) {
            Requests.answer(own.order(
                    OwnResource.APPLY,
                    ApplyOrder.Marks.class.getSimpleName(),
                    Mappers.lenient().valueToTree(new ApplyOrder.Marks(rows, false))));
        }
    }

    /** Returns true if one of the users had a quota. */
    private boolean removeQuotas(List<String> users) {
        Map<ClientQuotaEntity, Map<String, Double>> all = new HashMap<>(quotas());
        all.keySet().removeIf(entity -> !users.contains(userOf(entity)));
        all.forEach((entity, values) -> {
            Map<String, Double> none = new HashMap<>();
            values.keySet().forEach(key -> none.put(key, null));
            alterQuotas(entity, none);
        });
        return !all.isEmpty();
    }

    /** Returns "" for an entity that names no user, or the default user. */
    private static String userOf(ClientQuotaEntity entity) {
        return Objects.requireNonNullElse(entity.entries().get(ClientQuotaEntity.USER), "");
    }

    /** Returns all principals, also those that Kafka's tools have created. */
    List<User> list() throws IOException {
        Map<String, User> users = new TreeMap<>();
        Function<String, User> user = principal -> users.computeIfAbsent(
                principal, key -> new User(key, new TreeSet<>(), new TreeSet<>(), new TreeMap<>()));
        user.apply(USER + ADMIN).rights().add("super user");
        credentials()
                .forEach((name, mechanisms) -> mechanisms.forEach(
                        mechanism -> user.apply(USER + name).logins().add(mechanism.mechanismName())));
        for (ClientFiles files : folder.users()) {
            if (files.hasCertificate()) {
                user.apply(USER + SUBJECT + files.name()).logins().add("certificate");
            }
        }
        for (AclBinding acl :
                Requests.answer(admin.describeAcls(AclBindingFilter.ANY).values())) {
            user.apply(acl.entry().principal()).rights().add(Rights.words(acl));
        }
        quotas().forEach((entity, values) -> {
            if (entity.entries().size() == 1 && !userOf(entity).isEmpty()) {
                user.apply(USER + userOf(entity)).quotas().putAll(values);
            }
        });
        return List.copyOf(users.values());
    }

    private Map<String, List<ScramMechanism>> credentials() {
        Map<String, List<ScramMechanism>> all = new HashMap<>();
        Requests.answer(admin.describeUserScramCredentials().all())
                .forEach((name, user) -> all.put(
                        name,
                        user.credentialInfos().stream()
                                .map(ScramCredentialInfo::mechanism)
                                .toList()));
        return all;
    }

    private Map<ClientQuotaEntity, Map<String, Double>> quotas() {
        return Requests.answer(
                admin.describeClientQuotas(ClientQuotaFilter.all()).entities());
    }
}
