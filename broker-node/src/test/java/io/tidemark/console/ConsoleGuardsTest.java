package io.tidemark.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.Closer;
import io.tidemark.broker.net.RawClient;
import io.tidemark.console.http.HttpPort;
import io.tidemark.server.BrokerCluster;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The port of the console: its defences, its bounds and its settings. */
@Tag("cluster")
class ConsoleGuardsTest {
    private static final Path PAGES = Path.of("src/main/resources/io/tidemark/console/pages");
    private static BrokerCluster cluster;
    private static int port;

    @BeforeAll
    static void start(@TempDir Path root) {
        cluster = new BrokerCluster(
                root, 1, 1, Map.of("console.allowed.hosts", "Console.Example", "console.read.only", "true"));
        port = URI.create(cluster.console(1)).getPort();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    /** @param headers separated by semicolons */
    private static String exchange(String request, String headers) throws IOException {
        try (Socket socket = new Socket("127.0.0.1", port)) {
            socket.setSoTimeout((int) BrokerCluster.PATIENCE.toMillis());
            socket.getOutputStream()
                    .write((request + " HTTP/1.1;" + headers + ";Connection: close;;")
                            .replace(";", "\r\n")
                            .getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            200 | GET /api/v1/topics      | X-Tidemark-Console: 1;Host: localhost:1;Origin: http://localhost:1
            200 | GET /api/v1/topics      | X-Tidemark-Console: 1;Host: [::1]:1
            200 | GET /api/v1/topics      | X-Tidemark-Console: 1;Host: console.example;Origin: https://console.example
            403 | GET /api/v1/topics      | Host: localhost
            403 | POST /api/v1/login      | Host: localhost
            403 | GET /api/v1/topics      | X-Tidemark-Console: 1;Host: localhost:1;Origin: http://localhost:2
            403 | GET /api/v1/topics      | X-Tidemark-Console: 1;Host: localhost;Origin: null
            403 | OPTIONS /api/v1/topics  | Host: localhost;Origin: http://other.example;Access-Control-Request-Method: POST
            403 | GET /api/v1/topics      | X-Tidemark-Console: 1;Host: other.example;Origin: http://other.example
            403 | GET /                   | Host: 127.0.0.1.other.example
            403 | GET /                   | Host: localhost;Host: other.example
            403 | GET /                   | Accept: */*
            404 | GET /../Console.class   | Host: localhost
            404 | GET /views/../app.js    | Host: localhost
            400 | GET /api/v1/topics/%zz  | X-Tidemark-Console: 1;Host: localhost
            """)
    void onlyItsOwnPagesAreAnswered(int status, String request, String headers) throws IOException {
        assertThat(exchange(request, headers))
                .startsWith("HTTP/1.1 " + status)
                .contains(
                        "Cache-Control: no-store",
                        "X-Content-Type-Options: nosniff",
                        "default-src 'none'",
                        "frame-ancestors 'none'")
                .doesNotContainIgnoringCase("Access-Control", "Set-Cookie", "unsafe-");
    }

    @Test
    void readOnlyConsoleRefusesEveryChange() {
        ConsoleClient console = new ConsoleClient(cluster.console(1));
        assertThat(ConsoleAccessTest.routes())
                .filteredOn(route -> !route.method().equals("GET"))
                .isNotEmpty()
                .allSatisfy(route -> assertThat(
                                console.call(route.method(), route.path(), "{}").text())
                        .contains("console.read.only"));
    }

    @Test
    void largeBodyIsRefusedUnread() throws IOException {
        assertThat(exchange("POST /api/v1/login", "Host: localhost;Content-Length: 200000"))
                .startsWith("HTTP/1.1 413");
    }

    @Test
    void silentConnectionsMakeRoom() throws IOException {
        try (Closer silent = Closer.create();
                RawClient oldest = new RawClient(port)) {
            for (int i = 0; i < HttpPort.MOST_CONNECTIONS; i++) {
                silent.register(new Socket("127.0.0.1", port));
            }
            assertThat(exchange("GET /", "Host: localhost")).startsWith("HTTP/1.1 200");
            assertThat(oldest.closedByPeer()).isTrue();
        }
    }

    @Test
    void pagesNeverParseMarkupAndNameNoOtherSite() throws IOException {
        try (Stream<Path> files = Files.walk(PAGES)) {
            assertThat(files.filter(Files::isRegularFile))
                    .isNotEmpty()
                    .allSatisfy(file -> assertThat(Files.readString(file))
                            .doesNotContainPattern(
                                    "(?i)(inner|outer|adjacent|set|parse)HTML|document\\.write|DOMParser|srcdoc|ContextualFragment")
                            .doesNotContainPattern(
                                    "\\beval\\b|new Function|document\\.cookie|https?://(?!www.w3.org/2000/svg)"));
        }
    }

    /** The server removes the indentation of each line, which would change such a string. */
    @Test
    void noStringOfThePagesSpansLines() throws IOException {
        try (Stream<Path> files = Files.walk(PAGES)) {
            assertThat(files.filter(Files::isRegularFile))
                    .allSatisfy(file -> assertThat(Files.readAllLines(file))
                            .allMatch(line ->
                                    line.chars().filter(one -> one == '`').count() % 2 == 0));
        }
    }
}
