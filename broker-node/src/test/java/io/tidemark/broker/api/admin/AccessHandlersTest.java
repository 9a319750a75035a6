package io.tidemark.broker.api.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import com.google.common.net.InetAddresses;
import io.tidemark.broker.api.ApiHandler;
import io.tidemark.broker.api.FakeQuorum;
import io.tidemark.broker.api.LocalCall;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.QuorumCommand.AlterScramCredentials;
import io.tidemark.model.metadata.QuotaEntity;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData.CreatableRenewers;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData.ComponentData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.AlterUserScramCredentialsRequest;
import org.apache.kafka.common.requests.CreateDelegationTokenRequest;
import org.apache.kafka.common.requests.DescribeClientQuotasRequest;
import org.apache.kafka.common.requests.DescribeDelegationTokenRequest;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.image.ClientQuotaImage;
import org.apache.kafka.image.ClientQuotasImage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The decisions that a broker makes itself about credentials, quotas and delegation tokens. */
@Tag("core")
class AccessHandlersTest {
    private final FakeQuorum quorum = new FakeQuorum();
    private final AccessChanges changes = new AccessChanges(new QuorumRequest(quorum, quorum));

    private SecurityProtocol protocol = SecurityProtocol.SASL_SSL;
    private String user = "admin";
    private String address = "192.0.2.7";

    @BeforeEach
    void level() {
        quorum.apply(new MetadataRecord.LevelFinalized(MetadataLevel.LOWEST));
    }

    private CompletableFuture<AbstractResponse> call(ApiHandler handler, AbstractRequest request) {
        CompletableFuture<AbstractResponse> answer = new CompletableFuture<>();
        handler.handle(new LocalCall(request, "cli", 1, "CLIENTS") {
            @Override
            public SecurityProtocol protocol() {
                return protocol;
            }

            @Override
            public KafkaPrincipal principal() {
                return new KafkaPrincipal(KafkaPrincipal.USER_TYPE, user);
            }

            @Override
            public InetAddress clientAddress() {
                return InetAddresses.forString(address);
            }

            @Override
            public boolean respond(AbstractResponse response) {
                return answer.complete(response);
            }

            @Override
            public boolean respondEmpty() {
                return answer.complete(null);
            }

            @Override
            public void closeConnection(String reason) {
                answer.completeExceptionally(new IllegalStateException(reason));
            }
        });
        return answer;
    }

    private CompletableFuture<AbstractResponse> setPassword(boolean authorizer) {
        AlterUserScramCredentialsRequestData request = new AlterUserScramCredentialsRequestData()
                .setUpsertions(List.of(new ScramCredentialUpsertion()
                        .setName("alice")
                        .setMechanism((byte) 1)
                        .setIterations(4096)
                        .setSalt(new byte[] {1})
                        .setSaltedPassword(new byte[] {2})));
        return call(
                new ScramHandlers(quorum, changes, authorizer)::alter,
                new AlterUserScramCredentialsRequest.Builder(request).build());
    }

    /** U2.5. */
    @ParameterizedTest
    @CsvSource({
        "SASL_SSL,       192.0.2.7, true,  NONE",
        "SSL,            192.0.2.7, true,  NONE",
        "SASL_PLAINTEXT, 192.0.2.7, true,  UNACCEPTABLE_CREDENTIAL",
        "PLAINTEXT,      192.0.2.7, true,  UNACCEPTABLE_CREDENTIAL",
        "SASL_PLAINTEXT, 127.0.0.1, true,  NONE",
        "PLAINTEXT,      192.0.2.7, false, NONE"
    })
    void passwordFromAnotherMachineNeedsEncryption(SecurityProtocol by, String from, boolean authorizer, Errors error) {
        protocol = by;
        address = from;
        assertThat(setPassword(authorizer).join().errorCounts()).containsOnlyKeys(error);
        assertThat(quorum.commands).hasSize(error == Errors.NONE ? 1 : 0);
    }

    /** U3.8. */
    @ParameterizedTest
    @CsvSource({"admin, cli@192.0.2.7 as User:admin", "ANONYMOUS, cli@192.0.2.7"})
    void commandNamesThePrincipal(String name, String client) {
        user = name;
        assertThat(setPassword(true)).isCompleted();
        assertThat(((AlterScramCredentials) quorum.commands.get(0)).client()).isEqualTo(client);
    }

    @Test
    void changeIsAnsweredWhenThisBrokerHasIt() {
        quorum.stopFeed();
        CompletableFuture<AbstractResponse> answer = setPassword(true);
        assertThat(answer).isNotDone();
        quorum.resumeFeed();
        assertThat(answer.join().errorCounts()).containsOnlyKeys(Errors.NONE);
    }

