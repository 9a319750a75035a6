package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.api.FakeCall;
import io.tidemark.broker.net.Allowance;
import io.tidemark.broker.net.quota.ClientQuotas;
import io.tidemark.broker.security.access.Authorization;
import io.tidemark.config.BrokerConfig;
import io.tidemark.config.ConfigReader;
import io.tidemark.model.metadata.QuotaEntity;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** U5.6: a client does not escape its quota by fetching in a follower's name. */
@Tag("core")
class QuotaWiringTest {
    private static final short FETCH_VERSION = 17;

    /** The fetch comes from User:ANONYMOUS on the listener PLAINTEXT. Without a super user there is no authorizer. */
    @ParameterizedTest
    @CsvSource({
        "PLAINTEXT, , true",
        "PLAINTEXT, User:ANONYMOUS, true",
        "PLAINTEXT, User:admin, false",
        "BROKERS, , false",
        "BROKERS, User:ANONYMOUS, false"
    })
    void followerNeedsTheInterBrokerListenerAndClusterAction(String interBroker, String superUser, boolean exempt)
            throws IOException {
        Map<String, String> properties = new HashMap<>(Map.of(
                "process.roles", "broker",
                "node.id", "1",
                "log.dirs", "/var/lib/tidemark",
                "listeners", "PLAINTEXT://127.0.0.1:9092,BROKERS://127.0.0.1:9094",
                "inter.broker.listener.name", interBroker,
                "controller.quorum.voters", "101@127.0.0.1:9093",
                "controller.listener.names", "CONTROLLER",
                "listener.security.protocol.map", "CONTROLLER:SSL,PLAINTEXT:PLAINTEXT,BROKERS:PLAINTEXT"));
        if (superUser != null) {
            properties.put("authorizer.class.name", StandardAuthorizer.class.getName());
            properties.put("super.users", superUser);
        }
        BrokerConfig config = BrokerConfig.from(new ConfigReader("test", properties));
        ClientQuotas quotas = new ClientQuotas(config.network().quotaWindows(), () -> 0);
        quotas.set(Map.of(
                QuotaEntity.of(Map.of(QuotaEntity.USER, QuotaEntity.DEFAULT)), Map.of("request_percentage", 1.0)));
        FakeCall fetch = new FakeCall(FetchRequest.Builder.forReplica(FETCH_VERSION, 2, 7, 500, 1, Map.of())
                .build(FETCH_VERSION));
        Optional<Authorization> access = AccessWiring.open(config, "cluster");
        try {
            access.ifPresent(authorization -> authorization.follow(Map.of()));
            QuotaWiring.around(call -> {}, quotas, config, access).handle(fetch);
        } finally {
            access.ifPresent(Authorization::close);
        }
        assertThat(fetch.allowance() == Allowance.UNLIMITED).isEqualTo(exempt);
    }
}
