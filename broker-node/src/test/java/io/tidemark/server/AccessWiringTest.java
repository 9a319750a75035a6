package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThatIOException;

import io.tidemark.config.BrokerConfig;
import io.tidemark.config.ConfigReader;
import java.io.IOException;
import java.util.Map;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** U3.1: a broker whose authorizer cannot run does not start without it. */
@Tag("core")
class AccessWiringTest {
    @Test
    void classThatIsMissingOrNoAuthorizerEndsTheStart() {
        for (String name : new String[] {"kafka.security.authorizer.AclAuthorizer", "java.lang.Object"}) {
            assertThatIOException()
                    .isThrownBy(() -> open(name, "User:admin"))
                    .withMessageContainingAll("authorizer.class.name", name, StandardAuthorizer.class.getName());
        }
    }

    @Test
    void malformedSuperUserEndsTheStart() {
        assertThatIOException()
                .isThrownBy(() -> open(StandardAuthorizer.class.getName(), "admin"))
                .withMessageContaining("super.users");
    }

    private static void open(String authorizer, String superUsers) throws IOException {
        Map<String, String> properties = Map.of(
                "process.roles", "broker",
                "node.id", "1",
                "log.dirs", "/var/lib/tidemark",
                "listeners", "PLAINTEXT://127.0.0.1:9092",
                "controller.quorum.voters", "101@127.0.0.1:9093",
                "controller.listener.names", "CONTROLLER",
                "listener.security.protocol.map", "CONTROLLER:SSL,PLAINTEXT:PLAINTEXT",
                "authorizer.class.name", authorizer,
                "super.users", superUsers);
        AccessWiring.open(BrokerConfig.from(new ConfigReader("test", properties)), "cluster");
    }
}
