package io.tidemark.drill.bench;

import io.tidemark.drill.DrillException;
import io.tidemark.node.ProcessStart;
import java.io.IOException;
import java.nio.file.Path;

/** Prints the launcher of a {@link DiskModel} for scripts/dev/bench.sh. A real disk can do without one. */
public final class DiskMain {
    private DiskMain() {}

    /** Takes the disk's name, the root of the sources, and the folder for the launcher. */
    public static void main(String[] arguments) throws IOException {
        ProcessStart.begin();
        try {
            print(DiskModel.named(arguments[0]), Path.of(arguments[1]), Path.of(arguments[2]));
        } catch (IllegalArgumentException | DrillException e) {
            System.err.println("bench.sh: --disk: " + e.getMessage());
            System.exit(1);
        }
    }

    private static void print(DiskModel disk, Path root, Path folder) throws IOException {
        try {
            System.out.println(VolumeLibrary.launcher(disk, root, folder));
        } catch (DrillException e) {
            if (!disk.equals(DiskModel.REAL)) {
                throw e;
            }
            System.err.println("bench.sh: the syncs are not counted: " + e.getMessage());
        }
    }
}
