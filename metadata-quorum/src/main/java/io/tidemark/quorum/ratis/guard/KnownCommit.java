package io.tidemark.quorum.ratis.guard;

import io.tidemark.node.FileLookup;
import io.tidemark.quorum.files.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * Remembers a committed entry that this controller's log lacks, although it may once have acknowledged it (R7.109).
 * Ratis judges candidates, and itself, by the log alone. Every rightful leader has this entry, so the controller elects
 * nobody without it, and does not stand until it has it again. Thread-safe.
 */
public final class KnownCommit {
    private static final String NAME = "known-commit";

    private final Path file;

    /** Null if there is none, or the log has it durably. */
    private volatile TermIndex entry;

    KnownCommit(Path group) {
        this.file = group.resolve(NAME);
    }

    /** Called before a controller begins an empty log, with the term and the commit index of the active one. */
    public static void beforeJoining(Path group, long term, long index) throws IOException {
        note(Files.createDirectories(group), TermIndex.valueOf(term, index));
        TermNote.noteIn(group).write(term);
        Folders.sync(group.getParent());
        Folders.sync(group.getParent().getParent());
    }

    /** Called before entries up to that one are cut off. */
    static void note(Path group, TermIndex committed) throws IOException {
        TermIndex earlier = read(group.resolve(NAME));
        if (earlier == null || earlier.compareTo(committed) < 0) {
            Folders.replace(group.resolve(NAME), committed.toProto().toByteArray());
        }
    }

    private static TermIndex read(Path file) throws IOException {
        return FileLookup.exists(file) ? TermIndex.valueOf(TermIndexProto.parseFrom(Files.readAllBytes(file))) : null;
    }

    /** Called before Ratis starts. Returns true if the log may lack the entry. */
    public boolean load() throws IOException {
        entry = read(file);
        return entry != null;
    }

    /** True if a log that ends there lacks the entry. {@code last} is null for an empty log. */
    boolean isAfter(TermIndex last) {
        TermIndex known = entry;
        return known != null && (last == null || last.compareTo(known) < 0);
    }

    /** Deletes the note once the log has the entry as committed, and so on disk. */
    void forgetIfCommitted(long commitIndex) throws IOException {
        TermIndex known = entry;
        if (known != null && commitIndex >= known.getIndex()) {
            Files.deleteIfExists(file);
            entry = null;
        }
    }
}
