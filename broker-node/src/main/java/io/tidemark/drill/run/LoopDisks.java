package io.tidemark.drill.run;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import io.tidemark.drill.plan.FileSystemType;
import java.nio.file.Path;
import java.util.List;

/** The disks of all nodes in a drill that cuts power. They are all mounted before the nodes start. */
final class LoopDisks {
    private final Path place;
    private final FileSystemType type;
    private final ListMultimap<Integer, LoopDisk> byNode = ArrayListMultimap.create();

    /** @param place for the images of the disks */
    LoopDisks(Path place, FileSystemType type) {
        this.type = type;
        this.place = place;
    }

    /** Gives a node a further disk; throws DrillException if a program or a right is missing. */
    void mount(int node, Path directory) {
        byNode.put(node, new LoopDisk(place.resolve("image-" + byNode.size()), directory, type));
    }

    List<LoopDisk> of(int node) {
        return List.copyOf(byNode.get(node));
    }
}
