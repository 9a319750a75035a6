package io.tidemark.node;

import io.tidemark.config.NodeConfig;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Reads a node's identity from the first of its data directories that has one, since any of several may be blank,
 * broken or hanging (D6).
 */
public final class AnyDirectory {
    private AnyDirectory() {}

    /**
     * Returns the first identity that can be read; empty if no directory is formatted.
     *
     * @throws DirectoryException if none was found, and a directory could not be read
     */
    public static Optional<DirectoryIdentity> identity(NodeConfig node) {
        long timeoutMs = node.broker()
                .filter(broker -> broker.disks().several())
                .map(broker -> broker.disks().failureTimeoutMs())
                .orElse(Long.MAX_VALUE);
        return first(node.directories(), timeoutMs, DirectoryIdentity::read);
    }

    static <T> Optional<T> first(List<Path> directories, long timeoutMs, Function<Path, Optional<T>> attempt) {
        List<String> problems = new ArrayList<>();
        for (Path path : directories) {
            try {
                Optional<T> found = CompletableFuture.supplyAsync(
                                () -> attempt.apply(path),
                                task -> Threads.daemon("open-directory")
                                        .newThread(task)
                                        .start())
                        .orTimeout(timeoutMs, TimeUnit.MILLISECONDS)
                        .join();
                if (found.isPresent()) {
                    return found;
                }
            } catch (CompletionException e) {
                problems.add(
                        e.getCause() instanceof DirectoryException
                                ? e.getCause().getMessage()
                                : path + " does not answer");
            }
        }
        if (!problems.isEmpty()) {
            throw new DirectoryException(String.join("\n", problems));
        }
        return Optional.empty();
    }
}
