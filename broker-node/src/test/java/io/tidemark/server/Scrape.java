package io.tidemark.server;

import io.tidemark.config.HealthConfig;
import io.tidemark.config.QuorumVoter;
import io.tidemark.node.HttpProbe;
import io.tidemark.tls.SecretFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Reads the pages of health ports for tests. */
public final class Scrape {
    private static final String TOKEN = "open-sesame";

    private Scrape() {}

    public static HttpProbe.Reply get(int port, String path) {
        try {
            return HttpProbe.ask(List.of(new QuorumVoter(0, "127.0.0.1", port)), path)
                    .get(0);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Writes a token file into the folder, and returns the key with which a secured node admits {@link #withToken}. */
    static Map<String, String> token(Path folder) {
        try {
            SecretFile.write(folder.resolve("health.token"), TOKEN);
            return Map.of(
                    HealthConfig.TOKEN_FILE, folder.resolve("health.token").toString());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static String withToken(int port, String path) throws IOException {
        URLConnection connection =
                URI.create("http://127.0.0.1:" + port + path).toURL().openConnection();
        connection.setRequestProperty("Authorization", "Bearer " + TOKEN);
        try (InputStream in = connection.getInputStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** Returns the values by name and labels, as written in the text. */
    public static Map<String, Double> metrics(int port) {
        Map<String, Double> values = new TreeMap<>();
        get(port, "/metrics")
                .body()
                .lines()
                .filter(line -> !line.startsWith("#"))
                .forEach(line -> {
                    int space = line.lastIndexOf(' ');
                    values.put(line.substring(0, space), Double.valueOf(line.substring(space + 1)));
                });
        return values;
    }

    /**
     * Returns the sum of a metric over all ports. A port that does not respond adds nothing, as with any monitoring
     * system.
     */
    static double sum(List<Integer> ports, String name) {
        return ports.stream()
                .mapToDouble(port -> metrics(port).getOrDefault(name, 0.0))
                .sum();
    }
}
