package io.tidemark.docs;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Follows the links between the Markdown files of a tree. */
public final class Links {
    /** Messages and comments name a page by its path below the root, or by its file name if that is in capitals. */
    private static final Pattern NAMED =
            Pattern.compile("\\bdocs/[\\w/-]+\\.md(#[\\w-]+)?|(?<![\\w/-])[A-Z][A-Z-]+\\.md\\b");

    private final Tree tree;
    private final Map<Path, Page> pages = new TreeMap<>();

    public Links(Tree tree) {
        this.tree = tree;
        tree.filesEndingIn(".md").forEach(file -> pages.put(file, Page.read(file)));
    }

    /** Returns each link whose file or heading is not in the tree, as "page: link". */
    public List<String> broken() {
        return pages.values().stream()
                .flatMap(page -> page.links().stream()
                        .filter(link -> !resolves(page.file(), link))
                        .map(link -> tree.name(page.file()) + ": " + link))
                .toList();
    }

    /** Returns each page or heading that these files name and the tree lacks, as "file: name". */
    public List<String> missingFor(List<Path> files) {
        return files.stream()
                .flatMap(file -> Tree.read(file)
                        .lines()
                        .filter(line -> line.contains(".md"))
                        .flatMap(line -> NAMED.matcher(line).results())
                        .map(MatchResult::group)
                        .filter(name -> !exists(name))
                        .map(name -> file.getFileName() + ": " + name))
                .toList();
    }

    /** Returns the pages to which links lead from this one, directly or over others. */
    Set<Path> reachableFrom(Path start) {
        Set<Path> reached = new HashSet<>();
        Deque<Path> next = new ArrayDeque<>(List.of(start));
        while (!next.isEmpty()) {
            Path file = next.remove();
            if (pages.containsKey(file) && reached.add(file)) {
                pages.get(file).links().forEach(link -> next.add(target(file, link)));
            }
        }
        return reached;
    }

    private boolean exists(String name) {
        return name.contains("/")
                ? resolves(tree.root().resolve("README.md"), name)
                : pages.keySet().stream().anyMatch(page -> page.endsWith(name));
    }

    private boolean resolves(Path from, String link) {
        Path target = target(from, link);
        if (!target.startsWith(tree.root()) || !Files.exists(target)) {
            return false;
        }
        int hash = link.indexOf('#');
        return hash < 0
                || (pages.containsKey(target) && pages.get(target).anchors().contains(link.substring(hash + 1)));
    }

    private static Path target(Path from, String link) {
        String path = link.replaceFirst("#.*", "");
        return path.isEmpty() ? from : from.resolveSibling(path).normalize();
    }
}
