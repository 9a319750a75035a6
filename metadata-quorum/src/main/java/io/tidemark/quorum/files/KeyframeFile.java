package io.tidemark.quorum.files;

import io.tidemark.model.codec.SnapshotCodec;
import io.tidemark.model.codec.UnreadableException;
import io.tidemark.model.metadata.ClusterImage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A snapshot file: a complete image, named {@code snapshot.TERM_INDEX}. A file with the suffix {@code .md5} lies beside
 * it once it is complete.
 */
public record KeyframeFile(Path path, long term, long index) {
    public static final String DIGEST_SUFFIX = ".md5";

    private static final Pattern NAME = Pattern.compile("snapshot\\.(\\d{1,18})_(\\d{1,18})");

    /** Returns the file name of the image at that index. */
    public static String nameOf(long term, long index) {
        return "snapshot." + term + "_" + index;
    }

    /** Returns nothing if the name has another form. */
    public static Optional<KeyframeFile> parse(Path path) {
        Matcher name = NAME.matcher(path.getFileName().toString());
        return name.matches()
                ? Optional.of(new KeyframeFile(path, Long.parseLong(name.group(1)), Long.parseLong(name.group(2))))
                : Optional.empty();
    }

    /** Writes a snapshot and its digest durably into that folder. */
    public static KeyframeFile write(Path folder, long term, long index, byte[] image) throws IOException {
        Path file = folder.resolve(nameOf(term, index));
        Path temporary = file.resolveSibling(file.getFileName() + ".tmp");
        try {
            Folders.syncFile(Files.write(temporary, image));
            // The digest gets its name first: a snapshot without a digest counts as damaged.
            Folders.replace(
                    digestOf(file),
                    (md5(image) + " *" + file.getFileName() + "\n").getBytes(StandardCharsets.US_ASCII));
        } catch (IOException e) {
            // If the disk is full, the log needs this space.
            Files.deleteIfExists(temporary);
            throw e;
        }
        Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
        Folders.sync(folder);
        return new KeyframeFile(file, term, index);
    }

    /** Returns the path of the file with the digest. */
    public static Path digestOf(Path path) {
        return path.resolveSibling(path.getFileName() + DIGEST_SUFFIX);
    }

    /** Returns the image, or null if the file is gone or cannot be read. One that cannot be read is a finding, too. */
    public ClusterImage load(Consumer<Finding> findings) {
        try {
            ClusterImage image = SnapshotCodec.decode(verifiedBytes());
            if (image.index() > index) {
                findings.accept(Finding.damage(
                        path, -1, "holds the image at index " + image.index() + ", but its name says " + index));
                return null;
            }
            return image;
        } catch (NoSuchFileException e) {
            // A running node removes old snapshots.
            return null;
        } catch (DamagedException e) {
            findings.accept(Finding.damage(path, -1, e.problem));
        } catch (UnreadableException | IllegalStateException e) {
            findings.accept(Finding.damage(path, -1, e.getMessage()));
        } catch (IOException e) {
            findings.accept(Finding.damage(path, -1, "cannot be read: " + e));
        }
        return null;
    }

    /** The bytes of a snapshot do not match its digest, or there is no digest. */
    public static final class DamagedException extends IOException {
        private final String problem;

        private DamagedException(Path path, String problem) {
            super(path + " is damaged: " + problem);
            this.problem = problem;
        }
    }

    /** Returns the content of the file. Throws {@link DamagedException} unless the digest beside it confirms the content. */
    public byte[] verifiedBytes() throws IOException {
        Path digest = digestOf(path);
        // Read the digest first: a running node deletes it last, so only the snapshot can vanish between the two reads.
        String stored;
        try {
            stored = Files.readString(digest, StandardCharsets.ISO_8859_1);
        } catch (NoSuchFileException e) {
            if (Files.exists(path)) {
                throw new DamagedException(path, digest.getFileName() + " is missing");
            }
            throw new NoSuchFileException(path.toString());
        }
        byte[] bytes = Files.readAllBytes(path);
        String computed = md5(bytes);
        if (!stored.strip().startsWith(computed)) {
            throw new DamagedException(
                    path, "the digest of its data is " + computed + ", not that of " + digest.getFileName());
        }
        return bytes;
    }

    /** Returns the digest as it is written in digest files. */
    public static String md5(byte[] bytes) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("MD5").digest(bytes));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has MD5", e);
        }
    }
}
