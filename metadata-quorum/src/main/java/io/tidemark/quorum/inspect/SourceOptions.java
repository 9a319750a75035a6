package io.tidemark.quorum.inspect;

import io.tidemark.config.QuorumRpc;
import io.tidemark.config.QuorumVoter;
import io.tidemark.node.InventoryFacts;
import io.tidemark.node.ResolvedCluster;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** The options that say where {@link MetadataTool} reads. They may stand before or after the command. */
final class SourceOptions {
    private static final int CONNECT_MS = 5_000;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            scope = ScopeType.INHERIT,
            description = "a controller's directory, or a copy of it; its process may be running")
    List<Path> directories = new ArrayList<>();

    @Option(
            names = "--bundle",
            paramLabel = "FILE",
            scope = ScopeType.INHERIT,
            description = "an archive of tidemark cluster bundle, or the folder into which it was unpacked")
    Path bundle;

    @Option(
            names = "--node",
            paramLabel = "N",
            scope = ScopeType.INHERIT,
            description = "controller N, or its directory if it does not run")
    Integer node;

    // The launcher reads these two, and passes what it finds as a ResolvedCluster.
    @Option(
            names = "--inventory",
            paramLabel = "FILE",
            scope = ScopeType.INHERIT,
            description = "the cluster of this inventory; else TIDEMARK_INVENTORY")
    private String inventory;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            scope = ScopeType.INHERIT,
            description = "the inventory's data directory, if that is not the default")
    private String data;

    @Option(
            names = "--controllers",
            paramLabel = "ID@HOST:PORT,...",
            scope = ScopeType.INHERIT,
            description = "a running cluster without an inventory; needs --cluster-id")
    private String controllers;

    @Option(
            names = "--cluster-id",
            paramLabel = "ID",
            scope = ScopeType.INHERIT,
            description = "the id of that cluster")
    private String clusterId;

    @Option(names = "--rpc", hidden = true, scope = ScopeType.INHERIT)
    private QuorumRpc rpc = QuorumRpc.GRPC;

    /** Returns the cluster that {@code --controllers} names. Throws IllegalArgumentException for wrong usage. */
    Optional<ResolvedCluster> named() {
        if (controllers != null && clusterId == null) {
            throw new IllegalArgumentException("--controllers needs --cluster-id");
        }
        return Optional.ofNullable(controllers)
                .map(list -> ResolvedCluster.of(clusterId, rpc, QuorumVoter.parseList(list), List.of()));
    }

    /** Returns the inventory's cluster if a selected controller listens. Throws IllegalArgumentException for wrong usage. */
    Optional<ResolvedCluster> ifRunning(ResolvedCluster listed) throws IOException {
        if (selected(listed).stream().noneMatch(SourceOptions::listens)) {
            return Optional.empty();
        }
        // If neither the inventory nor this operator's folder has the id, the machines know it.
        String id = listed.id().isEmpty()
                ? listed.inventory().orElseThrow().ask("cluster-id").getFirst()
                : listed.id();
        return Optional.of(ResolvedCluster.of(id, listed.rpc(), listed.controllers(), List.of()));
    }

    /** Returns the directories of all selected controllers, or of the first, as far as this machine has them. */
    List<Path> directoriesOf(ResolvedCluster stopped, boolean all, Consumer<String> notes) throws IOException {
        InventoryFacts facts = stopped.inventory().orElseThrow();
        List<Path> found = new ArrayList<>();
        for (QuorumVoter controller :
                selected(stopped).stream().limit(all ? Long.MAX_VALUE : 1).toList()) {
            Path directory = facts.directoriesOf(controller.id()).getFirst();
            boolean here = Files.isDirectory(directory);
            notes.accept("controller " + controller.id() + " does not run"
                    + (here
                            ? ": reading " + directory
                            : ", and its directory " + directory + " is not on this machine"));
            if (here) {
                found.add(directory);
            }
        }
        if (found.isEmpty()) {
            throw new IOException("copy a controller's directory to this machine, and name the copy with --dir");
        }
        return found;
    }

    private List<QuorumVoter> selected(ResolvedCluster listed) {
        if (node != null && !ResolvedCluster.has(listed.controllers(), node)) {
            throw new IllegalArgumentException("node " + node
                    + " is no controller; only the controllers keep the metadata log: " + listed.controllers());
        }
        return listed.controllers().stream()
                .filter(one -> node == null || one.id() == node)
                .toList();
    }

    private static boolean listens(QuorumVoter controller) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(controller.host(), controller.port()), CONNECT_MS);
            return true;
        } catch (IOException closed) {
            return false;
        }
    }
}
