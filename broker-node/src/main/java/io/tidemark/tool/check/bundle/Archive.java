package io.tidemark.tool.check.bundle;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tidemark.model.Quantities;
import io.tidemark.node.check.Secrets;
import io.tidemark.tool.check.survey.StandIns;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** Writes the files of a bundle into a zip archive up to a limit, and keeps a list of those that it lacks. Thread-safe. */
final class Archive implements AutoCloseable {
    private final ZipOutputStream zip;
    private final long mostBytes;
    private final List<String> missing = new ArrayList<>();
    private long bytes;

    /** Produces the text of a file. Throws IOException with the reason if that cannot be had. */
    interface Source {
        String read() throws IOException;
    }

    /** @param mostBytes the limit of all files together, before compression */
    Archive(OutputStream out, long mostBytes) {
        this.zip = new ZipOutputStream(out, UTF_8);
        this.mostBytes = mostBytes;
    }

    /** Adds a text without anything that looks like a secret, unless it is empty. Throws IOException only if the archive cannot be written. */
    void add(String name, Source source) throws IOException {
        String text;
        try {
            text = source.read();
        } catch (IOException e) {
            lacks(name, e.getMessage());
            return;
        }
        if (!text.isEmpty()) {
            add(name, Secrets.UNKNOWN.removeFrom(text).getBytes(UTF_8));
        }
    }

    synchronized void add(String name, byte[] content) throws IOException {
        if (bytes + content.length > mostBytes) {
            lacks(name, "the bundle has reached its limit of " + Quantities.bytes(mostBytes));
        } else {
            bytes += content.length;
            write(name, content);
        }
    }

    /** Adds a short file whatever the limit says. */
    synchronized void write(String name, byte[] content) throws IOException {
        zip.putNextEntry(new ZipEntry(name));
        zip.write(content);
        zip.closeEntry();
    }

    synchronized void lacks(String name, String reason) {
        missing.add(
                Secrets.UNKNOWN.removeFrom(name + ": " + String.valueOf(reason).replace(StandIns.FAILED, "")));
    }

    /** Returns one line for each file that is missing, with the reason. */
    synchronized List<String> missing() {
        return missing.stream().sorted().toList();
    }

    @Override
    public void close() throws IOException {
        zip.close();
    }
}
