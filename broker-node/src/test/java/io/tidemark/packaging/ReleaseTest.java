package io.tidemark.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.collect.MoreCollectors;
import com.google.common.hash.Hashing;
import com.google.common.io.MoreFiles;
import io.tidemark.broker.TestSoftware;
import io.tidemark.docs.Tree;
import io.tidemark.server.ProcessCluster;
import io.tidemark.server.ProcessCluster.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Commits a copy of these sources, builds its release, and then builds the packages again as a user of a clone does. */
@Tag("long")
class ReleaseTest {
    private static final int MOST_SECONDS = 1_800;
    private static final String PLAIN = "tidemark-[\\d.]+(-SNAPSHOT)?\\.tar\\.gz";
    private static final String WITH_RUNTIME = ".*-linux-.*\\.tar\\.gz";
    private static final String JUNIT = ".*\\.jar";

    @TempDir
    private static Path folder;

    @BeforeAll
    static void buildRelease() throws Exception {
        TestSoftware.require(TestSoftware.IMAGES);
        Path root = Path.of("..");
        for (Path file : Stream.concat(new Tree(root).files().stream(), Stream.of(root.resolve(".mvn/jvm.config")))
                .toList()) {
            Path copy = folder.resolve("the sources").resolve(root.relativize(file));
            Files.createDirectories(copy.getParent());
            Files.copy(file, copy, StandardCopyOption.COPY_ATTRIBUTES);
        }
        succeeds("""
                cd 'the sources'
                git init -q && git add . && git -c user.name=T -c user.email=t@localhost -c commit.gpgSign=false commit -q -m all
                echo 'not committed' >docs/stray.txt
                LC_ALL=C TZ=UTC scripts/dist.sh --release --base '%s' --out ../release
                """.formatted(Packages.debian(folder)));
    }

    @Test
    void sumsCoverEveryFile() throws Exception {
        assertThat(succeeds("cd release && LC_ALL=C sha256sum --check --strict SHA256SUMS")
                        .lines())
                // Seven packages, their lists, and the POM of the JUnit library.
                .hasSize(15)
                .hasSize(MoreFiles.listFiles(folder.resolve("release")).size() - 1);
    }

    @Test
    void laterBuildInAnotherFolderGivesTheSameBytesAndCompilesNoTest() throws Exception {
        succeeds("""
                umask 002
                export TZ=Pacific/Auckland LC_ALL=C.UTF-8
                git clone -q 'the sources' again
                for form in '' --runtime --junit --chart; do again/scripts/dist.sh $form; done
                """);

        for (String name : List.of(PLAIN, WITH_RUNTIME, JUNIT, ".*\\.pom", ".*\\.tgz")) {
            Path first = released(name);
            assertThat(sha256(folder.resolve("again/target").resolve(first.getFileName())))
                    .as(name)
                    .isEqualTo(sha256(first));
        }
        assertThat(succeeds("find again/*/target/test-classes -name '*.class'")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        PLAIN + ", tar -xzf",
        WITH_RUNTIME + ", tar -xzf",
        JUNIT + ", jar -xf",
        ".*_all\\.deb, dpkg-deb --extract",
        ".*(?<!_all)\\.deb, dpkg-deb --extract"
    })
    void listHasExactlyTheJarsAndTheRuntimeOfItsPackage(String name, String unpack, @TempDir Path unpacked)
            throws Exception {
        Path file = released(name);
        succeeds("cd '%s' && %s '%s' %s".formatted(unpacked, unpack, file, name.endsWith("deb") ? "." : ""));
        Map<String, String> held = new HashMap<>();
        for (Path one : new Tree(unpacked).files()) {
            String path = unpacked.relativize(one).toString();
            if (path.endsWith("/runtime/release")) {
                held.put(path, Files.readString(one).split("\"")[1]);
            } else if (path.endsWith(".jar") && !path.contains("/runtime/")) {
                held.put(path, sha256(one));
            }
        }

        JsonNode list = listOf(file);
        Map<String, String> listed = new HashMap<>();
        list.get("components")
                .forEach(one -> listed.put(
                        one.get("bom-ref").asText(),
                        one.at(one.has("hashes") ? "/hashes/0/content" : "/version")
                                .asText()));
        assertThat(listed).isNotEmpty().isEqualTo(held);
        assertThat(list.at("/metadata/component/hashes/0/content").asText()).isEqualTo(sha256(file));
    }

