package io.tidemark.junit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * The class path of the child JVM that runs the test clusters. This library holds those jars as resources, so that they
 * stay off the application's class path, and unpacks them once into a cache folder.
 *
 * @param folder has the jars; null in Tidemark's own build, where the tests' class path has a node's classes
 */
record ServerJars(String classPath, Path folder) {
    private static final String RESOURCES = "/META-INF/tidemark/";

    static ServerJars unpack() throws IOException {
        byte[] list;
        try (InputStream in = ServerJars.class.getResourceAsStream(RESOURCES + "jars.txt")) {
            if (in == null) {
                return new ServerJars(System.getProperty("java.class.path"), null);
            }
            list = in.readAllBytes();
        }
        Path folder = Files.createDirectories(
                cache().resolve(UUID.nameUUIDFromBytes(list).toString()));
        List<String> jars = new ArrayList<>();
        // The JVMs of one build start together.
        try (FileChannel channel =
                        FileChannel.open(folder.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                FileLock lock = channel.lock()) {
            for (String line : new String(list, UTF_8).lines().toList()) {
                String[] checksumSizeName = line.split(" ", 3);
                Path jar = folder.resolve(checksumSizeName[2]);
                if (jar.toFile().length() != Long.parseLong(checksumSizeName[1])) {
                    try (InputStream in = ServerJars.class.getResourceAsStream(RESOURCES + checksumSizeName[2])) {
                        Files.copy(in, jar, StandardCopyOption.REPLACE_EXISTING);
                    }
                }
                jars.add(jar.toString());
            }
        }
        return new ServerJars(String.join(File.pathSeparator, jars), folder);
    }

    /** A user without a home, as in some containers, gets a folder in the project. */
    private static Path cache() {
        Path home = Path.of(System.getProperty("user.home"));
        Path standard = Files.isWritable(home) ? home.resolve(".cache/tidemark/junit") : Path.of("target", "tidemark");
        return Path.of(System.getProperty("tidemark.junit.cache", standard.toString()))
                .toAbsolutePath();
    }
}
