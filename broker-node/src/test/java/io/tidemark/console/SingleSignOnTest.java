package io.tidemark.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.broker.TestSoftware;
import io.tidemark.broker.coordinator.share.QueueClients;
import io.tidemark.quorum.FreePorts;
import io.tidemark.server.BrokerCluster;
import io.tidemark.server.GroupClients;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.jose4j.jwk.JsonWebKey;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.RsaJsonWebKey;
import org.jose4j.jwk.RsaJwkGenerator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Logs in with Chromium at a real OpenID Connect provider on loopback. Broker 1 is a public client, and 2 has a secret. */
@Tag("long")
class SingleSignOnTest {
    private static final String ALLOWED = "org.apache.kafka.sasl.oauthbearer.allowed.urls";
    private static final String BUTTON = "Log in with single sign-on";

    private final List<Integer> ports = FreePorts.next(5);
    private final String issuer = "http://127.0.0.1:" + ports.get(0);

    @TempDir
    private Path root;

    private Process provider;
    private BrokerCluster cluster;
    private Browser browser;

    @BeforeEach
    void start() throws Exception {
        String node = TestSoftware.OIDC_PROVIDER.program("node");
        RsaJsonWebKey key = RsaJwkGenerator.generateJwk(2048);
        key.setKeyId("one");
        JsonWebKeySet keys = new JsonWebKeySet(key);
        Path privateKeys = Files.writeString(
                root.resolve("private.json"), keys.toJson(JsonWebKey.OutputControlLevel.INCLUDE_PRIVATE));
        System.setProperty(ALLOWED, "file:" + Files.writeString(root.resolve("public.json"), keys.toJson()));
        cluster = new BrokerCluster(root, 1, 2, Map.of(), this::settings);
        Path log = root.resolve("provider.log");
        provider = new ProcessBuilder(
                        node,
                        "src/test/resources/io/tidemark/console/provider.mjs",
                        TestSoftware.CACHE
                                .resolve("oidc-provider/node_modules/oidc-provider/lib/index.js")
                                .toString(),
                        ports.get(0).toString(),
                        privateKeys.toString(),
                        cluster.console(1),
                        cluster.console(2))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        browser = new Browser(cluster.console(1));
        browser.eventually(() -> assertThat(log).content().contains("listening"));
    }

    private Map<String, String> settings(int broker) {
        String listeners =
                "PLAINTEXT://127.0.0.1:" + ports.get(broker) + ",SASL_PLAINTEXT://127.0.0.1:" + ports.get(2 + broker);
        return Map.ofEntries(
                Map.entry("listeners", listeners),
                Map.entry("advertised.listeners", listeners),
                Map.entry("sasl.enabled.mechanisms", "OAUTHBEARER,PLAIN"),
                Map.entry(
                        "listener.name.sasl_plaintext.plain.sasl.jaas.config",
                        PlainLoginModule.class.getName() + " required user_admin=admin;"),
                Map.entry("sasl.oauthbearer.jwks.endpoint.url", System.getProperty(ALLOWED)),
                Map.entry("sasl.oauthbearer.expected.issuer", issuer),
                Map.entry("sasl.oauthbearer.expected.audience", "tidemark"),
                Map.entry("authorizer.class.name", StandardAuthorizer.class.getName()),
                Map.entry("super.users", "User:ANONYMOUS;User:admin"),
                Map.entry("console.oidc.issuer", issuer),
                Map.entry("console.oidc.client.id", broker == 1 ? "public" : "confidential"),
                Map.entry("console.oidc.client.secret", broker == 1 ? "" : "s3cret+/:%"));
    }

    @AfterEach
    void stop() {
        Utils.closeQuietly(browser, "browser");
        Utils.closeQuietly(cluster, "cluster");
        Optional.ofNullable(provider).ifPresent(Process::destroyForcibly);
        System.clearProperty(ALLOWED);
    }

    /** The provider forgets its last user. */
    private Browser depart() {
        browser.driver.executeCdpCommand("Network.clearBrowserCookies", Map.of());
        return browser.click(BUTTON).shows("Sign-in");
    }

    private Browser signOn(String user) {
        return depart().type("login", user).type("password", "any\n").click("Continue");
    }

    @Test
    void onlyAValidTokenOfThisTabsLoginGivesASession() throws Exception {
        browser.open("brokers").shows(BUTTON).fits("sso");
        signOn("alice").shows("User:alice needs the right Describe on the cluster");
        assertThat(browser.driver.getCurrentUrl()).isEqualTo(cluster.console(1) + "#/brokers");
        browser.click("Log out");
        signOn("expired").shows("the token is not valid").fits("sso-expired");
        signOn("just-expired").shows("has expired");
        signOn("foreign").shows("the token is not valid");
        depart().click("[ Cancel ]").shows("the provider refuses the login");
        returnsWithAnother("state").shows("this tab has not begun that login");
        returnsWithAnother("verifier").shows("invalid_grant");
        browser.driver.get(cluster.console(1) + "?code=unasked");
        browser.shows("this tab has not begun that login");

        browser.driver.get(cluster.console(2) + "#/brokers/2/settings?q=oidc");
        assertThat(signOn("admin").shows(issuer, "(hidden)").text("main")).doesNotContain("s3cret");
        onlyTheFileNamesTheIssuer();
        passwordsWorkWithoutTheProvider();
    }

    /** Brings a valid code back to a tab that remembers another value for this field. */
    private Browser returnsWithAnother(String field) throws Exception {
        ObjectNode begun =
                (ObjectNode) new ConsoleClient(cluster.console(1)).get("login/sso?redirect=" + cluster.console(1));
        browser.driver.executeScript(
                "sessionStorage.setItem('tidemark-sign-on', arguments[0])",
                begun.put(field, "x".repeat(43)).toString());
        browser.driver.executeCdpCommand("Network.clearBrowserCookies", Map.of());
        browser.driver.get(begun.path("url").asText());
        return browser.type("login", "alice").type("password", "any\n").click("Continue");
    }

    private void onlyTheFileNamesTheIssuer() {
        try (Admin admin = GroupClients.admin(cluster)) {
            assertThatThrownBy(() -> new QueueClients(admin, Map.of())
                            .set(ConfigResource.Type.BROKER, "2", "console.oidc.issuer", issuer + "/other"))
                    .hasMessageContaining("console.oidc.issuer");
        }
    }

    private void passwordsWorkWithoutTheProvider() throws Exception {
        provider.destroyForcibly().waitFor();
        browser.click("Topics")
                .shows("No topics yet")
                .click("Log out")
                .click(BUTTON)
                .shows("does not answer the broker")
                .fits("sso-down");
        ConsoleClient console = new ConsoleClient(cluster.console(2));
        assertThat(console.call("POST", "login/sso", "{'code':'a','verifier':'b','redirect':'c'}")
                        .status())
                .isEqualTo(503);
        try (ServerSocket silent = new ServerSocket(ports.get(0), 1, InetAddress.getLoopbackAddress())) {
            silent.setSoTimeout((int) BrokerCluster.PATIENCE.toMillis());
            browser.click(BUTTON);
            try (Socket unanswered = silent.accept()) {
                console.logIn("{'user':'admin','password':'admin'}").get("topics");
                assertThat(browser.text("main"))
                        .as("the other login still waits")
                        .doesNotContain("does not answer");
                browser.shows("does not answer the broker");
            }
        }
    }
}