    @Test
    void listOfTheImageAddsItsDebianToTheTarball() throws Exception {
        List<String> image = listOf(released(".*\\.tar")).findValuesAsText("purl");
        List<String> debian = succeeds("dpkg-query --admindir='%s/var/lib/dpkg' --show --showformat='${Package}\\n'"
                        .formatted(Packages.debian(folder)))
                .lines()
                .toList();

        assertThat(image)
                .containsAll(listOf(released(WITH_RUNTIME)).findValuesAsText("purl"))
                .anyMatch(purl -> purl.startsWith("pkg:npm/preact@"))
                .anyMatch(purl -> purl.startsWith("pkg:maven/org.jctools/jctools-core@"));
        assertThat(image.stream()
                        .filter(purl -> purl.startsWith("pkg:deb/debian/"))
                        .map(purl -> purl.split("[/@]")[2].replace("%2B", "+")))
                .containsExactlyInAnyOrderElementsOf(debian);
    }

    @Test
    void junitLibraryIsSmallAndServesTheCommonPlatforms() throws Exception {
        Path library = released(JUNIT);
        assertThat(Files.size(library)).isLessThanOrEqualTo(85_000_000);
        assertThat(succeeds(
                        "mkdir junit && cd junit && jar -xf '%s' && for one in META-INF/tidemark/{rocksdb,zstd,snappy}*; do jar -tf $one; done"
                                .formatted(library)))
                .contains("linux64.so", "linux64-musl.so", "linux-aarch64.so", "linux-aarch64-musl.so")
                .contains("osx-arm64.jnilib", "osx-x86_64.jnilib", "win64.dll")
                .contains(
                        "darwin/aarch64/libzstd",
                        "win/amd64/libzstd",
                        "Mac/aarch64/libsnappy",
                        "Windows/x86_64/snappy");
    }

    @Test
    void releaseNeedsACommitAndANewFolder() throws Exception {
        assertThat(refusal("'the sources'/scripts/dist.sh --release --out release"))
                .contains("release exists");
        assertThat(
                        refusal(
                                "git clone -q 'the sources' changed && echo >>changed/NOTICE && changed/scripts/dist.sh --release"))
                .contains("commit or stash", "NOTICE");
        assertThat(refusal("rm -rf changed/.git && changed/scripts/dist.sh --release"))
                .contains("not a git clone");
    }

    private static Path released(String pattern) throws IOException {
        return MoreFiles.listFiles(folder.resolve("release")).stream()
                .filter(file -> file.getFileName().toString().matches(pattern))
                .collect(MoreCollectors.onlyElement());
    }

    private static JsonNode listOf(Path file) throws IOException {
        return new ObjectMapper().readTree(Path.of(file + ".cdx.json").toFile());
    }

    private static String sha256(Path file) throws IOException {
        return MoreFiles.asByteSource(file).hash(Hashing.sha256()).toString();
    }

    private static String succeeds(String script) throws Exception {
        return exitsWith(0, script);
    }

    private static String refusal(String script) throws Exception {
        return exitsWith(1, script);
    }

    private static String exitsWith(int status, String script) throws Exception {
        Run run = ProcessCluster.run(
                List.of("env", "-C", folder.toString(), "bash", "-ec", script),
                Map.of("TIDEMARK_CLASSPATH", "", "TIDEMARK_BUILT", ""),
                folder,
                MOST_SECONDS);
        assertThat(run.status()).as(run.output()).isEqualTo(status);
        return run.output();
    }
}
