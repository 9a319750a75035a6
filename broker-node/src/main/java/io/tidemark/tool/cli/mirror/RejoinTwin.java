package io.tidemark.tool.cli.mirror;

import com.google.common.collect.Lists;
import io.tidemark.model.metadata.Acl;
import io.tidemark.model.metadata.CopyState;
import io.tidemark.model.metadata.Mirror;
import io.tidemark.model.metadata.MirrorScope;
import io.tidemark.model.metadata.MirrorStatus;
import io.tidemark.model.metadata.MirrorView;
import io.tidemark.tool.cli.common.Confirmation;
import io.tidemark.tool.cli.common.Failure;
import io.tidemark.tool.mirror.MirrorHandle;
import io.tidemark.tool.mirror.Rejoin;
import io.tidemark.tool.mirror.Rewind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Runs {@code tidemark mirror rejoin}, in the cluster that was the source. */
@Command(
        name = "rejoin",
        description =
                "Makes this old source follow the twin that has taken over, and sets aside the records that the twin lacks.")
final class RejoinTwin extends MirrorCommand {
    @Option(names = "--from", paramLabel = "FILE", description = FROM)
    private Path from;

    @Option(
            names = "--after",
            paramLabel = "NAME",
            description = "the twin's mirror that has switched, if it has several")
    private String after;

    @Mixin
    private Confirmation confirmation;

    @Override
    void run(MirrorHandle local) throws IOException {
        ClientFile file = ClientFile.orOfBrokers(from, site, name);
        try (LiveMirrorCluster twin = connect(file)) {
            if (local.exists()) {
                local.requireSource(twin);
            }
            MirrorHandle other = new MirrorHandle(twin, switchedMirror(twin), patience);
            MirrorScope scope = new MirrorScope(other.view(), other.mirror());
            for (Acl acl : site.aclsMissingAt(twin, other, one -> Stream.of(one).filter(scope::includes))) {
                terminal.note(
                        acl.isWide() && !acl.denies()
                                ? "The twin lacks this ACL, so it stays here only if it reaches beyond the mirror: "
                                        + acl
                                : "The twin lacks this ACL, so it is removed here: " + acl);
            }
            confirmation.require(
                    terminal,
                    List.of("These topics stop taking writes here, and follow the twin: "
                            + MirrorStatus.some(Lists.transform(other.topics(), MirrorView.Topic::name))));
            if (from != null) {
                file.install(site, name, terminal);
            }
            ClientFile.checkBrokers(site, name, twin.clusterId(), terminal);
            Rewind saved = new Rejoin(local, other).run();
            List<String> lines = new ArrayList<>(RewindMirror.lines(saved));
            lines.addAll(leftOut(local));
            lines.add("the mirror " + name + " follows the twin; run 'tidemark mirror finish "
                    + other.mirror().name() + "' there");
            print(RewindMirror.asJson(name, saved), lines);
        }
    }

    private String switchedMirror(LiveMirrorCluster twin) throws IOException {
        String own = site.clusterId();
        List<String> found = twin.view().mirrors().stream()
                .filter(one -> one.phase().switched()
                        && one.settings().sourceClusterId().equals(own))
                .map(Mirror::name)
                .filter(one -> after == null || one.equals(after))
                .toList();
        if (found.size() != 1) {
            throw new Failure(
                    found.isEmpty()
                            ? "the other cluster has no switched mirror of this one; a rejoin comes after its switch, and before its finish"
                            : "the other cluster has switched several mirrors; name one with --after: "
                                    + String.join(", ", found));
        }
        return found.get(0);
    }

    /** Names the matching topics that the twin never copied, or has deleted since the switch. */
    static List<String> leftOut(MirrorHandle rejoined) throws IOException {
        Mirror mirror = rejoined.mirror();
        return rejoined.view().topics().stream()
                .filter(topic -> topic.mirror().isEmpty() && mirror.matches(topic.name()))
                .map(topic -> "the twin has no copy of " + topic.name() + ", which stays in the old source"
                        + (topic.mode() == CopyState.Mode.SEALED
                                ? "; 'tidemark mirror unseal' there makes it writable"
                                : ", and takes writes"))
                .toList();
    }
}
