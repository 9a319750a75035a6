package io.tidemark.tool.cli.mirror;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.tidemark.model.metadata.MirrorProgress;
import io.tidemark.model.metadata.MirrorView;
import io.tidemark.tool.cli.common.Confirmation;
import io.tidemark.tool.cli.common.Failure;
import io.tidemark.tool.cli.common.Table;
import io.tidemark.tool.cli.common.Text;
import io.tidemark.tool.mirror.ForcedSwitch;
import io.tidemark.tool.mirror.MirrorException;
import io.tidemark.tool.mirror.MirrorHandle;
import io.tidemark.tool.mirror.Rejoin;
import io.tidemark.tool.mirror.Switch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Runs {@code tidemark mirror switch}: a planned {@link Switch}, for a twin followed by a {@link Rejoin}; or a
 * {@link ForcedSwitch}.
 */
@Command(
        name = "switch",
        description =
                "Fences the source, waits for its last records, and makes the copy writable. Lifts the fence again after --timeout.")
final class SwitchMirror extends MirrorCommand {
    @Option(names = "--admin", paramLabel = "FILE", description = ADMIN)
    private Path admin;

    @Option(
            names = "--back",
            paramLabel = "NAME",
            description = "for a twin: the old source then follows this cluster, with a mirror of this name")
    private String back;

    @Option(
            names = "--from",
            paramLabel = "FILE",
            description =
                    "with --back: properties with which the old source reads this cluster; else its brokers' file")
    private Path from;

    @Option(
            names = "--force",
            description = "after a disaster: switches without the source, and reports what is missing")
    private boolean force;

    @Mixin
    private Confirmation confirmation;

    @Override
    protected void checkUsage() {
        super.checkUsage();
        checkName(back);
        if (force == (admin != null)) {
            throw Failure.ofUsage("give either --admin FILE for a planned switch, or --force if the source is lost");
        }
        if ((force && back != null) || (from != null && back == null)) {
            throw Failure.ofUsage("--back needs --admin, and --from needs --back");
        }
    }

    @Override
    void run(MirrorHandle local) throws IOException {
        if (force) {
            force(local);
            return;
        }
        try (LiveMirrorCluster source = connect(ClientFile.read(admin))) {
            terminal.note(
                    "waiting until the copy has caught up; 'tidemark mirror status " + name + "' shows how far it is");
            if (local.exists() && local.mirror().copiesSettings()) {
                source.rehearse(local.topics());
                StartChecks.leftOut(
                                local.mirror().settings(),
                                patience.get(source::topics).keySet(),
                                local.view())
                        .forEach(line -> report("warning: " + line));
            }
            OptionalLong refusedMs =
                    back == null ? new Switch(local, source, this::report).run() : changeSides(local, source);
            List<String> lines =
                    new ArrayList<>(List.of("the mirror " + name + " has switched; move the clients to this cluster"
                            + (back == null ? ", and then run 'tidemark mirror finish " + name + "'" : "")));
            refusedMs.ifPresent(ms -> lines.add("writes were refused for " + ms + " ms"));
            print(
                    Table.object("mirror", name, "refusedMs", refusedMs.isPresent() ? refusedMs.getAsLong() : null),
                    lines);
        }
    }

    /** Checks that the source can follow this cluster afterwards, before the source is fenced. */
    private OptionalLong changeSides(MirrorHandle local, LiveMirrorCluster source) throws IOException {
        MirrorHandle reverse = new MirrorHandle(source, back, patience);
        if (reverse.exists()) {
            reverse.requireSource(site);
            if (!local.exists() && reverse.mirror().phase().fetches()) {
                // An earlier run has taken every step.
                return OptionalLong.empty();
            }
        }
        Switch planned = new Switch(local, source, this::report);
        if (!local.mirror().phase().switched()) {
            Rejoin.requireFreeName(reverse, site.clusterId());
        }
        if (from != null) {
            ClientFile.read(from).install(source, back, terminal);
        }
        ClientFile.checkBrokers(source, back, site.clusterId(), terminal);
        OptionalLong refusedMs = planned.run();
        report("step 6: making the old source follow this cluster");
        try {
            MirrorHandle rejoined = new MirrorHandle(source, back, patience);
            RewindMirror.lines(new Rejoin(rejoined, local).run()).forEach(this::report);
            RejoinTwin.leftOut(rejoined).forEach(this::report);
            local.finish();
        } catch (MirrorException e) {
            throw new Failure("this cluster takes the writes now, but step 6 has failed: " + e.getMessage()
                    + "; repeat the command");
        }
        return refusedMs;
    }

    private void force(MirrorHandle local) throws IOException {
        if (!local.mirror().phase().switched()) {
            confirmation.require(
                    terminal,
                    List.of(
                            "The copy becomes writable without the source's last records. This cannot be undone.",
                            "If the source returns, it accepts writes until 'tidemark mirror rejoin'; keep clients away from it."));
        }
        Set<String> compacted = Maps.filterValues(
                        site.settings(Lists.transform(local.topics(), MirrorView.Topic::name)),
                        LiveMirrorCluster::isCompacted)
                .keySet();
        ForcedSwitch done = ForcedSwitch.run(local, this::report);
        Map<TopicPartition, MirrorProgress> before = new HashMap<>();
        done.before().partitions().stream()
                .filter(row -> row.source() != null)
                .forEach(row -> before.put(MirrorHandle.partitionOf(row), row));
        Table table = new Table(
                "topic",
                "partition",
                "fork",
                "sourceHighWatermark",
                "missing",
                "lastContactMsAgo",
                "abortedTransactions",
                "warning");
        long missing = 0;
        for (MirrorProgress row : done.after()) {
            MirrorProgress old = before.get(MirrorHandle.partitionOf(row));
            boolean known = old != null && old.source().highWatermark() >= 0;
            long lacks = known ? Math.max(0, old.source().highWatermark() - row.fork()) : 0;
            missing += lacks;
            table.row(
                    row.topic(),
                    row.partition(),
                    row.fork(),
                    known ? old.source().highWatermark() : null,
                    known ? lacks : null,
                    old == null || old.source().contactAgoMs() < 0
                            ? null
                            : old.source().contactAgoMs(),
                    old == null ? null : old.openTransactions(),
                    compacted.contains(row.topic())
                                    && (!known
                                            || lacks > 0
                                            || old.stopped()
                                            || old.source().doubted())
                            ? "keys may lack their values"
                            : "");
        }
        List<String> lines = new ArrayList<>(table.lines());
        lines.add("known to be missing: " + Text.count(missing, "record")
                + ", and all that the source took after the last contact");
        lines.add(
                "when the source returns, 'tidemark mirror rejoin' there saves them; Streams applications must clear their local state");
        lines.add("writes were refused for " + done.refusedMs() + " ms");
        print(
                Table.object(
                        "mirror", name, "refusedMs", done.refusedMs(), "missing", missing, "partitions", table.rows()),
                lines);
    }
}
