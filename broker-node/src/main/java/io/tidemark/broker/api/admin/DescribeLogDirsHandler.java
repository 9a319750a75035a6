package io.tidemark.broker.api.admin;

import io.tidemark.broker.api.ApiHandler;
import io.tidemark.broker.api.Gather;
import io.tidemark.broker.disks.Drive;
import io.tidemark.broker.net.Call;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.storage.directory.LogDirectory;
import io.tidemark.broker.storage.log.LogCopy;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.model.metadata.BrokerDisks;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.OwnResource;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsPartition;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeLogDirsRequest;
import org.apache.kafka.common.requests.DescribeLogDirsResponse;

/** Handles DescribeLogDirs: returns this broker's data directories with the requested logs. Touches no disk. */
public record DescribeLogDirsHandler(
        int brokerId,
        Supplier<ClusterImage> image,
        Partitions partitions,
        List<? extends Drive> drives,
        Predicate<Path> cordoned)
        implements ApiHandler {
    private record Row(Path directory, LogName name, DescribeLogDirsPartition log) {}

    @Override
    public void handle(Call call) {
        Predicate<LogName> asked = asked(((DescribeLogDirsRequest) call.body()).data());
        BrokerDisks disks = image.get().disks().of(brokerId);
        boolean seesHidden = OwnResource.ALL_LOGS_CLIENT.equals(call.header().clientId());
        List<Row> found = new ArrayList<>();
        Gather gather = Gather.of(
                partitions,
                call,
                () -> call.respond(new DescribeLogDirsResponse(new DescribeLogDirsResponseData()
                        .setResults(drives.stream()
                                .map(drive -> result(drive, found))
                                .toList()))));
        for (PartitionLoop loop : partitions.loops()) {
            gather.oneMore();
            loop.execute(() -> {
                List<Row> here = new ArrayList<>();
                loop.hosts().stream()
                        .filter(host -> (seesHidden || !host.hidden()) && asked.test(host.name()))
                        .forEach(host -> describe(host, disks, here));
                gather.done(() -> found.addAll(here));
            });
        }
        gather.oneDone();
    }

    /** A move that waits for its turn has an empty future log. */
    private void describe(PartitionHost host, BrokerDisks disks, List<Row> rows) {
        rows.add(new Row(host.directory().path(), host.name(), log(host, host.sizeInBytes(), host.offsetLag())));
        LogDirectory target = disks == null
                ? null
                : partitions.directories().serving(disks.site(host.id()).target());
        if (target != null && target != host.directory()) {
            LogCopy copy = host.move() == null ? null : host.move().copy();
            rows.add(new Row(
                    target.path(),
                    host.name(),
                    log(
                                    host,
                                    copy == null ? 0 : copy.bytes(),
                                    Math.max(0, host.highWatermark() - (copy == null ? 0 : copy.offset())))
                            .setIsFutureKey(true)));
        }
    }

    private static DescribeLogDirsPartition log(PartitionHost host, long bytes, long lag) {
        return new DescribeLogDirsPartition()
                .setPartitionIndex(host.name().partition())
                .setPartitionSize(bytes)
                .setOffsetLag(lag);
    }

    private static Predicate<LogName> asked(DescribeLogDirsRequestData request) {
        if (request.topics() == null) {
            return name -> true;
        }
        Set<LogName> names = new HashSet<>();
        request.topics()
                .forEach(topic ->
                        topic.partitions().forEach(partition -> names.add(new LogName(topic.topic(), partition))));
        return names::contains;
    }

    private DescribeLogDirsResult result(Drive drive, List<Row> found) {
        DescribeLogDirsResult result = new DescribeLogDirsResult()
                .setLogDir(drive.path().toString())
                .setIsCordoned(cordoned.test(drive.path()));
        LogDirectory directory = drive.serving();
        if (directory == null) {
            return result.setErrorCode(Errors.KAFKA_STORAGE_ERROR.code());
        }
        Map<String, DescribeLogDirsTopic> topics = new TreeMap<>();
        found.stream()
                .filter(row -> row.directory.equals(drive.path()))
                .sorted(Comparator.comparing(Row::name))
                .forEach(row -> topics.computeIfAbsent(
                                row.name.topic(), topic -> new DescribeLogDirsTopic().setName(topic))
                        .partitions()
                        .add(row.log));
        return result.setTopics(new ArrayList<>(topics.values()))
                .setTotalBytes(directory.room().totalBytes())
                .setUsableBytes(directory.room().freeBytes());
    }
}
