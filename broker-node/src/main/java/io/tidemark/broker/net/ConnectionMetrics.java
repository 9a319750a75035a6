package io.tidemark.broker.net;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.Multisets;
import io.tidemark.node.MetricName;
import io.tidemark.node.MetricSink;
import io.tidemark.node.MetricSource;
import java.util.Collection;
import org.apache.kafka.common.network.ClientInformation;

/**
 * Offers Kafka's metrics of connections: how many there are, which software they use, and how many requests and
 * responses wait in them. It looks at each connection when it is read, and needs no event loop for that.
 *
 * @param connections a view of the open connections that any thread may walk
 */
record ConnectionMetrics(Admission admission, Collection<Connection> connections, RequestWorkers workers)
        implements MetricSource {
    /** Clients choose the names of their software, so only this many get a series of their own. */
    static final int MOST_KINDS = 100;

    private static final ClientInformation OTHERS = new ClientInformation("(others)", "(others)");

    /** The connections of one series have this in common. */
    record Kind(String listener, ClientInformation software) {
        private MetricName name() {
            return MetricName.attribute("kafka.server", "socket-server-metrics", "connections")
                    .with("clientSoftwareName", software.softwareName())
                    .with("clientSoftwareVersion", software.softwareVersion())
                    .with("listener", listener)
                    .with("networkProcessor", "all");
        }
    }

    @Override
    public void collect(MetricSink sink) {
        admission.counts().forEach(listener -> listener.collect(sink));
        long requests = workers.waiting();
        long responses = 0;
        Multiset<Kind> kinds = HashMultiset.create();
        for (Connection connection : connections) {
            requests += connection.handover().postpones() ? 1 : 0;
            responses += connection.responses().unsent();
            kinds.add(new Kind(connection.listenerName(), connection.software));
        }
        sink.gauge(MetricName.of("kafka.network", "RequestChannel", "RequestQueueSize"), requests);
        sink.gauge(MetricName.of("kafka.network", "RequestChannel", "ResponseQueueSize"), responses);
        bounded(kinds).forEachEntry((kind, count) -> sink.gauge(kind.name(), count));
    }

    /** Keeps the most frequent kinds, and counts the others of each listener together. */
    static Multiset<Kind> bounded(Multiset<Kind> all) {
        Multiset<Kind> kept = HashMultiset.create();
        Multisets.copyHighestCountFirst(all)
                .forEachEntry((kind, count) -> kept.add(
                        kept.elementSet().size() < MOST_KINDS ? kind : new Kind(kind.listener, OTHERS), count));
        return kept;
    }
}
