package kafka.server;

import io.tidemark.conformance.HarnessCluster;
import java.util.stream.Stream;
import kafka.integration.KafkaServerTestHarness;
import kafka.utils.Logging;
import kafka.utils.TestInfoUtils;
import org.apache.kafka.clients.consumer.GroupProtocol;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.utils.Time;
import org.junit.jupiter.api.TestInfo;
import scala.Option;
import scala.collection.Seq;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Stands before Kafka's class of this name on the class path, and so gives a Tidemark cluster to the older tests, which
 * extend {@code IntegrationTestHarness}. The harness classes between this one and the test remain Kafka's own. This
 * class has only the methods that the listed tests link to.
 */
public abstract class QuorumTestHarness implements Logging {
    private TestInfo test;
    private HarnessCluster cluster;
    private String logIdent;

    public static Stream<String> getTestGroupProtocolParametersAll() {
        return Stream.of("classic", "consumer");
    }

    public static Stream<String> getTestGroupProtocolParametersConsumerGroupProtocolOnly() {
        return Stream.of("consumer");
    }

    /** Starts all nodes; the subclass calls it before each test. */
    public void setUp(TestInfo test) {
        this.test = test;
        cluster = new HarnessCluster(
                CollectionConverters.asJava(((KafkaServerTestHarness) this).configs()),
                TestInfoUtils.isTransactionV2Enabled(test) ? 2 : 1);
        cluster.start();
    }

    /** Stops all nodes; the subclass calls it after each test. */
    public void tearDown() {
        if (cluster != null) {
            cluster.stop();
        }
    }

    /** Returns the broker that already runs with this configuration. */
    public KafkaBroker createBroker(KafkaConfig config, Time time, boolean startup, Option<String> threadNamePrefix) {
        return cluster.broker(config.nodeId());
    }

    /** Scala compiles the default value of the fourth argument to a method of this name. */
    public Option<String> createBroker$default$4() {
        return Option.empty();
    }

    public ControllerServer controllerServer() {
        return cluster.controller();
    }

    public Seq<ControllerServer> controllerServers() {
        return Option.apply(controllerServer()).toList();
    }

    public SecurityProtocol controllerListenerSecurityProtocol() {
        return SecurityProtocol.PLAINTEXT;
    }

    public Option<GroupProtocol> maybeGroupProtocolSpecified() {
        return TestInfoUtils.maybeGroupProtocolSpecified(test);
    }

    public GroupProtocol groupProtocolFromTestParameters() {
        return maybeGroupProtocolSpecified().get();
    }

    @Override
    public String logIdent() {
        return logIdent;
    }

    @Override
    public void logIdent_$eq(String logIdent) {
        this.logIdent = logIdent;
    }
}
