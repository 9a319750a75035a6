package io.tidemark.broker.security.access;

import static org.apache.kafka.common.acl.AclOperation.CLUSTER_ACTION;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;
import static org.apache.kafka.common.acl.AclPermissionType.ALLOW;
import static org.apache.kafka.common.acl.AclPermissionType.DENY;
import static org.apache.kafka.common.resource.ResourceType.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.broker.api.ApiDispatcher;
import io.tidemark.broker.api.CallContext;
import io.tidemark.broker.api.FakeCall;
import io.tidemark.broker.api.FakeQuorum;
import io.tidemark.broker.api.TestApis;
import io.tidemark.model.metadata.Acl;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.TopicState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.common.ClusterResource;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.metadata.authorizer.StandardAcl;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.server.authorizer.AuthorizerServerInfo;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** U3.1-U3.3: when the authorizer is asked, and what a client may do while its ACLs load or change. */
@Tag("core")
class AuthorizationTest {
    private static final Endpoint ENDPOINT = new Endpoint("PLAINTEXT", SecurityProtocol.PLAINTEXT, "localhost", 1);

    private record Server(
            ClusterResource clusterResource,
            int brokerId,
            Collection<Endpoint> endpoints,
            Endpoint interBrokerEndpoint,
            Collection<String> earlyStartListeners)
            implements AuthorizerServerInfo {}

    private final FakeQuorum quorum = new FakeQuorum();
    private final Decisions connection = new Decisions();
    private final CallContext request = new CallContext(metadataCall());
    private Authorization authorization;

    @AfterEach
    void close() {
        if (authorization != null) {
            authorization.close();
        }
    }

    @Test
    void connectionIsClosedUntilTheAclsAreLoaded() {
        quorum.apply();
        start(new StandardAuthorizer(), Map.of());
        assertThat(metadata().answer).isCompletedExceptionally();
        authorization.follow(Map.of());
        assertThat(metadata().answer).isCompletedWithValue(null);
    }

    @Test
    void apiWithoutARuleCannotBeRegistered() {
        assertThatThrownBy(() -> TestApis.builder(quorum).register(ApiKeys.VOTE, call -> {}))
                .hasMessageContaining("no rule");
    }

    @Test
    void peerBrokerMayDoClusterActionsAndNothingElse() {
        start(new StandardAuthorizer(), Map.of());
        authorization.follow(Map.of());
        Rights peer = authorization.rightsOf(request, true, connection);
        assertThat(peer.mayOnCluster(CLUSTER_ACTION)).isTrue();
        assertThat(peer.mayOnCluster(AclOperation.ALTER)).isFalse();
        assertThat(peer.may(WRITE, TOPIC, "t")).isFalse();
        assertThat(rights().mayOnCluster(CLUSTER_ACTION)).isFalse();
    }

    /** The test removes the ACL behind the broker's back, so that only a remembered decision can allow the read. */
    @Test
    void permissionIsRememberedUntilTheAclsChange() {
        StandardAuthorizer authorizer = new StandardAuthorizer();
        start(authorizer, Map.of());
        TopicState topic = topic();
        authorization.follow(acls(acl(READ, ALLOW)));
        assertThat(rights().mayRead(topic)).isTrue();
        assertThat(rights().mayWrite(topic)).isFalse();

        authorizer.loadSnapshot(Map.of());
        assertThat(rights().mayRead(topic)).isTrue();
        assertThat(authorization.rightsOf(request, false, new Decisions()).mayRead(topic))
                .isFalse();
        authorization.follow(acls(acl(READ, ALLOW), acl(WRITE, DENY)));
        assertThat(rights().mayRead(topic)).isFalse();
    }

    @Test
    void foreignAuthorizerIsAskedEveryTime() {
        Watched authorizer = startWatched(acl(READ, ALLOW));
        TopicState topic = topic();
        assertThat(rights().mayRead(topic)).isTrue();
        assertThat(rights().mayRead(topic)).isTrue();
        assertThat(authorizer.asked).hasSize(2);
    }

    @Test
    void failingAuthorizerRefuses() {
        startWatched(acl(WRITE, ALLOW)).broken = true;
        assertThat(rights().may(WRITE, TOPIC, "t")).isFalse();
        assertThat(rights().mayWriteAnyTopic().join()).isFalse();
    }

    @Test
    void allAclsAreSearchedOnAnotherThread() {
        Watched authorizer = startWatched(acl(WRITE, ALLOW));
        assertThat(rights().mayWriteAnyTopic().join()).isTrue();
        assertThat(authorizer.searcher).isNotNull().isNotSameAs(Thread.currentThread());
    }

