package io.tidemark.tool.backup.restore;

import io.tidemark.quorum.FreePorts;
import io.tidemark.server.BrokerCluster;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;

/** Starts clusters with an authorizer and a second listener for SCRAM. The user "root" and the plain listener may do everything. */
public final class LoginCluster {
    public static final Map<String, String> ONE_BROKER = Map.of(
            "offsets.topic.replication.factor",
            "1",
            "share.coordinator.state.topic.replication.factor",
            "1",
            "transaction.state.log.replication.factor",
            "1");

    private LoginCluster() {}

    public static BrokerCluster start(Path root, int brokers, Map<String, String> settings) {
        return new BrokerCluster(root, 1, brokers, settings, id -> {
            String listeners = "PLAINTEXT://127.0.0.1:%d,SASL_PLAINTEXT://127.0.0.1:%d"
                    .formatted(FreePorts.next(), FreePorts.next());
            return Map.of(
                    "listeners",
                    listeners,
                    "advertised.listeners",
                    listeners,
                    "inter.broker.listener.name",
                    "PLAINTEXT",
                    "sasl.enabled.mechanisms",
                    "SCRAM-SHA-256",
                    "security.strict",
                    "false",
                    "authorizer.class.name",
                    StandardAuthorizer.class.getName(),
                    "super.users",
                    "User:ANONYMOUS;User:root");
        });
    }

    public static Shell login(BrokerCluster cluster, String user, String password) {
        return new Shell(Map.of(
                "bootstrap.servers",
                "127.0.0.1:"
                        + cluster.image().broker(1).endpoint("SASL_PLAINTEXT").port(),
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "SCRAM-SHA-256",
                "sasl.jaas.config",
                "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"%s\" password=\"%s\";"
                        .formatted(user, password)));
    }
}
