package io.tidemark.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.hash.Hashing;
import com.google.common.io.MoreFiles;
import io.tidemark.broker.TestSoftware;
import io.tidemark.server.ProcessCluster;
import io.tidemark.server.ProcessCluster.Run;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Packs this build with a runtime, and runs the scripts in the resources that test a package. */
public final class Packages {
    /** Runs a script as process 1 of its own namespaces, so that nothing outlives it. */
    static final List<String> NAMESPACES =
            List.of("unshare", "--mount", "--net", "--pid", "--fork", "--kill-child", "--mount-proc");

    private static final int MOST_SECONDS = 900;

    private Packages() {}

    static Path pack(Path out, String... options) throws Exception {
        List<String> command = new ArrayList<>(List.of("../scripts/dist.sh", "--runtime", "--out", out.toString()));
        command.addAll(List.of(options));
        succeeds(command, out.getParent());
        return out;
    }

    /**
     * Returns the OCI archive, which is built without a registry. That takes minutes, so the tests share it until a jar,
     * script or configuration file changes.
     */
    public static Path image() throws Exception {
        TestSoftware.require(TestSoftware.IMAGES);
        Path folder = Files.createDirectories(Path.of("target/image").toAbsolutePath());
        Path image = folder.resolve("image.tar");
        Path stamp = folder.resolve("inputs");
        String inputs = inputsOfImage();
        if (!Files.exists(image)
                || !Files.exists(stamp)
                || !Files.readString(stamp).equals(inputs)) {
            System.out.println("building " + image);
            Files.deleteIfExists(stamp);
            pack(image, "--image", "--base", debian(folder).toString());
            Files.writeString(stamp, inputs);
        }
        return image;
    }

    /** Returns the checksums of the files that decide how the image behaves. */
    private static String inputsOfImage() throws IOException {
        List<Path> files = new ArrayList<>(List.of(Path.of("../Dockerfile")));
        for (String folder :
                List.of("../config", "../scripts", "../scripts/package", "../scripts/kafka-tools", "target/lib")) {
            files.addAll(MoreFiles.listFiles(Path.of(folder)));
        }
        try (DirectoryStream<Path> jars = Files.newDirectoryStream(Path.of("target"), "*.jar")) {
            jars.forEach(files::add);
        }
        StringBuilder sums = new StringBuilder();
        for (Path file : files.stream().filter(Files::isRegularFile).sorted().toList()) {
            sums.append(MoreFiles.asByteSource(file).hash(Hashing.crc32()) + " " + file + "\n");
        }
        return sums.toString();
    }

    /** Returns the root of a minimal Debian. Its containers have no network, so it has the Dockerfile's packages, and {@code more}. */
    static Path debian(Path folder, String... more) throws Exception {
        TestSoftware.require(TestSoftware.CONTAINERS);
        String packages = Files.readString(Path.of("../Dockerfile"))
                        .replaceAll("(?s).*--no-install-recommends (.*?) &&.*", "$1")
                        .replace(' ', ',')
                + Stream.of(more).map(name -> "," + name).collect(Collectors.joining());
        Path debian =
                Path.of(System.getProperty("user.home"), ".cache/tidemark/bookworm-" + packages.replace(',', '-'));
        if (!Files.exists(debian)) {
            Path fresh = Files.createTempDirectory(Files.createDirectories(debian.getParent()), "bookworm");
            succeeds(
                    List.of(
                            "unshare",
                            "--mount",
                            "sh",
                            "-c",
                            "debootstrap --variant=minbase --include=\"$1\" bookworm \"$0\" && chmod 755 \"$0\" && rm -r \"$0\"/var/cache/apt \"$0\"/var/lib/apt",
                            fresh.toString(),
                            packages),
                    folder);
            Files.move(fresh, debian);
        }
        return debian;
    }

    /** Runs a script in that folder; {@code launcher} may put it into namespaces. */
    static void test(Path folder, List<String> launcher, String script, Path... arguments) throws Exception {
        List<String> command = new ArrayList<>(launcher);
        command.addAll(List.of(
                "env",
                "-u",
                "TIDEMARK_CLASSPATH",
                "-C",
                folder.toString(),
                "bash",
                Path.of("src/test/resources/package", script).toAbsolutePath().toString()));
        Stream.of(arguments).forEach(path -> command.add(path.toAbsolutePath().toString()));
        succeeds(command, folder);
    }

    /** The jars are those that Maven's phase "package" has left. */
    static void succeeds(List<String> command, Path folder) throws Exception {
        Run run = ProcessCluster.run(command, Map.of("TIDEMARK_BUILT", "yes"), folder, MOST_SECONDS);
        assertThat(run.status()).as(run.output()).isZero();
        System.out.print(run.output());
    }
}
