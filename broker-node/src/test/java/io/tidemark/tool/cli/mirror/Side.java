package io.tidemark.tool.cli.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Joiner;
import io.tidemark.model.metadata.Acl;
import io.tidemark.server.BrokerCluster;
import io.tidemark.tool.backup.restore.LoginCluster;
import io.tidemark.tool.backup.restore.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/** A cluster of one broker. Its shell and its admin client may do everything. */
final class Side implements AutoCloseable {
    final BrokerCluster cluster;
    final Shell shell;
    final Admin admin;
    final Path reader;
    final Path switcher;
    private final Path root;

    Side(Path root, String name, Map<String, String> settings) throws Exception {
        this.root = root;
        Map<String, String> all = new HashMap<>(LoginCluster.ONE_BROKER);
        all.putAll(settings);
        cluster = LoginCluster.start(root.resolve(name), 1, all);
        shell = Shell.of(cluster);
        admin = Admin.create(shell.client());
        reader = user(
                "reader",
                "READ TOPIC *",
                "DESCRIBE_CONFIGS TOPIC *",
                "DESCRIBE GROUP *",
                "DESCRIBE_CONFIGS GROUP *",
                "DESCRIBE CLUSTER kafka-cluster",
                "DESCRIBE_CONFIGS CLUSTER kafka-cluster");
        switcher = user(
                "switcher",
                "ALTER CLUSTER kafka-cluster",
                "DESCRIBE TOPIC *",
                "ALTER_CONFIGS TOPIC *",
                "DESCRIBE TRANSACTIONAL_ID *");
    }

    /** Returns a file with the properties of the new user. */
    Path user(String name, String... rights) throws Exception {
        admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(
                        name, new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096), name)))
                .all()
                .get();
        for (String right : rights) {
            add(name + " ALLOW " + right);
        }
        return Files.writeString(
                Files.createTempFile(root, name, ".properties"),
                Joiner.on('\n').withKeyValueSeparator('=').join(as(name).client()));
    }

    Shell as(String user) {
        return LoginCluster.login(cluster, user, user);
    }

    void add(String acl) throws Exception {
        admin.createAcls(List.of(binding(acl))).all().get();
    }

    void revoke(String acl) throws Exception {
        admin.deleteAcls(List.of(binding(acl).toFilter())).all().get();
    }

    /** Sets a topic's setting; null removes it. */
    void set(String topic, String key, String value) throws Exception {
        var change = new AlterConfigOp(
                new ConfigEntry(key, value), value == null ? AlterConfigOp.OpType.DELETE : AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic), List.of(change)))
                .all()
                .get();
    }

    List<String> resourcesOf(String user) {
        return cluster.image().access().acls().values().stream()
                .filter(acl -> acl.principal().equals("User:" + user))
                .map(Acl::name)
                .toList();
    }

    @Override
    public void close() {
        admin.close();
        cluster.close();
        assertThat(cluster.fatal()).isEmpty();
    }

    /** @param acl user, permission, operation, type and name; a name that ends with a dash is a prefix */
    private static AclBinding binding(String acl) {
        String[] words = acl.split(" ", -1);
        return new AclBinding(
                new ResourcePattern(
                        ResourceType.valueOf(words[3]),
                        words[4],
                        acl.endsWith("-") ? PatternType.PREFIXED : PatternType.LITERAL),
                new AccessControlEntry(
                        "User:" + words[0], "*", AclOperation.valueOf(words[2]), AclPermissionType.valueOf(words[1])));
    }
}
