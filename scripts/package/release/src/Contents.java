import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.apache.commons.compress.archivers.ArchiveEntry;
import org.apache.commons.compress.archivers.ar.ArArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarFile;

/** Reads the files that a package installs, without unpacking it. */
final class Contents {
    /** Receives each regular file, and must not close it. Of an image, it receives the lowest layer first. */
    interface Visitor {
        void visit(String path, InputStream content) throws IOException;
    }

    private Contents() {}

    static void read(Path file, Visitor visitor) throws IOException {
        if (isImage(file)) {
            readImage(file, visitor);
            return;
        }
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
            if (file.toString().endsWith(".jar")) {
                readJar(in, visitor);
            } else if (file.toString().endsWith(".deb")) {
                readDeb(in, visitor);
            } else {
                readTarball(in, visitor);
            }
        }
    }

    static boolean isImage(Path file) {
        return file.toString().endsWith(".tar");
    }

    static void readJar(InputStream in, Visitor visitor) throws IOException {
        try (ZipInputStream jar = new ZipInputStream(in)) {
            for (ZipEntry entry = jar.getNextEntry(); entry != null; entry = jar.getNextEntry()) {
                if (!entry.isDirectory()) {
                    visitor.visit(entry.getName(), jar);
                }
            }
        }
    }

    private static void readTarball(InputStream in, Visitor visitor) throws IOException {
        try (TarArchiveInputStream tar = new TarArchiveInputStream(new GZIPInputStream(in))) {
            for (TarArchiveEntry entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
                if (entry.isFile() && !entry.isSymbolicLink() && !entry.isLink()) {
                    visitor.visit(entry.getName().replaceFirst("^\\.?/", ""), tar);
                }
            }
        }
    }

    private static void readDeb(InputStream in, Visitor visitor) throws IOException {
        ArArchiveInputStream deb = new ArArchiveInputStream(in);
        for (ArchiveEntry entry = deb.getNextEntry(); entry != null; entry = deb.getNextEntry()) {
            if (entry.getName().equals("data.tar.gz")) {
                readTarball(deb, visitor);
                return;
            }
        }
        throw new IOException("the Debian package has no data.tar.gz");
    }

    private static void readImage(Path file, Visitor visitor) throws IOException {
        try (TarFile image = new TarFile(file)) {
            ObjectMapper json = new ObjectMapper();
            JsonNode index = json.readTree(open(image, "index.json"));
            for (JsonNode layer :
                    json.readTree(blob(image, index.at("/manifests/0"))).get("layers")) {
                readTarball(blob(image, layer), visitor);
            }
        }
    }

    private static InputStream blob(TarFile image, JsonNode descriptor) throws IOException {
        return open(image, "blobs/" + descriptor.get("digest").asText().replace(':', '/'));
    }

    private static InputStream open(TarFile image, String name) throws IOException {
        return new BufferedInputStream(image.getInputStream(image.getEntries().stream()
                .filter(entry -> entry.getName().equals(name))
                .findFirst()
                .orElseThrow(() -> new IOException("the image has no " + name))));
    }
}
