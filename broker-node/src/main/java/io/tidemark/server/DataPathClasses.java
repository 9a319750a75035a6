package io.tidemark.server;

import io.tidemark.model.PartitionId;
import io.tidemark.node.EarlyClasses;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.requests.ProduceRequest;

/**
 * Loads the classes of the data path before a broker starts. Otherwise an event loop loads them when the broker first
 * leads a partition, and all producers of that loop wait meanwhile.
 */
final class DataPathClasses {
    private DataPathClasses() {}

    /** Returns the names of the classes. */
    static List<String> load() {
        List<String> loaded = new ArrayList<>(EarlyClasses.load(PartitionId.class, "io.tidemark.model."));
        loaded.addAll(EarlyClasses.load(
                Broker.class,
                "io.tidemark.broker.security.access.FixedRights",
                "io.tidemark.broker.api.Gather",
                "io.tidemark.broker.api.records.",
                "io.tidemark.broker.controllers.",
                "io.tidemark.broker.core.replica.",
                "io.tidemark.broker.net.",
                "io.tidemark.broker.partition.",
                "io.tidemark.broker.storage.directory.",
                "io.tidemark.broker.storage.io.",
                "io.tidemark.broker.storage.log."));
        loaded.addAll(EarlyClasses.load(
                ProduceRequest.class,
                "org.apache.kafka.common.message.FetchRe",
                "org.apache.kafka.common.message.MetadataRe",
                "org.apache.kafka.common.message.ProduceRe",
                "org.apache.kafka.common.message.ResponseHeader",
                "org.apache.kafka.common.record.internal.AbstractRecords",
                "org.apache.kafka.common.record.internal.DefaultRecord",
                "org.apache.kafka.common.record.internal.MemoryRecords",
                "org.apache.kafka.common.requests.AbstractRe",
                "org.apache.kafka.common.requests.FetchRe",
                "org.apache.kafka.common.requests.MetadataRe",
                "org.apache.kafka.common.requests.ProduceRe",
                "org.apache.kafka.common.requests.Request",
                "org.apache.kafka.common.requests.ResponseHeader"));
        return loaded;
    }
}
