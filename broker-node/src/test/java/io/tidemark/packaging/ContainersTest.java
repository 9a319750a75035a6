package io.tidemark.packaging;

import io.tidemark.broker.TestSoftware;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The image and the .deb in a minimal Debian. Run it with {@code .ci/run --only ContainersTest}, which builds the jars. */
@Tag("long")
class ContainersTest {
    private static final List<String> NAMESPACES =
            List.of("unshare", "--mount", "--net", "--pid", "--fork", "--kill-child", "--mount-proc");

    @TempDir
    private Path folder;

    private Path debian;

    /** The containers have no network, so the root already has the packages that the Dockerfile installs. */
    @BeforeEach
    void debian() throws Exception {
        TestSoftware.require(TestSoftware.CONTAINERS);
        String packages = Files.readString(Path.of("../Dockerfile"))
                .replaceAll("(?s).*--no-install-recommends (.*?) &&.*", "$1")
                .replace(' ', ',');
        debian = Path.of(System.getProperty("user.home"), ".cache/tidemark/bookworm-" + packages.replace(',', '-'));
        if (!Files.exists(debian)) {
            Path fresh = Files.createTempDirectory(Files.createDirectories(debian.getParent()), "bookworm");
            Packages.succeeds(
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
    }

    @Test
    void imageTakesTheVariablesOfKafkasImage() throws Exception {
        Packages.test(
                folder,
                NAMESPACES,
                "image.sh",
                debian,
                Packages.pack(folder.resolve("image.tar.gz")),
                Path.of("../Dockerfile"));
    }

    @Test
    void debInstallsUpgradesAndPurges() throws Exception {
        Packages.test(folder, NAMESPACES, "deb.sh", debian, Packages.pack(folder.resolve("first.deb"), "--deb"));
    }
}
