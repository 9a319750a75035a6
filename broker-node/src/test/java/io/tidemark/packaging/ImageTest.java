package io.tidemark.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.tidemark.broker.TestSoftware;
import io.tidemark.server.ProcessCluster;
import io.tidemark.server.ProcessCluster.Run;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Buildah builds the image, and containerd runs the nodes of the compose file with it, each in a cgroup of its own. Run
 * it with {@code .ci/run --only ImageTest}, which builds the jars.
 */
@Tag("long")
class ImageTest {
    @Test
    void nodesOfTheComposeFileHoldAThousandPartitionsWithinTheirLimit(@TempDir Path folder) throws Exception {
        TestSoftware.require(TestSoftware.IMAGES, TestSoftware.CGROUPS);
        Run config = ProcessCluster.run(
                List.of("docker-compose", "-f", "../config/compose.yml", "config"), Map.of(), folder, 120);
        assertThat(config.status()).as(config.output()).isZero();
        for (Map.Entry<String, JsonNode> service :
                new YAMLMapper().readTree(config.output()).get("services").properties()) {
            // Version 2 of docker-compose prints the bytes.
            assertThat(service.getValue().get("mem_limit").asText()).isIn("1g", String.valueOf(1 << 30));
            Files.write(
                    folder.resolve(service.getKey() + ".env"),
                    service.getValue().get("environment").properties().stream()
                            .map(variable -> variable.getKey() + "="
                                    + variable.getValue().asText())
                            .toList());
        }

        Packages.test(folder, Packages.NAMESPACES, "containerd.sh", Packages.image());
    }
}
