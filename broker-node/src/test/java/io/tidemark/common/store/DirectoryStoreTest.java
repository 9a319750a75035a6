package io.tidemark.common.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.store.Store.Entry;
import io.tidemark.common.store.StoreException.Kind;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A store in a directory keeps its files private, whole and inside. */
@Tag("cluster")
class DirectoryStoreTest extends StoreContract {
    @TempDir
    Path folder;

    private Path root;

    @Override
    Store emptyStore() throws Exception {
        root = folder.resolve("my backups");
        return Store.openOrCreate(root.toString());
    }

    @Test
    void onlyTheOwnerCanRead() throws Exception {
        store.put("a/1", bytes("secret"));
        assertThat(List.of("", "a", "a/1"))
                .map(name -> PosixFilePermissions.toString(Files.getPosixFilePermissions(root.resolve(name))))
                .containsExactly("rwx------", "rwx------", "rw-------");
    }

    @Test
    void linksBelowTheDirectoryAreNotFollowed() throws Exception {
        Path outside = Files.createDirectory(folder.resolve("outside"));
        Path file = Files.writeString(outside.resolve("file"), "mine");
        Files.createSymbolicLink(root.resolve("packs"), outside);
        Files.createSymbolicLink(root.resolve("file"), file);
        for (String name : List.of("file", "packs/file", "packs/new/file")) {
            fails(Kind.INVALID, "symbolic link", () -> store.get(name));
            fails(Kind.INVALID, "symbolic link", () -> store.put(name, bytes("x")));
            fails(Kind.INVALID, "symbolic link", () -> store.delete(name));
        }
        fails(Kind.INVALID, "symbolic link", () -> store.list("packs/"));
        fails(Kind.INVALID, "symbolic link", () -> store.list(""));
        fails(Kind.INVALID, "not a legal name", () -> store.delete(file.toString()));
        assertThat(outside.toFile().list()).containsExactly("file");
        assertThat(file).hasContent("mine");
    }

    @Test
    void locationMayBeAUrlALinkOrARelativePath() throws Exception {
        store.put("a/1", bytes("x"));
        for (Object location : List.of(
                root.toUri(),
                Files.createSymbolicLink(folder.resolve("link"), root),
                Path.of("").toAbsolutePath().relativize(root))) {
            assertThat(Store.open(location.toString()).get("a/1")).isEqualTo(bytes("x"));
        }
    }

    @Test
    void mistypedUrlIsNoDirectory() {
        for (String location : List.of("", "s3a:/bucket", "gs://bucket", "file://relative/path", "file:path")) {
            fails(Kind.INVALID, "s3://bucket/prefix", () -> Store.open(location));
        }
    }

    @Test
    void missingDirectoryIsNotAnEmptyOne() throws Exception {
        Files.delete(root);
        List<ThrowingCallable> calls = List.of(
                () -> Store.open(root.toString()),
                () -> Store.openOrCreate(root + "/below"),
                () -> store.list(""),
                () -> store.get("a"),
                () -> store.put("a/1", bytes("x")),
                () -> store.delete("a"));
        calls.forEach(call -> fails(Kind.NO_STORE, "no directory " + root, call));
        assertThat(root).doesNotExist();
    }

    @Test
    void killedPutIsHiddenAndDiscarded() throws Exception {
        store.put("a/1", bytes("x"));
        Files.writeString(root.resolve("a/~tidemark-17"), "half");
        Files.writeString(root.resolve("a/my notes"), "mine");
        assertThat(store.list("")).containsExactly(new Entry("a/1", 1));
        store.discardUnfinished();
        assertThat(root.resolve("a").toFile().list()).containsExactlyInAnyOrder("1", "my notes");
    }

    /** The tier has a folder for each partition, and topics come and go. */
    @Test
    void foldersGoWithTheirLastFile() throws Exception {
        store.put("cluster/topic/0/a", bytes("x"));
        store.put("cluster/topic/1/a", bytes("x"));
        store.delete("cluster/topic/0/a");
        assertThat(root.resolve("cluster/topic").toFile().list()).containsExactly("1");
        store.delete("cluster/topic/1/a");
        assertThat(root.resolve("cluster")).isEmptyDirectory();
    }

    @Test
    void callsOutlastTheRemovalOfTheirFolder() throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        List<Callable<Void>> writers = Stream.of("0/a", "0/b", "1/a")
                .map(file -> (Callable<Void>) () -> {
                    String name = "cluster/topic/" + file;
                    for (int i = 0; i < 100; i++) {
                        store.put(name, bytes("x"));
                        assertThat(store.list("cluster/")).contains(new Entry(name, 1));
                        store.delete(name);
                    }
                    return null;
                })
                .toList();
        try {
            for (Future<Void> writer : threads.invokeAll(writers)) {
                writer.get();
            }
        } finally {
            threads.shutdown();
        }
        assertThat(root.resolve("cluster")).isEmptyDirectory();
    }
}
