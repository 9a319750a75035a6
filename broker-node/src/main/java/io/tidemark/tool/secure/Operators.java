package io.tidemark.tool.secure;

import io.tidemark.config.HostPort;
import io.tidemark.node.ClusterCommand;
import io.tidemark.tls.Issued;
import io.tidemark.tls.Issuer;
import io.tidemark.tls.NodeName;
import java.io.IOException;
import java.io.PrintStream;
import java.net.ConnectException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.ResourcePatternFilter;

/**
 * Adds and withdraws the identities of operators (U7.7). The nodes' trust stores let an identity in, and ACLs give it
 * its rights. A withdrawal changes both, because the metadata also reaches a node whose machine was away.
 */
final class Operators {
    /** The name is part of a common name, which has 64 characters at most. */
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._@-]{0,31}");

    private final Keyring keyring;
    private final NodeKeys nodes;
    private final List<ClusterNode> all;
    private final PrintStream out;

    Operators(Keyring keyring, PrintStream out) {
        this.keyring = keyring;
        this.nodes = keyring.nodes();
        this.all = keyring.folder().nodes();
        this.out = out;
    }

    /** One identity that has not been withdrawn. */
    record Listed(String name, String principal, String expires) {}

    List<Listed> list() {
        if (nodes.folders().isEmpty()) {
            throw new SecureException("no machine answers, and only the machines know the operators");
        }
        return nodes.operators().valid(keyring.secret().trusted()).stream()
                .map(entry -> new Listed(
                        entry.name(), principal(entry.name()), entry.expires().toString()))
                .sorted(Comparator.comparing(Listed::name).thenComparing(Listed::expires))
                .toList();
    }

    private static String commonName(String name) {
        return new NodeName(NodeName.Role.OPERATOR, name).toString();
    }

    private static String principal(String name) {
        return "User:" + commonName(name);
    }

    void add(String name, Path file, Duration life) throws IOException {
        if (!NAME.matcher(name).matches() || name.equals(Secret.OWNER) || name.equals(Rotation.PROBE)) {
            throw new SecureException("'" + name + "' cannot be an operator's name: use up to 32 letters, digits and"
                    + " . _ @ -, and neither " + Secret.OWNER + " nor " + Rotation.PROBE);
        }
        Issuers issuers = keyring.issuers();
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            throw new SecureException(file + " exists already; name another file");
        }
        // A machine that has missed a withdrawal would let the earlier holder of this name use the new rights.
        nodes.requireAnswers(all);
        boolean known = list().stream().anyMatch(listed -> listed.name().equals(name));
        Instant end = Instant.now().plus(life).truncatedTo(ChronoUnit.SECONDS);
        Issuer once = Issuer.create(OperatorList.issuerName(name, Instant.now()), end);
        Issued identity = once.issue(commonName(name), end, List.of());
        requireBroker();
        keyring.place()
                .write(
                        new Secret(
                                keyring.place().clusterId(),
                                Issuers.NONE,
                                identity,
                                keyring.secret().trusted()),
                        file);
        nodes.operators().add(once.own().certificate(), issuers.newest().nodes().own());
        keyring.provide(all);
        if (known) {
            out.println("the earlier identity of " + name + " stays valid; "
                    + ClusterCommand.of("operator remove " + name) + " withdraws both");
        }
    }

    /** Ends {@link #add} when the machines have their files. */
    void added(String name, Path file, Duration reload) throws IOException {
        confirm(reload);
        try (Admin admin = keyring.folder().operator()) {
            new Users(keyring, admin).deletePassword(commonName(name));
            replaceAcls(admin, name, Rights.ofAdmin().acls(principal(name)), AclPermissionType.DENY);
        }
        out.println("all running nodes accept " + commonName(name) + ". Give " + file
                + " to its holder, who names it in" + " TIDEMARK_SECRET, and delete your copy");
    }

    void remove(String name) throws IOException {
        if (name.equals(Secret.OWNER)) {
            throw new SecureException(name + " is whoever has the cluster's secret; to replace that: "
                    + ClusterCommand.of("secure rotate --issuers begin"));
        }
        if (name.equals(keyring.secret().operator())) {
            throw new SecureException(
                    "you are " + name + ", and would learn the new health token; another operator must remove you");
        }
        List<OperatorList.Entry> entries = nodes.operators().all().stream()
                .filter(entry -> entry.name().equals(name))
                .toList();
        if (entries.isEmpty()) {
            throw new SecureException("there is no operator " + name + "; see " + ClusterCommand.of("operator list"));
        }
        if (!entries.stream().allMatch(OperatorList.Entry::withdrawn)) {
            entries.forEach(nodes.operators()::withdraw);
            nodes.replaceToken();
        }
        keyring.provide(all);
        try {
            deny(name);
        } catch (SecureException | KafkaException e) {
            // The machines must get their files all the same. The next step tries again, and reports the failure.
        }
    }

    /** Ends {@link #remove} when the machines have their files. */
    void removed(String name, Duration reload) throws IOException {
        out.println("the health token is replaced; give your monitoring the new one from "
                + keyring.folder().file(NodeFolder.TOKEN));
        confirm(reload);
        deny(name);
        if (!nodes.away(all).isEmpty()) {
            throw new SecureException(commonName(name) + " has lost its rights, but the health ports of "
                    + NodeKeys.names(nodes.away(all)) + " still accept it and the old token; repeat this command when"
                    + " their machines answer");
        }
        out.println("all nodes refuse " + commonName(name) + ". Also end its holder's access to the machines, and check"
                + " the users: " + ClusterCommand.of("user list"));
    }

    private void deny(String name) {
        requireBroker();
        try (Admin admin = keyring.folder().operator()) {
            replaceAcls(admin, name, List.of(Rights.lockOut(principal(name))), AclPermissionType.ALLOW);
        }
    }

    private static void replaceAcls(Admin admin, String name, List<AclBinding> acls, AclPermissionType outdated) {
        Requests.answer(admin.createAcls(acls).all());
        Requests.answer(admin.deleteAcls(List.of(new AclBindingFilter(
                        ResourcePatternFilter.ANY,
                        new AccessControlEntryFilter(principal(name), null, AclOperation.ANY, outdated))))
                .all());
    }

    private void requireBroker() {
        if (all.stream()
                .map(node -> node.ports().get(ClusterNode.NODES))
                .noneMatch(address -> address != null && Port.isOpen(address))) {
            throw new SecureException("no broker runs, so the operator's ACLs cannot be changed; run "
                    + ClusterCommand.of("up") + ", and repeat this command");
        }
    }

    /** Waits until each port for operators asks for exactly the identities of its trust store. */
    private void confirm(Duration reload) throws IOException {
        Issued own = Issued.read(keyring.folder().operatorKey());
        for (NodeFolder folder : nodes.folders()) {
            Set<String> wanted = nodes.operators().valid(folder.issuers()).stream()
                    .map(entry -> entry.issuer().getSubjectX500Principal().getName())
                    .collect(Collectors.toSet());
            for (String listener : List.of(ClusterNode.CONTROLLER, ClusterNode.NODES, ClusterNode.HEALTH)) {
                HostPort address = folder.node().ports().get(listener);
                if (address != null) {
                    Rotation.awaitPort(folder.node(), address, reload, () -> problem(address, own, wanted));
                }
            }
        }
    }

    private static Optional<String> problem(HostPort address, Issued own, Set<String> wanted) {
        try {
            Port port = Port.probe(address, own);
            boolean current = port.clientIssuers() == null
                    ? port.service() == Port.Service.HEALTH
                    : port.clientIssuers().stream()
                            .filter(OperatorList::isIssuerOfIdentity)
                            .collect(Collectors.toSet())
                            .equals(wanted);
            return current ? Optional.empty() : Optional.of("does not use its new trust store");
        } catch (ConnectException stopped) {
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of("cannot be reached (" + e.getMessage() + ")");
        }
    }
}
