package io.tidemark.tool.cli.mirror;

import static io.tidemark.common.client.NotYet.expect;
import static io.tidemark.common.client.NotYet.expectNone;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.common.client.LocalEnvironment;
import io.tidemark.common.json.Mappers;
import io.tidemark.model.Quantities;
import io.tidemark.model.metadata.Mirror.Phase;
import io.tidemark.model.metadata.MirrorProgress;
import io.tidemark.model.metadata.MirrorStatus;
import io.tidemark.tool.cli.common.ClientCommand;
import io.tidemark.tool.cli.common.Cluster;
import io.tidemark.tool.cli.common.Failure;
import io.tidemark.tool.cli.common.Table;
import io.tidemark.tool.cli.common.Text;
import io.tidemark.tool.mirror.MirrorHandle;
import io.tidemark.tool.mirror.Patience;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Runs {@code tidemark mirror status}. */
@Command(name = "status", description = "Shows how far the mirrors are. Exits with 1 if something is in the way.")
final class ShowMirrors extends ClientCommand {
    @Parameters(arity = "0..1", paramLabel = "NAME", description = "only this mirror, with its topics")
    private String name;

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            description = "first waits, at most this long, until the copy has all that the source has now")
    private Duration longestWait;

    @Override
    protected void checkUsage() {
        MirrorCommand.checkName(name);
        if (longestWait != null && name == null) {
            throw Failure.ofUsage("--wait needs the name of a mirror");
        }
    }

    @Override
    protected void run(Cluster cluster) throws IOException {
        try (LocalEnvironment environment = new LocalEnvironment("mirror");
                LiveMirrorCluster site = new LiveMirrorCluster(cluster)) {
            if (name == null) {
                show(List.of(site.read(MirrorStatus.RESOURCE, MirrorStatus[].class)));
                return;
            }
            Patience patience = new Patience(environment, cluster.timeout.toMillis());
            MirrorHandle local = new MirrorHandle(site, name, patience);
            boolean waits = (local.mirror().phase().fetches() || local.mirror().phase() == Phase.SWITCHED)
                    && longestWait != null;
            show(List.of(
                    waits
                            ? awaitCaughtUp(local, new Patience(environment, longestWait.toMillis()))
                            : patience.get(local::status)));
        }
    }

    private MirrorStatus awaitCaughtUp(MirrorHandle local, Patience limit) throws IOException {
        long beganMs = limit.environment().nowMs();
        limit.get(local::status).obstacles().forEach(line -> terminal.note("waiting, but this is in the way: " + line));
        local.sync(limit.since(beganMs));
        return limit.since(beganMs).get(() -> {
            MirrorStatus status = local.status();
            expectNone(status.obstacles());
            expectNone(MirrorHandle.doubts(status.partitions()));
            expect(
                    status.caughtUp(),
                    status.knowsDelay()
                            ? "the copy is " + status.distance()
                            : "the copy has not caught up, " + status.distance());
            return status;
        });
    }

    private void show(List<MirrorStatus> all) {
        List<Object> objects = new ArrayList<>();
        List<String> lines = new ArrayList<>(all.isEmpty() ? List.of("this cluster has no mirror") : List.of());
        boolean hindered = false;
        for (MirrorStatus status : all) {
            String phase = status.phase().name().toLowerCase(Locale.ROOT);
            hindered |= !status.obstacles().isEmpty();
            ObjectNode object = json(status);
            objects.add(Mappers.lenient().convertValue(object.put("phase", phase), Map.class));
            if (name != null && !status.partitions().isEmpty()) {
                lines.addAll(topics(status).lines());
            }
            lines.add(status.name() + ": " + phase + ", " + Text.count(status.topicCount(), "topic") + ", "
                    + Text.count(status.partitionCount(), "partition")
                    + (status.phase().fetches()
                            ? (status.caughtUp() ? ", caught up, " : ", not caught up, ") + status.distance()
                            : ""));
            status.obstacles().forEach(line -> lines.add("  in the way: " + line));
            status.notes().forEach(line -> lines.add("  note: " + line));
        }
        print(name == null ? objects : objects.get(0), lines);
        if (hindered) {
            throw new Failure(Failure.SILENT);
        }
    }

    private static ObjectNode json(MirrorStatus status) {
        ObjectNode object = Mappers.lenient().valueToTree(status);
        for (int i = 0; i < status.partitions().size(); i++) {
            MirrorProgress row = status.partitions().get(i);
            if (object.get("partitions").get(i).get("source") instanceof ObjectNode source) {
                source.put("delayMs", MirrorStatus.shown(row.source().delayMs(), row.knowsDelay()));
            }
        }
        return object.put("delayKnown", status.knowsDelay())
                .put("recordsBehind", MirrorStatus.shown(status.recordsBehind(), status.knowsDelay()))
                .put("delayMs", MirrorStatus.shown(status.delayMs(), status.knowsDelay()));
    }

    /** Formats a figure of some partitions, which is only a lower bound if one of them does not know its delay. */
    private static String figure(List<MirrorProgress> rows, long value, LongFunction<String> format) {
        if (rows.stream().allMatch(MirrorProgress::knowsDelay)) {
            return format.apply(value);
        }
        return value > 0 ? "at least " + format.apply(value) : "unknown";
    }

    private static Table topics(MirrorStatus status) {
        Table table = new Table("topic", "mode", "partitions", "behind", "delay", "stopped");
        new TreeMap<>(status.partitions().stream().collect(Collectors.groupingBy(MirrorProgress::topic)))
                .forEach((topic, rows) -> table.row(
                        topic,
                        rows.get(0).mode().name().toLowerCase(Locale.ROOT),
                        rows.size(),
                        figure(
                                rows,
                                rows.stream().mapToLong(MirrorProgress::behind).sum(),
                                String::valueOf),
                        figure(
                                rows,
                                rows.stream()
                                        .mapToLong(row -> row.source() == null ? -1 : MirrorStatus.delayOf(row))
                                        .max()
                                        .orElseThrow(),
                                Quantities::time),
                        MirrorStatus.some(rows.stream()
                                .filter(MirrorProgress::stopped)
                                .map(row -> String.valueOf(row.partition()))
                                .toList())));
        return table;
    }
}
