package io.tidemark.broker.app;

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
    private static final Path DEBIAN = Path.of(System.getProperty("user.home"), ".cache/tidemark/bookworm");
    private static final List<String> NAMESPACES =
            List.of("unshare", "--mount", "--net", "--pid", "--fork", "--kill-child", "--mount-proc");

    @TempDir
    private Path folder;

    @BeforeEach
    void debian() throws Exception {
        TestSoftware.require(TestSoftware.CONTAINERS);
        if (!Files.exists(DEBIAN)) {
            Path fresh = Files.createTempDirectory(Files.createDirectories(DEBIAN.getParent()), "bookworm");
            Packages.succeeds(
                    List.of(
                            "unshare",
                            "--mount",
                            "sh",
                            "-c",
                            "debootstrap --variant=minbase bookworm \"$0\" && chmod 755 \"$0\" && rm -r \"$0\"/var/cache/apt \"$0\"/var/lib/apt",
                            fresh.toString()),
                    folder);
            Files.move(fresh, DEBIAN);
        }
    }

    @Test
    void imageTakesTheVariablesOfKafkasImage() throws Exception {
        Packages.test(
                folder,
                NAMESPACES,
                "image.sh",
                DEBIAN,
                Packages.pack(folder.resolve("image.tar.gz")),
                Path.of("../Dockerfile"));
    }

    @Test
    void debInstallsUpgradesAndPurges() throws Exception {
        Packages.test(folder, NAMESPACES, "deb.sh", DEBIAN, Packages.pack(folder.resolve("first.deb"), "--deb"));
    }
}
