package io.tidemark.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the links of all Markdown files, and the pages that code, scripts and configuration files name. */
@Tag("core")
@Tag("repository")
class LinksTest {
    private static final Links LINKS = new Links(Tree.SOURCES);

    @Test
    void everyLinkAndAnchorResolves() {
        assertThat(LINKS.broken()).isEmpty();
    }

    /** Resources of tests are left out: they may hold the output of a release. */
    @Test
    void everyNamedPageExists() {
        List<Path> files = Tree.SOURCES.files().stream()
                .filter(file -> !Tree.SOURCES.name(file).matches(".*/src/test/resources/.*|.*/LinksTest\\.java"))
                .toList();
        assertThat(LINKS.missingFor(files)).isEmpty();
    }

    @Test
    void missingFilesAndHeadingsAreFound(@TempDir Path root) throws IOException {
        Path docs = Files.createDirectory(root.resolve("docs"));
        Files.writeString(docs.resolve("a.md"), "# Why `a.b`?\n# Twice\n# Twice\n[up](../README.md) [out](../..)");
        Files.writeString(docs.resolve("alone.md"), "    [code](is-no-link.md)");
        Path readme = Files.writeString(root.resolve("README.md"), """
                [a](docs/a.md#why-ab) [a](docs/a.md#twice-1) [site](https://example.org) ![picture](b.png)

                | table |
                | --- |
                | [heading](docs/a.md#twice-2) [own](#none) |
                """);
        Path script =
                Files.writeString(root.resolve("x.sh"), "docs/a.md#twice docs/b.md docs/a.md#no README.md OLD.md");
        Links links = new Links(new Tree(root));

        assertThat(links.broken())
                .containsExactly(
                        "README.md: b.png", "README.md: docs/a.md#twice-2", "README.md: #none", "docs/a.md: ../..");
        assertThat(links.missingFor(List.of(script)))
                .containsExactly("x.sh: docs/b.md", "x.sh: docs/a.md#no", "x.sh: OLD.md");
        assertThat(links.reachableFrom(readme)).containsExactlyInAnyOrder(readme, docs.resolve("a.md"));
    }
}
