package io.tidemark.drill.run;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The bucket of a drill with a tier.
 *
 * @param launcher the words before a command that lead it to the bucket, through the gate
 * @param pastTheGate the variables that lead to the bucket even while the gate is closed
 */
record DrillStore(StoreGate gate, List<String> launcher, Map<String, String> pastTheGate) {
    static final String URL = "s3://" + SeaweedFs.BUCKET + "/tier";

    /** @param host an address of this machine that the brokers can reach */
    static DrillStore start(Path work, InetAddress host) throws IOException {
        Path folder = Files.createDirectories(work.resolve("store"));
        // A drill that fails keeps only the logs in this folder.
        Path log = Files.createDirectories(work.resolve("cluster/logs")).resolve("seaweedfs.log");
        StoreGate gate = new StoreGate();
        Addresses address = new Addresses(host, 1, gate);
        int port = SeaweedFs.start(folder, log);
        address.leadTo(List.of(port));
        Stream<String> variables = SeaweedFs.environment(folder, "http://" + address.of(1)).entrySet().stream()
                .map(variable -> variable.getKey() + "=" + variable.getValue());
        return new DrillStore(
                gate,
                Stream.concat(Stream.of("env"), variables).toList(),
                SeaweedFs.environment(folder, "http://127.0.0.1:" + port));
    }

    /** Returns a maker of clusters whose tier is this bucket. */
    ClusterMaker serve(ClusterMaker maker) {
        return maker.with(launcher, (broker, port) -> " remote.log.storage.url=" + URL);
    }
}
