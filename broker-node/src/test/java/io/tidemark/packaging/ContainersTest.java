package io.tidemark.packaging;

import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The image and the .deb in a minimal Debian. Run it with {@code .ci/run --only ContainersTest}, which builds the jars. */
@Tag("long")
class ContainersTest {
    @TempDir
    private Path folder;

    private Path debian;

    @BeforeEach
    void debian() throws Exception {
        debian = Packages.debian(folder);
    }

    @Test
    void imageTakesTheVariablesOfKafkasImage() throws Exception {
        Packages.test(
                folder,
                Packages.NAMESPACES,
                "image.sh",
                debian,
                Packages.pack(folder.resolve("image.tar.gz")),
                Path.of("../Dockerfile"));
    }

    @Test
    void debInstallsUpgradesAndPurges() throws Exception {
        Packages.test(
                folder, Packages.NAMESPACES, "deb.sh", debian, Packages.pack(folder.resolve("first.deb"), "--deb"));
    }
}
