package io.tidemark.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.server.ProcessCluster;
import io.tidemark.server.ProcessCluster.Run;
import io.tidemark.tls.SecretFile;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the heap that the scripts derive from a container's limit, with the files of both versions of cgroups. */
@Tag("cluster")
class ContainerHeapTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0::/              | memory.max                         | 1073741824          | ''      | -Xmx256m
            0::/pods/a:b      | pods/a:b/memory.max                | 17179869184         | ''      | -Xmx4096m
            0::/              | memory.max                         | 314572800           | ''      | -Xmx128m
            0::/              | memory.max                         | max                 | ''      | -Xmx512m
            0::/              | memory.max                         | 1073741824          | -Xmx99m | -Xmx99m
            4:memory:/hidden  | memory/memory.limit_in_bytes       | 1073741824          | ''      | -Xmx256m
            4:memory:/shown   | memory/shown/memory.limit_in_bytes | 1073741824          | ''      | -Xmx256m
            4:memory:/        | memory/memory.limit_in_bytes       | 9223372036854771712 | ''      | -Xmx512m
            """)
    void heapIsAQuarterOfTheLimitUnlessOneIsGiven(
            String cgroup, String file, String limit, String given, String heap, @TempDir Path root) throws Exception {
        SecretFile.write(root.resolve("proc/self/cgroup"), "5:cpu,cpuacct:/\n" + cgroup + "\n");
        SecretFile.write(root.resolve("sys/fs/cgroup").resolve(file), limit + "\n");
        String script = """
                source ../scripts/lib.sh
                CONTAINER_HEAP=$(container_heap "$0") KAFKA_OPTIONS=($1)
                memory_options broker
                printf '%s\\n' "${MEMORY_OPTIONS[@]}"
                """;

        Run run = ProcessCluster.run(
                List.of("bash", "-euc", script, root.toString(), given), Map.of("TIDEMARK_HEAP_OPTS", ""), root, 60);

        assertThat(run.output().lines().filter(option -> option.startsWith("-Xmx")))
                .as(run.output())
                .containsExactly(heap);
    }
}
