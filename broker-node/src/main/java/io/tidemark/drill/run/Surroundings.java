package io.tidemark.drill.run;

import io.tidemark.drill.DrillException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/** The networks, disks and clocks that a drill has made for the nodes of its cluster; only those that it needs. */
final class Surroundings {
    /** For a cluster that runs without any of them. */
    static final Surroundings NONE = new Surroundings(null, null, null, null);

    private final Network network;
    private final SlowDisks disks;
    private final LoopDisks loopDisks;
    private final Clocks clocks;

    /** Takes null for each that the drill does not need. */
    Surroundings(Network network, SlowDisks disks, LoopDisks loopDisks, Clocks clocks) {
        this.network = network;
        this.disks = disks;
        this.loopDisks = loopDisks;
        this.clocks = clocks;
    }

    boolean hasNetwork() {
        return network != null;
    }

    Network network() {
        return need(network, "networks");
    }

    SlowDisks disks() {
        return need(disks, "disks that can be slowed");
    }

    LoopDisks loopDisks() {
        return need(loopDisks, "loop devices");
    }

    /** Mounts the disks of a node again after a cut of power, also those behind FUSE. */
    void mountAgain(int node) {
        Runnable mount = () -> loopDisks().of(node).forEach(LoopDisk::mountAgain);
        if (disks == null) {
            mount.run();
        } else {
            disks.whileUnmounted(node, mount);
        }
    }

    Clocks clocks() {
        return need(clocks, "clocks");
    }

    private static <T> T need(T what, String name) {
        if (what == null) {
            throw new DrillException("the nodes of this cluster have no " + name + " of their own");
        }
        return what;
    }

    /** True if nodes must be started through {@link #launcher}. */
    boolean launches() {
        return network != null || clocks != null;
    }

    /**
     * Writes a script that starts a node in its network and with its clock. Its arguments are the node id and the
     * command.
     */
    Path launcher(Path directory) {
        try {
            Path script = directory.resolve("enter-node.sh");
            String words =
                    (network == null ? "" : network.words() + " ") + (clocks == null ? "" : clocks.words() + " ");
            Files.writeString(script, "#!/bin/sh\nnode=$1\nshift\nexec " + words + "\"$@\"\n");
            Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwxr-xr-x"));
            return script;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