    @Test
    void refusedSearchIsRememberedUntilTheAclsChange() {
        start(new StandardAuthorizer(), Map.of());
        authorization.follow(Map.of());
        CompletableFuture<Boolean> first = rights().mayWriteAnyTopic();
        assertThat(first.join()).isFalse();
        assertThat(rights().mayWriteAnyTopic()).isSameAs(first);
        authorization.follow(acls(acl(WRITE, ALLOW)));
        assertThat(rights().mayWriteAnyTopic().join()).isTrue();
    }

    @Test
    void oneRequestCannotFloodTheAuditLog() {
        Watched authorizer = startWatched();
        Rights rights = rights();
        for (int i = 0; i < 3 * RequestRights.MAX_LOGGED_REFUSALS; i++) {
            assertThat(rights.may(READ, TOPIC, "t" + i)).isFalse();
        }
        assertThat(authorizer.asked).filteredOn(Action::logIfDenied).hasSize(RequestRights.MAX_LOGGED_REFUSALS);
    }

    @Test
    void aclThatIsCreatedAgainBetweenTwoImagesStaysInForce() {
        startWatched(acl(READ, ALLOW), acl(WRITE, ALLOW));
        authorization.follow(acls(acl(READ, ALLOW)));
        assertThat(rights().may(READ, TOPIC, "t")).isTrue();
        assertThat(rights().may(WRITE, TOPIC, "t")).isFalse();
        authorization.follow(acls());
        assertThat(rights().may(READ, TOPIC, "t")).isFalse();
    }

    @Test
    void noStepOfAChangeAllowsWhatBothImagesRefuse() {
        Watched authorizer = startWatched();
        List<Boolean> answers = new ArrayList<>();
        authorizer.afterStep = () -> answers.add(rights().may(READ, TOPIC, "t"));
        authorization.follow(acls(acl(AclOperation.ALL, ALLOW), acl(READ, DENY)));
        authorization.follow(acls(acl(READ, ALLOW), acl(AclOperation.ALL, DENY)));
        authorization.follow(acls());
        assertThat(answers).hasSize(8).containsOnly(false);
    }

    private void start(Authorizer authorizer, Map<String, String> config) {
        authorization = new Authorization(
                authorizer, config, new Server(new ClusterResource("c"), 1, List.of(ENDPOINT), ENDPOINT, List.of()));
    }

    private Watched startWatched(Acl... first) {
        Watched authorizer = new Watched();
        start(authorizer, Map.of());
        authorization.follow(acls(first));
        return authorizer;
    }

    /** Returns the rights of another request on the same connection. */
    private Rights rights() {
        return authorization.rightsOf(request, false, connection);
    }

    private FakeCall metadata() {
        ApiDispatcher apis = TestApis.builder(quorum)
                .authorization(Optional.of(authorization))
                .register(ApiKeys.METADATA, call -> call.respondEmpty())
                .build();
        FakeCall call = metadataCall();
        apis.handle(call);
        return call;
    }

    private static FakeCall metadataCall() {
        return new FakeCall(MetadataRequest.Builder.allTopics().build());
    }

    private TopicState topic() {
        quorum.register(1, "", new io.tidemark.model.metadata.Endpoint("PLAINTEXT", "localhost", 1));
        quorum.submit(new QuorumCommand.CreateTopics(
                List.of(new QuorumCommand.NewTopic("t", 1, 1, List.of(), Map.of())), false, "test"));
        return quorum.get().topic("t");
    }

    private static Acl acl(AclOperation operation, AclPermissionType permission) {
        return new Acl(TOPIC.code(), "t", Acl.LITERAL, "User:ANONYMOUS", "*", operation.code(), permission.code());
    }

    /** Gives each ACL a new id. */
    private static Map<UUID, Acl> acls(Acl... all) {
        Map<UUID, Acl> acls = new HashMap<>();
        for (Acl acl : all) {
            acls.put(UUID.randomUUID(), acl);
        }
        return acls;
    }

    /** A foreign plug-in, which records how it is used. */
    private static final class Watched extends StandardAuthorizer {
        final List<Action> asked = new CopyOnWriteArrayList<>();
        volatile boolean broken;
        volatile Thread searcher;
        Runnable afterStep = () -> {};

        @Override
        public List<AuthorizationResult> authorize(AuthorizableRequestContext context, List<Action> actions) {
            if (broken) {
                throw new IllegalStateException("the directory server is down");
            }
            asked.addAll(actions);
            return super.authorize(context, actions);
        }

        @Override
        public AuthorizationResult authorizeByResourceType(
                AuthorizableRequestContext context, AclOperation operation, ResourceType type) {
            searcher = Thread.currentThread();
            return super.authorizeByResourceType(context, operation, type);
        }

        @Override
        public void addAcl(Uuid id, StandardAcl acl) {
            super.addAcl(id, acl);
            afterStep.run();
        }

        @Override
        public void removeAcl(Uuid id) {
            super.removeAcl(id);
            afterStep.run();
        }
    }
}
