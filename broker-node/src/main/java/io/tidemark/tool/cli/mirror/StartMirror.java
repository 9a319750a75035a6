package io.tidemark.tool.cli.mirror;

import com.google.common.collect.Maps;
import io.tidemark.common.client.TopicLayout;
import io.tidemark.model.metadata.Mirror;
import io.tidemark.model.metadata.Mirror.Phase;
import io.tidemark.model.metadata.MirrorOrder;
import io.tidemark.tool.cli.common.Failure;
import io.tidemark.tool.cli.common.Table;
import io.tidemark.tool.cli.common.Text;
import io.tidemark.tool.mirror.MirrorHandle;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs {@code tidemark mirror start}: checks the source, gives the brokers its file, and orders the mirror. */
@Command(
        name = "start",
        description =
                "Begins to copy another cluster, which is only read. For a running mirror, changes the given options.")
final class StartMirror extends MirrorCommand {
    @Option(names = "--from", paramLabel = "FILE", description = FROM)
    private Path from;

    @Option(
            names = "--topics",
            paramLabel = "PATTERN",
            split = ",",
            description = "only these topics; * stands for any text")
    private List<String> patterns;

    @Option(
            names = "--rate",
            paramLabel = "BYTES",
            description = "each broker copies at most this much a second, such as 50M; 0 for no limit")
    private String rate;

    @Option(
            names = "--config",
            paramLabel = "KEY=VALUE",
            description = "a setting of new copies, in place of the source's")
    private Map<String, String> configs;

    @Option(
            names = "--replication-factor",
            paramLabel = "N",
            description = "that of new copies; else the source's, or this cluster's default if that is higher")
    private Integer replicas;

    @Option(names = "--no-acls", description = "copies no ACLs; --no-acls=false copies them again")
    private Boolean noAcls;

    @Option(names = "--dry-run", description = "checks the source, lists its topics, and changes nothing")
    private boolean dryRun;

    private long bytesPerSecond;

    @Override
    protected void checkUsage() {
        super.checkUsage();
        bytesPerSecond = rate == null || rate.equals("0") ? 0 : Text.rate(rate);
        if (replicas != null && replicas < 1) {
            throw Failure.ofUsage("--replication-factor needs 1 or more");
        }
    }

    @Override
    void run(MirrorHandle local) throws IOException {
        ClientFile file = ClientFile.orOfBrokers(from, site, name);
        try (LiveMirrorCluster source = connect(file)) {
            if (local.exists()) {
                local.requireSource(source);
            }
            Mirror.Settings settings = changed(
                    local.exists()
                            ? local.mirror().settings()
                            : new Mirror.Settings(source.clusterId(), List.of("*"), 0, -1, Map.of(), true));
            boolean keepsDropped = local.exists()
                    && settings.patterns().equals(local.mirror().settings().patterns());
            Map<String, TopicLayout> all = patience.get(source::topics);
            Map<String, TopicLayout> topics =
                    new TreeMap<>(Maps.filterKeys(all, keepsDropped ? local.mirror()::matches : settings::matches));
            List<String> warnings = new StartChecks(site, source, settings, topics).run(local.view(), name);
            warnings.addAll(StartChecks.leftOut(settings, all.keySet(), local.view()));
            warnings.forEach(line -> terminal.note("warning: " + line));
            int partitions = topics.values().stream()
                    .mapToInt(topic -> topic.leaders().size())
                    .sum();
            String size = Text.count(topics.size(), "topic") + " with " + Text.count(partitions, "partition");
            List<String> lines = new ArrayList<>();
            if (dryRun) {
                lines.addAll(topics.keySet());
                lines.add("the mirror " + name + " would copy " + size);
            } else {
                if (from != null) {
                    file.install(site, name, terminal);
                }
                ClientFile.checkBrokers(site, name, settings.sourceClusterId(), terminal);
                local.enter(Phase.COPYING, new MirrorOrder.Start(name, local.version(), settings));
                local.require(local.mirror().settings().equals(settings));
                lines.add("the mirror " + name + " copies " + size + "; 'tidemark mirror status " + name
                        + "' shows how far it is");
            }
            print(
                    Table.object(
                            "mirror",
                            name,
                            "topics",
                            List.copyOf(topics.keySet()),
                            "partitions",
                            partitions,
                            "warnings",
                            warnings),
                    lines);
        }
    }

    private Mirror.Settings changed(Mirror.Settings old) {
        return new Mirror.Settings(
                old.sourceClusterId(),
                patterns == null ? old.patterns() : patterns,
                rate == null ? old.rate() : bytesPerSecond,
                replicas == null ? old.replicationFactor() : replicas,
                configs == null ? old.configs() : configs,
                noAcls == null ? old.acls() : !noAcls);
    }
}
