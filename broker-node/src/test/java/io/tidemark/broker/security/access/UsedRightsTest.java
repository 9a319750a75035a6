package io.tidemark.broker.security.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.metadata.ApplyView.Use;
import java.net.InetAddress;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The memory for used rights is bounded, and ends with each connection. */
@Tag("core")
class UsedRightsTest {
    private final UsedRights broker = new UsedRights();

    private void read(UsedRights.OfConnection connection, String user, String group) {
        RequestContext request = new RequestContext(
                new RequestHeader(ApiKeys.HEARTBEAT, (short) 0, "client", 1),
                "",
                InetAddress.getLoopbackAddress(),
                new KafkaPrincipal("User", user),
                new ListenerName("A"),
                SecurityProtocol.PLAINTEXT,
                ClientInformation.EMPTY,
                false);
        connection.note(broker, request, AclOperation.READ, ResourceType.GROUP, group);
    }

    @Test
    void floodIsReportedAsAGapAndLeavesNothingBehind() {
        UsedRights.OfConnection flood = new UsedRights.OfConnection();
        for (int i = 0; i <= UsedRights.MOST_USES; i++) {
            read(flood, "eve", "g" + i);
        }
        assertThat(broker.of(List.of("User:eve")).uses()).hasSize(UsedRights.MOST_USES);
        assertThat(broker.of(List.of("User:eve")).whole()).isFalse();

        flood.close();
        read(flood, "eve", "late");
        read(new UsedRights.OfConnection(), "ann", "g");

        assertThat(broker.of(List.of("User:*")).uses()).extracting(Use::name).containsExactly("g");
        assertThat(broker.of(List.of("User:*")).whole()).isTrue();
    }
}
