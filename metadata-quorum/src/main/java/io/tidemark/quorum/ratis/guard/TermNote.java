package io.tidemark.quorum.ratis.guard;

import io.tidemark.node.FileLookup;
import io.tidemark.quorum.files.Folders;
import io.tidemark.quorum.files.NodeFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notes the highest term in which this controller has voted, led or followed (R7.105). Ratis' own file does not hold
 * that safely: a full disk empties it, a failed write is not repeated, and the thread of an election can overwrite it
 * with an older term. Thread-safe.
 */
public final class TermNote {
    private static final Logger LOG = LoggerFactory.getLogger(TermNote.class);
    private static final String OF_RATIS = "raft-meta";

    private final Path current;
    private final NumberNote note;
    private long noted = -1;

    TermNote(Path group) {
        this.current = group.resolve(NodeFiles.CURRENT);
        this.note = noteIn(group);
    }

    static NumberNote noteIn(Path group) {
        return new NumberNote(group, "term-reaches-");
    }

    /** True if a controller has begun to use that folder. */
    public static boolean isIn(Path group) throws IOException {
        return noteIn(group).read() >= 0;
    }

    /** Called before Ratis starts. Returns what is lost, or null if Ratis' file has at least the noted term. */
    public static String repair(Path group) throws IOException {
        TermNote terms = new TermNote(group);
        Path file = terms.current.resolve(OF_RATIS);
        long stored = termIn(file);
        long noted = terms.note.read();
        if (noted < 0) {
            return stored < 0 && FileLookup.exists(file) ? file + " has lost the term and the vote" : null;
        }
        if (stored < noted && FileLookup.exists(terms.current)) {
            LOG.info("{} lacks the term {}, which this controller has reached: writing it again", file, noted);
            // Votes gives no second vote in a noted term.
            Folders.replace(file, ("term=" + noted + "\nvotedFor=\n").getBytes(StandardCharsets.ISO_8859_1));
        }
        return null;
    }

    /** Returns -1 if the file is missing or damaged. */
    private static long termIn(Path file) throws IOException {
        if (!FileLookup.exists(file)) {
            return -1;
        }
        try (InputStream in = Files.newInputStream(file)) {
            Properties stored = new Properties();
            stored.load(in);
            return stored.containsKey("votedFor") ? Long.parseLong(stored.getProperty("term")) : -1;
        } catch (IllegalArgumentException e) {
            return -1;
        }
    }

    /** Called before Ratis starts, so that a note is there before Ratis writes its file. Returns the noted term. */
    synchronized long begin() throws IOException {
        Files.createDirectories(current);
        noted = Math.max(0, Math.max(note.read(), termIn(current.resolve(OF_RATIS))));
        note.write(noted);
        return noted;
    }

    /** Makes that term durable, and Ratis' file with it. */
    synchronized void reach(long term) throws IOException {
        if (term > noted) {
            note.write(term);
            noted = term;
        }
        Folders.sync(current);
    }
}