    /** U2.11. */
    @ParameterizedTest
    @CsvSource({
        "PLAINTEXT,      ANONYMOUS, User,  DELEGATION_TOKEN_REQUEST_NOT_ALLOWED, DELEGATION_TOKEN_REQUEST_NOT_ALLOWED",
        "SSL,            ANONYMOUS, User,  DELEGATION_TOKEN_REQUEST_NOT_ALLOWED, DELEGATION_TOKEN_REQUEST_NOT_ALLOWED",
        "SSL,            alice,     User,  DELEGATION_TOKEN_AUTH_DISABLED,       DELEGATION_TOKEN_AUTH_DISABLED",
        "SASL_PLAINTEXT, alice,     Group, INVALID_PRINCIPAL_TYPE,               DELEGATION_TOKEN_AUTH_DISABLED"
    })
    void delegationTokensAreRefused(SecurityProtocol by, String name, String renewer, Errors create, Errors describe) {
        protocol = by;
        user = name;
        AbstractRequest creation = new CreateDelegationTokenRequest.Builder(new CreateDelegationTokenRequestData()
                        .setRenewers(List.of(new CreatableRenewers().setPrincipalType(renewer))))
                .build();
        assertThat(call(DelegationTokenHandlers::create, creation).join().errorCounts())
                .containsOnlyKeys(create);
        assertThat(call(DelegationTokenHandlers::refuse, new DescribeDelegationTokenRequest.Builder(null).build())
                        .join()
                        .errorCounts())
                .containsOnlyKeys(describe);
    }

    /** U5.9, U2.12: every filter with up to two components. */
    @Test
    void quotasAreDescribedAsInKafka() {
        ClientQuotasImage kafka = someQuotas();
        List<ComponentData> components = new ArrayList<>();
        for (String type : List.of("user", "client-id", "ip", "other", "")) {
            for (byte match = 0; match <= 3; match++) {
                for (String name : Arrays.asList("a", "b", null)) {
                    components.add(new ComponentData()
                            .setEntityType(type)
                            .setMatchType(match)
                            .setMatch(name));
                }
            }
        }
        List<List<ComponentData>> filters = new ArrayList<>(Lists.cartesianProduct(components, components));
        filters.addAll(Lists.partition(components, 1));
        filters.add(List.of());
        ApiHandler ours = new ClientQuotaHandlers(quorum, changes)::describe;
        int found = 0;
        for (List<ComponentData> filter : filters) {
            for (boolean strict : new boolean[] {false, true}) {
                DescribeClientQuotasRequestData request = new DescribeClientQuotasRequestData()
                        .setComponents(filter)
                        .setStrict(strict);
                AbstractResponse response = call(ours, new DescribeClientQuotasRequest(request, (short) 1))
                        .join();
                List<String> outcome = outcome(() -> (DescribeClientQuotasResponseData) response.data());
                assertThat(outcome).as("%s", request).isEqualTo(outcome(() -> kafka.describe(request)));
                found += outcome.size() > 1 ? 1 : 0;
            }
        }
        assertThat(found).isGreaterThan(10);
    }

    /** Gives the same quotas to this broker and to Kafka's image. */
    private ClientQuotasImage someQuotas() {
        String any = QuotaEntity.DEFAULT;
        Map<ClientQuotaEntity, ClientQuotaImage> all = new HashMap<>();
        for (Map<String, String> parts : List.of(
                Map.of("user", "a"),
                Map.of("user", any),
                Map.of("client-id", "a"),
                Map.of("user", "a", "client-id", "b"),
                Map.of("user", "a", "client-id", any),
                Map.of("user", any, "client-id", "b"),
                Map.of("ip", "a"),
                Map.of("ip", any))) {
            double value = all.size() + 1;
            quorum.apply(new MetadataRecord.ClientQuotaSet(QuotaEntity.of(parts), "key", value));
            Map<String, String> theirs = new HashMap<>(parts);
            theirs.replaceAll((type, name) -> name.equals(any) ? null : name);
            all.put(new ClientQuotaEntity(theirs), new ClientQuotaImage(Map.of("key", value)));
        }
        return new ClientQuotasImage(all);
    }

    /** Returns the name of the error, or the entries in a fixed order. */
    private static List<String> outcome(Supplier<DescribeClientQuotasResponseData> describe) {
        try {
            DescribeClientQuotasResponseData response = describe.get();
            Errors.forCode(response.errorCode()).maybeThrow();
            return response.entries().stream()
                    .map(entry -> entry.entity().stream()
                                    .map(Object::toString)
                                    .sorted()
                                    .toList() + " " + entry.values())
                    .sorted()
                    .toList();
        } catch (ApiException e) {
            return List.of(Errors.forException(e).name());
        }
    }
}
