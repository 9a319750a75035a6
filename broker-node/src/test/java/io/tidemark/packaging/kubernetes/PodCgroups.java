package io.tidemark.packaging.kubernetes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * New cgroups below those of this process, in which Kubernetes may give pods their memory and their shares of the processors. They
 * become the roots of a namespace, so Kubernetes cannot change any other cgroup. The machine must have version 1 of cgroups.
 */
final class PodCgroups {
    private static final Path ROOT = Path.of("/sys/fs/cgroup");

    private final List<Path> groups = new ArrayList<>();

    PodCgroups() throws IOException {
        for (Hierarchy hierarchy : hierarchies()) {
            Path own = Path.of(hierarchy.mount(), hierarchy.own());
            Path group = Files.createDirectory(
                    own.resolve("tidemark-" + ProcessHandle.current().pid()));
            groups.add(group);
            if (hierarchy.controllers().equals("cpuset")) {
                // A new set has no processor and no memory, and takes no process.
                for (String file : List.of("cpuset.cpus", "cpuset.mems")) {
                    Files.writeString(group.resolve(file), Files.readString(own.resolve(file)));
                }
            }
        }
    }

    /** A tree of cgroups, and the place of this process in it. */
    record Hierarchy(String controllers, String own) {
        String mount() {
            return ROOT.resolve(controllers).toString();
        }
    }

    /** Returns the trees that limit something, which excludes that of systemd. */
    static List<Hierarchy> hierarchies() throws IOException {
        return Files.readAllLines(Path.of("/proc/self/cgroup")).stream()
                .map(line -> line.split(":", 3))
                .filter(fields -> fields[1].matches("[a-z_,]+"))
                .map(fields -> new Hierarchy(fields[1], fields[2]))
                .toList();
    }

    /** Returns the words that run a following command in the new cgroups. */
    List<String> launcher() {
        StringBuilder script = new StringBuilder();
        groups.forEach(group -> script.append("echo $$ >'" + group + "/cgroup.procs'; "));
        return List.of("sh", "-ec", script + "exec unshare --cgroup \"$@\"", "-");
    }

    /** Their processes must have ended. */
    void delete() throws IOException {
        for (Path group : groups) {
            try (Stream<Path> all = Files.walk(group)) {
                for (Path each : all.filter(Files::isDirectory)
                        .sorted(Comparator.reverseOrder())
                        .toList()) {
                    Files.delete(each);
                }
            }
        }
    }
}
