package io.tidemark.quorum.app;

import io.tidemark.model.metadata.QuorumQuery;
import io.tidemark.node.GrowthRate;
import io.tidemark.node.MetricName;
import io.tidemark.node.MetricSink;
import io.tidemark.quorum.ratis.QuorumServer;
import java.io.IOException;

/** The state of the quorum as this controller sees it, under the names of Kafka's {@code raft-metrics}. */
final class RaftMetrics {
    private final QuorumServer server;
    private final GrowthRate growth;
    private final GrowthRate commits;
    private final GrowthRate commitMs;

    RaftMetrics(QuorumServer server) {
        this.server = server;
        this.growth = new GrowthRate(server::endIndex);
        this.commits = new GrowthRate(server.counts()::commits);
        this.commitMs = new GrowthRate(server.counts()::commitMs);
    }

    void collect(QuorumQuery.StatusAnswer status, MetricSink sink) {
        boolean leads = status.leaderId() == status.nodeId();
        sink.state(name("current-state"), leads ? "leader" : status.leaderId() < 0 ? "candidate" : "follower");
        sink.gauge(name("current-leader"), status.leaderId());
        sink.gauge(name("current-epoch"), status.term());
        sink.gauge(name("high-watermark"), status.commitIndex() + 1);
        sink.gauge(name("log-end-offset"), server.endIndex() + 1);
        // The log grows by what the active controller appends, and what the others fetch from it.
        sink.gauge(name("append-records-rate"), leads ? growth.perSecond() : 0);
        sink.gauge(name("fetch-records-rate"), leads ? 0 : growth.perSecond());
        double entries = commits.perSecond();
        double waitedMs = commitMs.perSecond();
        sink.gauge(name("commit-latency-avg"), entries == 0 ? 0 : waitedMs / entries);
        try {
            sink.gauge(name("current-vote"), server.votedFor());
        } catch (IOException e) {
            // The metric is missing then; the problems of this controller name a lost directory.
        }
    }

    private static MetricName name(String name) {
        return MetricName.attribute("kafka.server", "raft-metrics", name);
    }
}
