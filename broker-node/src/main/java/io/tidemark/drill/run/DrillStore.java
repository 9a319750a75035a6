package io.tidemark.drill.run;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * The bucket of a drill with a tier.
 *
 * @param launcher the words before a command that lead it to the bucket, through the gate
 */
record DrillStore(StoreGate gate, List<String> launcher) {
    static final String URL = "s3://" + SeaweedFs.BUCKET + "/tier";

    static DrillStore start(Path work) throws IOException {
        Path folder = Files.createDirectories(work.resolve("store"));
        // A drill that fails keeps only the logs in this folder.
        Path log = Files.createDirectories(work.resolve("cluster/logs")).resolve("seaweedfs.log");
        StoreGate gate = new StoreGate();
        Addresses address = new Addresses(1, gate);
        address.leadTo(List.of(SeaweedFs.start(folder, log)));
        Stream<String> variables = SeaweedFs.environment(folder, "http://" + address.of(1)).entrySet().stream()
                .map(variable -> variable.getKey() + "=" + variable.getValue());
        return new DrillStore(gate, Stream.concat(Stream.of("env"), variables).toList());
    }

    /** Returns a maker of clusters whose tier is this bucket. */
    ClusterMaker serve(ClusterMaker maker) {
        return maker.with(launcher, (broker, port) -> " remote.log.storage.url=" + URL);
    }
}
