package org.apache.kafka.common.test;

import io.tidemark.conformance.TidemarkInstance;
import java.util.HashMap;
import java.util.Map;
import kafka.server.KafkaBroker;
import org.apache.kafka.common.test.api.ClusterConfig;

/** Takes the place of Kafka's class of this name, through which the tests of Kafka Streams start their cluster. */
public final class KafkaClusterTestKit implements AutoCloseable {
    private final TidemarkInstance cluster;

    private KafkaClusterTestKit(ClusterConfig config) {
        this.cluster = new TidemarkInstance(config, false);
    }

    public static final class Builder {
        private final int brokers;
        private final Map<String, String> properties = new HashMap<>();

        public Builder(TestKitNodes nodes) {
            this.brokers = nodes.brokerNodes().size();
        }

        public Builder setConfigProp(String key, Object value) {
            properties.put(key, value.toString());
            return this;
        }

        public KafkaClusterTestKit build() {
            return new KafkaClusterTestKit(ClusterConfig.defaultBuilder()
                    .setBrokers(brokers)
                    .setServerProperties(properties)
                    .build());
        }
    }

    public MockFaultHandler nonFatalFaultHandler() {
        return new MockFaultHandler("ignored by the tests");
    }

    public void format() {
        cluster.format();
    }

    public void startup() {
        cluster.start();
    }

    public void waitForReadyBrokers() throws InterruptedException {
        cluster.waitForReadyBrokers();
    }

    public String bootstrapServers() {
        return cluster.bootstrapServers();
    }

    public Map<Integer, KafkaBroker> brokers() {
        return cluster.brokers();
    }

    @Override
    public void close() {
        cluster.stop();
    }
}
