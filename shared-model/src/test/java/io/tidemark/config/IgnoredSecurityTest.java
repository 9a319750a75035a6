package io.tidemark.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A node does not start if it would ignore a request for a login, TLS, ACLs or a narrower address (U4.13). */
@Tag("core")
class IgnoredSecurityTest {
    private static final String NODE = """
            process.roles=broker,controller
            node.id=1
            log.dirs=/data
            controller.quorum.voters=1@127.0.0.1:9093
            controller.listener.names=CONTROLLER
            listeners=OUTER://:9092,CONTROLLER://:9093
            advertised.listeners=OUTER://localhost:9092
            inter.broker.listener.name=OUTER
            listener.security.protocol.map=CONTROLLER:PLAINTEXT,OUTER:\
            """;

    @TempDir
    private Path folder;

    /** @param lines separated by " & " */
    private Path file(String protocol, String lines) throws IOException {
        return Files.writeString(
                folder.resolve("node.properties"), NODE + protocol + "\n" + lines.replace(" & ", "\n") + "\n");
    }

    private List<String> problems(String protocol, String lines) throws IOException {
        try {
            NodeConfig.load(file(protocol, lines));
            return List.of();
        } catch (ConfigException e) {
            return e.problems();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            PLAINTEXT | AUTHORIZER.CLASS.NAME=a.B                       | did you mean authorizer.class.name?
            PLAINTEXT | authoriser.clas.name=a.B                        | did you mean authorizer.class.name?
            PLAINTEXT | kafka.authorizer.class.name=a.B                 | did you mean authorizer.class.name?
            PLAINTEXT | KAFKA_CFG_AUTHORIZER_CLASS_NAME=a.B             | did you mean authorizer.class.name?
            PLAINTEXT | "authorizer.class.name"="a.B"                   | did you mean authorizer.class.name?
            PLAINTEXT | Listeners_=OUTER://127.0.0.1:9092               | did you mean listeners?
            PLAINTEXT | server.listeners=SASL_SSL://:9092               | did you mean listeners?
            PLAINTEXT | max.connection.per.ips=0                        | did you mean max.connections.per.ip?
            PLAINTEXT | allow_everyone_if_no_acl_found=false            | did you mean allow.everyone.if.no.acl.found?
            SASL_SSL  | cfg.sasl.enabled.mechanisms=SCRAM-SHA-512       | did you mean sasl.enabled.mechanisms?
            SSL       | ssl.client.authentication=required              | ssl.client.authentication
            SSL       | listener.outer.ssl.client.auth=required         | did you mean ssl.client.auth?
            SSL       | listener.name.outer.ssl.client.auht=required    | ssl.client.auth? For one listener
            PLAINTEXT | export KAFKA_SSL_CLIENT_AUTH=required           | a line of its own
            PLAINTEXT | broker.rack=a\\ & authorizer.class.name=a.B     | a line of its own
            PLAINTEXT | client.users=shop                               | --add-scram
            PLAINTEXT | client.passwords=hunter2                        | --add-scram
            PLAINTEXT | tls.type=PEM                                    | ssl.keystore.location
            PLAINTEXT | enableTls=yes                                   | ssl.keystore.location
            PLAINTEXT | disable.ssl=false                               | ssl.keystore.location
            SSL       | ssl.client.auth\uFF1Drequired                   | a plain =
            PLAINTEXT,CONTROL:SSL | controller.listener.names=CONTROL & listeners=OUTER://:1 & security.protocol=SSL | SASL_SSL
            PLAINTEXT | acl.enabled=true                                | authorizer.class.name
            PLAINTEXT | endpoints=SASL_SSL://:9092                      | endpoints
            PLAINTEXT | security.protocol=SASL_PLAINTEXT                | listener.security.protocol.map
            SSL       | security.protocol=SASL_SSL                      | listener.security.protocol.map
            PLAINTEXT | allow.plaintext.listener=no                     | listener.security.protocol.map
            PLAINTEXT | host.name=127.0.0.1                             | in listeners
            PLAINTEXT | bind.address=10.0.0.5                           | in listeners
            PLAINTEXT | allowed.ips=10.0.0.5                            | max.connections.per.ip.overrides
            PLAINTEXT | ssl.keystore.location=/k.jks                    | no listener has TLS
            PLAINTEXT | ssl.client.auth=required                        | no listener has TLS
            SASL_SSL  | ssl.client.auth=required                        | listener.name.outer.ssl.client.auth
            SSL       | ssl.client.auth="required"                      | without quotes
            SSL       | sasl.enabled.mechanisms=PLAIN                   | no listener has a login
            PLAINTEXT | sasl.jaas.config=M required password="hunter2"; | no listener has a login
            PLAINTEXT | super.users=User:admin                          | set an authorizer
            PLAINTEXT | allow.everyone.if.no.acl.found=false            | set an authorizer
            SSL       | listener.name.OUTER.ssl.client.auth=required    | in lower case
            SSL       | listener.name.other.ssl.client.auth=required    | has no listener other
            SSL       | listener.name.outer.plain.sasl.jaas.config=M;   | the listener OUTER has no login
            SASL_SSL  | listener.name.outer.PLAIN.sasl.jaas.config=M;   | outer.plain.sasl.jaas.config?
            SSL       | listener.name.controller.ssl.client.auth=required | the listener CONTROLLER has no TLS
            SSL       | listener.name.outer.authorizer.class.name=a.B   | whole node
            SSL       | listener.name.outer.max.connections.per.ip=0    | whole node
            SASL_SSL  | sasl.mechanism.controller.protocol=PLAIN        | certificates
            SASL_SSL  | delegation.token.secret.key=hunter2             | no delegation tokens
            PLAINTEXT | controller.quorum.voters=1@10.0.0.5:9093 & listeners=OUTER://:9092,CONTROLLER://127.0.0.1:9093 | would listen on 10.0.0.5
            PLAINTEXT,CONTROL:SSL | controller.listener.names=SSL & listeners=OUTER://:9092 | no entry for SSL
            PLAINTEXT | process.roles=controller & controller.quorum.voters=1@10.0.0.5:9093 & max.connections.per.ip=0 | firewall
            PLAINTEXT | process.roles=controller & ssl.keystore.location=/k.jks | no listener has TLS
            PLAINTEXT | process.roles=controller & controller.quorum.voters=1@10.0.0.5:9093 & max.connections.per.ip.overrides=10.0.0.6:0 | firewall
            PLAINTEXT | ssl.keystore.certificate.chain=-----BEGIN       | no listener has TLS
            PLAINTEXT | sasl.oauthbearer.expected.audience=kafka        | no listener has a login
            PLAINTEXT | listeners.file=/run/secrets/listeners           | did you mean listeners?
            PLAINTEXT | inter.broker.protocol=SASL_PLAINTEXT            | listener.security.protocol.map
            SSL       | client.protocol=SASL_SSL                        | listener.security.protocol.map
            PLAINTEXT | admin.pass=hunter2                              | --add-scram
            PLAINTEXT | requirepass=hunter2                             | --add-scram
            PLAINTEXT | adminpassword=hunter2                           | --add-scram
            PLAINTEXT | allow_anonymous=false                           | --add-scram
            PLAINTEXT | insecure=false                                  | --add-scram
            PLAINTEXT | network.host=127.0.0.1                          | in listeners
            PLAINTEXT | api.secret=hunter2                              | --add-scram
            PLAINTEXT | topic.auth.enabled=true                         | --add-scram
            PLAINTEXT | topic.acls=User:a                               | authorizer.class.name
            PLAINTEXT | server.bind=127.0.0.1                           | in listeners
            SSL       | ssl.client.auth=required & ssl.client.auth=none | a later line
            PLAINTEXT | authorizer.class.name=a.B & authorizer.class.name= | a later line
            PLAINTEXT | listeners=SSL://:9092 & listeners=OUTER://127.0.0.1:9092 | a later line
            SASL_SSL  | listener.security.protocol.map=CONTROLLER:PLAINTEXT,OUTER:PLAINTEXT | a later line
            """)
    void ignoredRequestIsRefusedOnceWithItsRemedy(String protocol, String lines, String remedy) throws IOException {
        assertThat(problems(protocol, lines))
                .singleElement()
                .asString()
                .contains(remedy)
                .doesNotContain("hunter2");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            PLAINTEXT | port=tcp://10.0.0.1:9092 & enable.kraft=yes & user=kafka & advertised.host.name=kafka
            PLAINTEXT | allow.plaintext.listener=yes & security.protocol=PLAINTEXT & tls.client.auth=none
            PLAINTEXT | disable.ssl=true & security.protocol.map=A:PLAINTEXT & default.listener=OUTER
            PLAINTEXT | ssl.enabled=false & client.users= & acl.enabled="no" & host.name=0.0.0.0
            PLAINTEXT | ssl.client.auth=none & ssl.endpoint.identification.algorithm= & ssl.keystore.type=JKS
            PLAINTEXT | sasl.enabled.mechanisms=GSSAPI & sasl.mechanism.controller.protocol=GSSAPI & super.users=
            PLAINTEXT | allow.everyone.if.no.acl.found=true & authorizer.class.name= & delegation.token.max.lifetime.ms=1
            PLAINTEXT | zookeeper.ssl.client.enable=true & zookeeper.set.acl=true & password.encoder.secret=a
            PLAINTEXT | confluent.metrics.reporter.security.protocol=SASL_SSL & producer.sasl.jaas.config=M;
            PLAINTEXT | confluent.http.server.listeners=http://127.0.0.1:8090 & confluent.balancer.enable=true
            PLAINTEXT | kafka.listeners=OUTER://:9092 & listener.name.other.max.connections=5 & create.topics=acl:1:1
            PLAINTEXT | host.name=localhost & listeners=OUTER://127.0.0.1:9092,CONTROLLER://localhost:9093
            SSL       | security.protocol=SSL & ssl.keystore.filename=k.jks & ssl.client.auth=REQUIRED
            SSL       | ssl.client.auth=required & SSL_CLIENT_AUTH=required & allow.plaintext.listener=no
            SSL       | ssl.key.password=hunter2 & store.password=hunter2
            SASL_SSL  | sasl.mechanism=PLAIN & ssl.client.auth=required & listener.name.outer.ssl.client.auth=none
            SASL_SSL  | listener.name.outer.scram-sha-512.sasl.jaas.config=M; & sasl.enabled.mechanisms=PLAIN
            SASL_SSL  | listener.name.outer.plain.sasl.server.callback.handler.class=com.example.Ldap & ldap.auth.url=a
            PLAINTEXT | user.id=1000 & user.home=/home/kafka & secrets.dir=/etc/kafka/secrets & client.protocol=PLAINTEXT
            PLAINTEXT | user.topic=user-events & topic.users=users & auth.topic=logins & user.service.group.id=users
            SASL_SSL  | inter.broker.protocol=SASL_SSL & client.listener.name=SASL_SSL
            PLAINTEXT | listeners=OUTER://127.0.0.1:9092 & listeners=OUTER://:9092 & health.port=-1 & health.port=1
            SSL       | ssl.client.auth=none & ssl.client.auth=required
            SSL       | ssl.client.auth=required & # The lines below come from --override. & ssl.client.auth=none
            SSL       | # cluster.sh writes this file at every start. & ssl.client.auth=required & ssl.client.auth=none
            SSL,ELSEWHERE:SSL | listener.name.elsewhere.ssl.client.auth=required
            SASL_SSL  | process.roles=controller & listener.name.outer.plain.sasl.jaas.config=M; & ssl.keystore.location=/k
            """)
    void leftoversAndSettingsThatAskForNothingStart(String protocol, String lines) throws IOException {
        assertThat(problems(protocol, lines)).isEmpty();
    }

    @Test
    void listenerWithTwoProtocolsIsRefused() throws IOException {
        assertThat(problems("SSL,OUTER:PLAINTEXT", "")).anyMatch(problem -> problem.contains("two protocols"));
    }

    @Test
    void wrongListenerHidesNoRefusalAndCausesNoOther() throws IOException {
        assertThat(problems("SSL", "listeners=OUTER & ssl.client.auth=required & acl.enabled=true"))
                .anyMatch(problem -> problem.startsWith("acl.enabled"))
                .noneMatch(problem -> problem.startsWith("ssl.client.auth"));
    }

    @Test
    void secretOfASwallowedLineIsNotPrinted() throws IOException {
        assertThat(problems("SSL", "num.partitions=3\\ & ssl.key.password=hunter2"))
                .isNotEmpty()
                .noneMatch(problem -> problem.contains("hunter2"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"log.dirs=/a,/b   # two disks", "metadata.log.dir=/a\t#fast", "health.token.file=/t # a"})
    void pathWithACommentGetsAWarning(String line) throws IOException {
        ConfigReader reader = ConfigReader.load(file("PLAINTEXT", line + " & log.dir=/a#b"));
        BrokerConfig.from(reader);
        assertThat(reader.warnings())
                .filteredOn(warning -> warning.contains("comment"))
                .singleElement()
                .asString()
                .startsWith(line.substring(0, line.indexOf('=')));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            SASL_SSL       | listener.security.protocol.map=CONTROLLER:PLAINTEXT,OUTER:SSL
            SASL_SSL       | listener.security.protocol.map=CONTROLLER:PLAINTEXT,OUTER:SASL_PLAINTEXT
            SASL_SSL       | listener.security.protocol.map=CONTROLLER:PLAINTEXT,OUTER:PLAINTEXT,OTHER:SSL
            PLAINTEXT,SAFE:SASL_SSL | listeners=SAFE://:9092 & listeners=OUTER://:9092
            """)
    void laterLineThatWeakensOneListenerIsRefused(String protocol, String lines) throws IOException {
        assertThat(problems(protocol, lines)).anyMatch(problem -> problem.contains("a later line"));
    }

    /** A plug-in for ACLs gives a plain listener neither TLS, nor a login, nor a narrower address. */
    @ParameterizedTest
    @ValueSource(strings = {"bind.address=127.0.0.1", "enable.tls=true", "enable.sasl=true"})
    void authorizerOfAnotherMakerExcusesNoOtherRequest(String line) throws IOException {
        assertThat(problems("PLAINTEXT", line)).isNotEmpty();
        assertThat(problems(
                        "PLAINTEXT", "authorizer.class.name=com.example.Acls & super.users=User:ANONYMOUS & " + line))
                .anyMatch(problem -> problem.startsWith(line.substring(0, line.indexOf('='))));
    }

    @ParameterizedTest
    @ValueSource(strings = {"CONTROLLER:", " controller : "})
    void laterLineMayGiveTheControllersCertificatesInPlaceOfSasl(String name) throws IOException {
        String map = Safeguards.PROTOCOLS + "=OUTER:SASL_SSL," + name;

        assertThat(CancelledSafeguards.in(file("SASL_SSL", map + "SASL_SSL & " + map + "SSL")))
                .isEmpty();
        assertThat(CancelledSafeguards.in(file("SASL_SSL", map + "SASL_SSL & " + map + "PLAINTEXT")))
                .hasSize(1);
    }

    @Test
    void malformedEntryHidesNoRequestOfItsLine() throws IOException {
        String map = Safeguards.PROTOCOLS + "=OUTER:";

        assertThat(CancelledSafeguards.in(file("SSL", map + "SASL_SSL,oops, & " + map + "SSL")))
                .hasSize(1);
    }
}
