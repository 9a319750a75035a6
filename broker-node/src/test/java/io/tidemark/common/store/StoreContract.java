package io.tidemark.common.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.io.ByteSource;
import io.tidemark.common.store.Store.Entry;
import io.tidemark.common.store.StoreException.Kind;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** States what every kind of store promises (H2). A subclass supplies the store. */
abstract class StoreContract {
    Store store;

    abstract Store emptyStore() throws Exception;

    @BeforeEach
    void open() throws Exception {
        store = emptyStore();
    }

    @AfterEach
    void close() {
        store.close();
    }

    static ByteBuffer bytes(String text) {
        return ByteBuffer.wrap(text.getBytes(UTF_8));
    }

    static void fails(Kind kind, String words, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        StoreException.class,
                        e -> assertThat(e.kind()).as(e.getMessage()).isEqualTo(kind))
                .hasMessageContaining(words);
    }

    @Test
    void putWritesTheRemainingBytesAndLeavesTheBuffer() throws Exception {
        byte[] random = new byte[3_000_000];
        new Random(1).nextBytes(random);
        for (ByteBuffer buffer : List.of(
                ByteBuffer.wrap(random),
                ByteBuffer.allocateDirect(random.length).put(random))) {
            store.put("packs/large", buffer.position(7).limit(2_999_000));
            assertThat(buffer.position()).isEqualTo(7);
            assertThat(store.get("packs/large")).isEqualTo(buffer);
            assertThat(store.get("packs/large", 1_000_000, 1_500_000)).isEqualTo(buffer.slice(1_000_007, 1_500_000));
        }
    }

    @Test
    void putTakesAStreamOfSeveralParts() throws Exception {
        byte[] random = new byte[3_000_000];
        new Random(2).nextBytes(random);
        ByteSource whole = ByteSource.wrap(random);
        store.put("catalogs/large", ByteSource.concat(whole.slice(0, 40), whole.slice(40, random.length)));

        assertThat(store.get("catalogs/large")).isEqualTo(ByteBuffer.wrap(random));
    }

    @Test
    void aReadShowsNothingOfAUsedBuffer() throws Exception {
        store.put("digits", bytes("0123456789"));

        assertThat(store.get("digits", 7, 5, size -> bytes("used before").slice(2, size)))
                .isEqualTo(bytes("789"));
    }

    @Test
    void rangeEndsWithTheFile() throws Exception {
        store.put("digits", bytes("0123456789"));
        assertThat(store.get("digits", 0, 1)).isEqualTo(bytes("0"));
        assertThat(store.get("digits", 8, Integer.MAX_VALUE)).isEqualTo(bytes("89"));
        assertThat(store.get("digits", 10, 5)).isEqualTo(bytes(""));
        assertThat(store.get("digits", 1L << 40, 5)).isEqualTo(bytes(""));
    }

    @Test
    void emptyFileReplacesAnother() throws Exception {
        store.put("lock", bytes("held"));
        store.put("lock", bytes(""));
        assertThat(store.get("lock")).isEqualTo(bytes(""));
        assertThat(store.get("lock", 0, 5)).isEqualTo(bytes(""));
        assertThat(store.list("")).containsExactly(new Entry("lock", 0));
    }

    @Test
    void listingHasTheFilesBelowItsFolder() throws Exception {
        for (String name : List.of("a/1", "a/b/2", "ab/3", "top")) {
            store.put(name, bytes(name));
        }
        store.discardUnfinished();
        assertThat(store.list("a/")).containsExactlyInAnyOrder(new Entry("a/1", 3), new Entry("a/b/2", 5));
        assertThat(store.list("")).hasSize(4);
        assertThat(store.list("none/")).isEmpty();
    }

    @Test
    void deletedFileIsMissingAndCanBeDeletedAgain() throws Exception {
        store.put("a/1", bytes("x"));
        store.delete("a/1");
        store.delete("a/1");
        store.delete("never/there");
        fails(Kind.NO_FILE, "a/1 is missing in " + store.location(), () -> store.get("a/1"));
        fails(Kind.NO_FILE, "never/there", () -> store.get("never/there", 3, 4));
        assertThat(store.list("")).isEmpty();
    }

    @Test
    void folderMayHaveTheLongestNameOfATopic() throws Exception {
        String name = "t".repeat(249) + "/-A_b..1";
        store.put(name, bytes("x"));
        assertThat(store.list("")).containsExactly(new Entry(name, 1));
    }

    @Test
    void illegalNamesAreRefused() throws Exception {
        for (String name : List.of(
                "",
                "..",
                "../x",
                "a/../../x",
                "a/./b",
                "a//b",
                "a/",
                "a\\b",
                "%2e%2e/x",
                "a\0",
                "a\n",
                "x".repeat(256))) {
            fails(Kind.INVALID, "not a legal name", () -> store.put(name, bytes("x")));
            fails(Kind.INVALID, "not a legal name", () -> store.get(name));
            fails(Kind.INVALID, "not a legal name", () -> store.delete(name));
        }
        fails(Kind.INVALID, "not a legal name", () -> store.list("../"));
        assertThat(Store.isName("/absolute")).isFalse();
        assertThat(store.list("")).isEmpty();
    }
}
